"""Which runs belong to a night, which a person has accepted, and which are removed.

Each run states that in a file of its own folder, so a run can be copied or deleted by hand.
A damaged file counts as a missing one.
"""

import shutil
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import NamedTuple, Self

from pydantic import AwareDatetime, BaseModel, Field, ValidationError

from quorate.files import write_text
from quorate.runs.rows import Row
from quorate.runs.run_folder import user
from quorate.runs.versions import Package

NIGHT = "night.json"
"""In a run: its night. In reports/: the night that has begun and not ended."""
ACCEPTED = "accepted.json"
LONGEST = timedelta(hours=20)
"""An interrupted night continues within this time. The next evening begins a new one."""
WEEK = timedelta(days=6, hours=12)


def _now() -> datetime:
    """Return the present time in this machine's zone."""
    return datetime.now().astimezone()


class Night(BaseModel, frozen=True):
    """A night. Its beginning tells it from others."""

    began: AwareDatetime = Field(default_factory=_now)
    arguments: list[str] = []
    proves: bool = False
    """Whether it tests another cluster or a random schedule. That is no part of the history."""
    cluster: str = ""
    """The folder of its cluster in `reports/clusters`."""
    silent: list[str] = []
    """The nodes and sources that did not answer, so that it tests the last cluster."""
    untested: str = ""
    """Why today's files give no twin, so that it tests the last cluster."""
    is_good: bool = False
    """Whether it has passed, or lacked only the time for tests that do not decide."""
    files: str = ""
    """The name in `reports/files` of the user's files, from which its twin was made."""
    limits: str = ""
    """The cluster whose timers give its limits, if that is not its own."""
    rows: list[Row] = []
    """Its table, without the rows of tests that are not worse."""

    def but(self, **fields: object) -> Self:
        """Return a copy of this night with other values for `fields`."""
        return self.model_copy(update=fields)

    def write(self, folder: Path) -> None:
        """Write this night as night.json into `folder`, which is a run or reports/."""
        write_text(folder / NIGHT, self.model_dump_json(indent=1) + "\n")

    def write_to_runs(self, reports: Path) -> None:
        """Write night.json anew in each run of this night below `reports`."""
        for run in nights(reports).get(self.began, []):
            self.write(run)


class Changes(NamedTuple):
    """What differs between the clusters of two nights."""

    settings: list[str]
    packages: list[Package]


class Accepted(BaseModel):
    """Who made a run the one that nights are compared with."""

    by: str
    at: AwareDatetime = Field(default_factory=_now)
    reason: str = ""
    until: date | None = None
    """The last day on which its failures count as accepted."""
    as_risks: list[str] = []
    """The failed tests that the file of accepted risks answers for, so that an entry can go."""

    def excuses(self, test: str, day: date) -> bool:
        """Return whether a failure of `test` counts as known on `day`."""
        return test not in self.as_risks and day <= (self.until or day)


def night_of(folder: Path) -> Night | None:
    """Read the night.json of `folder`: a run's night, or in reports/ the one under way."""
    return _read_or_none(Night, folder / NIGHT)


def begin(reports: Path, arguments: list[str]) -> Night:
    """Return the interrupted night if it had the same `arguments`, or else begin a new one."""
    night, last = Night(arguments=arguments), night_of(reports)
    if last and last.arguments == arguments and night.began - last.began < LONGEST:
        night = last.but(proves=False, cluster=_cluster_of(reports, last))
    night.write(reports)
    return night


def _cluster_of(reports: Path, night: Night) -> str:
    """Return the cluster on which a night has begun its tests; "" if it has begun none."""
    for night_of_run in reversed(all_runs(reports).values()):
        if night_of_run.began == night.began and not night_of_run.proves:
            return night_of_run.cluster
    return ""


def all_runs(reports: Path) -> dict[Path, Night]:
    """Return the night of each run that has one, the oldest first."""
    night_by_run = {
        run: night for run in _runs_with_file(reports, NIGHT) if (night := night_of(run))
    }
    return dict(sorted(night_by_run.items(), key=lambda pair: pair[1].began))


def runs_on(reports: Path, cluster: str) -> list[Path]:
    """Return the runs of all nights on a cluster, the oldest first."""
    return [run for run, night in all_runs(reports).items() if night.cluster == cluster]


def last_good(reports: Path, before: datetime | None = None) -> Night | None:
    """Return the last night that was good, or that a person has accepted."""
    for run, night in reversed(all_runs(reports).items()):
        is_good = night.is_good or acceptance(run)
        is_in_history = night.cluster and not night.proves
        is_early_enough = before is None or night.began < before
        if is_good and is_in_history and is_early_enough:
            return night
    return None


def limits_after(reports: Path, good: Night) -> str:
    """Return the name of the kept cluster whose limits apply after the night `good`.

    Only a person widens them, by accepting a run.
    """
    is_accepted = any(acceptance(run) for run in nights(reports)[good.began])
    return good.cluster if is_accepted else good.limits or good.cluster


def begun(run: Path) -> datetime:
    """Return when the night of an accepted run began, or else when the run was accepted."""
    return night.began if (night := night_of(run)) else _accepted_at(run)


def nights(reports: Path, *, proves: bool = False) -> dict[datetime, list[Path]]:
    """Return the runs of each night, by its beginning, the oldest first."""
    runs_by_night: dict[datetime, list[Path]] = {}
    for run, night in all_runs(reports).items():
        if night.proves is proves:
            runs_by_night.setdefault(night.began, []).append(run)
    return runs_by_night


def is_of_this_week(stamp: Path) -> bool:
    """Return whether the file `stamp` was touched in one of the last six nights."""
    return stamp.exists() and _now().timestamp() - stamp.stat().st_mtime < WEEK.total_seconds()


def accept(run: Path, terms: Accepted | None = None) -> None:
    """Mark `run` as accepted, by default by this user."""
    write_text(run / ACCEPTED, (terms or Accepted(by=user())).model_dump_json(indent=1) + "\n")


def accepted(reports: Path) -> list[Path]:
    """Return the accepted runs, in the order in which they were accepted."""
    return sorted(filter(acceptance, _runs_with_file(reports, ACCEPTED)), key=_accepted_at)


def acceptance(run: Path) -> Accepted | None:
    """Return who has accepted `run`, and why."""
    return _read_or_none(Accepted, run / ACCEPTED)


def _accepted_at(run: Path) -> datetime:
    """Return when `run` was accepted; now, if its accepted.json cannot be read."""
    return (acceptance(run) or Accepted(by="")).at


def damaged(reports: Path) -> Iterator[Path]:
    """Yield each night.json and accepted.json of a run that cannot be read."""
    for name, read in ((NIGHT, night_of), (ACCEPTED, acceptance)):
        yield from (run / name for run in _runs_with_file(reports, name) if not read(run))


def remove_old(reports: Path, keep: int) -> None:
    """Remove the runs of all nights but the last `keep`, the accepted and the last good one."""
    tested, spared = nights(reports), _runs_with_file(reports, ACCEPTED)
    if good := last_good(reports):
        spared += tested[good.began]
    last_nights = list(tested)[-keep:]
    if not last_nights:
        return
    for began, runs in (*tested.items(), *nights(reports, proves=True).items()):
        for run in runs:
            if began < last_nights[0] and run not in spared:
                shutil.rmtree(run)


def _runs_with_file(reports: Path, name: str) -> list[Path]:
    """Return the runs in `reports` that have the file `name`, but no links to runs.

    A link, such as `latest`, may lead anywhere.
    """
    return sorted(file.parent for file in reports.glob(f"*/{name}") if not file.parent.is_symlink())


def _read_or_none[Model: BaseModel](model: type[Model], file: Path) -> Model | None:
    """Return the JSON in `file` as a `model`, or None if the file is missing or damaged."""
    try:
        return model.model_validate_json(file.read_bytes())
    except OSError, ValidationError:
        return None
