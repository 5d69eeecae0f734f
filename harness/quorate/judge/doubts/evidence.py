"""Doubts about the evidence: what was not seen, though a broken promise could hide there."""

from collections.abc import Iterable, Iterator
from statistics import median

from quorate.judge.allowances import is_within_restart
from quorate.judge.measures.effects import effects
from quorate.judge.measures.outage import read_subjects, reads, writes
from quorate.judge.measures.write_loss import (
    acknowledgements,
    rate_hz,
    skipped_writes,
    unrecorded_writes,
    writes_to,
)
from quorate.judge.objectives import missed
from quorate.record.events import (
    ClusterView,
    Configuration,
    CopiesCompared,
    Failure,
    NodeSurvey,
    Recovered,
    StoreRead,
    StoreUnread,
    Traces,
)
from quorate.record.finding import Doubt
from quorate.record.observers import COPIES, FINAL_STATE, HOST_LOAD, JOURNALS, terms_of
from quorate.record.rules import disturbed, unseen
from quorate.record.timeline import Record
from quorate.storage.catalogue import replicated

LEAST_HZ = 0.5
"""Lowest rate of acknowledged writes before the fault. With fewer writes in flight, the absence of
lost writes proves little."""
LATEST_WRITE_S = 2.0
"""Longest time from the last acknowledged write to a fault. An older write has reached both disks
anyway. There is one in each second."""
IDLE_S = 4.0
"""The same before a later fault. Under a fault, a writer rests for up to 3 s after a slow write."""
STEADY_S = 5.0
"""A store that has acknowledged writes for this long after its failover has got over a fault."""
SLOWEST_S = 1.5
"""Longest median time from a write to its acknowledgement, which needs a sync of both nodes' disks.
It is 0.05 to 0.3 s in emulation on a fast host. A client of these stores gives up after 2 s."""


def lab_failures(record: Record) -> Iterator[Doubt]:
    """Yield each failure of the lab, which ended the test."""
    for failure in record.of(Failure):
        if failure.blame == "lab":
            yield disturbed.lab(when=(failure.at_s, None), reason=failure.reason)


def unended(record: Record) -> Iterator[Doubt]:
    """Yield a doubt if `record` does not tell how the test ended."""
    if not record.ended_well and not record.of(Failure):
        yield unseen.end()


def outages_before_fault(record: Record) -> Iterator[Doubt]:
    """Yield a doubt for each service with outages before any fault, if no load was measured.

    This machine or its network can be their cause as well as the cluster.
    """
    if record.has_observers(HOST_LOAD.name) or not record.faults:
        return
    services = [(subject, reads(record, subject)) for subject in read_subjects(record)]
    for subject, outages in services + [(s, writes(record, s)) for s in record.opened.stores]:
        if early := [o for o in outages if o.over and o.ended_s <= record.faults[0].at_s]:
            lost_s = sum(outage.length.total_seconds() for outage in early)
            yield disturbed.unsteady(subject, (early[0].began_s, early[-1].ended_s), lost_s)


def writes_at_stake(record: Record) -> Iterator[Doubt]:
    """Yield why a lost write might not have been detected."""
    for store in record.opened.stores:
        yield from (
            doubt.blinding(f"write_workload {store}")
            for doubt in _doubts_about_store(record, store)
        )


def _doubts_about_store(record: Record, store: str) -> Iterator[Doubt]:
    """Yield why a lost write of `store` might not have been detected."""
    if record.faults:
        yield from _too_little_at_first_fault(record, store, record.faults[0].at_s)
    for later in (fault for fault in record.faults[1:] if fault.may_be_fenced):
        yield from _idle_at_later_fault(record, store, later.at_s)
    if numbers := unrecorded_writes(record, store):
        yield unseen.unrecorded_writes(store, value=len(numbers))
    elif numbers := skipped_writes(record, store):
        yield unseen.skipped_writes(store, value=len(numbers))


def _too_little_at_first_fault(record: Record, store: str, fault_s: float) -> Iterator[Doubt]:
    """Yield a doubt if the writes to `store` before `fault_s` were too few, old or slow."""
    taken = acknowledgements(record, store, fault_s)
    patience = terms_of(record, store).patience
    least_hz, latest_s, slowest_s = (
        LEAST_HZ / patience,
        LATEST_WRITE_S * patience,
        SLOWEST_S * patience,
    )
    if (rate := rate_hz(record, store, fault_s)) < least_hz:
        yield unseen.few_writes(store, value=rate, limit=least_hz)
        return
    if (age_s := fault_s - max(at_s for at_s, _ in taken)) > latest_s:
        yield unseen.old_write(store, value=age_s, limit=latest_s)
    if (usual_s := median(took_s for _, took_s in taken)) > slowest_s:
        yield unseen.slow_writes(store, value=usual_s, limit=slowest_s)


def _idle_at_later_fault(record: Record, store: str, fault_s: float) -> Iterator[Doubt]:
    """Yield if no write was at stake at a later fault, unless an earlier one had the store out."""
    before = [write.acknowledged_s for write in writes_to(record, store) if write.at_s <= fault_s]
    last_s = max(filter(None, before), default=fault_s)
    idle_s = IDLE_S * terms_of(record, store).patience
    if fault_s - last_s > idle_s and (before[-1] or not _is_out(record, store, last_s, fault_s)):
        yield unseen.old_write(store, value=fault_s - last_s, limit=idle_s)


def _is_out(record: Record, store: str, since_s: float, until_s: float) -> bool:
    """Return whether `store` had not yet recovered from a data node's fault in the period."""
    ends_s = [
        outage.ended_s for outage in writes(record, store) if outage.length.total_seconds() > IDLE_S
    ]
    for fault in record.faults:
        can_disturb = fault.may_be_fenced or fault.disturbs_guests
        hits_data_node = not set(fault.victims).isdisjoint(record.opened.data_nodes)
        if not (can_disturb and hits_data_node):
            continue
        is_at_that_time = fault.at_s < until_s and since_s <= effects(record, fault).until_s
        had_recovered = any(fault.at_s < end_s < since_s - STEADY_S for end_s in ends_s)
        if is_at_that_time and not had_recovered:
            return True
    return False


def final_state(record: Record) -> Iterator[Doubt]:
    """Yield the parts of the final state that were not observed though the cluster recovered."""
    if not (recovered := record.of(Recovered)):
        return
    nodes = set(record.opened.nodes)
    for moment in ("beginning", "end") if record.has_observers(FINAL_STATE.name) else ():
        configurations = (event for event in record.of(Configuration) if event.moment == moment)
        configured = {event.node for event in configurations if event.elements and event.files}
        searched = {event.node for event in record.of(Traces) if event.moment == moment}
        yield from _doubts_about_unseen(f"the configuration at the {moment}", nodes - configured)
        yield from _doubts_about_unseen(f"the leftovers at the {moment}", nodes - searched)
    compared = {guest for event in record.of(CopiesCompared) for guest in event.differ}
    if record.has_observers(FINAL_STATE.name, COPIES):
        yield from _doubts_about_unseen(
            "both copies of the disk", {*replicated(record.topology)} - compared
        )
    last_fault_s = max([*record.lifts_s, *(fault.at_s for fault in record.faults)], default=0.0)
    surveyed = {
        event.node
        for event in record.of(NodeSurvey)
        if last_fault_s < event.at_s and event.status.boot
    }
    yield from _doubts_about_unseen("the state after the fault", nodes - surveyed)
    views = [
        event for event in record.of(ClusterView) if event.view.members
    ]  # empty: nobody answered
    if not any(last_fault_s < event.at_s <= recovered[-1].at_s for event in views):
        yield unseen.view()


def restarts_unseen(record: Record) -> Iterator[Doubt]:
    """Yield a doubt for each long outage that a restart may excuse, if there are no journals."""
    for finding in () if record.has_observers(JOURNALS.name) else missed(record):
        if is_within_restart(record, finding):
            period = finding.from_s, finding.until_s
            yield unseen.restart(finding.subject, period).blinding(JOURNALS.name)


def state_unasked(record: Record) -> Iterator[Doubt]:
    """Yield a doubt if a test that awaited no recovery has no snapshot after its last fault."""
    for fault in () if record.of(Recovered) else record.faults[-1:]:
        if not any(view.at_s > fault.at_s for view in record.of(ClusterView)):
            yield unseen.view()
        if not any(survey.at_s > fault.at_s for survey in record.of(NodeSurvey)):
            yield unseen.state("any node", what="the state after the fault")


def stores_unread(record: Record) -> Iterator[Doubt]:
    """Yield each store whose final content was not observed: a lost write could be in it."""
    read = {e.store for e in record.of(StoreRead)} | {e.store for e in record.of(StoreUnread)}
    yield from _doubts_about_unseen("the final content", set(record.opened.stores) - read)


def _doubts_about_unseen(what: str, names: Iterable[str]) -> Iterator[Doubt]:
    """Yield a doubt for each of `names` whose final `what` was not observed."""
    for name in sorted(names):
        yield unseen.state(name, what=what)
