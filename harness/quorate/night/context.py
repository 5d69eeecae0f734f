"""What is known about the cluster of the last night, beside the results of its tests."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime

from quorate.night.history import History
from quorate.risks.risk import Risk
from quorate.runs.night import Changes, Night
from quorate.runs.rows import Row, Standing, accepting


@dataclass(frozen=True)
class NightContext:
    """What is known about the cluster of the last night."""

    stale: Sequence[str] = ()
    """Why it is not today's."""
    good: Night | None = None
    """The last good night before it."""
    changes: Changes | None = None
    blames: Mapping[str, str] = field(default_factory=dict)
    """For each red test, in the order in which to read them."""
    rows: Sequence[Row] = ()
    """Those that the history does not have."""
    accepted: Sequence[Risk] = ()
    files_at: datetime | None = None
    """When the files of its twin were read."""

    def table(self, history: History) -> list[Row]:
        """Return all rows of the night."""
        earlier_reds = history.rows_of_unproved_reds(self.accepted)
        return accepting([*self.rows, *history.rows, *earlier_reds], self.accepted)

    def deciding_rows(self, history: History) -> list[Row]:
        """Return the rows of the night, without those of tests that are not worse."""
        rows = self.table(history)
        return [row for row in rows if not row.test or row.standing != Standing.NOT_WORSE]

    @property
    def old_mistakes(self) -> list[Row]:
        """The accepted errors of the check and bad forecasts, one row of each name."""
        by_name = {}
        for row in self.rows:
            is_accepted = row.accepted_by and row.standing != Standing.NOT_WORSE
            if is_accepted and row.name.startswith(("check:", "forecast:")):
                by_name[row.name] = row
        return list(by_name.values())

    def changed(self, most: int | None = None) -> dict[str, list[str]]:
        """Return the settings and the packages that differ from those of the last good night."""
        settings, packages = self.changes or ([], [])
        parts = [row.event for row in self.rows if row.name.startswith("part:")]
        versions = [
            f"{package.name} {package.before or 'none'} to {package.after or 'none'}"
            for package in packages
        ]
        by_kind = {"settings": parts or settings, "packages": versions}
        return {kind: shortened(names, most) for kind, names in by_kind.items() if names}


NO_CONTEXT = NightContext()


def shortened(names: list[str], most: int | None) -> list[str]:
    """Return the first `most` of `names`, and how many others there are. None returns all."""
    if most and len(names) > most:
        return [*names[:most], f"and {len(names) - most} more"]
    return names
