"""The last screen of a gate or a comparison: the change, the open rows, the tests, the answer."""

from collections.abc import Iterable, Iterator, Sequence
from textwrap import shorten

from quorate.errors import Exit, one_line
from quorate.judge.judgement import Verdict
from quorate.runs.comparison import Comparison
from quorate.runs.outcome import Outcome, short_name
from quorate.runs.rows import Row, Standing
from quorate.site.rules.rule import meant

ANSWERS = {
    Exit.OK: "The change passes the gate.",
    Exit.FAILED: "The change fails the gate.",
    Exit.INVALID: "The gate has no answer.",
}
MOST, WIDTH = 6, 240
"""Entries under a title, and characters of each."""


def last_screen(found: Comparison) -> Iterator[str]:
    """Yield its lines, but for the answer."""
    rows = found.rows
    parts = (row.text.partition("; not tested")[0] for row in rows if row.name.startswith("part:"))
    outages = (row.text for row in rows if row.name.startswith(("restarts:", "moves:")))
    yield from _section("The change", [[text] for text in (*parts, *outages)])
    yield from _section("Tested", [[_tested(one)] for one in found.outcomes], 2 * MOST)
    yield from open_rows(rows)


def open_rows(rows: Sequence[Row]) -> Iterator[str]:
    """Yield the rows that are accepted, worse or unknown."""
    yield from _section("Accepted", _entries(row for row in rows if row.accepted_by))
    for standing in (Standing.WORSE, Standing.UNKNOWN):
        own = (row for row in rows if row.is_open and row.standing is standing)
        yield from _section(standing.capitalize(), _entries(own))


def how_to_accept(rows: Iterable[Row]) -> Iterator[str]:
    """Yield the option that accepts the open rows; of many, only those that were shown."""
    if names := [*dict.fromkeys(row.name for row in rows if row.is_open)]:
        yield f"To accept rows, add their names to the command: --accept {','.join(names[:MOST])}"


def unused(rows: Sequence[Row], accepted: Iterable[str]) -> Iterator[str]:
    """Yield a line for each accepted name that no row has."""
    names = {row.name for row in rows}
    for name in (name for name in accepted if name not in names):
        yield one_line(f"--accept {name}: no row has that name{meant(name, names)}")


def _entries(rows: Iterable[Row]) -> list[list[str]]:
    """Return the lines of each name. A cause and a fix stand only under their first row."""
    found: dict[str, list[str]] = {}
    said: set[str] = set()
    for row in (row for row in rows if row.name not in found):
        advice = [line for line in _advice(row) if line not in said]
        doubt = "(too few runs to be sure) " if row.may_be_chance else ""
        found[row.name] = [f"[{row.name}] {doubt}{row.text}", *advice]
        said.update(advice)
    return [*found.values()]


def _advice(row: Row) -> list[str]:
    parts = {"Cause": row.cause, "Fix": row.fix} if row.is_open else {}
    return [f"{label}: {text}" for label, text in parts.items() if text]


def _section(title: str, entries: Sequence[Sequence[str]], most: int = MOST) -> Iterator[str]:
    if entries:
        yield f"{title}:"
    for first, *rest in entries[:most]:
        yield f"  {shorten(one_line(first), WIDTH, placeholder=' ...')}"
        yield from (f"    {one_line(line)}" for line in rest)
    if entries[most:]:
        yield f"  and {len(entries) - most} more; the page has all"


def _tested(outcome: Outcome) -> str:
    before = f"; without the change: {counts(outcome.before)}" if outcome.before else ""
    return f"{short_name(outcome.test)}: {counts(outcome.after)}{before}"


def counts(verdicts: Sequence[Verdict]) -> str:
    """Return how often a test had each verdict."""
    return ", ".join(f"{verdicts.count(one)} {one}" for one in sorted({*verdicts})) or "not run"


def cells(rows: Iterable[Row]) -> Iterator[tuple[str, str, str]]:
    """Yield the table for a page, with its head."""
    yield "row", "result", "what"
    for row in rows:
        by = f", accepted by {row.accepted_by}" if row.accepted_by else ""
        yield row.name, row.standing + by, " | ".join([row.text, *_advice(row)])
