"""The sheet to sign: its headline, whether the cluster may go live, and the punch list."""

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from quorate.judge.judgement import WORST, Verdict
from quorate.report.entry import Entry
from quorate.report.failure import promise_not_kept
from quorate.runs.counts import Counts
from quorate.text import counted


class Answer(NamedTuple):
    """What the first lines say."""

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
    """That of its known cause."""

    @property
    def key(self) -> tuple[str, ...]:
        """What the items of one cause share. Their VMs and their seconds differ."""
        found = (
            self.fix if self.cause and self.fix else re.sub(r"[\d.]+", "", self.what + self.cause)
        )
        return self.verdict, self.name or found, self.risk


def answer(counts: Counts, doubt: str, *, lacks_faults: bool) -> Answer:
    """Return the answer of a run. `doubt` is what else speaks against a pass."""
    of, tests, others = counts.of, counted(counts.total, "test"), len(counts.left_out)
    if counts.verdict is Verdict.FAIL:
        advice = "Do not go live. Fix what has failed, and test again."
        return Answer("fail", f"The cluster failed {of['fail']} of {tests}", advice)
    if counts.verdict is Verdict.INVALID:
        unknown = of["invalid"] + len(counts.not_run)
        why = f"no verdict on the cluster in {unknown} of {tests}"
        why = why if unknown else f"no result of {', '.join(counts.empty)}"
        why = why if counts.verdicts else "no test has a result"
        return Answer("invalid", f"Incomplete: {why}", "Do not sign yet. Run the missing tests.")
    headline = f"The cluster passed {of['pass']} of {tests}"
    headline += f"; {of['limit']} met a limit of the stack" * bool(of["limit"])
    headline += f"; {of['accepted']} met an accepted risk" * bool(of["accepted"])
    buts = [*filter(None, (doubt, f"{others} more did not run" if others else ""))]
    headline += f", but {' and '.join(buts)}" * bool(buts)
    if others > len(counts.verdicts):
        return Answer("gap", headline, "Too little was tested to say whether it may go live.")
    terms = ["with the punch list below"] * (counts.verdict is not Verdict.PASS)
    is_part = lacks_faults or bool(buts) or len(counts.skipped) > len(counts.verdicts)
    terms += ["if you accept what was not tested or is not known"] * is_part
    advice = ", ".join(["By these tests, it may go live", *terms])
    return Answer("gap" if terms else "pass", headline, f"{advice}.")


def punch_list(entries: Iterable[Entry]) -> list[tuple[Item, list[Entry]]]:
    """Return one row for each cause of a broken promise, with its tests; the failures first."""
    rows: dict[tuple[str, ...], tuple[Item, list[Entry]]] = {}
    for entry in entries:
        for item in _items(entry):
            if entry not in (tests := rows.setdefault(item.key, (item, []))[1])[-1:]:
                tests.append(entry)
    return sorted(rows.values(), key=lambda row: WORST.index(row[0].verdict))


def _items(entry: Entry) -> Iterator[Item]:
    """Yield the statement of a failure, and each broken promise that has a cause of its own."""
    judged, said = entry.judged, entry.statement
    known = [one for one in judged.breaches if one.cause and one.verdict is Verdict.FAIL]
    if said:
        yield Item(Verdict.FAIL, said.what, said.cause, said.fix, name=said.known_cause)
    elif not (known or judged.tolerated) or judged.verdict is Verdict.FAIL:
        what = "".join(map(entry.sentence_of, judged.reasons[:1])) or entry.title
        yield from [Item(judged.verdict, what)] * (judged.verdict is not Verdict.PASS)
    for one in sorted([*known, *judged.tolerated], key=lambda one: -(one.finding.value or 0)):
        what, risk = promise_not_kept(judged, one.finding), one.risk * one.verdict.is_green
        yield Item(one.verdict, what, one.why, one.fix, risk, one.rule)
