"""The check of a night: its rows that need no test, and whose limits hold."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from quorate.build.sides import Sides
from quorate.gate import checked, grown_limits, parts
from quorate.night import clusters, files
from quorate.night.inputs import Request
from quorate.night.project import Project
from quorate.risks import risk
from quorate.runs.night import Night, last_good, limits_after
from quorate.runs.rows import Row, Standing, accepting, row_name
from quorate.site.check.check import Checked, check
from quorate.site.check.compare import compare

EARLIER = "an earlier night"
"""What has accepted a mistake that the last good night had too."""


def check_night(
    request: Request, tonight: Night, project: Project
) -> tuple[list[Row], clusters.Kept | None]:
    """Return the rows against the last good night, and the older cluster whose limits hold."""
    reports = request.reports
    good = last_good(reports, tonight.began) if project.is_here else None
    good_cluster = clusters.by_name(reports, good.cluster) if good else None
    sides = clusters.sides(good_cluster, project.sides.unchanged) if good_cluster else None
    rows, part_rows = _check_files(reports, good, tonight, sides)
    rows += part_rows or (project.plan_rows(sides) if sides else [])

    of_limits = clusters.by_name(reports, limits_after(reports, good)) if good else None
    limit_rows = []
    if of_limits:
        limit_rows = project.limit_rows(replace(project.sides, limits_of=of_limits.plan))
    old_limits_hold = limit_rows and not risk.accepting(request.accepted, grown_limits.LIMITS)
    return accepting([*rows, *limit_rows], request.accepted), of_limits if old_limits_hold else None


def _check_files(
    reports: Path, good: Night | None, tonight: Night, sides: Sides | None
) -> tuple[list[Row], list[Row]]:
    """Return the rows of the check of tonight's files, and a row for each edit since `good`."""
    old = files.by_name(reports, good.files) if good else None
    new = files.by_name(reports, tonight.files)
    rows, part_rows = list[Row](), list[Row]()
    for night, stored in ((good, old), (tonight, new)):
        if tonight.files and night and night.files and not stored:
            why = f"{files.FOLDER}/{night.files} is missing or damaged"
            rows.append(checked.incomplete_row(why))
    mistakes = [*_rows_of_mistakes(check(new))] if new else []
    if not old:
        rows += mistakes
    elif new and new != old:
        # Release 0.9.0 has masked less, and a mask is no edit.
        difference = compare(new, files.without_secrets(old))
        rows += checked.rows_of_check(difference)
        part_rows += parts.rows_of_sites(difference.old.site, difference.new.site, sides)
    reported = {row.name for row in rows if row.standing is not Standing.NOT_WORSE}
    rows += (replace(row, accepted_by=EARLIER) for row in mistakes if row.name not in reported)
    return rows, part_rows


def _rows_of_mistakes(result: Checked) -> Iterator[Row]:
    """Yield each error of the check, and each loss of a node that the cluster cannot bear."""
    yield from checked.rows_of_first_check(result)
    for error in (error for error in result.of("error") if not error.rule.is_unread):
        rule, first = error.rule, error.remarks[0]
        standing = Standing.UNKNOWN if rule.about == "reading" else Standing.WORSE
        text = f"error of the check: {rule.title} {first.text}"
        detail = checked.detail_of_spots(error.remarks)
        yield Row(row_name("check", rule.name), standing, text, fix=first.instead, detail=detail)
