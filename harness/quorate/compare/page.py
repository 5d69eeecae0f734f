"""The comparison of runs before and after a change, as one page."""

import json
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any, NamedTuple

from pydantic import TypeAdapter, ValidationError
from rich.console import Console

from quorate.compare.answer import ANSWERS, cells, counts
from quorate.compare.comparison import Comparison, Outcome
from quorate.compare.measures import Measure
from quorate.compare.one_test import short_name
from quorate.compare.story import Proof, summary
from quorate.errors import InputError
from quorate.files import write_text
from quorate.judge.judgement import Verdict
from quorate.report.sentences import sentence
from quorate.report.verdicts import Rows, table
from quorate.runs.rows import Row, Standing, answer
from quorate.runs.run_folder import read_values
lazy from quorate.compare.drawing import draw_distributions
lazy from quorate.report.overview import Run
lazy from quorate.report.page import write_page

FILE = "comparison"
WIDTH = 160
WARNINGS = 10
"""More would hide the lines that decide."""


class Runs(NamedTuple):
    """The folders of the runs whose results a page compares."""

    before: Sequence[Path]
    after: Sequence[Path]


def show(comparison: Comparison) -> None:
    """Print the tables of `comparison`, and what they mean."""
    console = Console(width=WIDTH)
    for rows in _tables(comparison).values():
        if rows[1:]:
            console.print(table(rows), "")
    for line in conclusions(comparison):
        console.print(line, markup=False, soft_wrap=True)


def write(
    comparison: Comparison, runs: Runs, page: Path, remarks: Sequence[str] = (), subject: str = ""
) -> None:
    """Write the comparison of these runs as a page, with a drawing of the repeated outages.

    `remarks` stand above the signatures, and `subject` names the change.

    Raises:
        InputError: a file of a run is damaged.
        LabError: the page cannot be written.
    """
    folders = {"Before": runs.before, "After": runs.after}
    sides = {side: [Run(run.resolve().name, run) for run in folders[side]] for side in folders}
    repeated = [one for one in comparison.measures if one.is_outage and one.pairs_s[1:]]
    warnings = [*_warnings(comparison)]
    write_page(
        "comparison",
        page,
        sides={side: sides[side] for side in sides if sides[side]},
        subject=subject,
        summary=summary(comparison.proofs),
        story=_story(comparison),
        outcomes=comparison.outcomes,
        status=answer(comparison.rows),
        answer=ANSWERS[answer(comparison.rows)],
        rows=[*cells(comparison.rows)],
        conclusions=[line for line in conclusions(comparison) if line not in warnings],
        remarks=remarks,
        warnings=warnings,
        tables=_tables(comparison),
        svg=draw_distributions(repeated) if repeated else "",
    )


def store(
    comparison: Comparison, runs: Runs, folder: Path, remarks: Sequence[str], subject: str
) -> Path:
    """Write the page and the JSON of a gate into `folder`, and return the page."""
    write(comparison, runs, folder / f"{FILE}.html", remarks, subject)
    values = plain(comparison) | {"remarks": remarks}
    write_text(folder / f"{FILE}.json", json.dumps(values, indent=1, ensure_ascii=False) + "\n")
    return folder / f"{FILE}.html"


def stored_rows(run: Path) -> list[Row]:
    """Return the rows that a gate has stored with its run.

    Raises:
        InputError: the file is damaged.
    """
    try:
        return TypeAdapter(list[Row]).validate_python(
            read_values(run / f"{FILE}.json").get("rows", [])
        )
    except ValidationError:
        raise InputError(f"{run / FILE}.json: damaged; delete it") from None


def plain(comparison: Comparison) -> dict[str, Any]:
    """Return the comparison for JSON, with the sentence of each broken promise."""
    outcomes = [*map(_plain_outcome, comparison.outcomes)]
    return asdict(comparison) | {"outcomes": outcomes, "status": answer(comparison.rows)}


def _plain_outcome(outcome: Outcome) -> dict[str, Any]:
    return asdict(outcome) | {"broken": [*map(sentence, outcome.broken)]}


def conclusions(comparison: Comparison) -> Iterator[str]:
    """Yield what the comparison means, one line each: broken promises first, then the rest."""
    for row in comparison.rows:
        is_told = row.standing is not Standing.NOT_WORSE
        if row.test and is_told and not row.name.startswith("test:"):
            yield f"{row.text} ({row.test})"
    for outcome in comparison.outcomes:
        yield from _remarks(outcome)
    yield from _warnings(comparison)
    for one in (one for one in comparison.measures if one.is_outage and one.differs):
        runs = f"medians of {len(one.pairs_s)} runs" if one.pairs_s[1:] else "one run"
        figures = f"{one.before_s:.1f} s before, {one.after_s:.1f} s after"
        yield f"{one.name}: {figures}; {runs} each ({one.test})"


def _warnings(comparison: Comparison) -> Iterator[str]:
    yield from (f"new warning: {one}" for one in comparison.warnings[:WARNINGS])
    if more := len(comparison.warnings[WARNINGS:]):
        yield f"new warnings: {more} more; comparison.json or `quorate compare --json` has all"


def _remarks(outcome: Outcome) -> Iterator[str]:
    if outcome.comparable and Verdict.FAIL in outcome.before and not outcome.broken:
        if Verdict.FAIL in outcome.after:
            yield f"still fails, also with the change: {outcome.test}"
        elif not any(one.is_green for one in outcome.before):  # else it may have passed by chance
            yield f"fixed, fails only without the change: {outcome.test}"
    if outcome.rates:
        how = "partly" if outcome.comparable else "not"
        way_out = "run both with the same --set clock_rate=RATE"
        yield f"{how} compared: {outcome.test}: {outcome.rates}; {way_out}"
    elif not outcome.comparable:
        yield f"not compared: {outcome.test}: one side has no valid run"


def _story(comparison: Comparison) -> dict[str, Rows]:
    fixed = ((f"{p.found} [{p.rule}]", p.fixed, _proved(p)) for p in comparison.proofs if p.fixed)
    still = ((p.rule, p.found, p.result) for p in comparison.proofs if not p.fixed)
    steps = ((row.text,) for row in comparison.rows if row.name == "steps")
    accepted = ((r.name, r.text, r.reason, r.accepted_by) for r in comparison.rows if r.accepted_by)
    return {
        "Findings and their fixes": [("found", "fix", "what the tests show"), *fixed],
        "The steps for the running cluster": [("on the twin",), *steps],
        "Still found": [("rule", "found", "state"), *still],
        "Accepted risks": [("name", "what", "reason", "accepted by"), *accepted],
    }


def _proved(proof: Proof) -> str:
    """Return the result of a fix's test, with its name in words, which fit into a column."""
    return f"{proof.result} (test: {proof.test.replace('_', ' ')})" if proof.test else proof.result


def _tables(comparison: Comparison) -> dict[str, Rows]:
    tests = ((o.test, counts(o.before), counts(o.after)) for o in comparison.outcomes)
    packages = ((p.name, p.before or "none", p.after or "none") for p in comparison.packages)
    reused = (
        (short_name(result.test), result.side, result.verdict, result.date, result.run)
        for result in comparison.reused
    )
    return {
        "Verdicts": [("test", "before", "after"), *tests],
        "Results of earlier runs": [("test", "cluster", "verdict", "date", "run"), *reused],
        "Outages": [*_measures(comparison.measures)],
        "Limits": [*_margins(comparison)],
        "Packages": [("package", "before", "after"), *packages],
    }


def _measures(measures: Iterable[Measure]) -> Iterator[tuple[str, ...]]:
    yield "test", "outage or phase (median)", "runs", "before", "after"
    for one in measures:
        seconds = f"{one.before_s:.1f} s", f"{one.after_s:.1f} s"
        yield short_name(one.test), one.name, str(len(one.pairs_s)), *seconds


def _margins(comparison: Comparison) -> Iterator[tuple[str, ...]]:
    yield "objective (worst value)", "limit", "before", "after", "left"
    for one in comparison.margins:
        seconds = (f"{one.limit_s:g} s", f"{one.before_s:.1f} s", f"{one.after_s:.1f} s")
        yield one.objective, *seconds, f"{one.left:.0%}"
