"""People read all times of a test as seconds since its first fault."""

from collections.abc import Mapping

from quorate.judge.judgement import Judgement
from quorate.record.finding import Finding

MOMENTS = ("from_s", "until_s", "at_s", "confirmed_s")
"""Fields and facts of a finding that are times on the clock of the record."""


def from_fault(judged: Judgement, finding: Finding) -> Finding:
    """Return a finding of a test with its times counted from the first fault."""
    return counted_from(judged.fault_s or 0, finding)


def counted_from(zero_s: float, finding: Finding) -> Finding:
    """Return a finding with its times counted from a moment of its record."""

    def shifted(values: Mapping[str, object]) -> dict[str, float]:
        moments = ((name, values.get(name)) for name in MOMENTS)
        return {name: s - zero_s for name, s in moments if isinstance(s, float)}

    facts = {**finding.facts, **shifted(finding.facts)}
    return finding.model_copy(
        update={**shifted(finding.model_dump(include={*MOMENTS})), "facts": facts}
    )
