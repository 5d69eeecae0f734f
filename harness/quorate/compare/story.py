"""The story of a change of a cluster's files: what was found, fixed, proved and accepted."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from quorate.judge.judgement import Judgement, Verdict
from quorate.record.rules.catalogue import sentence
from quorate.runs.rows import Row, Standing, row_name
from quorate.site.check.check import BrokenRule
from quorate.site.check.compare import Difference

GREEN = "turned green"
GONE = "the check no longer finds it"
PRECAUTION = "No file shows that the nodes have this setting."


@dataclass(frozen=True)
class Proof:
    """One finding of the check, and what has become of it."""

    rule: str
    found: str = PRECAUTION
    fixed: str = ""
    """Empty if it is still found."""
    test: str = ""
    result: str = ""


def story(difference: Difference, proofs: Iterable[Proof]) -> Iterator[Proof]:
    """Yield `proofs` with their findings, then the others that are gone, and those that stay."""
    old = {one.rule.name: _found(one) for one in reversed(difference.old.findings)}
    own = {one.rule: replace(one, found=old.get(one.rule, one.found)) for one in proofs}
    yield from own.values()
    for one in (one for one in difference.gone if one.rule.name not in own):
        yield Proof(one.rule.name, _found(one), "with the change", result=GONE)
    for one in (one for one in difference.unchanged if not one.accepted):
        if one.rule.severity in ("error", "warning"):
            yield Proof(one.rule.name, _found(one), result=f"{one.rule.severity}, not accepted")


def _found(finding: BrokenRule) -> str:
    first, *others = finding.remarks
    return f"{finding.rule.title} {first.text}" + f", and {len(others)} more" * bool(others)


def accepted_findings(difference: Difference) -> Iterator[Row]:
    """Yield a row for each finding of the changed files that the owner has accepted."""
    for one in (*difference.new.findings, *difference.unchanged):
        if risk := one.accepted:
            by, name = risk.by or "the cluster's files", row_name("accepted", one.rule.name)
            yield Row(name, Standing.NOT_WORSE, _found(one), accepted_by=by, reason=risk.reason)


def accepted_breaches(verdicts: Iterable[Judgement]) -> Iterator[Row]:
    """Yield a row for each promise that a test saw broken, and that the owner has accepted."""
    for one in (one for judged in verdicts for one in judged.tolerated):
        if one.verdict is Verdict.ACCEPTED:
            name, text = row_name("accepted", one.rule), sentence(one.finding)
            yield Row(name, Standing.NOT_WORSE, text, accepted_by="the owner", reason=one.risk)


def summary(proofs: Sequence[Proof]) -> str:
    """Return one sentence with the counts; "" if nothing is fixed."""
    fixed, green = [p for p in proofs if p.fixed], sum(GREEN in p.result for p in proofs)
    tests = f", {green} proved by a test that {GREEN}" if green else ""
    stay = len(proofs) - len(fixed)
    return f"{len(fixed)} fixed{tests}{f', {stay} still found' * bool(stay)}." if fixed else ""
