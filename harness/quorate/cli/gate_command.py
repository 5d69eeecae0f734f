"""The command that tells whether a change may go live."""

import os
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, NoReturn

import typer

from quorate.changes.change import load_change
from quorate.cli.options import Accept, Selection, app, listed
from quorate.cli.output import write
from quorate.cli.site_commands import compared, one_cluster
from quorate.compare import page as page_of
from quorate.compare.answer import ANSWERS, blaming_the_change, how_to_accept, last_screen, unused
from quorate.compare.comparison import Comparison, Pair, compare
from quorate.errors import InputError, one_line
from quorate.gate import words
from quorate.gate.choice import BLIND_MINUTES, MINUTES, Choice, choose
from quorate.gate.twins import Twins, of_difference
from quorate.project.folder import has_option
from quorate.project.launch import launch
from quorate.report import site_check
from quorate.runs.pytest_process import Ended, only_lists, run_pytest
from quorate.runs.rows import Row, answer, has_failed
from quorate.runs.run_folder import make_run, point_latest

if TYPE_CHECKING:
    from quorate.gate.gating import Gating

ROUNDS = 3
_CHANGE = typer.Argument(
    help="KEY=VALUE of the plan, or a change's file. With --against, also your files after the "
    "change, or a script of pcs or crm commands.",
    show_default=False,
)
_AGAINST = typer.Option(metavar="OLD", help="The files of your cluster, as for `quorate check`.")
_PLAN = typer.Option(metavar="FILE", help="A plan or a twin's folder, instead of the project's.")
_GUEST = typer.Option(
    metavar="NAME",
    show_default="those that the change concerns, and one on each node",
    help="With --against, a VM of either side that the twin boots; can be repeated.",
)
_MINUTES = typer.Option(
    min=1,
    max=9999,
    show_default=f"{MINUTES}, for a blind choice {BLIND_MINUTES}, or what the deciding tests need",
    help="The time into which the gate fits the build and the tests that it chooses.",
)
_ROUNDS = typer.Option(
    min=1,
    max=99,
    show_default=f"{ROUNDS} for named tests",
    help="Run each test so often on each side.",
)
_ANYWAY = typer.Option("--test-anyway", help="Run all tests, even after the change has failed.")


@app.command(no_args_is_help=True, context_settings={"ignore_unknown_options": True})
def gate(
    change: Annotated[str, _CHANGE],
    selection: Selection = None,
    against: Annotated[list[Path] | None, _AGAINST] = None,
    plan: Annotated[str | None, _PLAN] = None,
    guest: Annotated[list[str] | None, _GUEST] = None,
    minutes: Annotated[int | None, _MINUTES] = None,
    repeat: Annotated[int | None, _ROUNDS] = None,
    accept: Accept = None,
    anyway: Annotated[bool, _ANYWAY] = False,
) -> None:
    """Check a change, and test it in the lab, before it goes live.

    It chooses the tests, and --collect-only says which and why. Tests that you name replace that
    choice, and run on both sides in turn. -v prints the whole check and all tables. Exits with 1 if
    something is worse, and otherwise with 10 if something is unknown.
    """
    from quorate.gate.gating import Gating, given_file  # pytest is slow to import

    given = [*[f"--quorate-plan={plan}"] * bool(plan), *(selection or ())]
    screen, real = _Screen(given, listed(accept), anyway), listed(guest)
    own = given_file(given, "plan")
    if real and not against:
        raise InputError("--guest chooses the VMs of a new twin; add --against FILES")
    if against and not _is_of_plan(change):
        difference = compared([Path(change)], against, forecast=True)
        screen.details(site_check.text(difference.new, difference))
        rows, twins = of_difference(difference, real, screen.reports, own)
        if not twins:
            screen.end(screen.table(rows), [], [words.NO_TWINS])
        gating = Gating(given, "", twins)
    else:
        _check(change)
        twins = Twins.of([one_cluster(against)], real, screen.reports, own) if against else None
        rows = (gating := Gating(given, change, twins)).plan_rows(gating.sides)
    gating.check_images()
    if gating.is_named and minutes:
        raise InputError("--minutes is for the tests that the gate chooses; name none")
    rows += gating.limit_rows(gating.sides)
    if has_failed(screen.table(rows).rows) and not (anyway or only_lists(given)):
        screen.end(screen.table(rows), [], [words.CHECK_FAILS])
    try:
        _test(gating if real else gating.with_fewer_vms(), screen, rows, minutes, repeat)
    except Ended as ended:
        raise typer.Exit(ended.status) from None


def _is_of_plan(change: str) -> bool:
    return change.endswith((".yml", ".yaml")) or ("=" in change and not os.path.lexists(change))


def _check(change: str) -> None:
    """Refuse a change with mistakes, before pytest starts."""
    if Path(change).is_dir() and not (Path(change) / "plan.yml").exists():
        raise InputError(f"{change}: for the files of a cluster, add --against OLD")
    load_change(change)


def _test(
    gating: "Gating", screen: "_Screen", rows: list[Row], minutes: int | None, repeat: int | None
) -> None:
    """Choose the tests, and list or run them."""
    sides, choice, lists = (
        gating.sides,
        Choice(peers=gating.concerns.peers),
        only_lists(screen.given),
    )
    if gating.is_named:
        repeat = repeat or ROUNDS
        if lists and (status := run_pytest(gating.rounds(choice, ()).changed)):
            raise Ended(status)
        write(f"each test runs {2 * repeat} times: {repeat} as it is, {repeat} with the change")
        remarks = [words.NAMED]
    else:
        build_s, runs = gating.estimate.build_s(sides), 2 * repeat if repeat else 1
        whole = minutes or (BLIND_MINUTES if gating.concerns.blind else MINUTES)
        tests_s = (60 * whole - build_s) / (runs if minutes else 1)
        choice = choose([*gating.candidates()], gating.concerns, tests_s, grows=not minutes)
        if not choice.chosen:
            raise InputError("no test fits this cluster; name some after --")
        _say(words.listed(choice, build_s, runs, 0 if minutes else whole))
        screen.details(words.left_out(choice))
        rows += choice.rows(build_s, runs)
        remarks = [*words.limitations(choice, gating.concerns, build_s)]
    remarks += words.of_twin(sides.changed)
    if (so_far := screen.table(rows)) and (lists or answer(so_far.rows)):
        _say([*(remarks if lists else ()), *last_screen(so_far), *how_to_accept(so_far.rows)])
        write(words.SO_FAR[answer(so_far.rows)])
    if not lists:
        gating.make_room()
        rounds = gating.rounds(choice, screen.accepted, runs_all=screen.runs_all)
        if not (found := rounds.run(repeat)).rows:
            raise InputError("no test gave a verdict: all were skipped")
        ended = [*words.ended_early(choice, found)]
        screen.end(found.with_rows(rows, screen.accepted), rounds.pairs, ended + remarks)


@dataclass(frozen=True)
class _Screen:
    """What a gate prints and stores."""

    given: Sequence[str]
    accepted: Sequence[str]
    runs_all: bool

    @property
    def reports(self) -> Path:
        return launch(self.given).reports

    @property
    def is_verbose(self) -> bool:
        return has_option(self.given, "-v", "--verbose")

    def table(self, rows: Iterable[Row]) -> Comparison:
        return compare([]).with_rows(rows, self.accepted)

    def details(self, lines: Iterable[str]) -> None:
        _say(map(one_line, lines) if self.is_verbose else ())

    def end(self, found: Comparison, pairs: Sequence[Pair], remarks: list[str]) -> NoReturn:
        found = replace(found, rows=tuple(blaming_the_change(found.rows)))
        if self.is_verbose:
            page_of.show(found)
        remarks = [*remarks, *words.other_versions(pairs), *unused(found.rows, self.accepted)]
        _say(["", *last_screen(found), *remarks])
        if not only_lists(self.given):
            folder = pairs[-1][1] if pairs else make_run(self.reports)
            write(f"stored: {page_of.store(found, pairs, folder, remarks)} and .json")
            point_latest(folder)
        _say([*how_to_accept(found.rows), ANSWERS[answer(found.rows)]])
        raise typer.Exit(answer(found.rows))


def _say(lines: Iterable[str]) -> None:
    for line in lines:
        write(line)
