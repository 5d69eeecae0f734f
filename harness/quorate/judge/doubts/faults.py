"""Doubts about the faults: whether each was there, in time and to the end, and is gone."""

from collections.abc import Iterator

from quorate.record.events import Failure, FaultInjecting, FaultStep, Triggered
from quorate.record.finding import Doubt
from quorate.record.power import losses_of_power, suspended
from quorate.record.rules import disturbed
from quorate.record.timeline import Record

LATEST_S = 5.0
"""Longest time from a trigger to its fault. Later, the moment that the test aims at is over."""


def faults_unproved(record: Record) -> Iterator[Doubt]:
    """Yield a doubt for each fault that is not proved to have worked and been removed.

    The proofs are that it was injected, bit, still bit at the end, and is gone.
    """
    if not record.faults and not any(f.blame == "cluster" for f in record.of(Failure)):
        yield disturbed.no_fault()
    for fault in record.faults:
        if missing := _missing_proof(record, fault):
            yield disturbed.unproved(fault.fault, (fault.at_s, None), missing=missing)


def _missing_proof(record: Record, fault: FaultInjecting) -> str | None:
    """Return the first step of the fault that is not on record."""
    again_s = (
        later.at_s
        for later in record.faults
        if later.fault == fault.fault and later.at_s > fault.at_s
    )
    until_s = next(again_s, record.end_s)
    of_fault = (step for step in record.of(FaultStep) if step.fault == fault.fault)
    steps = {step.step for step in of_fault if fault.at_s <= step.at_s <= until_s}
    if "bites" not in steps:
        return "bites"
    ended = "still bites" in steps or _ended_with_boot(record, fault)
    if not ended and ("lifted" in steps or record.ended_well):
        return "still bites"
    over = "ended" in steps or {"lifted", "gone"} <= steps
    return None if over or not record.ended_well else "gone"


def _ended_with_boot(record: Record, fault: FaultInjecting) -> bool:
    """Return whether the fault ended with the fencing of a victim, by the hypervisor's report."""
    lifted_s = record.lifted_s(fault)
    until_s = record.end_s if lifted_s is None else lifted_s
    return fault.ends_with_boot and any(
        fault.at_s <= loss.from_s <= until_s
        for node in fault.victims
        for loss in losses_of_power(record, node)
    )


def late_faults(record: Record) -> Iterator[Doubt]:
    """Yield a doubt for each fault that was injected too long after its trigger.

    Such a fault has tested another moment.
    """
    for event in record.of(Triggered):
        if event.late_s > LATEST_S:
            since = event.aimed_s, None
            yield disturbed.late(event.fault, since, event.late_s, LATEST_S, trigger=event.trigger)


def suspensions(record: Record) -> Iterator[Doubt]:
    """Yield a doubt for each suspension of a node that no fault caused, as by a full disk."""
    for node in record.opened.nodes:
        hits = [(f.at_s, record.lifted_s(f)) for f in record.faults if node in f.victims]
        for pause in suspended(record, node):
            by_fault = any(
                since_s <= pause.from_s and (lifted_s is None or pause.from_s <= lifted_s)
                for since_s, lifted_s in hits
            )
            if record.settled_s <= pause.from_s < record.observed_until_s and not by_fault:
                yield disturbed.suspended(node, pause)
