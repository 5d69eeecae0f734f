"""Reliability of the observers: why not to rely on what one of them saw."""

from collections.abc import Iterator

from quorate.judge.doubts.agents import unreliable_agents
from quorate.judge.doubts.clocks import unsure_clocks
from quorate.judge.doubts.coverage import blind
from quorate.judge.doubts.journals import incomplete_journals
from quorate.record.boots import AGENT
from quorate.record.events import Blind, PowerState, Recovered, ReplicaChange
from quorate.record.finding import Doubt
from quorate.record.journal_lines import memberships
from quorate.record.observers import CONSOLES, JOURNALS, POWER_LOG
from quorate.record.power import losses_of_power, off
from quorate.record.rules import unseen
from quorate.record.timeline import Record
from quorate.storage.catalogue import replicated, storage_of


def unreliable(record: Record) -> Iterator[Doubt]:
    """Yield every reason not to rely on an observer."""
    yield from unreliable_agents(record)
    if record.has_observers(JOURNALS.name):
        yield from incomplete_journals(record)
    yield from unsure_clocks(record)
    if record.has_observers(POWER_LOG.name):
        yield from _contradictions_about_power(record)
    yield from _silent_witnesses(record)
    yield from (blind(event) for event in record.of(Blind) if event.observer == CONSOLES.name)


def _silent_witnesses(record: Record) -> Iterator[Doubt]:
    """Yield each journal and stream of events that ends before a victim of a fault is back."""
    for fault in record.faults if record.of(Recovered) else ():
        for victim in (node for node in fault.may_be_fenced if node in record.opened.nodes):
            losses = (
                period for period in losses_of_power(record, victim) if period.from_s >= fault.at_s
            )
            if loss := next(losses, None):
                back_s = loss.until_s if loss.until_s <= record.end_s else loss.from_s
                yield from _unaware_of_return(record, victim, back_s)


def _unaware_of_return(record: Record, victim: str, back_s: float) -> Iterator[Doubt]:
    """Yield each other node without a sign of the victim's return.

    Corosync reports it, and so does the storage.
    """
    shared = (volume.nodes for volume in record.topology.volumes.values() if victim in volume.nodes)
    nodes, data = {*record.opened.nodes}, {node for nodes in shared for node in nodes}
    joined = {line.node for line in memberships(record) if line.at_s > back_s}
    connected = {event.node for event in record.of(ReplicaChange) if event.at_s > back_s}
    silent = [(JOURNALS.name, node) for node in sorted(nodes - joined - {victim})]
    if victim in data and replicated(record.topology) and record.has_observers(AGENT):
        silent += [
            (storage_of(record.topology).name, node) for node in sorted(data - connected - {victim})
        ]
    for observer, node in silent:
        if record.has_observers(observer):
            doubt = unseen.came_back(node, (back_s, None), observer=observer, victim=victim)
            yield doubt.blinding(f"{observer} {node}")


def _contradictions_about_power(record: Record) -> Iterator[Doubt]:
    """Yield contradictions between the hypervisor's answers and the changes that it reported."""
    for node in record.opened.nodes:
        states = [state for state in record.of(PowerState) if state.node == node]
        if len(states) < 2:
            yield unseen.power(node).blinding(f"{POWER_LOG.name} {node}")
        dark = off(record, node)
        for state in states:
            # At the moment of a change both answers are true.
            lit = not any(period.from_s < state.at_s < period.until_s for period in dark)
            out = any(period.from_s <= state.at_s <= period.until_s for period in dark)
            if not (lit if state.on else out):
                yield unseen.power_change(node, on=state.on).blinding(f"{POWER_LOG.name} {node}")
