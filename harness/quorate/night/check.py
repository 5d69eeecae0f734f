"""The check of a night: its rows that need no test, and whose limits hold."""

from collections.abc import Collection
from dataclasses import replace
from pathlib import Path
from typing import Protocol

from quorate.build.sides import Sides
from quorate.gate import checked, parts
from quorate.night import clusters, files
from quorate.runs.night import Night, limits_after
from quorate.runs.rows import Row, accepting
from quorate.site.check.check import check
from quorate.site.check.compare import compare


class Options(Protocol):
    """What only the options of a run can tell."""

    sides: Sides

    def plan_rows(self, sides: Sides) -> list[Row]:
        """Return the check and the parts of a change of the plan."""

    def limit_rows(self, sides: Sides) -> list[Row]:
        """Return what a change would do to the limits."""


def rows_of(
    reports: Path, tonight: Night, good: Night | None, run: Options, accepted: Collection[str]
) -> list[Row]:
    """Check a night against the last good one. Note in it if older limits hold."""
    kept = clusters.by_name(reports, good.cluster) if good else None
    sides = clusters.sides(kept, run.sides.unchanged) if kept else None
    old, new = (files.by_name(reports, one.files) if one else None for one in (good, tonight))
    rows, edits = list[Row](), list[Row]()
    for night, found_files in ((good, old), (tonight, new)) if tonight.files else ():
        if night and night.files and not found_files:
            rows.append(checked.incomplete(f"{files.FOLDER}/{night.files} is missing or damaged"))
    if new and not old:
        rows += checked.of_first_check(check(new))
    elif new and old and new != old:
        rows += checked.of_check(found := compare(new, old))
        edits += parts.of_sites(found.old.site, found.new.site, sides)
    rows += edits or (run.plan_rows(sides) if sides else [])
    if good and (whose := clusters.by_name(reports, limits_after(reports, good))):
        rows += (limits := run.limit_rows(replace(run.sides, limits_of=whose.plan)))
        tonight.limits = whose.folder.name if limits and checked.LIMITS not in accepted else ""
    return accepting(rows, accepted)
