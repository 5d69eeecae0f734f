"""How many labs a gate or a night runs side by side."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Self

import pytest

from quorate.host.capacity import capacity_for, resources_of_this_machine
from quorate.judge.judgement import Verdict
from quorate.plan.load import check_labs
from quorate.plan.plan import Plan
from quorate.progress import reporter
from quorate.runs.result_store import StoredResult

MOST_INVALID = 3
"""How often a test that stays invalid runs."""


@dataclass(frozen=True)
class Labs:
    """A number of labs, with the sentence that tells the user why."""

    count: int = 1
    reason: str = ""
    """Empty if the user has named the workers with `--tx`. Quorate leaves them as they are."""

    @classmethod
    def for_plans(cls, plans: Sequence[Plan], config: pytest.Config) -> Self:
        """Return as many labs as `-n` says, or else as this machine holds of each of `plans`.

        Raises:
            InputError: `-n` asks for more than the machine bears.
        """
        if (given := config.getoption("numprocesses", None)) is not None:
            count = max(given, 1)
            for plan in plans:
                check_labs(plan, count)
            return cls(count, f"{_running(count)}, as -n says.")
        if config.getoption("tx", None):
            return cls()
        resources = resources_of_this_machine()
        capacities = [capacity_for(plan, resources) for plan in plans]
        smallest = min(capacities, key=lambda capacity: capacity.labs)
        return cls(smallest.labs, smallest.reason)

    def options(self, workers: int) -> list[str]:
        """Return the options with which one process of pytest uses so many of these labs."""
        if not self.reason:
            return []
        if workers == 1:
            return ["--numprocesses=0"]
        return [f"--numprocesses={workers}", "--maxschedchunk=1"]

    def tries_again(self, test: str, results: Iterable[StoredResult]) -> bool:
        """Return whether `test` is invalid in `results`, and gets another try.

        One lab runs an invalid test again by itself, but a worker of pytest-xdist does not.
        """
        verdicts = [result.verdict for result in results if result.test == test]
        is_invalid = verdicts[-1:] == [Verdict.INVALID]
        return self.count > 1 and is_invalid and verdicts.count(Verdict.INVALID) < MOST_INVALID

    def after(self, results: Iterable[StoredResult]) -> Labs:
        """Return half as many labs if the machine's load has made one of `results` invalid."""
        if self.count == 1 or not any(map(_was_disturbed_by_load, results)):
            return self
        count = self.count // 2
        reason = f"{_running(count)} from now on, because the labs disturbed each other."
        reporter.say(reason)
        return Labs(count, reason)


def _running(count: int) -> str:
    """Return in words that `count` labs run at a time."""
    return "One lab runs at a time" if count == 1 else f"{count} labs run side by side"


def _was_disturbed_by_load(result: StoredResult) -> bool:
    """Return whether `result` is invalid and has a doubt about the machine's load."""
    if not result.judged or result.verdict is not Verdict.INVALID:
        return False
    return any(doubt.is_of("load") for doubt in result.judged.doubts)
