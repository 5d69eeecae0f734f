"""Outages of a service, from the times of its clients' requests and writes."""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from itertools import pairwise
from statistics import median_low
from typing import NamedTuple

from quorate.judge.measures.slowness import allowance
from quorate.record.events import IcmpSample, Read, Write
from quorate.record.events.client import ServiceRead
from quorate.record.observers import terms_of
from quorate.record.timeline import Record, once

SLOW_WRITE = timedelta(seconds=1.5)
"""A write that takes longer is an outage even if it is acknowledged. A write takes 0.05 to 0.3 s in
emulation, and clients of these stores give up after 2 s."""
SLOW_READ = timedelta(seconds=1.5)
"""The same for a read of a service. Its client sends no other one meanwhile, which could fail."""


class Sample(NamedTuple):
    """One request or write to a service. Times are monotonic seconds of this machine."""

    sent_s: float
    answered_s: float | None
    """When the service's own answer was complete. None after an error, a timeout, or an answer of
    another machine."""
    ended_s: float | None = None
    """When a writer got its answer or gave up. It sends the next write only then."""


@dataclass(frozen=True)
class Outage:
    """A period without an answer, from the last good answer to the next one.

    A single answer between two failed requests does not end it, and neither do several that arrive
    at the same moment. Its length is an upper bound: the service may have answered later than the
    last answer and earlier than the next one, by at most `resolution` each.
    """

    began_s: float
    ended_s: float
    """When it was over, or the last request if it was not."""
    resolution: timedelta
    """Time between two requests, or the longest time without one from a writer."""
    over: bool = True
    """False if the service did not answer again."""
    after_s: float | None = None
    """Seconds from the first fault to the beginning of the outage; None without a fault."""

    @property
    def length(self) -> timedelta:
        """Time for which the client got no answer."""
        return timedelta(seconds=self.ended_s - self.began_s)


def read_subjects(record: Record, guest: str | None = None) -> list[str]:
    """Return what was read of one guest or of all: `office` for its page, then `office.dns`."""
    subjects = []
    for name in [guest] if guest else record.opened.guests:
        subjects += [
            name,
            *(service for service in record.opened.services if service.startswith(f"{name}.")),
        ]
    return subjects


@once
def read_samples(record: Record, subject: str) -> list[Sample]:
    """Return the reads of one of the `read_subjects`."""
    if subject not in record.opened.services:
        return [
            Sample(read.at_s, read.answered_s) for read in record.of(Read) if read.guest == subject
        ]
    service_reads = (read for read in record.of(ServiceRead) if read.service == subject)
    return [
        Sample(read.at_s, None if read.problem else read.ended_s, read.ended_s)
        for read in service_reads
    ]


@once
def reads(record: Record, guest: str, *, slow: bool = False) -> list[Outage]:
    """Return the outages of a guest's page, or of another of the `read_subjects`.

    With `slow`, a read of a service may take longer on a slow machine.
    """
    slowest = timedelta.max
    if guest in record.opened.services:
        slowest = SLOW_READ * (allowance(record) if slow else 1)
    return _outages_in_test(record, read_samples(record, guest), slowest=slowest)


@once
def connections(record: Record, guest: str) -> list[Outage]:
    """Return the periods in which the guest's address accepted no TCP connection.

    A request that was answered over an earlier connection counts as connected.
    """
    samples = [
        Sample(e.at_s, e.answered_s if e.connected_s is None else e.connected_s)
        for e in record.of(Read)
        if e.guest == guest
    ]
    return _outages_in_test(record, samples)


@once
def echoes(record: Record, guest: str) -> list[Outage]:
    """Return the periods in which the guest's address did not answer ICMP echo requests."""
    samples = [Sample(e.at_s, e.answered_s) for e in record.of(IcmpSample) if e.guest == guest]
    return _outages_in_test(record, samples)


@once
def writes(record: Record, store: str, *, slow: bool = False) -> list[Outage]:
    """Return the outages of a store's writes. A write slower than `SLOW_WRITE` counts as failed.

    With `slow`, that time is longer on a slow machine. It grows with a service's timeout.
    """
    samples = [
        Sample(e.at_s, e.acknowledged_s, e.ended_s) for e in record.of(Write) if e.store == store
    ]
    slowest = SLOW_WRITE * terms_of(record, store).patience
    return _outages_in_test(record, samples, slowest=slowest * (allowance(record) if slow else 1))


def reboots(record: Record, guest: str) -> list[tuple[float, str]]:
    """Return each change of the guest's boot id: the time of the first such answer, and the id."""
    seen = [e for e in record.of(Read) if e.guest == guest and e.boot]
    answers = sorted((e.answered_s, e.boot) for e in seen if e.answered_s is not None)
    return [later for earlier, later in pairwise(answers) if later[1] != earlier[1]]


def outage_of_fault(
    outages: Iterable[Outage], fault_s: float, next_fault_s: float | None = None
) -> Outage | None:
    """Return the first of `outages` that ends after `fault_s`, or None.

    It is None too if that outage does not begin before `next_fault_s`.
    """
    first = next((outage for outage in outages if outage.ended_s > fault_s), None)
    late = first is not None and next_fault_s is not None and first.began_s >= next_fault_s
    return None if late else first


def outages_of(samples: Iterable[Sample], *, slowest: timedelta = timedelta.max) -> list[Outage]:
    """Return the outages in `samples` in order. A request slower than `slowest` is one too.

    Answers may arrive out of order. A slow answer to an early request counts at the moment at which
    it arrived, because the service did answer then.
    """
    ordered = sorted(samples, key=lambda sample: sample.sent_s)
    return [outage for outage in _outages(ordered, slowest) if outage.length > timedelta()]


def _outages(ordered: Sequence[Sample], slowest: timedelta) -> Iterator[Outage]:
    """Yield every run of failed requests, bounded by the answers before and after it."""
    if not ordered:
        return
    sent = [sample.sent_s for sample in ordered]
    good = sorted(s.answered_s for s in ordered if s.answered_s is not None)
    slowest_s = slowest.total_seconds()
    bad = [s.sent_s for s in ordered if s.answered_s is None or s.answered_s - s.sent_s > slowest_s]
    borders = [sent[0], *good]
    spans = [span for span in pairwise(borders) if _any_within(bad, *span)]
    still = bool(bad) and bad[-1] >= borders[-1]
    if still:
        spans.append((borders[-1], sent[-1]))
    joined = _join_close_spans(spans, _usual_gap_s(sent) / 2)
    for began, ended in joined:
        over = not still or (began, ended) != joined[-1]
        yield Outage(began, ended, _resolution(ordered, sent, began, ended), over)


def _any_within(moments: Sequence[float], began_s: float, ended_s: float) -> bool:
    """Return whether one of the sorted `moments` lies from `began_s` to before `ended_s`."""
    first = bisect_left(moments, began_s)
    return first < len(moments) and moments[first] < ended_s


def _join_close_spans(
    spans: Iterable[tuple[float, float]], moment_s: float
) -> list[tuple[float, float]]:
    """Join spans with one answer between them, or with several within `moment_s`.

    Such a service has not recovered. A node whose processors a real-time program takes still runs
    its guest for 50 ms in each second (the fair server of Linux 6.12, kernel/sched/deadline.c). The
    guest then answers requests that wait, and hardly any later one.
    """
    joined: list[tuple[float, float]] = []
    for began, ended in spans:
        meets = bool(joined) and began - joined[-1][1] <= moment_s
        joined.append((joined.pop()[0] if meets else began, ended))
    return joined


def _resolution(
    ordered: Sequence[Sample], sent: Sequence[float], began_s: float, ended_s: float
) -> timedelta:
    """Return how precisely the client's requests locate the outage `began_s` to `ended_s`.

    For a client with a fixed rate it is the usual time between two requests. A writer waits for the
    end of each write, so for it the longer pause at either end of the outage counts.
    """
    first, behind = bisect_left(sent, began_s), bisect_right(sent, ended_s)
    asked = ordered[max(0, first - 1) : behind]
    idle = [later.sent_s - earlier.ended_s for earlier, later in pairwise(asked) if earlier.ended_s]
    if idle:
        return timedelta(seconds=max(0.0, idle[0], idle[-1]))
    inside = sent[first:behind]
    return timedelta(seconds=_usual_gap_s(inside if len(inside) > 1 else sent))


def _usual_gap_s(sent: Sequence[float]) -> float:
    """Return the usual time between two requests, in seconds."""
    gaps = [later - earlier for earlier, later in pairwise(sent)]
    return median_low(gaps) if gaps else 0.0


def _outages_in_test(
    record: Record, samples: Sequence[Sample], *, slowest: timedelta = timedelta.max
) -> list[Outage]:
    """Return the outages since the cluster had settled, with their time after the first fault."""
    observed = [sample for sample in samples if sample.sent_s >= record.settled_s]
    outages = outages_of(observed, slowest=slowest)
    fault_s = next((fault.at_s for fault in record.faults), None)
    if fault_s is None:
        return outages
    return [replace(outage, after_s=outage.began_s - fault_s) for outage in outages]
