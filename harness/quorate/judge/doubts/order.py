"""What cannot be known: the order of two events that are closer than their clocks are exact."""

from collections.abc import Iterator
from itertools import chain

from quorate.judge.invariants.catalogue import checked_invariants, violations
from quorate.judge.invariants.fencing import nothing_before_fencing
from quorate.judge.invariants.placement import only_with_quorum
from quorate.judge.invariants.single_copy import (
    guest_never_twice,
    never_two_primaries,
    never_two_writers,
)
from quorate.judge.measures.migration import arrived_by_migration, old_host
from quorate.record.events import ClockReading
from quorate.record.finding import Doubt
from quorate.record.rules import unseen
from quorate.record.timeline import Record

CHECKS = (
    guest_never_twice,
    never_two_primaries,
    never_two_writers,
    nothing_before_fencing,
    only_with_quorum,
)


def unsure_order(record: Record) -> Iterator[Doubt]:
    """Yield each breach by the recorded times that only the clocks' uncertainty has excused.

    A live migration hands a guest over within milliseconds, which no clock can resolve.
    """
    exact = record.without(ClockReading)
    certain = {(finding.rule, finding.subject) for finding in violations(record)}
    checks = [
        invariant.check for invariant in checked_invariants(record) if invariant.check in CHECKS
    ]
    for finding in chain.from_iterable(check(exact) for check in checks):
        outside = old_host(record, finding.subject, finding.from_s or 0.0)
        migrated = outside or arrived_by_migration(record, finding.subject, finding.from_s)
        if (finding.rule, finding.subject) not in certain and not migrated:
            yield unseen.order(
                finding.subject, finding.from_s, invariant=finding.rule.partition(".")[0]
            )
