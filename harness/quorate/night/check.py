"""The check of a night: its rows that need no test, and whose limits hold."""

from dataclasses import replace

from quorate.gate import checked, parts
from quorate.night import clusters, files
from quorate.night.inputs import Project, Request
from quorate.runs.night import Night, last_good, limits_after
from quorate.runs.rows import Row, accepting
from quorate.site.check.check import check
from quorate.site.check.compare import compare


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
            rows.append(checked.incomplete(f"{files.FOLDER}/{night.files} is missing or damaged"))
    if new and not old:
        rows += checked.of_first_check(check(new))
    elif new and old and new != old:
        rows += checked.of_check(found := compare(new, old))
        edits += parts.of_sites(found.old.site, found.new.site, sides)
    rows += edits or (project.plan_rows(sides) if sides else [])
    whose = clusters.by_name(reports, limits_after(reports, good)) if good else None
    limits = project.limit_rows(replace(project.sides, limits_of=whose.plan)) if whose else []
    holds = limits and checked.LIMITS not in request.accepted
    return accepting([*rows, *limits], request.accepted), whose if holds else None
