"""Doubts about the node agents: restarts, streams of events that ended, and contradictions."""

from collections import Counter
from collections.abc import Iterator

from quorate.judge.doubts.coverage import blind
from quorate.record.boots import AGENT, Life, samples_by_boot
from quorate.record.events import AgentStarted, Blind, NodeSurvey, StreamOpened
from quorate.record.finding import Doubt
from quorate.record.power import off
from quorate.record.rules import unseen
from quorate.record.timeline import Record
from quorate.storage.catalogue import STORAGES, replicated

CONTRADICTED_S = 5.0
"""Period before and after a survey in which the agent's samples are compared with it."""
REOPEN_S = 5.0
"""How long an agent waits before it opens a stream again."""
STREAMS = (*(storage.name for storage in STORAGES.values()), "libvirt")
"""The programs whose events an agent reports."""


def unreliable_agents(record: Record) -> Iterator[Doubt]:
    """Yield why a data node may not have been observed from inside all the time."""
    starts = Counter(Life(event.node, event.boot) for event in record.of(AgentStarted))
    for life, number in starts.items():
        if number > 1:
            yield unseen.restarts(life.node, value=number).blinding(f"{AGENT} {life.node}")
    yield from map(blind, _ended_streams(record))
    yield from _contradictions(record)


def _ended_streams(record: Record) -> Iterator[Blind]:
    """Yield each stream of events that ended while its node had power.

    A fault may end a daemon of its victim, and with it a stream, if the agent opened it again, or
    the test ended before that was due, or the node lost its power afterwards: it was shutting down.
    The agent's samples of the guests' processes do not depend on the streams.
    """
    for event in record.of(Blind):
        in_time = record.settled_s <= event.at_s <= record.observed_until_s
        streams = event.observer in STREAMS and in_time and _had_power(record, event)
        if streams and not _is_effect_of_fault(record, event):
            yield event


def _is_effect_of_fault(record: Record, event: Blind) -> bool:
    """Return whether a fault's victim ended a stream and opened it when due, or shut down."""
    if not any(fault.at_s <= event.at_s and event.part in fault.victims for fault in record.faults):
        return False
    if record.observed_until_s <= event.at_s + REOPEN_S:
        return True
    reopened = any(
        (opened.node, opened.stream) == (event.part, event.observer) and opened.at_s > event.at_s
        for opened in record.of(StreamOpened)
    )
    return reopened or any(period.from_s > event.at_s for period in off(record, event.part))


def _had_power(record: Record, event: Blind) -> bool:
    """Return whether the node of `event` had power then, and kept it for a second."""
    return not any(
        period.from_s - 1 <= event.at_s <= period.until_s for period in off(record, event.part)
    )


def _contradictions(record: Record) -> Iterator[Doubt]:
    """Yield a contradiction between a node's survey and its agent's samples around that time."""
    samples, disks = samples_by_boot(record), record.topology.disks
    opened = [name for name in replicated(record.topology) if not disks[name].mount]
    for survey in record.of(NodeSurvey):
        near = [
            sample
            for sample in samples.get(Life(survey.node, survey.status.boot), ())
            if abs(sample.at_s - survey.at_s) <= CONTRADICTED_S
        ]
        if not near or not near[0].at_s <= survey.at_s <= near[-1].at_s:
            continue
        for guest in record.topology.by_domain.values():
            # A process without its disk is about to end, or has just begun: either is right.
            seen = {guest in sample.guests for sample in near}
            unsure = any(guest in sample.guests and guest not in sample.open for sample in near)
            if not (unsure and guest in opened) and seen == {guest not in survey.status.guests}:
                doubt = unseen.contradiction(survey.node, survey.at_s, guest=guest)
                yield doubt.blinding(f"{AGENT} {survey.node}")
                return
