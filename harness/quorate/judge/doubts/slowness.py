"""A lab that was too slow to judge a cluster."""

from collections.abc import Iterable, Iterator

from quorate.judge.measures.slowness import AROUND_S, MOST, slowness
from quorate.record.finding import Doubt, Finding
from quorate.record.rules import disturbed
from quorate.record.timeline import Record


def too_slow(
    record: Record, findings: Iterable[Finding], *, least: float = MOST
) -> Iterator[Doubt]:
    """Yield the period of each finding in which the machine was slower than `least`.

    By default, that is too slow to judge a cluster. What has no length counts with the whole test.
    """
    start_s = min((fault.at_s for fault in record.faults), default=record.settled_s)
    periods = set()
    for finding in findings:
        from_s, until_s = finding.from_s, finding.until_s
        if from_s is not None and until_s is not None and until_s > from_s:
            periods.add((from_s, until_s))
        else:
            periods.add((start_s, record.end_s))
    for from_s, until_s in sorted(periods):
        if (factor := slowness(record, from_s - AROUND_S, until_s + AROUND_S)) > least:
            yield disturbed.slow(when=(from_s, until_s), value=factor)
