"""The runs of a night: on today's cluster, and for a new red on the last good one."""

import time
from collections.abc import Iterator, Sequence
from itertools import pairwise
from math import inf
from pathlib import Path

import typer

from quorate.cli.collecting import take_down
from quorate.cli.launch import Launch
from quorate.cli.night_cluster import Origin
from quorate.cli.nightly import Nightly
from quorate.cli.output import write
from quorate.errors import Exit, InputError
from quorate.gate.choice import Candidate
from quorate.gate.estimate import LOOK_S
from quorate.night import clusters
from quorate.night.hours import ENDING_S, Hours
from quorate.night.order import fitting
from quorate.night.table import Blame, blames, undecided
from quorate.paths import project_at
from quorate.progress import reporter
from quorate.project import has_option, option_name, options_of
from quorate.report.answer import open_rows
from quorate.report.history import Cluster
from quorate.runs import night as nights
from quorate.runs.history import History
from quorate.runs.outcome import RUNS_FOR_A_RACE
from quorate.runs.pytest_process import (
    LISTS,
    ORDINARY,
    chosen,
    not_run,
    run_module,
    selects_none,
)
from quorate.runs.rows import accepting, to_repeat
from quorate.runs.run_folder import point_latest

PLUGIN = ("-p", "quorate.pytest_plugin.night")
CONFIRM = "--quorate-confirm=2"
"""The user's options come later, so they take precedence."""
GOOD = "good"
"""The end of the name of the lab for the last good cluster."""
RESTART_S = 60
"""What a further run of pytest takes until its first test."""
REFUSED = (Exit.USAGE, 4)


def list_tests(start: Launch, more: Sequence[str], hours: Hours) -> int:
    """List the tests for the cluster as it is, and estimate their time."""
    if (origin := Origin.of(start)) and not origin.twin.exists():
        why = "the first nightly run makes it; to list tests before, write it with `quorate twin`"
        raise InputError(f"{origin.twin}: there is no twin yet; {why}")
    nightly, tests, lines = _nightly(start, more), list[str](), list[str]()
    if nightly.may_order:
        nightly.put_in_order(nights.Night(), hours.left_s)
        lines = [*nightly.estimated(hours.left_s)]
        tests = [test.id for test in nightly.first(hours.left_s - nightly.start_s)]
    status = run("pytest", [*more, *_all_marks(start), *start.arguments, *chosen(tests)], None)
    for line in lines:
        write(line)
    return status


def begin(
    start: Launch, more: Sequence[str], hours: Hours, accepted: Sequence[str], *, frozen: bool
) -> tuple[nights.Night, Nightly]:
    """Make today's cluster, and put the tests in order. A night that continues keeps its own."""
    origin, reports = Origin.of(start), start.reports
    tonight = nights.begin(reports, start.arguments)
    for name in ("night.txt", "night.html"):  # nobody may take yesterday's for today's
        (reports / name).unlink(missing_ok=True)
    if not tonight.cluster:
        tonight.silent, tonight.untested = [], ""
        earlier = (one.files for one in nights.all_runs(reports).values() if not one.untested)
        tonight.files = ["", *filter(None, earlier)][-1] if origin else ""
        if origin and not frozen:
            origin.renew(tonight)
    if (nightly := _nightly(start, more)).keeps_cluster:
        nightly.take_cluster(tonight, frozen=frozen)
    if nightly.is_ready:
        nightly.check(tonight, accepted)
        for line in open_rows(nightly.rows):
            reporter.say(line)
    if nightly.may_order:
        has_all = bool(origin and not (origin.guests or frozen or tonight.untested))
        nightly.takes_turns = has_all and bool(more) and hours.fit_s < inf and nightly.needs_lab
        nightly.put_in_order(tonight, hours.left_s)
    tonight.write(reports)
    return tonight, nightly


def _nightly(start: Launch, more: Sequence[str]) -> Nightly:
    words = [word for word in start.arguments if word not in LISTS]
    return Nightly(
        start, [*PLUGIN, *more, *_all_marks(start), *words, "--quorate-limits-of=unchanged"]
    )


def _all_marks(start: Launch) -> list[str]:
    """Return the option that selects slow tests too, unless the user has chosen marks."""
    options = options_of(project_at(start.home))
    narrows = has_option(options, "-m") and ("-m", "not slow") not in pairwise(options)
    return [] if narrows or has_option(start.arguments, "-m") else ["-m", "slow or not slow"]


def run_tests(
    nightly: Nightly, tonight: nights.Night, hours: Hours, more: Sequence[str]
) -> dict[str, int]:
    """Run the tests that fit, then further ones if time is left. Return how each part ended."""
    statuses: dict[str, int] = {}
    hours = hours._replace(fit_s=hours.fit_s - nightly.blame_s)
    tests, waiting = nightly.first(hours.left_s - nightly.start_s), [*nightly.order]
    while True:
        for part, status in _parts(nightly, tests, hours, more):
            statuses[part] = statuses.get(part) or status
            if status not in ORDINARY:
                return statuses | {part: status}
        runs = nights.nights(nightly.reports).get(tonight.began, [])
        waiting = [test for test in waiting if test not in tests]
        was_cut_short = not_run([test.id for test in tests], runs)
        if was_cut_short or not (tests := [*fitting(waiting, hours.left_s - RESTART_S)]):
            return statuses


def _parts(
    nightly: Nightly, tests: Sequence[Candidate], hours: Hours, more: Sequence[str]
) -> Iterator[tuple[str, int]]:
    """Run the tests, and then those that need a lab of their own. Without any, pytest chooses.

    Three runs of each red test would fill the minutes of a cluster that has two old mistakes.
    """
    start = nightly.start
    parts = {"suites": ["-m", "not slow"], "slow tests": ["-m", "slow"]}
    for part, marks in (parts if _all_marks(start) else {"suites": []}).items():
        own = [one for one in tests if not marks or ("slow" in one.marks) == (part != "suites")]
        words = ["--return", CONFIRM, *more, *marks, *start.arguments, *nightly.options]
        if not own and (tests or (part != "suites" and selects_none([*PLUGIN, *words]))):
            continue
        long_s = [one.seconds for one in own if one.seconds > LOOK_S]  # those with a fault
        options, is_of_minutes = hours.timeout(long_s[-1] if long_s else 0)
        if hours.fit_s < inf and "confirm" not in map(option_name, start.arguments):
            options += (f"--quorate-once={one.id}" for one in own if one.id not in nightly.passed)
        status = run("pytest", [*words, *options, *chosen([one.id for one in own])], hours.end_s)
        yield part, Exit.OK if status == Exit.OUT_OF_TIME and is_of_minutes else status


def settle(
    nightly: Nightly,
    tonight: nights.Night,
    hours: Hours,
    more: Sequence[str],
    accepted: Sequence[str],
) -> Cluster:
    """Run the new reds on the last good cluster, and what may be chance again on both."""
    stale = [*tonight.silent, *(["today's files give no twin"] if tonight.untested else [])]
    if not nightly.keeps_cluster:
        return Cluster(stale, rows=nightly.rows, accepted=accepted)
    reports, new = nightly.reports, nightly.keep()
    tonight.cluster = new.folder.name  # its image may have been built since
    tonight.write_to_runs(reports)
    good, history = nights.last_good(reports, tonight.began), History(reports, tonight.began)
    old = clusters.by_name(reports, good.cluster if good else "")

    def again(cluster: clusters.Kept | None, tests: Sequence[str]) -> History:
        if not (cluster and tests and hours.left_s > 0 and nightly.has_image(cluster)):
            return history
        tonight.model_copy(update={"proves": True, "cluster": cluster.folder.name}).write(reports)
        reporter.say(f"tests run again, on {'this' if cluster == new else 'the last good'} cluster")
        take_down(nightly.settings.state)
        lab = [
            f"--quorate-kept-plan={cluster.file}",
            f"--quorate-lab={nightly.second_lab(GOOD).name}",
        ]
        words = ["--return", *more, *_all_marks(nightly.start), *nightly.start.arguments]
        words += [*(nightly.options if cluster == new else lab), "--quorate-confirm=0"]
        run("pytest", [*words, *hours.timeout(0)[0], *chosen(tests)], hours.end_s, refuses=False)
        point_latest(history.runs[-1])  # or `quorate accept` would take this run
        return History(reports, tonight.began)

    unblamed = (
        test for test, one in blames(reports, history, tonight).items() if one is Blame.UNKNOWN
    )
    history = again(old, [test for test in unblamed if test not in history.served])
    for cluster in (new, old if old != new else None) * (RUNS_FOR_A_RACE - 1):
        history = again(cluster, to_repeat(accepting([*nightly.rows, *history.rows], accepted)))
    return Cluster(
        stale,
        good,
        clusters.changes(old, new) if old else None,
        blames(reports, history, tonight),
        [*nightly.rows, *undecided(reports, tonight, nightly.deciding)],
        accepted,
        nightly.files_at,
    )


def run(
    module: str,
    words: Sequence[str],
    end_s: float | None,
    cwd: Path | None = None,
    *,
    refuses: bool = True,
) -> int:
    """Run a module until `end_s`. An interrupt ends the command, and so does a wrong option."""
    left_s = end_s and end_s - ENDING_S - time.time()
    if left_s is not None and left_s <= 0:
        return Exit.OUT_OF_TIME
    status = run_module(module, [*PLUGIN, *words], within_s=left_s, cwd=cwd)
    if status == Exit.INTERRUPTED or (refuses and module == "pytest" and status in REFUSED):
        raise typer.Exit(status)
    return status
