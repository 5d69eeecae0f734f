"""What the first screen of a comparison says: the answer, its reasons, and what was tested."""

from collections import Counter
from datetime import datetime
from importlib.metadata import version

from quorate.compare import answer as words
from quorate.compare.answer import Point, points
from quorate.compare.comparison import Comparison
from quorate.compare.story import ProofState, summary
from quorate.errors import Exit
from quorate.judge.judgement import WORST
from quorate.runs.counts import WORDS
from quorate.runs.rows import Standing, answer
from quorate.text import counted

TONES = {Exit.OK: "pass", Exit.FAILED: "fail", Exit.INVALID: "invalid"}
"""The classes of the style sheet."""
ADVICE = {
    Exit.OK: "Nothing that was checked or tested is worse than without the change.",
    Exit.FAILED: "Do not apply the change.",
    Exit.INVALID: "Do not sign yet. It is not known whether the change does harm.",
}
ONLY_IF_ACCEPTED = "Sign only if you too accept what is worse."


class Sheet:
    """The parts of a comparison that a person must read before signing."""

    def __init__(self, comparison: Comparison) -> None:
        self._comparison = comparison
        rows = comparison.rows
        self._status = answer(rows)
        self._accepted = words.accepted_changes(rows)
        self.change = words.parts_of_change(rows)
        self.when_applied = words.outage_lines(rows)
        self.steps = [row.text for row in rows if row.name == "steps" and not row.is_open]
        self.pending = [row for row in rows if row.is_open and row.is_pending]
        """The rows that only wait for a test."""
        self.fixes = [proof for proof in comparison.proofs if proof.fixed]
        self.fixes.sort(key=lambda proof: proof.state is ProofState.UNPROVED)
        self.still_found = [proof for proof in comparison.proofs if not proof.fixed]
        self.old_risks = [row for row in rows if row.accepted_by and row not in self._accepted]
        """The accepted risks that the change does not make worse."""
        self.written = f"{datetime.now().astimezone():%Y-%m-%d %H:%M %Z}"
        self.version = version("quorate-ha")

    @property
    def _passes_by_acceptance(self) -> bool:
        """Whether the change passes only because somebody has accepted a row."""
        return self._status is Exit.OK and bool(self._accepted)

    @property
    def tone(self) -> str:
        """The class of the answer in the style sheet."""
        return "accepted" if self._passes_by_acceptance else TONES[self._status]

    @property
    def advice(self) -> str:
        """What the answer means for the person who signs."""
        return ONLY_IF_ACCEPTED if self._passes_by_acceptance else ADVICE[self._status]

    @property
    def headline(self) -> str:
        """The answer, and how many tests the change breaks or how many findings it fixes."""
        comparison = self._comparison
        sentences = [words.ANSWERS[self._status], *words.whose_acceptance(comparison.rows)]
        broken = sum(outcome.worse for outcome in comparison.outcomes)
        if self._status is Exit.FAILED and broken:
            sentences.append(f"It breaks {broken} of {counted(len(comparison.outcomes), 'test')}.")
        elif self._status is not Exit.FAILED:
            sentences.append(summary(comparison.proofs))
        return " ".join(sentences).strip()

    @property
    def reasons(self) -> list[tuple[str, str, Point]]:
        """The tone, the label and the point of what is worse, unknown, or only accepted."""
        rows = [row for row in self._comparison.rows if row not in self.pending]
        reasons = words.reasons(rows)
        return [
            *(("fail", "Worse", point) for point in reasons[Standing.WORSE]),
            *(("invalid", "Unknown", point) for point in reasons[Standing.UNKNOWN]),
            *(
                ("accepted", f"{point.row.standing.capitalize()}, but accepted", point)
                for point in points(self._accepted)
            ),
        ]

    @property
    def tested(self) -> str:
        """How many tests ran with the change, by their worst verdict; "" if none did."""
        outcomes = self._comparison.outcomes
        verdicts = (outcome.after for outcome in outcomes if outcome.after)
        worst = Counter[str](min(of_test, key=WORST.index) for of_test in verdicts)
        if not worst:
            return ""
        counts = ", ".join(f"{worst[name]} {word}" for name, word in WORDS.items() if worst[name])
        return f"{counted(worst.total(), 'test')} ran with the change: {counts}"
