"""How long the missing runs of a gate take, and which of them `--minutes` buys."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from quorate.build.estimate import RESTORE_S
from quorate.gate.proving import STEPS
from quorate.gate.results import Side
from quorate.gate.wanted import WantedRun

OVERDRAFT = 0.1
"""The share of `--minutes` by which a gate may overrun them, to finish a pair that it has begun."""


@dataclass(frozen=True)
class Durations:
    """The likely seconds on this machine. The listing and each line of progress take them here."""

    test_s: Mapping[tuple[Side, str], float]
    build_s: Mapping[Side, float]
    """Of each side that has no checkpoint yet."""
    labs: int = 1

    def of_builds(self, runs: Sequence[WantedRun]) -> float:
        """Return the seconds of the builds that `runs` need."""
        builds_s = [self.build_s.get(side, 0.0) for side in {run.side for run in runs}]
        return sum(builds_s) if self.labs == 1 else max(builds_s, default=0.0)

    def of_tests(self, runs: Sequence[WantedRun]) -> float:
        """Return the seconds of `runs` in one lab that is up."""
        return sum(self.test_s[run.side, run.test] for run in runs)

    def of_all(self, runs: Sequence[WantedRun]) -> float:
        """Return the seconds until `runs` have ended, with each build and each start of a lab."""
        starts_s = RESTORE_S * len({run.turn for run in runs})
        longest_s = max((self.of_tests([run]) for run in runs), default=0.0)
        side_by_side_s = max(longest_s, (self.of_tests(runs) + starts_s) / self.labs)
        return self.of_builds(runs) + side_by_side_s


@dataclass(frozen=True)
class Budget:
    """The time that `--minutes` gives the whole command."""

    whole_s: float
    left_s: float

    def affordable(self, runs: Sequence[WantedRun], durations: Durations) -> list[WantedRun]:
        """Return those of `runs` that fit into the time that is left.

        A test gets all its runs, on both sides, or none. `runs` stand in the order of their worth.
        A test that has begun comes before all others.
        """
        by_test: dict[str, list[WantedRun]] = {}
        for run in runs:
            by_test.setdefault(run.chosen_test, []).append(run)
        bought: list[WantedRun] = []
        for runs_of_test in sorted(by_test.values(), key=_is_new):
            overdraft_s = 0.0 if _is_new(runs_of_test) else OVERDRAFT * self.whole_s
            if durations.of_all([*bought, *runs_of_test]) <= self.left_s + overdraft_s:
                bought += runs_of_test
        return [run for run in runs if run in bought]


def _is_new(runs_of_test: Sequence[WantedRun]) -> bool:
    """Return whether the wanted `runs_of_test` include the very first run of their test.

    For the test of the steps, that run is on the old twin.
    """
    return any(
        run.test == STEPS or (run.side is Side.CHANGED and run.number == 1) for run in runs_of_test
    )
