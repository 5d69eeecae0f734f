"""Slowness of an emulated lab, against the one with which the limits were measured."""

from collections import defaultdict
from collections.abc import Sequence
from statistics import fmean

from quorate.record.events import HostLoad, NodeLoad, Recovered
from quorate.record.timeline import Record, once

MOST = 1.8
"""Highest slowness at which a cluster can be judged. With 1.7, clusters kept their promises. With
2.3, agents and daemons of Pacemaker missed their time-outs, which are fixed."""
AROUND_S = 1.0
"""Time before and after a period whose speed counts as that of the period. The speed is measured
once a second. With 5 s, the cluster was blamed for a stutter of this machine, in which both guests
did not answer for two seconds."""
LEAST_PRESENT = 0.25
"""Share of a period's measurements that a node must have for its speed to count. A node that loses
its power as an outage begins says nothing about the minutes that follow."""


@once
def slowness(record: Record, since_s: float | None = None, until_s: float | None = None) -> float:
    """Return how many times slower the lab was on average, by default from fault to recovery.

    1 is the least: a quick machine gets the same limits. It is also 1 if nothing was measured.
    Processor time that others took counts as slowness, too.
    """
    fault_s = min((fault.at_s for fault in record.faults), default=record.settled_s)
    recovered_s = max((e.at_s for e in record.of(Recovered)), default=record.end_s)
    begin_s = fault_s if since_s is None else since_s
    end_s = recovered_s if until_s is None else until_s
    loads = [load for load in record.of(HostLoad) if begin_s <= load.at_s <= end_s]
    taken = fmean(map(_share_taken_by_others, loads)) if loads else 0.0
    return max(1.0, needed_cpu_share(record, begin_s, end_s) / (1 - min(0.9, taken)))


def _share_taken_by_others(load: HostLoad) -> float:
    """Return the share of this machine that others took from the lab.

    Other labs count only as far as a node had to wait: a large machine has processors for all.
    What the lab's clock has made up for does not count.
    """
    if load.clock:
        return load.clock.missed
    waited = max(load.waited.values(), default=0.0)
    return load.strangers + load.stolen + min(load.neighbours, waited)


def needed_cpu_share(record: Record, begin_s: float, end_s: float) -> float:
    """Return the processor time that a lab needs, as a share of what it needs for the limits.

    It is below 1 on a quick machine and in a lab whose clocks run slower, and 1 if nothing was
    measured. The quickest node counts, because a fault can slow a node down.
    """
    took_ms = defaultdict(list)
    for load in record.of(NodeLoad):
        if begin_s <= load.at_s <= end_s and load.calculation_ms:
            took_ms[load.node].append(load.calculation_ms)
    least = LEAST_PRESENT * max(map(len, took_ms.values()), default=0)
    measured_ms = min(
        (_usual(of_node) for of_node in took_ms.values() if len(of_node) >= least), default=0.0
    )
    reference_ms = record.opened.calculation_ms
    return measured_ms / reference_ms if measured_ms and reference_ms else 1.0


def _usual(took_ms: Sequence[float]) -> float:
    """Return the lower quartile of the calculation times `took_ms`.

    The others may have been interrupted for another node, or be the first ones after a boot. In
    failovers of 25, 48 and 100 s, it was about 1.0, 1.5 and 2.9 ms.
    """
    return sorted(took_ms)[len(took_ms) // 4]


def allowance(record: Record, *period_s: float) -> float:
    """Return the factor by which a slow machine can have stretched times, at most `MOST`.

    An emulated cluster does the same work in more time on a slower machine.
    """
    return min(MOST, slowness(record, *period_s))
