"""The proof of written fixes: their tests on both twins, and their steps on the old one."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Self

from quorate.compare.one_test import RUNS_FOR_A_RACE, short_name
from quorate.compare.story import WITH_THE_CHANGE, Proof, ProofState
from quorate.gate.choice import Candidate, Choice
from quorate.gate.fix_tests import STEPS as STEPS, best_test
from quorate.gate.results import Results, Side
from quorate.judge.judgement import Verdict
from quorate.plan.plan import Plan
from quorate.record.rules.catalogue import sentence
from quorate.risks.risk import never_accepted
from quorate.runs.result_store import StoredResult
from quorate.runs.rows import Row, Standing, row_name
from quorate.runs.statement import read_statement
from quorate.site.check.compare import Difference
from quorate.site.edits.fix import Fix
from quorate.site.rules.catalogue import RULES
from quorate.text import named

SEVERITIES = ("error", "warning", "note", "upgrade", "")
"""The worst first. A precaution has no finding, and so no severity."""


@dataclass(frozen=True)
class Claim:
    """That the change has fixed the mistake of one rule."""

    rule: str
    title: str
    severity: str = ""
    is_race: bool = False
    """Whether the harm comes only in some runs."""
    test: Candidate | None = None
    """The test that can prove it."""
    why_no_test: str = "its test has not run"
    follows: tuple[str, ...] = ()
    """The rules from which its finding follows. A failure for one of them is one for this too."""


@dataclass(frozen=True)
class Proving:
    """What a gate does for the written fixes of its change. Without any, that is nothing."""

    claims: Sequence[Claim] = ()
    fixes: Sequence[Fix] = ()
    steps: Sequence[Fix] = ()
    """The fixes as far as their steps can run on the twin."""

    @classmethod
    def without_tests(cls, fixes: Sequence[Fix]) -> Self:
        """Return the claims of `fixes` for a gate that runs no test."""
        return cls([Claim(fix.rule, fix.title) for fix in fixes], fixes)

    @classmethod
    def with_tests(
        cls,
        fixes: Sequence[Fix],
        difference: Difference,
        tests: Sequence[Candidate],
        plan: Plan,
        why_no_test: str,
    ) -> Self:
        """Return a claim for each of `fixes`, with the one of `tests` that proves it best.

        A finding that goes away with the fixes gets a claim too.
        """
        severities = {finding.rule.name: finding.rule.severity for finding in difference.gone}
        fixed = {fix.rule for fix in fixes}
        followers = {
            finding.rule.name: Fix(finding.rule.name, WITH_THE_CHANGE, follows=finding.fix.follows)
            for finding in difference.gone
            if finding.rule.proved_by and finding.rule.name not in fixed
        }
        claims = [
            Claim(
                fix.rule,
                fix.title,
                severities.get(fix.rule, ""),
                RULES[fix.rule].is_race,
                best_test(fix, tests, plan),
                why_no_test,
                fix.follows,
            )
            for fix in (*fixes, *followers.values())
        ]
        return cls(claims, fixes)

    def for_choice(self, choice: Choice) -> Self:
        """Return the claims with the tests that `choice` runs for them."""
        claims = [
            replace(claim, test=choice.running(claim.test)) if claim.test else claim
            for claim in self.claims
        ]
        return replace(self, claims=claims)

    def tests_by_worth(self) -> dict[Candidate, str]:
        """Return the tests with their reasons. The first proves most of the worst findings."""
        claims_by_test: dict[Candidate, list[Claim]] = {}
        for claim in sorted(self.claims, key=lambda claim: SEVERITIES.index(claim.severity)):
            if claim.test:
                claims_by_test.setdefault(claim.test, []).append(claim)

        def worth(test: Candidate) -> list[int]:
            """Return how many claims of each severity `test` proves, the gravest first."""
            severities = [claim.severity for claim in claims_by_test[test]]
            return [severities.count(severity) for severity in SEVERITIES]

        return {
            test: f"the fix of {named([claim.rule for claim in claims_by_test[test]])}"
            for test in sorted(claims_by_test, key=worth, reverse=True)
        }

    def proves(self, test: str) -> bool:
        """Return whether `test` is the proof of a fix."""
        return any(claim.test and claim.test.id == test for claim in self.claims)

    def is_race(self, test: str) -> bool:
        """Return whether `test` is the proof of a fix whose harm comes only in some runs."""
        return any(claim.is_race and claim.test and claim.test.id == test for claim in self.claims)

    def proofs(self, results: Results) -> Iterator[Proof]:
        """Yield what `results` show of each claim."""
        for claim in self.claims:
            proof = Proof(claim.rule, fixed=claim.title)
            if claim.test:
                state, words = _judge_claim(claim, claim.test.id, results)
                yield replace(proof, test=short_name(claim.test.id), state=state, result=words)
            else:
                yield replace(proof, result=f"only checked: {claim.why_no_test}")

    def rows(self, results: Results) -> Iterator[Row]:
        """Yield the row of the steps, and one for each fix whose test fails with and without it."""
        if self.steps:
            yield from self._row_of_steps(results)
        fixed = {fix.rule for fix in self.fixes}
        for claim in self.claims:
            if not (claim.test and claim.rule in fixed):
                continue
            failures = results.failures(Side.CHANGED, claim.test.id)
            if failures and results.failures(Side.UNCHANGED, claim.test.id):
                text = f"the fix of {claim.rule} is not proved: "
                text += f"{short_name(claim.test.id)} still fails"
                row = Row(row_name("fix", claim.rule), Standing.UNKNOWN, text)
                yield _with_statement(row, failures[-1])

    def _row_of_steps(self, results: Results) -> Iterator[Row]:
        """Yield what the test of the written steps has shown, once it has had its turn."""
        for failure in results.failures(Side.UNCHANGED, STEPS)[:1]:
            broken = failure.judged.broken if failure.judged else ()
            text = f"the written steps fail: {named([*map(sentence, broken)], 2)}"
            harm = next((finding.rule for finding in broken if never_accepted(finding.rule)), "")
            yield _with_statement(Row("steps", Standing.WORSE, text, rule=harm), failure)
            return
        if results.valid(Side.UNCHANGED, STEPS):
            ran = {fix.rule for fix in self.steps}
            text = "the written steps ran while clients wrote"
            if left_out := [fix.rule for fix in self.fixes if fix.rule not in ran]:
                text += f", but for {named(left_out, 9)}: a twin lacks those settings"
            yield Row("steps", Standing.NOT_WORSE, text)
        elif results.is_over(Side.UNCHANGED, STEPS):
            yield Row("steps", Standing.UNKNOWN, "the test of the written steps has no valid run")


def _with_statement(row: Row, failure: StoredResult) -> Row:
    """Return `row` with the cause and the fix of `failure`, as far as they are known."""
    statement = read_statement(failure.folder)
    return replace(row, cause=statement.cause, fix=statement.fix) if statement else row


def _judge_claim(claim: Claim, test: str, results: Results) -> tuple[ProofState, str]:
    """Return how far `results` prove `claim`, and that in words.

    A test has turned green only if it passes in each run with the fixes, and if the old twin broke
    a promise for the claim's own rule.
    """
    after, before = results.valid(Side.CHANGED, test), results.valid(Side.UNCHANGED, test)
    if not after:
        return ProofState.UNPROVED, "not tested yet"
    if failures := results.failures(Side.CHANGED, test):
        how_often = f", in {len(failures)} of {len(after)} runs" if len(after) > 1 else ""
        if before and not results.failures(Side.UNCHANGED, test):
            return ProofState.FAILS, f"fails, and only with the change{how_often}"
        return ProofState.FAILS, f"still fails{how_often}"
    if any(result.verdict is not Verdict.PASS for result in after):
        return ProofState.UNPROVED, "not proved: it meets a limit or an accepted risk"
    if claim.is_race and len(after) < RUNS_FOR_A_RACE:
        runs = f"{len(after)} of the {RUNS_FOR_A_RACE} runs"
        return ProofState.UNPROVED, f"has passed {runs} that a race needs"
    causes = [rule for result in before for rule in _rules_broken_for(result)]
    if {claim.rule, *claim.follows} & {*causes}:
        return ProofState.PROVED, "turned green: it passes, and failed for this mistake before"
    return ProofState.UNPROVED, _why_not_proved(test, causes, results)


def _rules_broken_for(result: StoredResult) -> list[str]:
    """Return the names of the mistakes for which a test broke a promise. A limit is no mistake."""
    if result.verdict is Verdict.FAIL:
        statement = read_statement(result.folder)
        return statement.failed_for if statement else []
    breaches = result.judged.tolerated if result.judged else []
    return [breach.rule for breach in breaches if breach.verdict is Verdict.ACCEPTED]


def _why_not_proved(test: str, causes: Sequence[str], results: Results) -> str:
    """Return what `test` showed on the old twin, where it did not fail for the claimed rule."""
    before = results.valid(Side.UNCHANGED, test)
    if not results.of_test(Side.UNCHANGED, test):
        return "passes; it has not run without the fix yet"
    if not before:
        return "passes; without the fix, it was invalid or skipped"
    if results.failures(Side.UNCHANGED, test):
        cause = causes[0] if causes else "another cause"
        return f"passes; without the fixes, it failed for {cause}"
    if any(result.verdict is not Verdict.PASS for result in before):
        return "passes; without the fixes, it only met a limit or an accepted risk"
    return "passes, also without the fix"
