"""The last screen of a gate or a comparison: the change, the open rows, the tests, the answer."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from textwrap import shorten

from quorate.compare.comparison import Comparison, Reused
from quorate.compare.one_test import Outcome, short_name
from quorate.compare.story import Proof
from quorate.errors import Exit, one_line
from quorate.judge.judgement import Verdict
from quorate.risks.risk import Risk, why_not_accepted
from quorate.runs.rows import BY_OPTION, Row, Standing
from quorate.site.check.unused_risks import misspelt_risks, unused_in_rows
from quorate.site.rules.spelling import nearly, question
from quorate.text import named

ANSWERS = {
    Exit.OK: "The change passes the gate.",
    Exit.FAILED: "The change fails the gate.",
    Exit.INVALID: "The gate has no answer.",
}
MOST, WIDTH = 6, 240
"""Entries under a title, and characters of each."""
GRAVEST = ("I5", "I1:", "I2:", "limit.lost", "unended", "I", "expected", "limit.reads", "limit", "")
"""How the names of a test's rows begin, in the order in which they lead its line."""


def last_screen(found: Comparison) -> Iterator[str]:
    """Yield its lines, but for the answer."""
    rows = found.rows
    yield from _section("The change", [[text] for text in _parts(rows)])
    fixed = [[_proved(one)] for one in found.proofs if one.fixed]
    yield from _section("Fixes", fixed, 4 * MOST)
    yield from _section("The steps", [[row.text] for row in rows if _has_run_steps(row)])
    if still := [*dict.fromkeys(one.rule for one in found.proofs if not one.fixed)]:
        yield f"Still found by the check, as before: {named(still, MOST)}"
    yield from _section("When it is applied", [[text] for text in _outages(rows)], len(rows))
    tested = [[_tested(outcome, found.reused)] for outcome in found.outcomes]
    yield from _section("Tested", tested, 3 * MOST)
    yield from open_rows(rows)


def _proved(proof: Proof) -> str:
    return ": ".join(filter(None, (proof.rule, proof.test, proof.result)))


def _has_run_steps(row: Row) -> bool:
    return row.name == "steps" and row.standing is Standing.NOT_WORSE


def _parts(rows: Iterable[Row]) -> list[str]:
    return [row.event or row.text for row in rows if row.name.startswith("part:")]


def _outages(rows: Iterable[Row]) -> list[str]:
    """Return one line for all resources to which the same happens."""
    found: dict[str, list[str]] = {}
    for row in (row for row in rows if row.name.startswith(("restarts:", "moves:", "demoted:"))):
        found.setdefault(row.event, []).append(row.subject)
    return [f"{what}: {named(resources, 12)}" for what, resources in found.items()]


def blaming_the_change(rows: Sequence[Row]) -> Iterator[Row]:
    """Yield the rows. One that a test shows only with the change gets that as its first cause."""
    change = f"the change ({named(_parts(rows), 2)})." if _parts(rows) else "the change."
    for row in rows:
        fix = f"Leave the change out, or correct it. {row.fix if row.cause else ''}".strip()
        cause = f"{change} In the test, {row.cause}" if row.cause else change
        yield replace(row, cause=cause, fix=fix) if row.group and not row.may_be_chance else row


def open_rows(rows: Sequence[Row]) -> Iterator[str]:
    """Yield the rows that are accepted, worse or unknown."""
    yield from _section("Accepted", _entries(row for row in rows if row.accepted_by))
    rows = _typos(rows) or rows
    for standing in (Standing.WORSE, Standing.UNKNOWN):
        own = (row for row in rows if row.is_open and row.standing is standing)
        yield from _section(standing.capitalize(), _entries(own))


def _typos(rows: Iterable[Row]) -> list[Row]:
    """Return the open rows of a misspelt name. All others may only follow from it."""
    return [row for row in rows if row.is_open and row.is_typo]


def how_to_accept(rows: Sequence[Row]) -> Iterator[str]:
    """Yield the option that accepts the open rows that wait for no test, or why there is none."""
    settled = [row for row in rows if row.is_open and not row.is_pending]
    names = [*_by_line(settled)]
    if harms := [*dict.fromkeys(row.harm for row in settled if row.harm)]:
        yield f"Nobody can accept {' or '.join(harms)}."
    elif names and not _typos(rows):
        yield f"To accept rows, add their names to the command: --accept {','.join(names)}"


def unused(rows: Sequence[Row], risks: Sequence[Risk]) -> Iterator[str]:
    """Yield each name of `--accept` that no row has, and each entry that covers nothing."""
    names = {name for row in rows for name in (row.name, row.group) if name}
    entries = []
    for risk in risks:
        if risk.reason != BY_OPTION:
            entries.append(risk)
        elif risk.rule not in names:
            hint = question(nearly(risk.rule, names))
            yield one_line(f"--accept {risk.rule}: no row has that name{hint}")
    yield from misspelt_risks(entries)
    yield from unused_in_rows(entries, names)
    lines = (
        f"[{name}] {why}"
        for row in rows
        for name in (row.name, row.group)
        if row.is_open and (why := why_not_accepted(risks, name, value=row.value))
    )
    yield from dict.fromkeys(lines)


def _by_line(rows: Iterable[Row]) -> dict[str, list[Row]]:
    """Return the rows of each line by its name, the gravest first. A test has one line."""
    groups: dict[str, list[Row]] = {}
    for row in rows:
        groups.setdefault(row.group or row.name, []).append(row)
    found: dict[str, list[Row]] = {}
    for name, own in groups.items():
        own.sort(
            key=lambda row: next(at for at, one in enumerate(GRAVEST) if row.name.startswith(one))
        )
        found.setdefault(name if own[1:] else own[0].name, []).extend(own)
    return found


def _entries(rows: Iterable[Row]) -> list[list[str]]:
    """Return the lines of each name. A cause and a fix stand only under their first row."""
    found: list[list[str]] = []
    said: set[str] = set()
    for name, (row, *others) in _by_line(rows).items():
        advice = [line for line in _advice(row) if line not in said]
        doubt = "(too few runs to be sure) " if row.may_be_chance else ""
        is_mirrored = name.startswith("forecast:")  # the other node's row says the same
        more = f"; the page has {len(others)} more" if others and not is_mirrored else ""
        found.append([f"[{name}] {doubt}{row.text}{more}", *advice])
        said.update(advice)
    return found


def _advice(row: Row) -> list[str]:
    reason = "" if row.reason in ("", BY_OPTION) else f"{row.reason} ({row.accepted_by})"
    parts = {"Cause": row.cause, "Fix": row.fix} if row.is_open else {"Reason": reason}
    return [f"{label}: {text}" for label, text in parts.items() if text]


def _section(title: str, entries: Sequence[Sequence[str]], most: int = MOST) -> Iterator[str]:
    if entries:
        yield f"{title}:"
    for first, *rest in entries[:most]:
        yield f"  {shorten(one_line(first), WIDTH, placeholder=' ...')}"
        yield from (f"    {one_line(line)}" for line in rest)
    if entries[most:]:
        yield f"  and {len(entries) - most} more; the page has all"


def _tested(outcome: Outcome, reused: Sequence[Reused]) -> str:
    """Return the verdicts of a test, and the date of the oldest that an earlier run has stored."""
    line = f"{short_name(outcome.test)}: {counts(outcome.after)}"
    if outcome.before:
        line += f"; without the change: {counts(outcome.before)}"
    dates = [result.date for result in reused if result.test == outcome.test]
    return f"{line} (reused from {min(dates)})" if dates else line


def counts(verdicts: Sequence[Verdict]) -> str:
    """Return how often a test had each verdict."""
    return ", ".join(f"{verdicts.count(one)} {one}" for one in sorted({*verdicts})) or "not run"


def cells(rows: Iterable[Row]) -> Iterator[tuple[str, str, str]]:
    """Yield the table for a page, with its head."""
    yield "row", "result", "what"
    for row in rows:
        by = f", accepted by {row.accepted_by}" if row.accepted_by else ""
        yield row.name, row.standing + by, " | ".join([row.text, *_advice(row)])
