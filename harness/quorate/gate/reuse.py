"""The stored results that a gate takes instead of running their tests."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Self

from quorate.gate.gating import Gating
from quorate.gate.results import Side
from quorate.gate.wanted import Wanted
from quorate.judge.judgement import Verdict
from quorate.runs.result_store import StoredResult, recent_results, under_risks


@dataclass(frozen=True)
class Reuse:
    """The results of the last week that have the key of a wanted test."""

    stored: Mapping[Side, Sequence[StoredResult]] = field(default_factory=dict)
    packages: Mapping[Side, str] = field(default_factory=dict)
    """The digest of each side's packages; empty if only a lab can tell them."""

    @classmethod
    def find(cls, reports: Path, wanted: Wanted, gating: Gating, steps_folder: str) -> Self:
        """Return what the runs in `reports` have of the `wanted` tests."""
        keys = {
            side: {*gating.result_keys(side, wanted.tests(side), steps_folder).values()}
            for side in Side
        }
        recent = recent_results(reports, keys[Side.CHANGED] | keys[Side.UNCHANGED])
        current = [result for old in recent if (result := under_risks(old, gating.risks))]
        stored = {
            side: [result for result in current if result.file and result.file.key in keys[side]]
            for side in Side
        }
        return cls(stored, {side: gating.packages(side) for side in Side})

    def counting(self, side: Side, new: Sequence[StoredResult]) -> list[StoredResult]:
        """Return the valid stored results of `side` that had the same packages as the `new` ones.

        An invalid result never counts. A skip counts only for a shipped test, because a project's
        own may ask for anything.
        """
        packages = self._packages(side, new)
        return [
            result
            for result in self.stored.get(side, ())
            if packages and result.file and result.file.packages == packages
            if result.is_valid or (result.verdict is None and result.test.startswith("suites/"))
        ]

    def waits_for_packages(self, side: Side, new: Sequence[StoredResult]) -> bool:
        """Return whether stored results may count once one test has shown the lab's packages."""
        return bool(self.stored.get(side)) and not new and not self._packages(side, new)

    def has_invalid(self, side: Side, test: str) -> bool:
        """Return whether an earlier command has tried `test` on `side` in vain."""
        stored = self.stored.get(side, ())
        return any(result.test == test and result.verdict is Verdict.INVALID for result in stored)

    def _packages(self, side: Side, new: Sequence[StoredResult]) -> str:
        """Return the digest of the packages of `side`, by its `new` results if they have one."""
        seen = [result.file.packages for result in new if result.file and result.file.packages]
        return seen[-1] if seen else self.packages.get(side, "")
