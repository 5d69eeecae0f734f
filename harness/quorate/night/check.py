"""The check of a night: its rows that need no test, and whose limits hold."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.gate import checked, parts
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
    kept = clusters.by_name(reports, good.cluster) if good else None
    sides = clusters.sides(kept, project.sides.unchanged) if kept else None
    old, new = (files.by_name(reports, one.files) if one else None for one in (good, tonight))
    rows, edits = list[Row](), list[Row]()
    for night, found_files in ((good, old), (tonight, new)) if tonight.files else ():
        if night and night.files and not found_files:
            rows.append(
                checked.incomplete_row(f"{files.FOLDER}/{night.files} is missing or damaged")
            )
    mistakes = [*_mistakes(check(new))] if new else []
    if not old:
        rows += mistakes
    elif new and new != old:
        rows += checked.rows_of_check(found := compare(new, old))
        edits += parts.rows_of_sites(found.old.site, found.new.site, sides)
    told = {row.name for row in rows if row.standing is not Standing.NOT_WORSE}
    rows += (replace(row, accepted_by=EARLIER) for row in mistakes if row.name not in told)
    rows += edits or (project.plan_rows(sides) if sides else [])
    whose = clusters.by_name(reports, limits_after(reports, good)) if good else None
    limits = project.limit_rows(replace(project.sides, limits_of=whose.plan)) if whose else []
    holds = limits and not risk.accepting(request.accepted, checked.LIMITS)
    return accepting([*rows, *limits], request.accepted), whose if holds else None


def _mistakes(found: Checked) -> Iterator[Row]:
    """Yield each error of the check, and each loss of a node that the cluster cannot bear."""
    yield from checked.rows_of_first_check(found)
    for error in (error for error in found.of("error") if not error.rule.is_unread):
        rule, first = error.rule, error.remarks[0]
        standing = Standing.UNKNOWN if rule.about == "reading" else Standing.WORSE
        text = f"error of the check: {rule.title} {first.text}"
        yield Row(row_name("check", rule.name), standing, text, fix=first.instead)
