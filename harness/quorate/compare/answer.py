"""The last screen of a gate or a comparison: the change, the open rows, the tests, the answer."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from textwrap import shorten
from typing import NamedTuple

from quorate.compare.comparison import Comparison, Reused
from quorate.compare.one_test import short_name
from quorate.compare.outcome import Outcome
from quorate.compare.story import Proof
from quorate.errors import Exit, one_line
from quorate.judge.judgement import Verdict
from quorate.risks.risk import Risk, accepting, why_not_accepted
from quorate.runs.rows import BY_OPTION, Row, Standing, answer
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
FIX_OF_NEW_LIMIT = (
    "With the change, the cluster meets a limit of the stack. "
    "Accept the row if the change is worth it, or leave the change out."
)


class Point(NamedTuple):
    """The rows that a reader takes as one: those of one name, or all worse ones of a test."""

    name: str
    """By which a person accepts all of them."""
    row: Row
    """The gravest."""
    others: Sequence[Row]
    advice: dict[str, str]
    """The cause and the fix, or who has accepted it and why, by their labels."""

    @property
    def text(self) -> str:
        """What the gravest row says, and whether that may be chance."""
        doubt = "(too few runs to be sure) " if self.row.may_be_chance else ""
        return f"{doubt}{self.row.text}"


def whose_acceptance(rows: Sequence[Row]) -> list[str]:
    """Return the sentence on who has accepted `rows`, if they pass only for that."""
    accepted = accepted_changes(rows)
    if answer(rows) is not Exit.OK or not accepted:
        return []
    standings = " or ".join(dict.fromkeys(row.standing for row in accepted))
    people = " and ".join(dict.fromkeys(row.accepted_by for row in accepted))
    return [f"What is {standings} was accepted by {people}."]


def accepted_changes(rows: Iterable[Row]) -> list[Row]:
    """Return those of `rows` that would forbid a pass, if nobody had accepted them."""
    return [row for row in rows if row.accepted_by and row.standing is not Standing.NOT_WORSE]


def last_screen(comparison: Comparison) -> Iterator[str]:
    """Yield the lines that sum up `comparison` on a terminal, without the final answer."""
    rows = comparison.rows
    yield from _section("The change", [[text] for text in parts_of_change(rows)])
    fixed = [[_proof_line(proof)] for proof in comparison.proofs if proof.fixed]
    yield from _section("Fixes", fixed, 4 * MOST)
    yield from _section("The steps", [[row.text] for row in rows if _has_run_steps(row)])
    if still := [*dict.fromkeys(proof.rule for proof in comparison.proofs if not proof.fixed)]:
        yield f"Still found by the check, as before: {named(still, MOST)}"
    yield from _section("When it is applied", [[text] for text in outage_lines(rows)], len(rows))
    tested = [[_outcome_line(outcome, comparison.reused)] for outcome in comparison.outcomes]
    yield from _section("Tested", tested, 3 * MOST)
    yield from open_rows(rows)


def _proof_line(proof: Proof) -> str:
    """Return `proof` as `RULE: TEST: RESULT`."""
    return ": ".join(filter(None, (proof.rule, proof.test, proof.result)))


def _has_run_steps(row: Row) -> bool:
    """Return whether `row` says that the written steps ran well on the twin."""
    return row.name == "steps" and row.standing is Standing.NOT_WORSE


def parts_of_change(rows: Iterable[Row]) -> list[str]:
    """Return what the change consists of, one text for each part among `rows`."""
    return [row.event or row.text for row in rows if row.name.startswith("part:")]


def outage_lines(rows: Iterable[Row]) -> list[str]:
    """Return one line for each kind of restart, move or demotion, with its resources."""
    resources_by_event: dict[str, list[str]] = {}
    for row in rows:
        if row.name.startswith(("restarts:", "moves:", "demoted:")):
            resources_by_event.setdefault(row.event, []).append(row.subject)
    return [f"{what}: {named(resources, 12)}" for what, resources in resources_by_event.items()]


def blaming_the_change(rows: Sequence[Row]) -> Iterator[Row]:
    """Yield `rows`, naming the change as the cause in each that a test surely shows worse."""
    change = (
        f"the change ({named(parts_of_change(rows), 2)})."
        if parts_of_change(rows)
        else "the change."
    )
    for row in rows:
        fix = f"Leave the change out, or correct it. {row.fix if row.cause else ''}".strip()
        if row.is_new_limit:
            fix = FIX_OF_NEW_LIMIT
        cause = f"{change} In the test, {row.cause}" if row.cause else change
        yield replace(row, cause=cause, fix=fix) if row.group and not row.may_be_chance else row


def open_rows(rows: Sequence[Row]) -> Iterator[str]:
    """Yield the lines that list the accepted, the worse and the unknown `rows`."""
    yield from _section("Accepted", _entries(points(row for row in rows if row.accepted_by)))
    for standing, of_standing in reasons(rows).items():
        yield from _section(standing.capitalize(), _entries(of_standing))


def reasons(rows: Sequence[Row]) -> dict[Standing, list[Point]]:
    """Return the worse and the unknown points of `rows`, without what may follow from a typo."""
    unsettled = _typo_rows(rows) or [row for row in rows if row.is_open]
    given: list[str] = []
    return {
        standing: points((row for row in unsettled if row.standing is standing), given)
        for standing in (Standing.WORSE, Standing.UNKNOWN)
    }


def _typo_rows(rows: Iterable[Row]) -> list[Row]:
    """Return the open rows of a misspelt name. All others may only follow from it."""
    return [row for row in rows if row.is_open and row.is_typo]


def how_to_accept(rows: Sequence[Row]) -> Iterator[str]:
    """Yield the option that accepts the open rows that wait for no test, or why there is none."""
    settled = [row for row in rows if row.is_open and not row.is_pending]
    names = dict.fromkeys(row.exact_name for row in settled)
    if harms := [*dict.fromkeys(row.harm for row in settled if row.harm)]:
        yield f"Nobody can accept {' or '.join(harms)}."
    elif names and not _typo_rows(rows):
        yield f"To accept rows, add their names to the command: --accept {','.join(names)}"


def idle_acceptances(rows: Sequence[Row], risks: Sequence[Risk]) -> Iterator[str]:
    """Yield a message for each of `risks` that accepts none of `rows`, or more than these.

    Those from `--accept` are among them.
    """
    names = {name for row in rows for name in row.names}
    entries = []
    for risk in risks:
        if risk.reason != BY_OPTION:
            entries.append(risk)
        elif risk.rule not in names:
            hint = question(nearly(risk.rule, names))
            yield one_line(f"--accept {risk.rule}: no row has that name{hint}")
    yield from misspelt_risks(entries)
    yield from unused_in_rows(entries, names)
    yield from dict.fromkeys(_why_rows_stay_open(rows, risks))
    yield from _wide_acceptances(rows, risks)


def _wide_acceptances(rows: Iterable[Row], risks: Sequence[Risk]) -> Iterator[str]:
    """Yield what each of `risks` covers among `rows`, if it would also cover other findings."""
    covered_by_name: dict[str, list[str]] = {}
    for row in rows:
        if row.harm or row.standing is Standing.NOT_WORSE:
            continue
        for name in row.names:
            if name != row.exact_name and accepting(risks, name, value=row.value):
                covered_by_name.setdefault(name, []).append(row.exact_name)
    for name, covered in covered_by_name.items():
        way_out = f"to accept only those of this run, write {','.join(dict.fromkeys(covered))}"
        yield f"Accepted widely: {name} also covers findings that come later; {way_out}"


def _why_rows_stay_open(rows: Iterable[Row], risks: Sequence[Risk]) -> Iterator[str]:
    """Yield why an entry of `risks` that names an open row does not accept that row."""
    for row in (row for row in rows if row.is_open):
        for name in row.names:
            if why := why_not_accepted(risks, name, value=row.value):
                yield f"[{name}] {why}"


def _rows_by_line(rows: Iterable[Row]) -> dict[str, list[Row]]:
    """Return the rows of each line by its name, the gravest first. A test has one line."""
    groups: dict[str, list[Row]] = {}
    for row in rows:
        groups.setdefault(row.group or row.name, []).append(row)
    lines: dict[str, list[Row]] = {}
    for members in groups.values():
        gravest_first = sorted(members, key=_rank_by_gravity)
        lines.setdefault(gravest_first[0].name, []).extend(gravest_first)
    return lines


def _rank_by_gravity(row: Row) -> int:
    """Return the place of `row` in `GRAVEST`, where 0 is the gravest."""
    return next(rank for rank, prefix in enumerate(GRAVEST) if row.name.startswith(prefix))


def points(rows: Iterable[Row], given: list[str] | None = None) -> list[Point]:
    """Return a point for each name among `rows`. `given` collects the advice, to give it once."""
    given = [] if given is None else given
    named_points = []
    for name, (row, *others) in _rows_by_line(rows).items():
        is_mirrored = name.startswith("forecast:")  # the other node's row says the same
        advice = _new_advice(row, given) if row.is_open else _acceptance(row)
        named_points.append(Point(name, row, [] if is_mirrored else others, advice))
    return named_points


def _entries(shown: Iterable[Point]) -> list[list[str]]:
    """Return the lines of a terminal for each of the `shown` points."""
    entries = []
    for point in shown:
        more = f"; the page has {len(point.others)} more" if point.others else ""
        entries.append([f"[{point.name}] {point.text}{more}", *_labelled(point.advice)])
    return entries


def _new_advice(row: Row, given: list[str]) -> dict[str, str]:
    """Return the cause and the fix of `row` unless a `given` text has them, and add them there."""
    advice = {
        label: text
        for label, text in (("Cause", row.cause), ("Fix", row.fix))
        if text and not any(earlier.endswith(text) for earlier in given)
    }
    given += advice.values()
    return advice


def _acceptance(row: Row) -> dict[str, str]:
    """Return who has accepted `row`, and why, under a label."""
    if row.reason in ("", BY_OPTION):
        return {"Accepted by": f"{row.accepted_by}{', with --accept' if row.reason else ''}"}
    return {"Reason": f"{row.reason} ({row.accepted_by})"}


def _labelled(parts: dict[str, str]) -> list[str]:
    """Return each of `parts` as `Label: text`."""
    return [f"{label}: {text}" for label, text in parts.items()]


def _section(title: str, entries: Sequence[Sequence[str]], most: int = MOST) -> Iterator[str]:
    """Yield `title` and the first `most` of the `entries`, indented; nothing without entries."""
    if entries:
        yield f"{title}:"
    for first, *rest in entries[:most]:
        yield f"  {shorten(one_line(first), WIDTH, placeholder=' ...')}"
        yield from (f"    {one_line(line)}" for line in rest)
    if entries[most:]:
        yield f"  and {len(entries) - most} more; the page has all"


def _outcome_line(outcome: Outcome, reused: Sequence[Reused]) -> str:
    """Return the verdicts of a test, and the date of the oldest that an earlier run has stored."""
    line = f"{short_name(outcome.test)}: {verdict_counts(outcome.after)}"
    if outcome.before:
        line += f"; without the change: {verdict_counts(outcome.before)}"
    dates = [result.date for result in reused if result.test == outcome.test]
    return f"{line} (reused from {min(dates)})" if dates else line


def verdict_counts(verdicts: Sequence[Verdict]) -> str:
    """Return how often each of `verdicts` came, as `1 FAIL, 2 PASS`."""
    return (
        ", ".join(f"{verdicts.count(verdict)} {verdict}" for verdict in sorted({*verdicts}))
        or "not run"
    )


def table_cells(rows: Iterable[Row], *, with_advice: bool = True) -> Iterator[tuple[str, ...]]:
    """Yield `rows` as the cells of a table for a page, after its head."""
    yield "Result", "What", "Name"
    given: list[str] = []
    for row in rows:
        by = f", accepted by {row.accepted_by}" if row.accepted_by else ""
        parts = [row.text]
        if with_advice and row.is_open:
            parts += _labelled(_new_advice(row, given))
        elif with_advice and row.accepted_by:
            parts += _labelled(_acceptance(row))
        yield row.standing + by, " | ".join(parts), row.exact_name
