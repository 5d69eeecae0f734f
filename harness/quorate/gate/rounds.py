"""The runs of a gate. A test runs without the change, or again, only if the answer needs it."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from quorate.compare.comparison import Comparison, Pair, compare
from quorate.compare.one_test import RUNS_FOR_A_RACE, unknown
from quorate.gate.choice import Choice
from quorate.judge.judgement import Verdict
from quorate.progress import reporter
from quorate.risks.risk import Risk
from quorate.runs import pytest_process as process
from quorate.runs.repeats import plain_name
from quorate.runs.request import RunRequest
from quorate.runs.results import skipped
from quorate.runs.rows import Row, Standing, has_failed, to_repeat

UNCHANGED, CHANGED = "unchanged", "changed"
GREEN = {verdict for verdict in Verdict if verdict.is_green}
MOVE_FAILS = "this move fails on the twin; the report of its test says why"


@dataclass
class Rounds:
    """Both sides of a change. Each method raises `Ended` if pytest ends without verdicts."""

    unchanged: Sequence[str]
    changed: Sequence[str]
    """These two are arguments of pytest."""
    choice: Choice
    """Empty if the arguments name the tests."""
    accepted: Collection[Risk] = ()
    runs_all: bool = False
    """Whether the tests go on after the first worse row."""
    limits_of: str = UNCHANGED
    """The side whose timers give the limits of the changed cluster."""
    pairs: list[Pair] = field(default_factory=list)

    def run(self, rounds: int | None) -> Comparison:
        """Run the tests so often on both sides, or else once. Then repeat what may be chance."""
        tests = [test.id for test in self.choice.chosen]
        for _ in range(rounds or 0):
            self._both(tests)
        while tests and not rounds:
            tests = self._once(tests)
        for _ in range(RUNS_FOR_A_RACE - 1):
            if tests := to_repeat(self._compared().rows):
                reporter.say("a difference may be chance, so its test runs again on both sides")
                self._both(tests)
        return self.result()

    def run_unchanged(self, tests: Sequence[str], fixes: str = "") -> Path | None:
        """Run those of `tests` without the change that have not run so; `fixes` as in a request."""
        if not (left := process.not_run(tests, [run for run, _ in self.pairs if run])):
            return None
        reporter.say("the old cluster now shows what the fixes have changed")
        run = process.own_run(self.unchanged, RunRequest(left, limits_of=UNCHANGED, fixes=fixes))
        self.pairs.append((run, self.pairs[-1][1]))
        return run

    def result(self) -> Comparison:
        """Return the comparison of the runs so far, with a row for each test that lacks one."""
        found = self._compared()
        if self.choice.chosen and self._is_over:  # the other tests have not had their turn
            known = (row for row in found.rows if row.standing is not Standing.UNKNOWN)
            return replace(found, rows=tuple(known))
        return found.with_rows(self._missing(found), self.accepted)

    def _compared(self) -> Comparison:
        found = compare(self.pairs, once=bool(self.choice.chosen))
        failed = (one.test for one in found.outcomes if Verdict.FAIL in one.after)
        moves = (unknown(test, MOVE_FAILS) for test in failed if self.choice.is_the_change(test))
        rows = (replace(row, standing=Standing.WORSE) for row in moves)
        return found.with_rows(rows, self.accepted)

    def _run(self, tests: Sequence[str], *options: str, changed: bool) -> Path:
        ids = tests if changed else [*dict.fromkeys(map(self.choice.without_change, tests))]
        request = RunRequest(ids, limits_of=self.limits_of if changed else UNCHANGED)
        return process.own_run([*(self.changed if changed else self.unchanged), *options], request)

    def _both(self, tests: Sequence[str]) -> None:
        """Each round begins with the other side, so that a machine that slows down slows both."""
        order = (False, True) if len(self.pairs) % 2 else (True, False)
        runs = {side: self._run(tests, changed=side) for side in order}
        self.pairs.append((runs[False], runs[True]))

    def _once(self, tests: Sequence[str]) -> list[str]:
        """Run the tests until one fails. Return those that are left, unless it is worse."""
        after = self._run(tests, *self._first_failure, changed=True)
        found = compare([(None, after)], once=True).outcomes
        red = [one.test for one in found if Verdict.FAIL in one.after]
        unclear = [one.test for one in found if not one.comparable and GREEN & {*one.after}]
        unclear += skipped([after])
        groups = [own for own in ([red + unclear] if self.runs_all else [red, unclear]) if own]
        if not groups:
            self.pairs.append((None, after))
        for group in groups:
            reporter.say("each test without a clean pass now runs without the change")
            self.pairs.append((self._run(group, changed=False), after))
            if self._is_over:
                return []
        has_stopped = any({*one.after} - GREEN for one in found)
        return process.not_run(tests, [after]) if has_stopped else []

    @property
    def _first_failure(self) -> list[str]:
        return [] if self.runs_all else ["-x"]

    @property
    def _is_over(self) -> bool:
        return not self.runs_all and has_failed(self._compared().rows)

    def _missing(self, found: Comparison) -> Iterator[Row]:
        """A test that does not decide may be skipped, if it is without the change too."""
        old, new = (skipped(filter(None, runs)) for runs in zip(*self.pairs, strict=True))
        judged, spared = {plain_name(one.test) for one in found.outcomes}, {*map(plain_name, old)}
        for test in (test for test in self.choice.chosen if plain_name(test.id) not in judged):
            is_spared = plain_name(self.choice.without_change(test.id)) in spared
            if test in self.choice.deciding or not is_spared:
                yield unknown(test.id, f"skipped: {new[test.id]}" if test.id in new else "not run")
