"""The list of all doubts."""

from collections.abc import Callable, Iterator, Sequence

from quorate.judge.doubts.contradictions import contradictions
from quorate.judge.doubts.coverage import holes
from quorate.judge.doubts.damage import damage
from quorate.judge.doubts.emulator import crashed_guests, hung_guests
from quorate.judge.doubts.evidence import (
    final_state,
    lab_failures,
    outages_before_fault,
    restarts_unseen,
    state_unasked,
    stores_unread,
    unended,
    writes_at_stake,
)
from quorate.judge.doubts.faults import faults_unproved, late_faults, suspensions
from quorate.judge.doubts.journals import unsaved_confirmations
from quorate.judge.doubts.load import lab_load
from quorate.judge.doubts.order import unsure_order
from quorate.judge.doubts.reliability import unreliable
from quorate.judge.invariants.copies import doubtful_copies
from quorate.judge.objectives import unmeasured
from quorate.record.events import Failure, Settled
from quorate.record.finding import Doubt
from quorate.record.rules import unseen
from quorate.record.timeline import Record

Check = Callable[[Record], Iterator[Doubt]]
OBSERVED: Sequence[Check] = (
    *(unended, suspensions, faults_unproved, late_faults, holes, unreliable),
    *(writes_at_stake, final_state, contradictions, unsure_order, outages_before_fault),
    *(doubtful_copies, restarts_unseen, unsaved_confirmations),
)
"""Checks of a test that has begun."""
ENDED_WELL: Sequence[Check] = (unmeasured, state_unasked, stores_unread)
"""Checks of a test that ended as it should: one that failed ends before everything is measured."""


def doubts(record: Record) -> Iterator[Doubt]:
    """Yield every reason why the record may prove nothing."""
    yield from damage(record)
    yield from lab_failures(record)
    yield from hung_guests(record)
    yield from crashed_guests(record)
    yield from lab_load(record)
    if record.of(Settled):
        for check in (*OBSERVED, *(ENDED_WELL if record.ended_well else ())):
            yield from check(record)
    elif not record.of(Failure):
        yield unseen.beginning()
