"""How a failover went: when the lost node was noticed, and the phases up to the first answer."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta
from itertools import pairwise

from quorate.judge.measures.effects import fenced_instead
from quorate.judge.measures.outage import Outage, outage_of_fault
from quorate.judge.measures.spans import Span, primary, running
from quorate.record.boots import clock_uncertainty_s, life_of, samples_by_boot
from quorate.record.events import FaultInjecting, JournalLine, ReplicaChange
from quorate.record.journal_lines import confirmations, members_of, memberships
from quorate.record.power import power_loss_s
from quorate.record.timeline import Record
from quorate.storage.catalogue import exclusive, storage_of
from quorate.storage.kind import OWN


@dataclass(frozen=True)
class Moment:
    """When something happened, with the bounds of the uncertainty."""

    what: str
    earliest_s: float
    seen_s: float
    latest_s: float


@dataclass(frozen=True)
class Phase:
    """The time from one observed moment of a failover to the next one."""

    begin: Moment
    end: Moment

    @property
    def length(self) -> timedelta:
        """The time from the observed beginning of the phase to its observed end."""
        return timedelta(seconds=self.end.seen_s - self.begin.seen_s)

    @property
    def uncertainty(self) -> timedelta:
        """Largest possible difference between the true length and `length`."""
        begin, end = self.begin, self.end
        longer = (end.latest_s - end.seen_s) + (begin.seen_s - begin.earliest_s)
        shorter = (end.seen_s - end.earliest_s) + (begin.latest_s - begin.seen_s)
        return timedelta(seconds=max(longer, shorter))

    @property
    def distinct(self) -> bool:
        """Whether the first moment certainly came before the second."""
        return self.begin.latest_s <= self.end.earliest_s


def phases(record: Record, guest: str, outages: Sequence[Outage]) -> list[Phase]:
    """Return the failover phases of the first fault's outage among the `outages` of `guest`.

    Of several faults of the same node before the outage, the last one counts. The list is empty
    unless the fault hit exactly one node. A guest on another node has phases only if the outage of
    its service began before the fencing: its storage holds writes until the peer is fenced.

    Example:
        phases(record, "web", reads(record, "web"))
    """
    faults = [*record.faults]
    while faults[1:] and _is_superseded(outages, *faults[:2]):
        del faults[0]
    if not faults or len(faults[0].victims) != 1:
        return []
    first = faults[0]
    if peers := fenced_instead(record, first):
        first = first.model_copy(update={"victims": peers})
    outage = outage_of_fault(outages, *(fault.at_s for fault in faults[:2]))
    fenced = list(_moment_of_fencing(record, first))
    moments = [_exact_moment("fault", first.at_s), *fenced]
    if _host(record, guest, first.at_s) == first.victims[0]:
        moments += _moment_of_switching_off(record, first)
        moments += _moments_of_failover(record, guest, first)
        outage = _outage_at_start(outages, moments) or outage
    elif outage is None or any(moment.seen_s < outage.began_s for moment in fenced):
        return []
    if outage is not None and outage.over:
        earliest_s = outage.ended_s - outage.resolution.total_seconds()
        moments.append(Moment("answer", earliest_s, outage.ended_s, outage.ended_s))
    seen = sorted(moments, key=lambda moment: moment.seen_s)
    return [Phase(begin, end) for begin, end in pairwise(seen)]


def detections_s(record: Record) -> Mapping[str, float]:
    """Return the seconds from a fault of a node to the first membership without it, by node.

    Of several faults of the node, the last one before that membership counts.
    """
    seconds = {}
    for node in record.opened.nodes:
        faults = (fault for fault in record.faults if fault.victims == (node,))
        faults_s = [fault.at_s for fault in faults if not _is_harmless(fault)]
        for line in exclusions(record, node):
            before_s = [at_s for at_s in faults_s if at_s <= line.at_s]
            if before_s and line.node != node:
                seconds[node] = line.at_s - before_s[-1]
                break
    return seconds


def exclusions(record: Record, node: str) -> Iterator[JournalLine]:
    """Yield the reports of memberships without the node."""
    return (line for line in memberships(record) if node not in members_of(record, line))


def _is_superseded(
    outages: Iterable[Outage], fault: FaultInjecting, following: FaultInjecting
) -> bool:
    """Return whether `fault` only prepared `following`, which came before any of `outages`."""
    outage = outage_of_fault(outages, fault.at_s)
    late_s = outage.began_s + outage.resolution.total_seconds() if outage else following.at_s
    is_setting = fault.victims == following.victims or _is_harmless(fault)
    return is_setting and late_s >= following.at_s


def _is_harmless(fault: FaultInjecting) -> bool:
    """Return whether `fault` can neither disturb a guest nor get a node fenced."""
    return not (fault.disturbs_guests or fault.may_be_fenced)


def _outage_at_start(outages: Iterable[Outage], moments: Iterable[Moment]) -> Outage | None:
    """Return the outage in which the guest started elsewhere.

    It is not always the fault's first: a guest on a starved node may answer again for seconds.
    """
    started = [moment.seen_s for moment in moments if moment.what == "started"]
    return next(
        (
            outage
            for outage in outages
            for at_s in started
            if outage.began_s <= at_s < outage.ended_s
        ),
        None,
    )


def _moments_of_failover(record: Record, guest: str, fault: FaultInjecting) -> Iterator[Moment]:
    """Yield the moments of the failover of a guest whose node was hit."""
    yield from _first_report(record, "membership", exclusions(record, fault.victims[0]), fault)
    if guest in exclusive(record.topology):
        yield from _moment_of_promotion(record, guest, fault)
    for span in _elsewhere(running(record, guest), fault):
        yield _uncertain_moment("started", span.first_s, span.first_s, span.uncertainty_s)


def _moment_of_switching_off(record: Record, fault: FaultInjecting) -> Iterator[Moment]:
    """Yield when the device switched off a healthy node that a person has fenced.

    Until then the device waits for its delay, and Corosync has no loss to detect.
    """
    if fault.form.get("kind") != "fencing":
        return
    off_s = power_loss_s(record, fault.victims[0], fault.at_s)
    if off_s is not None:
        yield _exact_moment("off", off_s)


def _moment_of_fencing(record: Record, fault: FaultInjecting) -> Iterator[Moment]:
    """Yield the first confirmation of the fencing of the fault's victim."""
    lines = (line for line, node in confirmations(record) if node == fault.victims[0])
    return _first_report(record, "fenced", lines, fault)


def _first_report(
    record: Record, what: str, lines: Iterable[JournalLine], fault: FaultInjecting
) -> Iterator[Moment]:
    """Yield the moment `what` from the first of `lines` that a survivor logged after `fault`."""
    for line in lines:
        if line.at_s >= fault.at_s and line.node not in fault.victims:
            off_s = clock_uncertainty_s(record, life_of(line), "journals")
            yield _uncertain_moment(what, line.at_s, line.at_s, off_s)
            return


def _moment_of_promotion(record: Record, guest: str, fault: FaultInjecting) -> Iterator[Moment]:
    """Yield the promotion, by the storage's report, else from between two samples of the agent."""
    for span in _elsewhere(primary(record, guest), fault):
        since_s = span.first_s
        if not _reported_by_storage(record, guest, span):
            samples = (sample.at_s for sample in samples_by_boot(record).get(span.life, ()))
            since_s = max([fault.at_s, *(at_s for at_s in samples if at_s < span.first_s)])
        yield _uncertain_moment("promoted", since_s, span.first_s, span.uncertainty_s)


def _reported_by_storage(record: Record, guest: str, span: Span) -> bool:
    """Return whether the storage reported the promotion of `guest` with which `span` begins.

    A state that an agent found is no change.
    """
    return any(
        (life_of(event), event.guest, event.at_s) == (span.life, guest, span.first_s)
        and storage_of(record.topology).writers(event).get(OWN)
        and not storage_of(record.topology).was_found(event)
        for event in record.of(ReplicaChange)
    )


def _elsewhere(spans: Iterable[Span], fault: FaultInjecting) -> Iterator[Span]:
    """Yield the first of `spans` that began after `fault` on a node that was not its victim."""
    candidates = (
        span for span in spans if span.first_s >= fault.at_s and span.node not in fault.victims
    )
    first = min(candidates, key=lambda span: span.first_s, default=None)
    if first is not None:
        yield first


def _host(record: Record, guest: str, moment_s: float) -> str | None:
    """Return the node on which `guest` ran at `moment_s`, or was last seen before that."""
    before = [span for span in running(record, guest) if span.first_s <= moment_s]
    last = max(before, key=lambda span: span.last_s, default=None)
    return last.node if last else None


def _exact_moment(what: str, at_s: float) -> Moment:
    """Return the moment `what`, which is known to be at `at_s`."""
    return Moment(what, at_s, at_s, at_s)


def _uncertain_moment(what: str, since_s: float, seen_s: float, uncertainty_s: float) -> Moment:
    """Return the moment `what`, which lies between `since_s` and `seen_s` by an unsure clock."""
    return Moment(what, since_s - uncertainty_s, seen_s, seen_s + uncertainty_s)
