"""How the services and the nodes performed while each fault was in place."""

import math
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from statistics import median

from quorate.judge.measures import outage
from quorate.judge.measures.write_loss import guest_of
from quorate.record.effects import effects_of
from quorate.record.events import (
    ClusterView,
    FaultStep,
    JournalLine,
    NodeLoad,
    Read,
    Write,
)
from quorate.record.finding import Finding
from quorate.record.power import losses_of_power
from quorate.record.rules import notes
from quorate.record.timeline import Record

KILLED = re.compile(r"^Out of memory: Killed process \d+ \((.*?)\)")


@dataclass(frozen=True)
class Latency:
    """How long a service took for what it answered."""

    median_ms: float
    longest_ms: float


@dataclass(frozen=True)
class Load:
    """The load of a node. A wait is the share of time in which some program waited for it."""

    free_mib: int
    """The least free memory."""
    processor_wait: float
    memory_wait: float
    disk_wait: float


@dataclass(frozen=True)
class Performance:
    """What clients and data nodes experienced while a fault was in place."""

    fault: str
    length_s: float
    reads: Mapping[str, Latency]
    """By guest."""
    writes: Mapping[str, Latency]
    """By guest, to all its stores."""
    nodes: Mapping[str, Load]
    """By data node."""
    gave: tuple[Finding, ...]
    """What gave way from the injection to that of the next fault: services with an outage, failures
    that Pacemaker noticed, programs that the kernel ended to free memory, lost nodes."""


def performance(record: Record) -> Iterator[Performance]:
    """Yield the performance under each fault that was in place."""
    proofs = {step.fault: step.at_s for step in record.of(FaultStep) if step.step == "bites"}
    for fault in record.faults:
        if begin_s := proofs.get(fault.fault):
            lifted_s = record.lifted_s(fault)
            end_s = record.observed_until_s if lifted_s is None else lifted_s
            next_s = min(
                (later.at_s for later in record.faults if later.at_s > end_s), default=math.inf
            )
            period = fault.at_s, next_s
            yield Performance(
                fault=fault.fault,
                length_s=round(end_s - begin_s, 1),
                reads=_read_latencies(record, begin_s, end_s),
                writes=_write_latencies(record, begin_s, end_s),
                nodes=loads(record, begin_s, end_s),
                gave=(*_outages(record, *period), *_reactions(record, *period)),
            )


def _read_latencies(record: Record, begin_s: float, end_s: float) -> dict[str, Latency]:
    """Return by guest the latency of the answered reads that were sent in that period."""
    return _latencies(
        (sample.guest, sample.answered_s - sample.at_s)
        for sample in record.of(Read)
        if begin_s <= sample.at_s <= end_s and sample.answered_s is not None
    )


def _write_latencies(record: Record, begin_s: float, end_s: float) -> dict[str, Latency]:
    """Return by guest the latency of the acknowledged writes that were sent in that period."""
    return _latencies(
        (guest_of(write.store), write.acknowledged_s - write.at_s)
        for write in record.of(Write)
        if begin_s <= write.at_s <= end_s and write.acknowledged_s is not None
    )


def _latencies(times_s: Iterable[tuple[str, float]]) -> dict[str, Latency]:
    """Return by guest the median and the longest of `times_s`, in milliseconds."""
    found_ms: dict[str, list[float]] = {}
    for guest, took_s in times_s:
        found_ms.setdefault(guest, []).append(1000 * took_s)
    return {
        guest: Latency(round(median(of_ms), 1), round(max(of_ms), 1))
        for guest, of_ms in found_ms.items()
    }


def loads(record: Record, begin_s: float, end_s: float) -> dict[str, Load]:
    """Return the load of each data node by its name, from its last boot in the period.

    A boot that was observed at one moment only is left out.
    """
    boots: dict[tuple[str, str], list[NodeLoad]] = {}
    for event in record.of(NodeLoad):
        if begin_s <= event.at_s <= end_s:
            boots.setdefault((event.node, event.boot), []).append(event)
    return {
        node: _load_over(seen) for (node, _), seen in sorted(boots.items()) if _spans_time(seen)
    }


def _spans_time(seen: Sequence[NodeLoad]) -> bool:
    """Return whether time has passed between the first and the last sample in `seen`."""
    return seen[-1].at_s > seen[0].at_s


def _load_over(seen: Sequence[NodeLoad]) -> Load:
    """Return a node's least free memory and its shares of waiting, over the samples `seen`."""
    first, last = seen[0], seen[-1]

    def share(before_s: float, after_s: float) -> float:
        """Return the growth from `before_s` to `after_s` as a share of the elapsed time."""
        return round(min(1.0, (after_s - before_s) / (last.at_s - first.at_s)), 3)

    return Load(
        free_mib=min(event.free_mib for event in seen),
        processor_wait=share(first.processor_s, last.processor_s),
        memory_wait=share(first.memory_s, last.memory_s),
        disk_wait=share(first.disk_s, last.disk_s),
    )


def _outages(record: Record, begin_s: float, end_s: float) -> Iterator[Finding]:
    """Yield the longest outage of each service, of those whose middle is in the period.

    A request that was sent just before a fault may be the first one without an answer.
    """
    by_service = {
        (subject, notes.reads_out): outage.reads(record, subject)
        for subject in outage.read_subjects(record)
    }
    by_service |= {
        (store, notes.writes_out): outage.writes(record, store) for store in record.opened.stores
    }
    for (subject, rule), outages in by_service.items():
        lengths_s = [
            gap.length.total_seconds()
            for gap in outages
            if begin_s <= gap.began_s + gap.length.total_seconds() / 2 <= end_s
        ]
        if lengths_s:
            yield rule(subject, value=max(lengths_s))


def _reactions(record: Record, begin_s: float, end_s: float) -> Iterator[Finding]:
    """Yield new failures in Pacemaker's view, ended programs, and nodes that lose power."""
    views = [view for view in record.of(ClusterView) if view.at_s <= end_s]
    known = {failure for view in views if view.at_s < begin_s for failure in view.view.failures}
    seen = dict.fromkeys(failure for view in views for failure in view.view.failures)
    new = (failure for failure in seen if failure not in known)
    yield from (notes.failed(failure) for failure in new)
    lines = [line for line in record.of(JournalLine) if begin_s <= line.at_s <= end_s]
    killed = [(line.node, match[1]) for line in lines if (match := KILLED.match(line.text))]
    for node, program in dict.fromkeys(killed):
        yield notes.killed(node, program=program)
    for node in record.opened.nodes:
        losses_s = _further_losses_s(record, node)
        yield from (notes.lost_power(node) for at_s in losses_s if begin_s <= at_s <= end_s)


def _further_losses_s(record: Record, node: str) -> set[float]:
    """Return when a node lost its power, except where that was a fault itself."""
    losses_s = {loss.from_s for loss in losses_of_power(record, node)}
    for fault in record.faults:
        does = effects_of(record, fault)
        fences = (does.power, does.fencing) == ("kept", "by hand")
        if node in fault.victims and (fences or does.power in ("cut", "shut down")):
            losses_s.discard(min((s for s in losses_s if s >= fault.at_s), default=math.inf))
    return losses_s
