"""Load: periods in which the lab got too little processor time.

Nodes that wait for each other in small slices do not falsify a verdict: in a good failover, with
nothing else on two processors, a node waited for 60 to 62 % of five seconds. Two things do falsify
it. A node whose processor stands still for long loses the token. And other processes take processor
time that the cluster's time-outs rely on.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise

from quorate.judge.measures.slowness import needed_cpu_share
from quorate.record.events import HostLoad, IcmpSample, JournalLine, Read
from quorate.record.finding import Doubt
from quorate.record.journal_lines import corosync_starts, memberships, not_scheduled
from quorate.record.power import Stretch, suspended
from quorate.record.rules import disturbed
from quorate.record.timeline import Record

MOST_STRANGERS = 0.4
"""Largest share of this machine's processors that other processes may take over five seconds. Four
busy loops take 0.57 to 0.8 of two processors. On a host that runs only the lab, the share stays
below 0.1, but for a kernel thread that once took 0.34 (kdamond, which looks for idle memory)."""
MOST_MISSED = 0.25
"""Largest share of the needed processor time that the hypervisor under this machine may take over
five seconds. When it took a third, a healthy cluster left a bystander without an answer for 4 s."""
WINDOW_S = 5.0
STALL_SHARE = 0.5
"""Longest stall of a node's processor, as a share of the token time-out. After a longer stall the
node may have lost the token because of the lab."""
RESUMED_S = 0.5
"""Time after a resume in which Corosync may report that it was not scheduled: the suspension was
the fault."""
CLIENT_STALL_S = 0.5
"""Five periods of the pings, which go out whether or not a guest answers."""


def lab_load(record: Record) -> Iterator[Doubt]:
    """Yield a doubt for each period of the test in which the lab got too little CPU time."""
    loads = [load for load in record.of(HostLoad) if load.at_s >= record.settled_s]
    yield from too_busy(loads, record.opened.token_s)
    yield from _stolen(record, loads)
    yield from corosync_not_scheduled(record)
    yield from _client_stalled(record)


def _client_stalled(record: Record) -> Iterator[Doubt]:
    """Yield a doubt for each long period in which no probe sent a request.

    A request that was open then may time out, though it was answered.
    """
    if pings_s := [ping.at_s for ping in record.of(IcmpSample) if ping.at_s >= record.settled_s]:
        reads_s = (read.at_s for read in record.of(Read) if pings_s[0] < read.at_s < pings_s[-1])
        for from_s, until_s in pairwise(sorted([*pings_s, *reads_s])):
            if until_s - from_s > CLIENT_STALL_S:
                yield disturbed.client("", (from_s, until_s), until_s - from_s)


def too_busy(
    loads: Sequence[HostLoad],
    token_s: float,
    *,
    window_s: float = WINDOW_S,
    most_strangers: float = MOST_STRANGERS,
) -> Iterator[Doubt]:
    """Yield when other processes took too much of this machine, and when a node stood still."""
    shares = [_not_made_up(load, load.strangers) for load in loads]
    for busy, share in _busy(loads, shares, window_s, most_strangers):
        yield Doubt(
            rule="load.strangers",
            from_s=busy.from_s,
            until_s=busy.until_s,
            value=share,
            limit=most_strangers,
            facts={"busiest": _busiest(loads, busy), "window_s": window_s},
        )
    yield from _stalled_nodes(loads, token_s * STALL_SHARE)


def _not_made_up(load: HostLoad, share: float) -> float:
    """Return the part of others' CPU `share` for which the lab's clock did not slow down."""
    return min(share, load.clock.missed) if load.clock else share


def _stolen(record: Record, loads: Sequence[HostLoad]) -> Iterator[Doubt]:
    """Yield when the hypervisor under this machine left too little for the lab."""
    enough = (1 - MOST_MISSED) * min(1.0, needed_cpu_share(record, record.settled_s, record.end_s))
    shares = [_not_made_up(load, load.stolen) for load in loads]
    for busy, share in _busy(loads, shares, WINDOW_S, 1 - enough):
        yield Doubt(
            rule="load.stolen",
            from_s=busy.from_s,
            until_s=busy.until_s,
            value=share,
            facts={"window_s": WINDOW_S},
        )


def _busy(
    loads: Sequence[HostLoad], shares: Sequence[float], window_s: float, most: float
) -> list[tuple[Stretch, float]]:
    """Return each period in which the CPU `shares` stayed above `most`, with its peak share.

    A window is the shortest sequence of loads of that length.
    """
    periods: list[tuple[Stretch, float]] = []
    for window, share in _windows(loads, shares, window_s):
        if share > most:
            periods = _with_period(periods, window, share)
    return periods


def _windows(
    loads: Sequence[HostLoad], shares: Sequence[float], window_s: float
) -> Iterator[tuple[Stretch, float]]:
    """Yield each window of `window_s` over `loads`, with the mean of its CPU `shares`."""
    for last in range(len(loads)):
        total_s = taken_s = 0.0
        for first in range(last, -1, -1):
            total_s += loads[first].seconds
            taken_s += loads[first].seconds * shares[first]
            if total_s >= window_s:
                since_s = loads[first].at_s - loads[first].seconds
                yield Stretch(since_s, loads[last].at_s), taken_s / total_s
                break


def _stalled_nodes(loads: Sequence[HostLoad], most_s: float) -> Iterator[Doubt]:
    """Yield when a node's processor stood still for so long that it may have lost the token."""
    for node in sorted({node for load in loads for node in load.stalled_s}):
        longest: list[tuple[Stretch, float]] = []
        for load in loads:
            if (stalled_s := load.stalled_s.get(node, 0.0)) > most_s:
                when = Stretch(load.at_s - max(stalled_s, load.seconds), load.at_s)
                longest = _with_period(longest, when, stalled_s)
        for when, stalled_s in longest:
            yield Doubt(
                rule="load.stalled",
                subject=node,
                from_s=when.from_s,
                until_s=when.until_s,
                value=stalled_s,
                limit=most_s,
            )


def _with_period(
    periods: list[tuple[Stretch, float]], when: Stretch, value: float
) -> list[tuple[Stretch, float]]:
    """Return `periods` with `when` and its `value` appended, or merged into the last period.

    The largest value counts.
    """
    if periods and when.from_s <= periods[-1][0].until_s:
        before, largest = periods[-1]
        return [*periods[:-1], (Stretch(before.from_s, when.until_s), max(largest, value))]
    return [*periods, (when, value)]


def _busiest(loads: Sequence[HostLoad], when: Stretch) -> str:
    """Return the name of the other process that took the most CPU time in `when`, or ""."""
    taken_s: dict[str, float] = defaultdict(float)
    for load in loads:
        if load.busiest and when.from_s < load.at_s <= when.until_s:
            taken_s[load.busiest] += load.seconds * load.strangers
    return max(taken_s, key=taken_s.__getitem__, default="")


def corosync_not_scheduled(record: Record) -> Iterator[Doubt]:
    """Yield each report of Corosync that it was not scheduled.

    A pause is left out if a fault made it, or if no token was at stake.
    """
    for line, seconds in not_scheduled(record):
        by_fault = any(
            s.from_s <= line.at_s <= s.until_s + seconds + RESUMED_S
            for s in suspended(record, line.node)
        )
        if not by_fault and line.at_s >= record.settled_s and _has_joined(record, line):
            begin_s = line.at_s - seconds
            yield Doubt(
                rule="load.corosync",
                subject=line.node,
                from_s=begin_s,
                until_s=line.at_s,
                value=seconds,
            )


def _has_joined(record: Record, line: JournalLine) -> bool:
    """Return whether the node of `line` was a cluster member by then, with a token to lose.

    At the beginning of the test each node is a member. After Corosync has started, its node is a
    member from the first membership on. On an emulated node that boots, Corosync was observed to
    pause for 1.3 to 3.7 s while it initialized its transport, 0.2 s before that membership.
    """
    started_s = _last_before(corosync_starts(record), line)
    joined_s = _last_before(memberships(record), line)
    return started_s is None or (joined_s is not None and joined_s > started_s)


def _last_before(lines: Iterable[JournalLine], line: JournalLine) -> float | None:
    """Return the time of the last of `lines` that precedes `line` on the same node, or None."""
    before = (other.at_s for other in lines if other.node == line.node and other.at_s < line.at_s)
    return max(before, default=None)
