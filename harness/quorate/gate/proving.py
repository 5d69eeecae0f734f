"""The proof of written fixes: their tests on both twins, and their steps on the old one."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Self

from quorate.compare.comparison import Comparison, Pair, by_test, own_verdicts
from quorate.compare.one_test import Outcome, short_name
from quorate.compare.story import GREEN, Proof
from quorate.gate.choice import Candidate
from quorate.gate.fix_tests import STEPS, best_test
from quorate.gate.fixes import Fixes, written
from quorate.gate.gating import Gating
from quorate.gate.rounds import Rounds
from quorate.judge.judgement import Verdict
from quorate.record.rules.catalogue import sentence
from quorate.risks.risk import never_accepted
from quorate.runs.repeats import plain_name
from quorate.runs.rows import Row, Standing, row_name
from quorate.runs.statement import read_statement
from quorate.runs.test_file import folder_name
from quorate.site.edits.fix import Fix
from quorate.text import named

STEPS_S = 120
"""What the test of the steps is likely to take."""
STILL_FAILS = "still fails"
RANKS = {Verdict.PASS: 2, Verdict.LIMIT: 1, Verdict.ACCEPTED: 1, Verdict.FAIL: 0}


@dataclass(frozen=True)
class Proving:
    """What a gate does for the fixes of its change. Without any, that is nothing."""

    fixes: Sequence[Fix] = ()
    tests: Mapping[str, Candidate] = field(default_factory=dict)
    """By the rule of a fix."""
    on_twin: Sequence[Fix] = ()
    """The fixes as far as their steps can run on the twin."""
    nodes: Sequence[str] = ()

    @classmethod
    def of(cls, fixes: Fixes | None, gating: Gating | None) -> Self:
        """Choose the tests. Those that a user has named replace them."""
        if not (fixes and gating) or gating.is_named:
            return cls(fixes.made if fixes else ())
        each, plan = [*gating.candidates()], gating.sides.unchanged
        tests = {fix.rule: test for fix in fixes.made if (test := best_test(fix, each, plan))}
        return cls(fixes.made, tests, fixes.on_twin(gating.sides), [*plan.topology.nodes])

    @property
    def reasons(self) -> dict[Candidate, str]:
        """The tests, each with the fixes that it proves."""
        rules: dict[Candidate, list[str]] = {}
        for rule, test in self.tests.items():
            rules.setdefault(test, []).append(rule)
        return {test: f"the fix of {named(own)}" for test, own in rules.items()}

    @property
    def seconds(self) -> float:
        """How long the tests on the old twin take."""
        return STEPS_S * bool(self.on_twin) + sum(test.seconds for test in self.reasons)

    def run(self, rounds: Rounds) -> list[Row]:
        """Run the steps and the tests on the old twin. Return the row of the steps."""
        tests = [test.id for test in self.reasons]
        if not self.on_twin:
            rounds.run_unchanged(tests)
            return []
        with written(self.on_twin, self.nodes) as folder:
            run = rounds.run_unchanged([STEPS, *tests], fixes=folder)
        return [self._row_of_steps(run)] if run else []

    def _row_of_steps(self, run: Path) -> Row:
        judged = next(iter(by_test([own_verdicts(run)]).get(plain_name(STEPS), ())), None)
        said = read_statement(run / folder_name(STEPS))
        if judged and judged.verdict is Verdict.FAIL:
            text = f"the written steps fail: {named([*map(sentence, judged.broken)], 2)}"
            rule = next((one.rule for one in judged.broken if never_accepted(one.rule)), "")
            return Row("steps", Standing.WORSE, text, cause=said.cause if said else "", rule=rule)
        if not (judged and judged.verdict.is_green):
            return Row("steps", Standing.UNKNOWN, "the test of the written steps has no valid run")
        ran = {fix.rule for fix in self.on_twin}
        lacks = named([fix.rule for fix in self.fixes if fix.rule not in ran], 9)
        but = f", but for {lacks}: a twin lacks those settings" if lacks else ""
        return Row("steps", Standing.NOT_WORSE, f"the written steps ran while clients wrote{but}")

    def proofs(self, found: Comparison, pairs: Sequence[Pair]) -> Iterator[Proof]:
        """Yield what the tests show of each fix. `pairs` are the runs that were compared."""
        outcomes = {plain_name(one.test): one for one in found.outcomes}
        for fix in self.fixes:
            if test := self.tests.get(fix.rule):
                result = _result(outcomes.get(plain_name(test.id)))
                if GREEN in result and (other := self._other_cause(fix, test, pairs)):
                    result = f"passes; without the fixes, it failed for {other}"
                yield Proof(fix.rule, fixed=fix.title, test=short_name(test.id), result=result)
            else:
                why = "no test has a fault that meets it" if self.nodes else "its test has not run"
                yield Proof(fix.rule, fixed=fix.title, result=f"only checked: {why}")

    def _other_cause(self, fix: Fix, test: Candidate, pairs: Sequence[Pair]) -> str:
        """Return what `test` failed for on the old twin, unless that is the lack of `fix`."""
        said = (read_statement(run / folder_name(test.id)) for run, _ in pairs if run)
        advice = " ".join(f"{one.cause} {one.fix}" for one in said if one)
        if not advice or fix.rule in advice:
            return ""
        return next((one.rule for one in self.fixes if one.rule in advice), "another cause")

    def rows(self, found: Comparison) -> Iterator[Row]:
        """Yield a row for each fix whose test fails with it as it does without it."""
        outcomes = {plain_name(one.test): one for one in found.outcomes}
        for rule, test in self.tests.items():
            if (one := outcomes.get(plain_name(test.id))) and _result(one) == STILL_FAILS:
                text = f"the fix of {rule} is not proved: {short_name(test.id)} still fails"
                way_out = "`quorate report` names the cause; it may need another fix"
                yield Row(row_name("fix", rule), Standing.UNKNOWN, text, fix=way_out)


def _result(outcome: Outcome | None) -> str:
    """A test has turned green only if each run with the fix is better than each one without it."""
    sides = (outcome.before, outcome.after) if outcome else ((), ())
    before, after = ([RANKS[one] for one in side if one in RANKS] for side in sides)
    if not after:
        return "not tested yet"
    if not min(after):
        return STILL_FAILS if 0 in before else "fails, and only with the change"
    state = "passes" if min(after) == RANKS[Verdict.PASS] else "meets a limit or an accepted risk"
    if not before:
        return f"{state}; it has no valid run without the fix"
    if max(before) < min(after):
        return f"{GREEN}: it {state}, and did not pass without the fixes"
    return f"{state}, also without the fix"
