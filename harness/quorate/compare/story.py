"""The story of a change of a cluster's files: what was found, fixed, proved and accepted."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from quorate.judge.judgement import Judgement, Verdict
from quorate.record.rules.catalogue import sentence
from quorate.runs.rows import Row, Standing, row_name
from quorate.site.check.check import BrokenRule
from quorate.site.check.compare import Difference
from quorate.site.rules.catalogue import RULES

GONE = "the check no longer finds it"
WITH_THE_CHANGE = "No edit of its own: the change removes its cause"
PRECAUTION = "The files do not show that the nodes are protected from this."


class ProofState(StrEnum):
    """What has become of a finding."""

    PROVED = "proved"
    """Its test failed for it on the old twin, and passes on the new one."""
    FAILS = "fails"
    """Its test fails on the new twin."""
    UNPROVED = "unproved"
    """The check no longer finds it, and no test has shown more."""
    STILL_FOUND = "still found"


SUMMARIES = {
    ProofState.PROVED: "fixed and proved by a test",
    ProofState.FAILS: "not fixed, since the test fails",
    ProofState.UNPROVED: "changed without proof",
    ProofState.STILL_FOUND: "still found",
}


@dataclass(frozen=True)
class Proof:
    """One finding of the check, and what has become of it."""

    rule: str
    found: str = PRECAUTION
    fixed: str = ""
    """The title of its fix; empty if it is still found."""
    test: str = ""
    result: str = ""
    """Its `state` in words."""
    state: ProofState = ProofState.UNPROVED


def story(difference: Difference, proofs: Iterable[Proof]) -> Iterator[Proof]:
    """Yield a `Proof` row for each finding of the check: proved, gone or still there.

    First come `proofs` with their findings, then the other findings that are gone, then the rest.
    """
    old_findings = {
        finding.rule.name: _finding_in_words(finding)
        for finding in reversed(difference.old.findings)
    }
    with_proof = set()
    for proof in proofs:
        with_proof.add(proof.rule)
        yield replace(proof, found=old_findings.get(proof.rule) or _precaution(proof.rule))
    for finding in difference.gone:
        if finding.rule.name not in with_proof:
            yield Proof(finding.rule.name, _finding_in_words(finding), WITH_THE_CHANGE, result=GONE)
    for finding in difference.unchanged:
        if not finding.accepted and finding.rule.severity in ("error", "warning"):
            result = f"{finding.rule.severity}, not accepted"
            words = _finding_in_words(finding)
            yield Proof(finding.rule.name, words, result=result, state=ProofState.STILL_FOUND)


def _precaution(rule: str) -> str:
    """Return why the mistake of `rule` has a fix, although the check has not found it."""
    return f"{RULES[rule].title} {PRECAUTION}" if rule in RULES else PRECAUTION


def _finding_in_words(finding: BrokenRule) -> str:
    """Return the title of `finding` with its first place, and the number of the others."""
    first, *others = finding.remarks
    words = f"{finding.rule.title} Details: {first.text}"
    return f"{words}, and {len(others)} more" if others else words


def accepted_findings(difference: Difference) -> Iterator[Row]:
    """Yield a row for each finding of the changed files that the owner has accepted."""
    for finding in (*difference.new.findings, *difference.unchanged):
        if risk := finding.accepted:
            yield Row(
                row_name("accepted", finding.rule.name),
                Standing.NOT_WORSE,
                _finding_in_words(finding),
                accepted_by=risk.by or "the cluster's files",
                reason=risk.reason,
            )


def accepted_breaches(verdicts: Iterable[Judgement]) -> Iterator[Row]:
    """Yield a row for each promise that a test saw broken, and that the owner has accepted."""
    for judged in verdicts:
        for breach in judged.tolerated:
            if breach.verdict is Verdict.ACCEPTED:
                name, text = row_name("accepted", breach.rule), sentence(breach.finding)
                by = "the owner"
                yield Row(name, Standing.NOT_WORSE, text, accepted_by=by, reason=breach.risk)


def summary(proofs: Sequence[Proof]) -> str:
    """Return one sentence with the counts of `proofs`; "" if the change fixes nothing.

    Example: `Findings: 3 fixed and proved by a test, 8 changed without proof, 2 still found.`
    """
    states = [proof.state for proof in proofs]
    if not {*states} - {ProofState.STILL_FOUND}:
        return ""
    counts = [
        f"{states.count(state)} {SUMMARIES[state]}" for state in ProofState if state in states
    ]
    return f"Findings: {', '.join(counts)}."
