"""Spans: the periods in which a guest ran or a replica could be written on a node.

A fact that a node agent reports holds until the next report of the same boot contradicts it, or
until the hypervisor reports that the node lost power or was suspended. If an agent falls silent
while its node has power, the fact is known only up to its last report. It is also known up to the
next report if that comes within the agent's limit.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from typing import NamedTuple

from quorate.judge.measures.migration import executing
from quorate.judge.measures.snapshots import Streak, agents_see, placements
from quorate.record.boots import (
    AGENT,
    Life,
    clock_uncertainty_s,
    life_of,
    lives_of,
    samples_by_boot,
)
from quorate.record.events import NodeSample, PowerChange, ReplicaChange
from quorate.record.power import SUSPENDED, Stretch, power_loss_s, suspensions
from quorate.record.timeline import Record, once
from quorate.storage.catalogue import storage_of
from quorate.storage.kind import OWN


@dataclass(frozen=True)
class Span:
    """A period in which a fact held on a node."""

    life: Life
    first_s: float
    last_s: float
    uncertainty_s: float
    """Uncertainty of the node's clock, and so of both moments."""
    cut: bool = False
    """Whether the node's loss of power ended it."""
    what: str = ""
    """Distinguishes spans of several processes: the process id, or the number of the run."""

    @property
    def node(self) -> str:
        """The name of the node on which this span was observed."""
        return self.life.node


@dataclass(frozen=True)
class GuestProcess:
    """One QEMU process of a VM, or one run of another guest: as long as a node had a sign of it."""

    life: Life
    pid: str
    started_s: float
    spans: Sequence[Span]
    """The spans in which it was observed."""
    ended_s: float | None
    """When it was first known to be gone; None if it ran to the end or its end was not observed."""

    @property
    def node(self) -> str:
        """The name of the node on which this process ran."""
        return self.life.node

    def alive_at(self, moment_s: float) -> bool:
        """Return whether the process had started at `moment_s`, and was not known to be gone."""
        ended_s = float("inf") if self.ended_s is None else self.ended_s
        return self.started_s <= moment_s < ended_s


class Signal(NamedTuple):
    """A report that a fact holds, or does not hold, from this moment on."""

    at_s: float
    holds: bool


@once
def running(record: Record, guest: str) -> list[Span]:
    """Return the spans in which a process of `guest` may have been executing, oldest first."""
    if signs := _signs_of(record, guest):
        return _with_signs(record, guest, signs)
    spans = (
        span
        for of_process in _spans_by_process(record, guest)
        for span in _executing(record, guest, of_process)
    )
    return sorted(spans, key=lambda span: span.first_s)


def parts_running(record: Record, guest: str) -> dict[str, list[Span]]:
    """Return the spans of each part of a guest that only one node may have, by its sign.

    A VM is one part, without a sign. The address of a service may move before its mount does.
    """
    parts = {sign: _with_signs(record, guest, (sign,)) for sign in _signs_of(record, guest)}
    return parts or {"": running(record, guest)}


def _signs_of(record: Record, guest: str) -> tuple[str, ...]:
    """Return the signs by which an agent sees `guest` on a node; none for an unknown name."""
    guests = record.topology.guests
    return guests[guest].signs if guest in guests else ()


@once
def _with_signs(record: Record, guest: str, signs: tuple[str, ...]) -> list[Span]:
    """Return the spans in which a node had one of the signs, up to its last sample with one."""
    spans: list[Span] = []
    wanted = {(guest, sign) for sign in signs}
    for life, samples in samples_by_boot(record).items():
        runs = groupby(samples, key=lambda sample: not wanted.isdisjoint(sample.signs))
        for number, run in enumerate([*group] for is_there, group in runs if is_there):
            signals = [Signal(sample.at_s, holds=True) for sample in run]
            if run[-1] is not samples[-1]:
                signals.append(Signal(run[-1].at_s, holds=False))
            spans += _spans(record, life, signals, what=str(number))
    return sorted(spans, key=lambda span: span.first_s)


@once
def waiting(record: Record, guest: str) -> list[Span]:
    """Return the spans in which a QEMU process of the guest was paused by a live migration."""
    paused = []
    for spans in _spans_by_process(record, guest):
        whole = replace(spans[0], last_s=spans[-1].last_s)
        from_s, until_s = executing(record, guest, whole.life, Stretch(whole.first_s, whole.last_s))
        paused += [
            replace(whole, last_s=min(from_s, whole.last_s)),
            replace(whole, first_s=until_s),
        ]
    return [span for span in paused if span.first_s < span.last_s]


@once
def _spans_by_process(record: Record, guest: str) -> list[list[Span]]:
    """Return for each QEMU process of the guest its spans, from its start to its end."""
    by_process = []
    for life, samples in samples_by_boot(record).items():
        starts = {
            qemu.pid: qemu.began_s
            for sample in samples
            for qemu in sample.runs
            if qemu.guest == guest
        }
        for pid, started_s in starts.items():
            signals = [
                Signal(
                    sample.at_s, any((qemu.guest, qemu.pid) == (guest, pid) for qemu in sample.runs)
                )
                for sample in samples
            ]
            spans = [*_spans(record, life, signals, what=str(pid))]
            # None if the process was first seen after the report of the power loss.
            if spans:
                spans[0] = replace(spans[0], first_s=min(started_s, spans[0].first_s))
                by_process.append(spans)
    return by_process


@once
def processes(record: Record, guest: str) -> list[GuestProcess]:
    """Return all processes of a guest, in the order of their starts."""
    if not agents_see(record, guest):
        return [_process_of_streak(record, streak) for streak in placements(record, guest)]
    spans: dict[tuple[Life, str], list[Span]] = {}
    for span in running(record, guest):
        spans.setdefault((span.life, span.what), []).append(span)
    runs = [
        GuestProcess(
            life, pid, of_process[0].first_s, of_process, _ended_s(record, guest, of_process[-1])
        )
        for (life, pid), of_process in spans.items()
    ]
    runs.sort(key=lambda process: process.started_s)
    return [_ended_unseen(record, process, runs) for process in runs]


@once
def primary(record: Record, guest: str) -> list[Span]:
    """Return the spans in which a replica of `guest` was primary, so its node could write.

    Both the storage's own reports and the agent's samples tell it.
    """
    signals: dict[Life, list[Signal]] = {}
    for sample in record.of(NodeSample):
        signals.setdefault(life_of(sample), []).append(Signal(sample.at_s, guest in sample.primary))
    for change in record.of(ReplicaChange):
        if change.guest != guest:
            continue
        writes = storage_of(record.topology).writers(change).get(OWN)
        if writes is not None:
            signals.setdefault(life_of(change), []).append(Signal(change.at_s, writes))
    spans = [
        span for life, of_life in signals.items() for span in _spans(record, life, sorted(of_life))
    ]
    return sorted(spans, key=lambda span: span.first_s)


def surely_overlap(first: Span, second: Span, uncertainty_s: float) -> float | None:
    """Return when two spans began to overlap, or None if they need not overlap.

    The clocks of both nodes together may be wrong by `uncertainty_s`.
    """
    first_s, last_s = max(first.first_s, second.first_s), min(first.last_s, second.last_s)
    if (
        first.last_s - second.first_s < uncertainty_s
        or second.last_s - first.first_s < uncertainty_s
    ):
        return None
    return first_s if first_s <= last_s else None


def awake(record: Record, span: Span) -> list[Span]:
    """Return the span without the periods in which its node was suspended and ran nothing."""
    pieces, begin_s = [], span.first_s
    for halt in suspensions(record.of(PowerChange), span.node, end_s=float("inf")):
        if span.first_s < halt.until_s and halt.from_s < span.last_s:
            if begin_s < halt.from_s:
                pieces.append(replace(span, first_s=begin_s, last_s=halt.from_s))
            begin_s = halt.until_s
    rest = [replace(span, first_s=begin_s)] if begin_s < span.last_s else []
    return [*pieces, *rest] or [span]


def _process_of_streak(record: Record, streak: Streak) -> GuestProcess:
    """Return the guest's process that a `streak` of snapshots shows, where no agent saw it."""
    span = Span(streak.life, streak.seen_s[0], streak.certain_until_s, 0.0)
    ends_s = streak.gone_s, power_loss_s(record, span.node, span.first_s)
    return GuestProcess(
        span.life, "", span.first_s, [span], min(filter(None, ends_s), default=None)
    )


def _executing(record: Record, guest: str, spans: Sequence[Span]) -> Iterator[Span]:
    """Yield the spans of one process, without the time that it waited in a live migration."""
    whole = Stretch(spans[0].first_s, spans[-1].last_s)
    from_s, until_s = executing(record, guest, spans[0].life, whole)
    for span in spans:
        if from_s <= span.last_s and span.first_s <= until_s:
            yield replace(span, first_s=max(span.first_s, from_s), last_s=min(span.last_s, until_s))


def _spans(
    record: Record, life: Life, signals: Sequence[Signal], *, what: str = ""
) -> Iterator[Span]:
    """Yield the spans of the boot `life` in which its time-ordered `signals` hold."""
    off = clock_uncertainty_s(record, life)
    end_s = power_loss_s(record, life.node, signals[0].at_s)
    signals = [signal for signal in signals if end_s is None or signal.at_s <= end_s]
    watching = record.opened.observers.get(AGENT)
    limit_s = watching.longest_hole_s if watching else 0.0
    begin_s: float | None = None
    for signal, after in zip(signals, [*signals[1:], None], strict=True):
        if not signal.holds:
            continue
        begin_s = signal.at_s if begin_s is None else begin_s
        if after is None:
            # A fact that an agent reported long before the power loss may have changed since.
            heard = end_s is not None and _silence_s(record, life, signal.at_s, end_s) <= limit_s
            last_s = end_s if end_s is not None and heard else signal.at_s
            yield Span(life, begin_s, last_s, off, cut=heard, what=what)
        elif after.at_s - signal.at_s > limit_s:
            yield Span(life, begin_s, signal.at_s, off, what=what)
            begin_s = None
        elif not after.holds:
            yield Span(life, begin_s, after.at_s, off, what=what)
            begin_s = None


def _silence_s(record: Record, life: Life, since_s: float, until_s: float) -> float:
    """Return the seconds from `since_s` to `until_s`, or to an earlier suspension of `life`.

    That is for how long its agent was silent before a power loss.
    """
    halts = (
        change.at_s
        for change in record.of(PowerChange)
        if (change.node, change.change) == (life.node, SUSPENDED)
    )
    return next((at_s for at_s in halts if since_s <= at_s <= until_s), until_s) - since_s


def _ended_s(record: Record, guest: str, last: Span) -> float | None:
    """Return when a sample, or its node's loss of power, shows that the process is gone."""
    if last.cut:
        return last.last_s
    process = (guest, last.what)
    for sample in samples_by_boot(record).get(last.life, ()):
        there = process in {(qemu.guest, str(qemu.pid)) for qemu in sample.runs}
        if sample.at_s >= last.last_s and not (there or guest in dict(sample.signs)):
            return sample.at_s
    return None


def _ended_unseen(
    record: Record, process: GuestProcess, others: Sequence[GuestProcess]
) -> GuestProcess:
    """Return `process` with an inferred end, if nobody saw it end.

    It has ended when its guest started elsewhere, or when its node was off.
    """
    if process.ended_s is not None:
        return process
    last_s = process.spans[-1].last_s
    ends = [
        other.started_s
        for other in others
        if other.node != process.node and other.started_s > last_s
    ]
    lives = lives_of(record, process.node)
    ends += [at_s for at_s, life in lives if life != process.life and at_s > last_s]
    if (lost_s := power_loss_s(record, process.node, last_s)) is not None:
        ends.append(lost_s)
    return replace(process, ended_s=min(ends, default=None))
