"""The results that a gate has so far, on both sides of its change."""

from collections.abc import Mapping, Sequence, Set as AbstractSet
from dataclasses import dataclass, field
from enum import StrEnum
from pathlib import Path

from quorate.judge.judgement import Verdict
from quorate.runs.result_store import StoredResult


class Side(StrEnum):
    """The cluster with the change, or without it."""

    CHANGED = "changed"
    UNCHANGED = "unchanged"


@dataclass(frozen=True)
class Results:
    """All that the answer and the next step of a gate depend on."""

    reused: Mapping[Side, Sequence[StoredResult]] = field(default_factory=dict)
    """Those of earlier gates and nights, the oldest first."""
    new: Mapping[Side, Sequence[StoredResult]] = field(default_factory=dict)
    """Those of this command."""
    given_up: AbstractSet[tuple[Side, str]] = frozenset()
    """The tests that this command does not try again, because they gave no valid result."""

    def of_side(self, side: Side) -> list[StoredResult]:
        """Return all results on `side`, the oldest first."""
        return [*self.reused.get(side, ()), *self.new.get(side, ())]

    def of_test(self, side: Side, test: str) -> list[StoredResult]:
        """Return the results of `test` on `side`, also skipped and invalid ones."""
        return [result for result in self.of_side(side) if result.test == test]

    def valid(self, side: Side, test: str) -> list[StoredResult]:
        """Return the results of `test` on `side` that say something about the cluster."""
        return [result for result in self.of_test(side, test) if result.is_valid]

    def failures(self, side: Side, test: str) -> list[StoredResult]:
        """Return the results of `test` on `side` that are FAIL."""
        return [result for result in self.of_test(side, test) if result.verdict is Verdict.FAIL]

    def why_skipped(self, side: Side, test: str) -> str:
        """Return why pytest has skipped `test` on `side`, or "" if it has not."""
        for result in self.of_test(side, test):
            if result.judged is None and result.file:
                return result.file.skipped
        return ""

    def is_over(self, side: Side, test: str) -> bool:
        """Return whether a further run of `test` on `side` would give nothing new."""
        return (side, test) in self.given_up or bool(self.why_skipped(side, test))

    def runs(self, side: Side) -> list[Path]:
        """Return the folders of the runs that have a result on `side`."""
        return [*dict.fromkeys(result.run for result in self.of_side(side))]
