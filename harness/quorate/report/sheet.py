"""The sheet to sign: its headline, whether the cluster may go live, and the punch list."""

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from quorate.judge.judgement import WORST, Verdict
from quorate.report.entry import Entry
from quorate.report.failure import promise_not_kept
from quorate.report.verdicts import first_reason
from quorate.runs.counts import Counts
from quorate.text import counted


class Answer(NamedTuple):
    """The first lines of the sheet. `tone` is their class in the style sheet."""

    tone: str
    headline: str
    advice: str


class Item(NamedTuple):
    """A row of the punch list."""

    verdict: Verdict
    what: str
    cause: str = ""
    fix: str = ""
    risk: str = ""
    name: str = ""
    """The name of its known cause."""

    @property
    def key(self) -> tuple[str, ...]:
        """The key by which items with the same cause are merged into one row.

        Their VMs and their seconds may differ.
        """
        if self.name:
            cause = self.name
        elif self.cause and self.fix:
            cause = self.fix
        else:
            cause = re.sub(r"[\d.]+", "", self.what + self.cause)
        return self.verdict, cause, self.risk


def answer(counts: Counts, doubt: str, *, lacks_faults: bool) -> Answer:
    """Return the report's headline and its advice on going live, for these `counts`.

    `doubt` is a further reservation against a pass.
    """
    if counts.verdict is Verdict.FAIL:
        headline = f"The cluster failed {counts.of['fail']} of {counted(counts.total, 'test')}"
        return Answer("fail", headline, "Do not go live. Fix what has failed, and test again.")
    if counts.verdict is Verdict.INVALID:
        headline = f"Incomplete: {_why_incomplete(counts)}"
        return Answer("invalid", headline, "Do not sign yet. Run the missing tests.")
    reservations = [doubt] if doubt else []
    if counts.left_out:
        reservations.append(f"{len(counts.left_out)} more did not run")
    headline = _green_headline(counts, reservations)
    if len(counts.left_out) > len(counts.verdicts):
        return Answer("gap", headline, "Too little was tested to say whether it may go live.")
    conditions = []
    if counts.verdict is not Verdict.PASS:
        conditions.append("with the punch list below")
    if lacks_faults or reservations or len(counts.skipped) > len(counts.verdicts):
        conditions.append("if you accept what was not tested or is not known")
    advice = ", ".join(["By these tests, it may go live", *conditions])
    return Answer("gap" if conditions else "pass", headline, f"{advice}.")


def _why_incomplete(counts: Counts) -> str:
    """Return in words why `counts` give no complete answer: which results are missing."""
    if not counts.verdicts:
        return "no test has a result"
    if without_verdict := counts.of["invalid"] + len(counts.not_run):
        return f"no verdict on the cluster in {without_verdict} of {counted(counts.total, 'test')}"
    return f"no result of {', '.join(counts.empty)}"


def _green_headline(counts: Counts, reservations: list[str]) -> str:
    """Return the headline of a run in which no test has failed or is invalid."""
    headline = f"The cluster passed {counts.of['pass']} of {counted(counts.total, 'test')}"
    if counts.of["limit"]:
        headline += f"; {counts.of['limit']} met a limit of the stack"
    if counts.of["accepted"]:
        headline += f"; {counts.of['accepted']} met an accepted risk"
    if reservations:
        headline += f", but {' and '.join(reservations)}"
    return headline


def punch_list(entries: Iterable[Entry]) -> list[tuple[Item, list[Entry]]]:
    """Return one row for each cause of a broken promise, with its tests; the failures first."""
    rows: dict[tuple[str, ...], tuple[Item, list[Entry]]] = {}
    for entry in entries:
        for item in _items_of(entry):
            _, tests = rows.setdefault(item.key, (item, []))
            if entry not in tests:
                tests.append(entry)
    return sorted(rows.values(), key=lambda row: WORST.index(row[0].verdict))


def _items_of(entry: Entry) -> Iterator[Item]:
    """Yield the statement of a failure, and each broken promise that has a cause of its own."""
    judged, statement = entry.judged, entry.statement
    failing = [breach for breach in judged.breaches if breach.verdict is Verdict.FAIL]
    explained = [breach for breach in failing if breach.cause] + judged.tolerated
    lacks_row = not explained and judged.verdict is not Verdict.PASS
    if statement:
        yield Item(
            Verdict.FAIL, statement.what, statement.cause, statement.fix, name=statement.known_cause
        )
    elif lacks_row or judged.verdict is Verdict.FAIL:
        yield Item(judged.verdict, first_reason(judged) or entry.title)
    for breach in sorted(explained, key=lambda breach: -(breach.finding.value or 0)):
        what = promise_not_kept(judged, breach.finding)
        risk = breach.risk if breach.verdict.is_green else ""
        yield Item(breach.verdict, what, breach.why, breach.fix, risk, breach.rule)
