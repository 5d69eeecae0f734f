"""The night: all suites without a person, and the run that it is compared with."""

import fcntl
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import datetime, timedelta
from itertools import pairwise
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from quorate.cli.explore_command import new_seed
from quorate.cli.launch import Launch, launch
from quorate.cli.options import Runs, app
from quorate.cli.output import write
from quorate.errors import Exit, InputError, LabError
from quorate.files import write_text
from quorate.judge.judgement import Verdict
from quorate.paths import CHECKOUT, project_at
from quorate.project import has_option, options_of
from quorate.report import allure
from quorate.report.history import summary, write_history
from quorate.report.page import write_report
from quorate.runs import night as nights
from quorate.runs.comparison import verdicts
from quorate.runs.gate import NO_TESTS, only_lists, run_module, selects_none
from quorate.runs.history import History
from quorate.runs.results import by_name
from quorate.runs.run_folder import PAGE, advice, check_run

if TYPE_CHECKING:
    from quorate.cli.exploring import Exploration

PLUGIN = ("-p", "quorate.pytest_plugin.night")
BESIDE_SUITES = "--quorate-beside-suites"
CONFIRM = "--quorate-confirm=2"
"""The user's options come later, so they take precedence."""
LAST_TEST_S, ENDING_S = 600, 60
"""Before the given time: no further test begins, and one that still runs is interrupted."""
REFUSED = (Exit.USAGE, 4)
ORDINARY = (Exit.OK, Exit.FAILED, Exit.INVALID, NO_TESTS)
"""Exit statuses of a run that came to its end."""
PROBLEMS: dict[int, str] = {
    Exit.LAB: "the lab failed",
    Exit.OUT_OF_TIME: "the time was over",
}
_TESTS = typer.Option(
    metavar="TESTS", show_default="the project's, and all suites", help="Tests; may be repeated."
)
_UNTIL = typer.Option(formats=["%H:%M"], metavar="HH:MM", help="End by this time of day.")
_KEEP = typer.Option(min=1, metavar="NIGHTS", help="Remove older nightly runs, unless accepted.")
_PROVE = typer.Option(help="Once a week, test the broken clusters too. Needs a checkout.")
_EXPLORE = typer.Option(help="Spend the time that is left on `quorate explore`. Needs --until.")


@app.command(context_settings={"allow_extra_args": True, "ignore_unknown_options": True})
def night(
    context: typer.Context,
    tests: Annotated[list[str] | None, _TESTS] = None,
    until: Annotated[datetime | None, _UNTIL] = None,
    keep: Annotated[int, _KEEP] = 30,
    prove: Annotated[bool, _PROVE] = False,
    explore: Annotated[bool, _EXPLORE] = False,
) -> None:
    """Run your tests and all suites with --return, and show what is new since the accepted run.

    A failed test runs twice more (--confirm 2). Other options are passed to pytest. The same
    command continues after an interrupt. It writes night.txt, night.html and history.html in
    reports/, and exits as pytest does.
    """
    start = launch([*(tests or ()), *context.args])
    reports = start.reports
    end_s = next_time(until, datetime.now().astimezone()) if until else None
    if prove and reports != CHECKOUT / "reports":
        raise InputError("--prove: works only in a checkout of Quorate; leave it out")
    if explore and not until:
        raise InputError("--explore: needs an end; add --until HH:MM")
    more = [] if tests else [BESIDE_SUITES]
    if only_lists(start.arguments):
        raise typer.Exit(_run("pytest", [*more, *_all_marks(start), *start.arguments], None))
    exploration = _exploration(start) if explore else None
    with _alone(reports):
        tonight = nights.begin(reports, start.arguments)
        for name in ("night.txt", "night.html"):  # nobody may take yesterday's for today's
            (reports / name).unlink(missing_ok=True)
        statuses = dict(_test(start, end_s, more))
        if prove and {*statuses.values()} <= {*ORDINARY}:
            statuses["prove"] = _prove(reports, tonight, context.args, end_s)
        explored: list[str] = []
        if exploration and end_s and {*statuses.values()} <= {*ORDINARY}:
            statuses["explore"], explored = _explore(exploration, reports, tonight, end_s)
        nights.remove_old(reports, keep)
        history = History(reports, tonight.began)
        _report(reports, history, [*_problems(history, statuses)], explored)
        (reports / nights.NIGHT).unlink()
    raise typer.Exit(_status(history, statuses.values()))


@app.command()
def accept(runs: Runs) -> None:
    """Compare later nightly runs with these runs of reports/, and never remove them."""
    for run in runs:
        check_run(run)
        if not verdicts(run):
            raise InputError(f"{run}: no verdict in it; {advice(run)}")
    for run in runs:
        nights.accept(run)
        found = [judged.verdict for judged in verdicts(run).values()]
        counts = ", ".join(f"{found.count(verdict)} {verdict}" for verdict in Verdict)
        write(f"accepted: {run.resolve()} ({counts})")


def next_time(of_day: datetime, now: datetime) -> float:
    """Return when the local clock shows a time of day next, in seconds since the epoch."""
    days = (now.date(), now.date() + timedelta(days=1))
    moments = (datetime.combine(day, of_day.time()).timestamp() for day in days)
    return next(moment for moment in moments if moment > now.timestamp())


@contextmanager
def _alone(reports: Path) -> Iterator[None]:
    reports.mkdir(exist_ok=True)
    with (reports / ".night.lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise LabError(f"another nightly run writes to {reports}; wait until it ends") from None
        yield


def _all_marks(start: Launch) -> list[str]:
    """Return the option that selects slow tests too, unless the user has chosen marks."""
    options = options_of(project_at(start.home))
    narrows = has_option(options, "-m") and ("-m", "not slow") not in pairwise(options)
    return [] if narrows or has_option(start.arguments, "-m") else ["-m", "slow or not slow"]


def _test(start: Launch, end_s: float | None, more: Sequence[str]) -> Iterator[tuple[str, int]]:
    """Run the tests, and then those that need a lab of their own. Yield how each part ended."""
    parts = {"suites": ["-m", "not slow"], "slow tests": ["-m", "slow"]}
    if not _all_marks(start):
        parts = {"suites": []}
    for part, marks in parts.items():
        words = ["--return", CONFIRM, *more, *marks, *start.arguments]
        if part == "slow tests" and selects_none([*PLUGIN, *words]):
            return
        if end_s:
            left_s = end_s - time.time()
            words.append(f"--session-timeout={max(left_s - LAST_TEST_S, left_s / 2):.0f}")
        yield part, (status := _run("pytest", words, end_s))
        if status not in ORDINARY:
            return


def _prove(reports: Path, tonight: nights.Night, words: Sequence[str], end_s: float | None) -> int:
    """Test the broken clusters that were not caught within the last week."""
    stamp = reports / ".proved"
    if nights.is_of_this_week(stamp):
        return Exit.OK
    tonight.model_copy(update={"proves": True}).write(reports)
    words = [*words, f"--stamps={reports / '.caught'}"]
    if (status := _run("suites.checks.prove", words, end_s, cwd=CHECKOUT)) == Exit.OK:
        stamp.touch()
    return status


def _exploration(start: Launch) -> "Exploration":
    from quorate.cli.exploring import Exploration  # only this part needs pytest in this process

    return Exploration(start)


def _explore(
    exploration: "Exploration", reports: Path, tonight: nights.Night, end_s: float
) -> tuple[int, list[str]]:
    """Run schedules in the spare time. One that is invalid or cut short does not spoil a night."""
    tonight.model_copy(update={"proves": True}).write(reports)
    spare_s = end_s - LAST_TEST_S - time.time()
    status, lines = exploration.run(new_seed(), spare_s, more=PLUGIN, end_s=end_s - ENDING_S)
    if status == Exit.INTERRUPTED:
        raise typer.Exit(status)
    return Exit.OK if status in (Exit.INVALID, Exit.OUT_OF_TIME) else status, lines


def _run(module: str, words: Sequence[str], end_s: float | None, cwd: Path | None = None) -> int:
    left_s = end_s and end_s - ENDING_S - time.time()
    if left_s is not None and left_s <= 0:
        return Exit.OUT_OF_TIME
    status = run_module(module, [*PLUGIN, *words], within_s=left_s, cwd=cwd)
    if status == Exit.INTERRUPTED or (module == "pytest" and status in REFUSED):
        raise typer.Exit(status)
    return status


def _problems(history: History, statuses: Mapping[str, int]) -> Iterator[str]:
    """Yield how a part ended, unless that was well or the verdicts show it."""
    shown: dict[int, object] = {
        Exit.OK: True,
        NO_TESTS: True,
        Exit.FAILED: history.having(Verdict.FAIL),
        Exit.INVALID: history.having(Verdict.INVALID),
    }
    for part, status in statuses.items():
        if (part, status) == ("prove", Exit.FAILED):
            yield "prove: not all broken clusters were caught, or the healthy one did not pass"
        elif (part, status) == ("explore", Exit.FAILED):
            yield "explore: a schedule failed; night.txt names its test"
        elif not shown.get(status):
            yield f"{part}: {PROBLEMS.get(status, f'exit status {status}')}"


def _report(reports: Path, history: History, problems: Sequence[str], more: Sequence[str]) -> None:
    lines = [*summary(history, problems), *more, f"History: {reports / 'history.html'}"]
    write_history(history, problems, reports / "history.html")
    for killed in (run for run in history.runs if not (run / PAGE).exists()):
        write_report(by_name([killed]), killed / PAGE)
    if history.runs:
        write_report(by_name(history.runs), reports / "night.html")
        allure.join((run / "allure" for run in history.runs), reports / "night-allure")
        lines.append(f"Report: {reports / 'night.html'}")
    write_text(reports / "night.txt", "\n".join(lines) + "\n")
    write("\n".join(lines))


def _status(history: History, statuses: Iterable[int]) -> int:
    """Return the worst exit status. The verdicts include those before an interrupt."""
    found = {*statuses} - {Exit.OK, NO_TESTS}
    if history.having(Verdict.FAIL) or history.new_lines or Exit.FAILED in found:
        return Exit.FAILED
    if found - {Exit.OUT_OF_TIME, Exit.INVALID}:
        return Exit.LAB
    if history.having(Verdict.INVALID) or Exit.INVALID in found:
        return Exit.INVALID
    if found:
        return Exit.OUT_OF_TIME
    return Exit.OK if history.last else NO_TESTS
