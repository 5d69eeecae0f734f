"""The runs of a night: on today's cluster, and for a new red on the last good one."""

import time
from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf
from pathlib import Path

from quorate.build.estimate import LOOK_S
from quorate.compare.one_test import RUNS_FOR_A_RACE
from quorate.errors import Exit
from quorate.gate.choice import Candidate
from quorate.gate.labs import Labs
from quorate.night import clusters
from quorate.night.answer import Blame, blames
from quorate.night.history import History
from quorate.night.hours import ENDING_S, Hours
from quorate.night.inputs import PLUGIN
from quorate.night.order import fitting
from quorate.night.plan import NightPlan
from quorate.paths import CHECKOUT
from quorate.progress import reporter
from quorate.project.options import parse_options
from quorate.runs import night as nights
from quorate.runs.pytest_process import ORDINARY, Ended, not_run, run_module, selects_none
from quorate.runs.request import RunRequest
from quorate.runs.result_store import keyed_results
from quorate.runs.rows import accepting, to_repeat
from quorate.runs.run_folder import point_latest

CONFIRM = "--quorate-confirm=2"
"""The user's options come later, so they take precedence."""
GOOD = "good"
"""The end of the name of the lab for the last good cluster."""
RESTART_S = 60
"""What a further run of pytest takes until its first test."""
REFUSED = (Exit.USAGE, 4)


def run_night(plan: NightPlan) -> dict[str, int]:
    """Run tonight's tests, and return how each part ended.

    Raises:
        Ended: pytest was interrupted, or has refused an option.
    """
    plan.night.write(plan.request.reports)
    statuses = _run_in_batches(plan)
    _run_again(plan)
    return statuses


def _run_in_batches(plan: NightPlan) -> dict[str, int]:
    """Run the tests that fit, then those that labs side by side left invalid, then further ones."""
    statuses: dict[str, int] = {}
    hours = plan.request.hours._replace(fit_s=plan.request.hours.fit_s - plan.blame_s)
    tests, waiting, labs = plan.first(), [*plan.order], plan.labs
    earlier_runs = nights.nights(plan.request.reports).get(plan.night.began, [])
    if labs.reason:
        reporter.say(labs.reason)
    while tests or not statuses:
        for part, status in _run_parts(plan, tests, hours, labs):
            has_no_problem = statuses.get(part, Exit.OK) in (Exit.OK, Exit.INVALID)
            statuses[part] = status if has_no_problem else statuses[part]
            if status not in ORDINARY:
                return statuses | {part: status}
        runs = nights.nights(plan.request.reports).get(plan.night.began, [])
        if not tests or not_run([test.id for test in tests], runs):
            break
        results = [result for run in runs for result in keyed_results(run)]
        waiting = [test for test in waiting if test not in tests]
        waiting[:0] = [test for test in tests if labs.tries_again(test.id, results)]
        labs = labs.after(result for result in results if result.run not in earlier_runs)
        earlier_runs = runs
        tests = [*fitting(waiting, labs.count * (hours.left_s - RESTART_S))]
    return statuses


def _run_parts(
    plan: NightPlan, tests: Sequence[Candidate], hours: Hours, labs: Labs
) -> Iterator[tuple[str, int]]:
    """Run the usual `tests` and then the slow ones, and yield each part's exit status.

    The slow ones need a lab of their own. Without any tests, pytest chooses. Three runs of each red
    test would fill the minutes of a cluster that has two old mistakes.
    """
    request, history = plan.request, History(plan.request.reports, plan.night.began)
    passed = {*history.judged} - {*history.reds}
    run_request = replace(request.of_pytest, limits_of=plan.limits_of)
    confirms_all = hours.fit_s == inf or parse_options(request.arguments).values("confirm")
    parts = {"suites": ""} if request.has_marks else {"suites": "not slow", "slow tests": "slow"}
    for part, marks in parts.items():
        is_slow = part != "suites"
        of_part = [test for test in tests if not marks or ("slow" in test.marks) == is_slow]
        words = ["--return", CONFIRM, *request.words(marks), *plan.options]
        if tests and not of_part:
            continue
        if not tests and is_slow and selects_none([*PLUGIN, *words], run_request):
            continue
        long_s = [test.seconds for test in of_part if test.seconds > LOOK_S]  # those with a fault
        options, is_of_minutes = hours.timeout(long_s[-1] if long_s else 0)
        if labs.count > 1 or labs != plan.labs:
            lab_count = 1 if is_slow else min(labs.count, len(long_s) or 1)
            options += labs.options(lab_count)
        ids = [test.id for test in of_part]
        once = [] if confirms_all else [test for test in ids if test not in passed]
        status = run_tests(
            [*words, *options], replace(run_request, chosen=ids, once=once), hours.end_s
        )
        if status in REFUSED:
            raise Ended(status)
        yield part, Exit.OK if status == Exit.OUT_OF_TIME and is_of_minutes else status


def _run_again(plan: NightPlan) -> None:
    """Rerun new failures on the last good cluster, and possibly random ones on both clusters."""
    request, project, today = plan.request, plan.project, plan.today
    if not (project and today):
        return
    reports, hours, night = request.reports, request.hours, plan.as_built()
    good, history = nights.last_good(reports, night.began), History(reports, night.began)
    new = clusters.by_name(reports, night.cluster)
    old = clusters.by_name(reports, good.cluster) if good else None

    def run_on(cluster: clusters.Kept | None, tests: Sequence[str]) -> History:
        """Run `tests` on `cluster` if there is time, and return the history with them."""
        if not (cluster and tests and hours.left_s > 0 and today.has_image_of(cluster)):
            return history
        night.but(proves=True, cluster=cluster.folder.name).write(reports)
        reporter.say(f"tests run again, on {'this' if cluster == new else 'the last good'} cluster")
        project.stop_lab()
        asked, options = replace(request.of_pytest, chosen=tests), plan.options
        if cluster == new:
            asked = replace(asked, limits_of=plan.limits_of)
        else:
            asked = replace(asked, kept_plan=str(cluster.file))
            options = [f"--quorate-lab={project.second_lab(GOOD).name}"]
        words = ["--return", *request.words(), *options, "--quorate-confirm=0"]
        run_tests([*words, *hours.timeout(0)[0]], asked, hours.end_s)
        point_latest(history.runs[-1])  # or `quorate accept` would take this run
        return History(reports, night.began)

    blame_by_test = blames(reports, history, night)
    unblamed = (test for test, blame in blame_by_test.items() if blame is Blame.UNKNOWN)
    history = run_on(old, [test for test in unblamed if test not in history.served])
    for cluster in (new, old if old != new else None) * (RUNS_FOR_A_RACE - 1):
        rows = accepting([*plan.rows, *history.rows], request.accepted)
        history = run_on(cluster, to_repeat(rows))


def prove_night(plan: NightPlan, words: Sequence[str]) -> int:
    """Check that the tests catch deliberately broken clusters, and return the exit status.

    Only the clusters that were not caught within the last week are tested.
    """
    reports = plan.request.reports
    if nights.is_of_this_week(stamp := reports / ".proved"):
        return Exit.OK
    plan.night.but(proves=True, cluster="").write(reports)
    words = [*words, f"--stamps={reports / '.caught'}"]
    if (status := run("suites.checks.prove", words, plan.request.hours.end_s, CHECKOUT)) == Exit.OK:
        stamp.touch()
    return status


def run_tests(words: Sequence[str], asked: RunRequest, end_s: float | None) -> int:
    """Run pytest with `words` and the request `asked` until `end_s`, and return its status."""
    with asked.passed() as request:
        return run("pytest", [*words, *request], end_s)


def run(module: str, words: Sequence[str], end_s: float | None, cwd: Path | None = None) -> int:
    """Run a module until `end_s`, and return its exit status.

    Raises:
        Ended: it was interrupted.
    """
    left_s = end_s and end_s - ENDING_S - time.time()
    if left_s is not None and left_s <= 0:
        return Exit.OUT_OF_TIME
    status = run_module(module, [*PLUGIN, *words], within_s=left_s, cwd=cwd)
    if status == Exit.INTERRUPTED:
        raise Ended(status)
    return status
