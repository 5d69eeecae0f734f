"""Which runs a gate still wants, and in which order. That follows from its results alone.

A test runs without the change, or again, only if the answer or the proof of a fix needs it.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import IntEnum

from quorate.compare.one_test import RUNS_FOR_A_RACE, is_clean
from quorate.gate.choice import Candidate, Choice
from quorate.gate.proving import STEPS, Proving
from quorate.gate.results import Results, Side
from quorate.runs.rows import Row, has_failed, to_repeat


class Purpose(IntEnum):
    """Why a run is wanted, the most urgent reason first."""

    EXPLAIN_FAILURE = 1
    """A test has failed with the change. If it passes without, the gate ends."""
    TEST_CHANGE = 2
    DECIDE_ON_OLD = 3
    """The written steps, and each test that had no clean pass with the change."""
    RULE_OUT_CHANCE = 4
    PROVE_FIX = 5
    """The answer does not wait for these."""


@dataclass(frozen=True)
class WantedRun:
    """One run of one test that has no result yet."""

    side: Side
    test: str
    """Its id on that side."""
    chosen_test: str
    """The test whose row or proof needs this run. For a new VM, `test` is that of another VM."""
    purpose: Purpose
    number: int
    """1 for the first valid run of the test on its side."""
    is_ready: bool = True
    """False while it waits for another run. It is then only likely to be wanted."""

    @property
    def decides(self) -> bool:
        """Whether the result of this run can change the gate's answer."""
        return self.purpose is not Purpose.PROVE_FIX

    @property
    def turn(self) -> tuple[int, int, bool]:
        """The key that sorts runs into batches: equal keys share a process, the lowest first.

        Each round begins with the other side, so that a machine that slows down slows both.
        """
        first_side = Side.CHANGED if self.number % 2 else Side.UNCHANGED
        return self.purpose, self.number, self.side is not first_side


@dataclass(frozen=True)
class Wanted:
    """What a gate wants to know."""

    choice: Choice
    proving: Proving
    rounds: int = 0
    """How often each test runs on both sides. With 0, the gate runs only what it needs."""
    runs_all: bool = False
    """Whether the tests go on after the change has failed."""

    @property
    def ends_at_failure(self) -> bool:
        """Whether the first worse row ends the gate."""
        return not (self.runs_all or self.rounds)

    def tests(self, side: Side) -> list[str]:
        """Return the id of each test that may be wanted on `side`."""
        chosen = [test.id for test in self.choice.chosen]
        if side is Side.CHANGED:
            return chosen
        tests = [*dict.fromkeys(map(self.choice.without_change, chosen))]
        return [STEPS, *tests] if self.proving.steps else tests

    def missing(self, results: Results, rows: Collection[Row]) -> list[WantedRun]:
        """Return the runs that are missing, by the worth of their tests.

        `rows` are those that follow from `results`.
        """
        chance = to_repeat(rows)
        runs: list[WantedRun] = []
        for position, test in enumerate(self.choice.chosen):
            runs += self._runs_of_test(test, results, may_be_chance=test.id in chance)
            if position == 0 and self.proving.steps:  # only the worst finding is worth more
                runs += _up_to(1, Side.UNCHANGED, STEPS, STEPS, Purpose.DECIDE_ON_OLD, results)
        if has_failed(rows) and not self.runs_all:
            runs = [run for run in runs if self.rounds and run.number <= self.rounds]
        return _each_once(runs)

    def _runs_of_test(
        self, test: Candidate, results: Results, *, may_be_chance: bool
    ) -> Iterator[WantedRun]:
        """Yield the runs of `test` that `results` still lack, on both sides."""
        ids = {Side.CHANGED: test.id, Side.UNCHANGED: self.choice.without_change(test.id)}

        def up_to(count: int, side: Side, purpose: Purpose) -> list[WantedRun]:
            """Return the runs that the test lacks on `side` until it has `count` valid ones."""
            return _up_to(count, side, ids[side], test.id, purpose, results)

        is_red = bool(results.failures(Side.CHANGED, test.id))
        is_race = self.proving.is_race(test.id) and not is_red
        changed_runs = max(self.rounds, RUNS_FOR_A_RACE if is_race else 1)
        on_changed = up_to(changed_runs, Side.CHANGED, Purpose.TEST_CHANGE)
        yield from on_changed
        yield from up_to(self.rounds, Side.UNCHANGED, Purpose.TEST_CHANGE)
        if is_red and self.ends_at_failure:
            yield from up_to(1, Side.UNCHANGED, Purpose.EXPLAIN_FAILURE)
        elif self._needs_comparison(test, results):
            yield from up_to(1, Side.UNCHANGED, Purpose.DECIDE_ON_OLD)
        if may_be_chance:
            for side in Side:
                yield from up_to(RUNS_FOR_A_RACE, side, Purpose.RULE_OUT_CHANCE)[:1]
        has_passed = bool(results.valid(Side.CHANGED, test.id)) and not is_red
        if self.proving.proves(test.id) and (has_passed or (on_changed and not is_red)):
            has_shown_harm = results.failures(Side.UNCHANGED, ids[Side.UNCHANGED])
            tries = RUNS_FOR_A_RACE if is_race and not has_shown_harm else 1
            for run in up_to(tries, Side.UNCHANGED, Purpose.PROVE_FIX)[:1]:
                yield replace(run, is_ready=has_passed)

    def _needs_comparison(self, test: Candidate, results: Results) -> bool:
        """Return whether the result of `test` with the change needs one without it."""
        if results.why_skipped(Side.CHANGED, test.id):
            return test not in self.choice.deciding  # it may be skipped on both sides
        valid = results.valid(Side.CHANGED, test.id)
        return any(result.judged and not is_clean(result.judged) for result in valid)


def _up_to(
    count: int, side: Side, test: str, chosen_test: str, purpose: Purpose, results: Results
) -> list[WantedRun]:
    """Return the runs that `test` lacks on `side` until it has `count` valid ones."""
    if results.is_over(side, test):
        return []
    first = len(results.valid(side, test)) + 1
    return [
        WantedRun(side, test, chosen_test, purpose, number, is_ready=number == first)
        for number in range(first, count + 1)
    ]


def _each_once(runs: Sequence[WantedRun]) -> list[WantedRun]:
    """Return `runs` without doubles. A run that has two purposes keeps the more urgent one."""
    unique: dict[tuple[Side, str, int], WantedRun] = {}
    for run in runs:
        key = run.side, run.test, run.number
        if key not in unique or run.purpose < unique[key].purpose:
            unique[key] = run
    return [*unique.values()]


def next_batch(runs: Sequence[WantedRun], sides: Collection[Side]) -> list[WantedRun]:
    """Return the most urgent of `runs` that one process of pytest can do on one of `sides`."""
    ready = [run for run in runs if run.is_ready and run.side in sides]
    first_turn = min((run.turn for run in ready), default=None)
    return [run for run in ready if run.turn == first_turn]
