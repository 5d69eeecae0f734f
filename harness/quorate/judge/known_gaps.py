"""Known gaps: promises that the stack under test cannot keep. A test states each with its reason.

A known gap does not fail a test, and the report names it. A test that ends well without a strict
one fails, so that a gap that has closed is noticed.
"""

import re
from collections.abc import Iterator, Sequence

from quorate.record.events import KnownGap, Recovered
from quorate.record.finding import Finding
from quorate.record.timeline import Record
from quorate.report.sentences import sentence

NEVER = ("I1", "I2", "I5", "I7.copies")
"""No gap excuses a second copy of a guest, a second primary or a lost write."""


def gap_of(record: Record, finding: Finding) -> KnownGap | None:
    """Return the known gap to which a broken promise belongs, if any."""
    if finding.is_of(*NEVER):
        return None
    return next((gap for gap in record.of(KnownGap) if _covers(gap, finding)), None)


def closed(record: Record, found: Sequence[Finding]) -> Iterator[Finding]:
    """Yield each known gap that a test which saw the return of the cluster did not meet."""
    for gap in record.of(KnownGap) if record.of(Recovered) else ():
        if gap.strict and not any(_covers(gap, finding) for finding in found):
            yield Finding(rule="gap_closed", facts={"why": gap.why})


def _covers(gap: KnownGap, finding: Finding) -> bool:
    if not gap.rule:
        return re.search(gap.pattern, sentence(finding)) is not None
    small = gap.most is None or (finding.value or 0.0) <= gap.most
    return finding.is_of(*gap.rule.split()) and small and finding.is_about(gap.subject)
