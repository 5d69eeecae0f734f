"""The end of a night: the files that it leaves in `reports/`, and those that it removes."""

from collections.abc import Sequence

from quorate.lab.images import updates
from quorate.night import clusters, files
from quorate.night.answer import NightAnswer
from quorate.night.history_page import write_history
from quorate.night.plan import NightPlan
from quorate.night.stored import read_run
from quorate.night.summary import summary
from quorate.night.today import Today
from quorate.outputs import NIGHT_SUMMARY
from quorate.report import allure
from quorate.report.page import write_report
from quorate.runs import night as nights
from quorate.runs.results import by_name
from quorate.runs.run_folder import PAGE


def end_night(plan: NightPlan, answer: NightAnswer, keep: int, more: Sequence[str] = ()) -> str:
    """Write the night's reports, remove all but `keep` nights, and return the summary.

    The lines in `more` are added to the summary.

    Raises:
        LabError: a file cannot be written.
    """
    reports, history = plan.request.reports, answer.history
    answer.night.write_to_runs(reports)
    nights.remove_old(reports, keep)
    history.forget_removed()
    lines = [*summary(history, answer.problems, answer.context), *answer.notes, *more]
    lines.append(f"History: {reports / 'history.html'}")
    write_history(history, answer.problems, reports / "history.html", answer.context)
    runs = [run for run in history.runs if not read_run(run).damaged]
    for killed in (run for run in runs if not (run / PAGE).exists()):
        write_report(by_name([killed]), killed / PAGE)
    if runs:
        write_report(by_name(runs), reports / "night.html")
        allure.join((run / "allure" for run in runs), reports / "night-allure")
        lines.append(f"Report: {reports / 'night.html'}")
    NIGHT_SUMMARY.write(reports / "night.txt", "\n".join(lines) + "\n")
    if plan.today:
        _remove_old(plan.today)
    (reports / nights.NIGHT).unlink()
    return "\n".join(lines)


def _remove_old(today: Today) -> None:
    """Remove the clusters of removed nights, and each image but the last and the last good."""
    reports = today.reports
    runs, good = nights.all_runs(reports), nights.last_good(reports)
    needed = [today.keep()]
    if good and (good_cluster := clusters.by_name(reports, good.cluster)):
        needed.append(good_cluster)
    if today.image:
        images = [cluster.image for cluster in clusters.all_kept(reports) if cluster.is_whole]
        updates.remove(today.state, images, but=[cluster.image for cluster in needed])
    files.remove_others(reports, {night.files for night in runs.values()})
    names = {name for night in runs.values() for name in (night.cluster, night.limits)}
    clusters.remove_others(reports, names | {cluster.folder.name for cluster in needed})
