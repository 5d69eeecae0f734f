"""The night: all suites without a person, and the run that it is compared with."""

import time
from datetime import datetime, timedelta
from math import inf
from typing import Annotated

import typer

from quorate.cli.options import Accept, Runs, app, split_names
from quorate.cli.output import write
from quorate.errors import InputError
from quorate.night.hours import Hours
from quorate.paths import CHECKOUT
from quorate.project.launch import Launch, launch
from quorate.project.options import parse_options
from quorate.runs.pytest_process import Ended, only_lists
from quorate.runs.rows import accepted_risks
from quorate.runs.run_folder import advice, check_run, user
lazy from quorate.exploration import Exploration
lazy from quorate.night.accepting import accept_runs
lazy from quorate.night.inputs import Request
lazy from quorate.night.night import list_tests, whole_night
lazy from quorate.risks.risk import Risk
lazy from quorate.runs.counts import Counts

_TESTS = typer.Option(
    metavar="TESTS", show_default="the project's, and all suites", help="Tests; may be repeated."
)
_UNTIL = typer.Option(formats=["%H:%M"], metavar="HH:MM", help="End by this time of day.")
_MINUTES = typer.Option(
    min=1, max=9999, help="Fit the run into this time; other tests wait their turn."
)
_FROZEN = typer.Option("--frozen", help="Take no updates of packages, and keep the twin as it is.")
_KEEP = typer.Option(min=1, metavar="NIGHTS", help="Remove older nightly runs, unless accepted.")
_REASON = typer.Option(metavar="TEXT", help="Why you accept the failures. Needed if there is one.")
_BY = typer.Option(metavar="NAME", show_default="your login", help="Who accepts them.")
_LAST_DAY = typer.Option(formats=["%Y-%m-%d"], metavar="YYYY-MM-DD", help="The last day for that.")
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
    start = launch([*(tests or ()), *context.args])
    end_s = next_time(until, datetime.now().astimezone()) if until else None
    hours = Hours(end_s, time.time() + 60 * minutes if minutes else inf)
    _check_options(start, hours, prove=prove, explore=explore)
    risks = accepted_risks(split_names(accept), start.home)
    request = Request(start.home, start.arguments, hours, risks, frozen, has_suites=not tests)
    try:
        if only_lists(start.arguments):
            status, lines = list_tests(start, request)
        else:
            proves = context.args if prove else None
            exploration = Exploration(start, write) if explore else None
            status, summary = whole_night(start, request, keep, proves, exploration)
            lines = [summary]
    except Ended as ended:
        raise typer.Exit(ended.status) from None
    for line in lines:
        write(line)
    raise typer.Exit(status)


def _check_options(start: Launch, hours: Hours, *, prove: bool, explore: bool) -> None:
    """Raise InputError if the options of the night do not go together."""
    if prove and start.reports != CHECKOUT / "reports":
        raise InputError("--prove: works only in a checkout of Quorate; leave it out")
    if explore and not hours.end_s:
        raise InputError("--explore: needs an end; add --until HH:MM")
    if hours.fit_s < inf and parse_options(start.arguments).values("shard"):
        raise InputError("--minutes: a shard has all of its tests; write --until instead")


@app.command()
def accept(
    runs: Runs,
    reason: Annotated[str, _REASON] = "",
    by: Annotated[str, _BY] = "",
    until: Annotated[datetime | None, _LAST_DAY] = None,
) -> None:
    """Accept the failures of these runs of reports/, and compare later nightly runs with them.

    Each failure becomes an entry in accepted-risks.yml. Nobody can accept a lost write, or a VM
    that ran twice. An accepted run is never removed.
    """
    for run in runs:
        check_run(run)
        if not Counts({"": run}).verdicts:
            raise InputError(f"{run}: no verdict in it; {advice(run)}")
    words, person = (" ".join(text.split()) for text in (reason, by))
    terms = Risk(rule="", reason=words, by=person or user(), until=until.date() if until else None)
    if terms.has_expired():
        raise InputError(f"--until {terms.until}: that day is over; write a later one")
    for file, risks in accept_runs(runs, terms).items():
        lines = (f"{risk.label}: {risk.justification}" for risk in risks)
        write(f"Added to {file}; keep it with your project:", *lines)
    for run in runs:
        write(f"accepted: {run.resolve()} ({Counts({'': run}).sentence})")


def next_time(of_day: datetime, now: datetime) -> float:
    """Return when the local clock shows a time of day next, in seconds since the epoch."""
    days = (now.date(), now.date() + timedelta(days=1))
    moments = (datetime.combine(day, of_day.time()).timestamp() for day in days)
    return next(moment for moment in moments if moment > now.timestamp())
