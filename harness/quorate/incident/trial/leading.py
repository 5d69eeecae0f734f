"""Which of a test's broken promises leads its statement. The others often follow from it."""

from quorate.incident.trial.unmet import unmet_of
from quorate.judge.judgement import Judgement
from quorate.record.finding import Finding
from quorate.record.overload import hangs
from quorate.record.timeline import Record

GRAVEST_FIRST = (
    *("I5", "I1", "I2", "I7.copies", "I6", "I3", "I4", "I10", "I13", "I12", "assertion"),
    *("unended.reads", "unended.writes", "expected", "I11", "limit.reads", "limit.writes", "limit"),
)
"""Rules of findings. "assertion" stands for an `expected` that was not waited for."""
LAST = len(GRAVEST_FIRST)


def leading_finding(judged: Judgement, record: Record | None) -> Finding:
    """Return the gravest broken promise. An assertion may end a test in the midst of a recovery."""
    a_node_hangs = record is not None and any(hangs(record, node) for node in record.topology.nodes)

    def rank(finding: Finding) -> int:
        """Return the place of `finding` in `GRAVEST_FIRST`, where 0 is the gravest."""
        if finding.is_of("expected"):
            if a_node_hangs:  # no condition about such a node holds
                return LAST
            unmet = unmet_of(record, finding)
            if unmet is None or unmet.waited_s is None:
                return GRAVEST_FIRST.index("assertion")
        for place, rule in enumerate(GRAVEST_FIRST):
            if finding.is_of(rule):
                return place
        return LAST

    return min(judged.broken, key=rank)
