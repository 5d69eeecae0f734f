"""Commands for stored runs, and the list of labs and runs."""

from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Annotated

import typer
from rich.console import Console

from quorate.cli.options import LAB_DIR, LATEST, REPORTS, Json, LabDir, Page, Run, app
from quorate.cli.output import print_json, write
from quorate.errors import Exit, InputError, LabError
from quorate.lab.capsule import Capsule
from quorate.lab.state import State, labs
from quorate.report.ending import brief, leading, new_lines
from quorate.report.joined import join_tables
from quorate.report.page import write_report
from quorate.report.recorded import correct_if_outdated
from quorate.report.verdicts import describe, reasons
from quorate.runs.counts import Counts
from quorate.runs.junit import durations, summary
from quorate.runs.results import WORST, Result, by_name
from quorate.runs.run_folder import PAGE, advice, check_run, runs
from quorate.runs.store import (
    CORRECTED,
    as_stored,
    changes,
    correct,
    judged_anew,
    judged_tests,
    why_format_unsupported,
)
from quorate.runs.test_file import missing_shards, read_selection

WIDTH = 200
"""Columns of the table of tests, whose names are long."""
_TABLE = typer.Option("--table", help="Show a wide table with durations, and all findings.")
_RUNS = typer.Argument(metavar="RUN", help="Folders of runs.", show_default="reports/latest")


@app.command(name="judge")
def judge_again(run: Run = LATEST, as_json: Json = False) -> None:
    """Judge a stored run again, from its records.

    Needs no lab. Exits with 1 if a stored verdict is missing, damaged, or different from the new
    one, which then counts on all pages. The verdict of a record in an unknown format stands.
    """
    check_run(run)
    tests = {}
    for name, folder in judged_tests(run).items():
        verdict, other = correct(folder) or judged_anew(folder), why_format_unsupported(folder)
        lines = changes(folder, verdict)
        tests[name] = {"judged": as_stored(verdict), "differences": lines}
        if not as_json:
            notes = [f"as stored: {other}"] if other else []
            notes += [f"DIFFERS FROM THE RUN: {line}" for line in lines]
            write(name, *leading(verdict, folder), *describe(verdict), *notes)
    if not tests:
        raise InputError(f"{run}: no test in it; {advice(run)}")
    if (run / PAGE).exists() and any(run.glob(f"*/{CORRECTED}")):
        with suppress(LabError, OSError):  # the run may be another user's
            write_report(by_name([run]), run / PAGE, [])
    if as_json:
        print_json(tests)
    if any(test["differences"] for test in tests.values()):
        raise typer.Exit(Exit.FAILED)


@app.command()
def report(
    joined: Annotated[list[Path] | None, _RUNS] = None,
    page: Page = None,
    table: Annotated[bool, _TABLE] = False,
) -> None:
    """Show the tests of one or more runs with their outages, and why each did not pass.

    Use it for suites that ran one after the other. --page joins their reports to one page. A test
    that failed in one run and passed in another one has failed.
    """
    joined = joined or [LATEST]
    for run in joined:
        check_run(run)
        if page:
            for folder in judged_tests(run).values():
                correct_if_outdated(folder)
    by_run = by_name(joined)
    missing = missing_shards(by_run.values())
    counts = Counts(by_run, missing)
    empty = _runs_without_verdict(by_run, counts.results)
    several = len(by_run) > 1
    times = []
    if table:
        _show_table(counts.results, several=several)
        times = [time for run in by_run.values() for time in durations(run)]
    else:
        _show_lines(counts.results, several=several)
    sentence = f"{counts.sentence}; each by its worst run" if several else counts.sentence
    untested = (f"not tested: {name} has no verdict" for name in (*empty, *missing))
    write("", sentence, *untested, *summary(times))
    if page:
        write_report(by_run, page, missing)
        write(f"report: {page}")


def _runs_without_verdict(by_run: Mapping[str, Path], results: list[Result]) -> list[str]:
    """Return the names of the runs that have none of `results`.

    Raises:
        InputError: one of them has not begun any test either, and may be a wrong folder.
    """
    with_verdict = {result.run for result in results}
    empty = [name for name in by_run if name not in with_verdict]
    for run in (by_run[name] for name in empty):
        is_beside_others = len(empty) < len(by_run) and not any(runs(run))
        if not (read_selection(run) or is_beside_others):
            raise InputError(f"{run}: no verdict in it; {advice(run)}")
    return empty


def _show_lines(results: list[Result], *, several: bool) -> None:
    """Print the lines with which a run ends. With `several` runs, each names its own."""
    for result in sorted(results, key=lambda result: -WORST.index(result.judged.verdict)):
        name = _title(result, several=several)
        if result.ran_again:
            name += " (ran again)"
        write("\n".join(brief(name, result.judged, result.folder)))
    for line in new_lines(result.judged for result in results):
        write(line)


def _show_table(results: list[Result], *, several: bool) -> None:
    """Print the table of `results`, and below it the reasons of each that has some."""
    Console(width=WIDTH).print(join_tables(results))
    for result in results:
        if lines := [*leading(result.judged, result.folder), *reasons(result.judged)]:
            write(f"\n{_title(result, several=several)}", *lines)


def _title(result: Result, *, several: bool) -> str:
    """Return the test of `result`, with the name of its run if there are `several`."""
    return f"{result.test} in {result.run}" if several else result.test


@app.command(name="list")
def list_all(lab_dir: LabDir = LAB_DIR, as_json: Json = False) -> None:
    """List labs, frozen labs and runs."""
    listing = {
        "labs": {name: _status(State(lab_dir, name)) for name in labs(lab_dir)},
        "frozen": {name: State(lab_dir, name).frozen_moments for name in labs(lab_dir)},
        "runs": [str(run) for run in runs(REPORTS)],
    }
    if as_json:
        print_json(listing)
        return
    for name in labs(lab_dir):
        moments = [f"frozen: {moment}" for moment in State(lab_dir, name).frozen_moments]
        write(f"lab {name}: {_status(State(lab_dir, name))}", *moments)
    for run in runs(REPORTS):
        write(f"run {run}")


def _status(state: State) -> str:
    """Return whether the lab of `state` is `up` or `down`; `root's` if only root can find out."""
    try:
        return "up" if Capsule(state).running else "down"
    except PermissionError:
        return "root's"
