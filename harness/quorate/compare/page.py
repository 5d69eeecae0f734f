"""The comparison of runs before and after a change, as one page."""

import json
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any, NamedTuple

from pydantic import BaseModel, ValidationError, field_validator
from rich.console import Console

from quorate.compare.answer import table_cells, verdict_counts
from quorate.compare.comparison import Comparison
from quorate.compare.measures import Measure
from quorate.compare.one_test import short_name
from quorate.compare.outcome import Outcome
from quorate.compare.story import Proof
from quorate.errors import InputError
from quorate.files import write_text
from quorate.judge.judgement import Verdict
from quorate.report.sentences import sentence
from quorate.report.verdicts import Rows, table
from quorate.runs.rows import Row, Standing, answer
from quorate.runs.run_folder import read_values
lazy from quorate.compare.drawing import draw_distributions
lazy from quorate.compare.sheet import Sheet
lazy from quorate.report.overview import Run, twins_of
lazy from quorate.report.page import write_page

FILE = "comparison"
WIDTH = 160
WARNINGS = 10
"""More would hide the lines that decide."""


class Runs(NamedTuple):
    """The folders of the runs whose results a page compares."""

    before: Sequence[Path]
    after: Sequence[Path]


class Stored(BaseModel):
    """What a gate has stored with its run, and the results of its tests do not tell."""

    rows: list[Row] = []
    proofs: list[Proof] = []
    remarks: list[str] = []
    """What the tests cannot tell, or why none ran."""
    subject: str = ""
    """The change in words."""

    @field_validator("proofs", mode="before")
    @classmethod
    def _without_old_proofs(cls, proofs: object) -> object:
        """Drop the `proofs` of 0.9.0. They have no state, so nobody could count them."""
        if not isinstance(proofs, list):
            return proofs
        return [proof for proof in proofs if isinstance(proof, dict) and "state" in proof]


def show(comparison: Comparison) -> None:
    """Print the tables of `comparison`, and what they mean."""
    console = Console(width=WIDTH)
    for rows in _detail_tables(comparison).values():
        if rows[1:]:
            console.print(table(rows), "")
    for line in conclusions(comparison):
        console.print(line, markup=False, soft_wrap=True)


def write(comparison: Comparison, runs: Runs, page: Path) -> None:
    """Write the comparison of these runs as a page. A gate's run brings its fixes and remarks.

    Raises:
        InputError: a file of a run is damaged.
        LabError: the page cannot be written.
    """
    gate = _read_stored(runs.after[-1])
    comparison = replace(comparison, proofs=comparison.proofs or tuple(gate.proofs))
    _write_page(comparison, runs, page, gate.remarks, gate.subject)


def store(
    comparison: Comparison, runs: Runs, folder: Path, remarks: Sequence[str], subject: str
) -> Path:
    """Write the page and the JSON of a gate into its run `folder`, and return the page.

    Both are read on other machines, so a path in `remarks` begins at the folder of all runs.
    """
    reports = folder.parent
    remarks = [remark.replace(f"{reports}/", f"{reports.name}/") for remark in remarks]
    _write_page(comparison, runs, folder / f"{FILE}.html", remarks, subject)
    values = as_json(comparison) | {"remarks": remarks, "subject": subject}
    write_text(folder / f"{FILE}.json", json.dumps(values, indent=1, ensure_ascii=False) + "\n")
    return folder / f"{FILE}.html"


def _write_page(
    comparison: Comparison, runs: Runs, page: Path, remarks: Sequence[str], subject: str
) -> None:
    """Write the page of `comparison`, with a drawing of the repeated outages."""
    folders = {"Before": runs.before, "After": runs.after}
    sides = {side: [Run(run.resolve().name, run) for run in folders[side]] for side in folders}
    repeated = [
        measure for measure in comparison.measures if measure.is_outage and measure.pairs_s[1:]
    ]
    write_page(
        "comparison",
        page,
        sheet=Sheet(comparison),
        sides={side: sides[side] for side in sides if sides[side]},
        twins=twins_of(sides["After"]),
        subject=subject,
        remarks=remarks,
        rows=[*table_cells(comparison.rows, with_advice=False)],
        observations=[*_remarks_on_outcomes(comparison), *_differing_outages(comparison)],
        warnings=[*_warning_lines(comparison)],
        tables=_detail_tables(comparison),
        svg=draw_distributions(repeated) if repeated else "",
    )


def stored_rows(run: Path) -> list[Row]:
    """Return the rows that a gate has stored with its run.

    Raises:
        InputError: the file is damaged.
    """
    return _read_stored(run).rows


def _read_stored(run: Path) -> Stored:
    """Return what a gate has stored in `run`. For any other run, that is empty."""
    try:
        return Stored.model_validate(read_values(run / f"{FILE}.json"))
    except ValidationError:
        raise InputError(f"{run / FILE}.json: damaged; delete it") from None


def as_json(comparison: Comparison) -> dict[str, Any]:
    """Return the comparison for JSON, with the sentence of each broken promise."""
    outcomes = [*map(_outcome_as_json, comparison.outcomes)]
    return asdict(comparison) | {"outcomes": outcomes, "status": answer(comparison.rows)}


def _outcome_as_json(outcome: Outcome) -> dict[str, Any]:
    """Return `outcome` for JSON, with a sentence for each broken promise."""
    return asdict(outcome) | {"broken": [*map(sentence, outcome.broken)]}


def conclusions(comparison: Comparison) -> Iterator[str]:
    """Yield what the comparison means, one line each: broken promises first, then the rest."""
    for row in comparison.rows:
        is_worse_or_unknown = row.standing is not Standing.NOT_WORSE
        if row.test and is_worse_or_unknown and not row.name.startswith("test:"):
            yield f"{row.text} ({row.test})"
    yield from _remarks_on_outcomes(comparison)
    yield from _warning_lines(comparison)
    yield from _differing_outages(comparison)


def _remarks_on_outcomes(comparison: Comparison) -> Iterator[str]:
    """Yield a line for each test that still fails, is fixed, or could not be compared."""
    for outcome in comparison.outcomes:
        yield from _remarks_on_outcome(outcome)


def _differing_outages(comparison: Comparison) -> Iterator[str]:
    """Yield a line for each outage whose length differs between both sides."""
    for measure in comparison.measures:
        if not (measure.is_outage and measure.differs):
            continue
        runs = f"medians of {len(measure.pairs_s)} runs" if measure.pairs_s[1:] else "one run"
        figures = f"{measure.before_s:.1f} s before, {measure.after_s:.1f} s after"
        yield f"{measure.name}: {figures}; {runs} each ({measure.test})"


def _warning_lines(comparison: Comparison) -> Iterator[str]:
    """Yield the first new warnings of the journals, and how many more there are."""
    yield from (f"new warning: {warning}" for warning in comparison.warnings[:WARNINGS])
    if more := len(comparison.warnings[WARNINGS:]):
        yield f"new warnings: {more} more; comparison.json or `quorate compare --json` has all"


def _remarks_on_outcome(outcome: Outcome) -> Iterator[str]:
    """Yield that a test still fails, is fixed, or could not be compared."""
    if outcome.comparable and Verdict.FAIL in outcome.before and not outcome.broken:
        if Verdict.FAIL in outcome.after:
            yield f"still fails, also with the change: {outcome.test}"
        elif not any(
            verdict.is_green for verdict in outcome.before
        ):  # else it may have passed by chance
            yield f"fixed, fails only without the change: {outcome.test}"
    if outcome.rates:
        how = "partly" if outcome.comparable else "not"
        way_out = "run both with the same --set clock_rate=RATE"
        yield f"{how} compared: {outcome.test}: {outcome.rates}; {way_out}"
    elif not outcome.comparable:
        yield f"not compared: {outcome.test}: one side has no valid run"


def _detail_tables(comparison: Comparison) -> dict[str, Rows]:
    """Return the tables of verdicts, reused results, outages, limits and packages, by title."""
    tests = (
        (outcome.test, verdict_counts(outcome.before), verdict_counts(outcome.after))
        for outcome in comparison.outcomes
    )
    packages = (
        (package.name, package.before or "none", package.after or "none")
        for package in comparison.packages
    )
    reused = (
        (short_name(result.test), result.side, result.verdict, result.date, result.run)
        for result in comparison.reused
    )
    return {
        "Verdicts": [("test", "before", "after"), *tests],
        "Results of earlier runs": [("test", "cluster", "verdict", "date", "run"), *reused],
        "Outages": [*_measure_rows(comparison.measures)],
        "Limits": [*_margin_rows(comparison)],
        "Packages": [("package", "before", "after"), *packages],
    }


def _measure_rows(measures: Iterable[Measure]) -> Iterator[tuple[str, ...]]:
    """Yield the head and the rows of the table of outages and phases."""
    yield "test", "outage or phase (median)", "runs", "before", "after"
    for measure in measures:
        seconds = f"{measure.before_s:.1f} s", f"{measure.after_s:.1f} s"
        yield short_name(measure.test), measure.name, str(len(measure.pairs_s)), *seconds


def _margin_rows(comparison: Comparison) -> Iterator[tuple[str, ...]]:
    """Yield the head and the rows of the table of what is left of each limit."""
    yield "objective (worst value)", "limit", "before", "after", "left"
    for margin in comparison.margins:
        seconds = (f"{margin.limit_s:g} s", f"{margin.before_s:.1f} s", f"{margin.after_s:.1f} s")
        yield margin.objective, *seconds, f"{margin.left:.0%}"
