"""People read all times of a test as seconds since its first fault."""

from collections.abc import Mapping

from quorate.judge.judgement import Judgement
from quorate.record.finding import Finding

MOMENTS = ("from_s", "until_s", "at_s", "confirmed_s")
"""Fields and facts of a finding that are times on the clock of the record."""


def from_fault(judged: Judgement, finding: Finding) -> Finding:
    """Return `finding` with its times counted from the first fault of the test `judged`."""
    return counted_from(judged.fault_s or 0, finding)


def counted_from(zero_s: float, finding: Finding) -> Finding:
    """Return `finding` with its times counted from `zero_s`, a moment of its record."""

    def shifted(values: Mapping[str, object]) -> dict[str, float]:
        """Return the moments among `values`, counted from `zero_s`."""
        moments = {}
        for name in MOMENTS:
            at_s = values.get(name)
            if isinstance(at_s, float):
                moments[name] = at_s - zero_s
        return moments

    facts = {**finding.facts, **shifted(finding.facts)}
    fields = shifted(finding.model_dump(include=set(MOMENTS)))
    return finding.model_copy(update={**fields, "facts": facts})
