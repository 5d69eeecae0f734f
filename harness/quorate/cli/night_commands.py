"""The night: all suites without a person, and the run that it is compared with."""

import fcntl
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime, timedelta
from math import inf
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from quorate.cli.explore_command import new_seed
from quorate.cli.launch import Launch, launch
from quorate.cli.options import Accept, Runs, app, listed
from quorate.cli.output import write
from quorate.errors import Exit, InputError, LabError
from quorate.judge.judgement import Verdict
from quorate.night import table
from quorate.night.hours import ENDING_S, LAST_TEST_S, Hours
from quorate.paths import CHECKOUT
from quorate.project import option_name
from quorate.report.morning import write_morning
from quorate.runs import night as nights
from quorate.runs.comparison import verdicts
from quorate.runs.history import History
from quorate.runs.pytest_process import (
    ORDINARY,
    only_lists,
)
from quorate.runs.run_folder import advice, check_run

if TYPE_CHECKING:
    from quorate.cli.exploring import Exploration

BESIDE_SUITES = "--quorate-beside-suites"
_TESTS = typer.Option(
    metavar="TESTS", show_default="the project's, and all suites", help="Tests; may be repeated."
)
_UNTIL = typer.Option(formats=["%H:%M"], metavar="HH:MM", help="End by this time of day.")
_MINUTES = typer.Option(
    min=1, max=9999, help="Fit the run into this time; other tests wait their turn."
)
_FROZEN = typer.Option("--frozen", help="Take no updates of packages, and keep the twin as it is.")
_KEEP = typer.Option(min=1, metavar="NIGHTS", help="Remove older nightly runs, unless accepted.")
_PROVE = typer.Option(help="Once a week, test the broken clusters too. Needs a checkout.")
_EXPLORE = typer.Option(help="Spend the time that is left on `quorate explore`. Needs --until.")


@app.command(context_settings={"allow_extra_args": True, "ignore_unknown_options": True})
def night(
    context: typer.Context,
    tests: Annotated[list[str] | None, _TESTS] = None,
    until: Annotated[datetime | None, _UNTIL] = None,
    minutes: Annotated[int | None, _MINUTES] = None,
    frozen: Annotated[bool, _FROZEN] = False,
    keep: Annotated[int, _KEEP] = 30,
    prove: Annotated[bool, _PROVE] = False,
    explore: Annotated[bool, _EXPLORE] = False,
    accept: Accept = None,
) -> None:
    """Run the nightly tests on today's cluster, and say what has become worse.

    It takes the updates of the packages, and renews the project's twin. A failed test runs twice
    more (--confirm 2), and a new one on the last good cluster. Other options are passed to pytest.
    The same command continues after an interrupt. It writes night.txt, night.html and history.html
    in reports/, and exits as `gate` does.
    """
    from quorate.cli import night_runs  # pytest is slow to import

    start = launch([*(tests or ()), *context.args])
    reports, end_s = start.reports, next_time(until, datetime.now().astimezone()) if until else None
    hours = Hours(end_s, time.time() + 60 * minutes if minutes else inf)
    _check(start, hours, prove=prove, explore=explore)
    more = [] if tests else [BESIDE_SUITES]
    if only_lists(start.arguments):
        raise typer.Exit(night_runs.list_tests(start, more, hours))
    exploration = _exploration(start) if explore else None
    with _alone(reports):
        tonight, nightly = night_runs.begin(start, more, hours, listed(accept), frozen=frozen)
        statuses = night_runs.run_tests(nightly, tonight, hours, more)
        cluster = night_runs.settle(nightly, tonight, hours, more, listed(accept))
        if prove and {*statuses.values()} <= {*ORDINARY}:
            statuses["prove"] = _prove(reports, tonight, context.args, end_s)
        explored: list[str] = []
        if exploration and end_s and {*statuses.values()} <= {*ORDINARY}:
            statuses["explore"], explored = _explore(exploration, reports, tonight, end_s)
        history = History(reports, tonight.began, nightly.in_turn if minutes else ())
        problems = [*table.problems(history, statuses), *filter(None, [tonight.untested])]
        status = table.conclude(tonight, history, cluster, statuses)
        tonight.write_to_runs(reports)
        nights.remove_old(reports, keep)
        history.forget_removed()
        write(write_morning(reports, history, problems, cluster, nightly.warnings + explored))
        nightly.remove_old()
        (reports / nights.NIGHT).unlink()
    raise typer.Exit(status)


def _check(start: Launch, hours: Hours, *, prove: bool, explore: bool) -> None:
    if prove and start.reports != CHECKOUT / "reports":
        raise InputError("--prove: works only in a checkout of Quorate; leave it out")
    if explore and not hours.end_s:
        raise InputError("--explore: needs an end; add --until HH:MM")
    if hours.fit_s < inf and "shard" in map(option_name, start.arguments):
        raise InputError("--minutes: a shard has all of its tests; write --until instead")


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


def _prove(reports: Path, tonight: nights.Night, words: Sequence[str], end_s: float | None) -> int:
    """Test the broken clusters that were not caught within the last week."""
    from quorate.cli import night_runs

    stamp = reports / ".proved"
    if nights.is_of_this_week(stamp):
        return Exit.OK
    tonight.model_copy(update={"proves": True, "cluster": ""}).write(reports)
    words = [*words, f"--stamps={reports / '.caught'}"]
    if (status := night_runs.run("suites.checks.prove", words, end_s, cwd=CHECKOUT)) == Exit.OK:
        stamp.touch()
    return status


def _exploration(start: Launch) -> "Exploration":
    from quorate.cli.exploring import Exploration  # only this part needs pytest in this process

    return Exploration(start)


def _explore(
    exploration: "Exploration", reports: Path, tonight: nights.Night, end_s: float
) -> tuple[int, list[str]]:
    """Run schedules in the spare time. One that is invalid or cut short does not spoil a night."""
    from quorate.cli.night_runs import PLUGIN

    tonight.model_copy(update={"proves": True, "cluster": ""}).write(reports)
    spare_s = end_s - LAST_TEST_S - time.time()
    status, lines = exploration.run(new_seed(), spare_s, more=PLUGIN, end_s=end_s - ENDING_S)
    if status == Exit.INTERRUPTED:
        raise typer.Exit(status)
    return Exit.OK if status in (Exit.INVALID, Exit.OUT_OF_TIME) else status, lines
