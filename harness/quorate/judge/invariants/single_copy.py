"""I1 and I2: there is never more than one running guest or one version of its data."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import combinations, islice
from math import inf

from quorate.judge.measures import reports
from quorate.judge.measures.snapshots import agents_see
from quorate.judge.measures.spans import (
    Span,
    awake,
    parts_running,
    primary,
    running,
    surely_overlap,
    waiting,
)
from quorate.judge.measures.states import views
from quorate.plan.topology import Topology
from quorate.record.boots import Life, life_of
from quorate.record.events import NodeSample, NodeSurvey, ReplicaChange
from quorate.record.finding import Finding
from quorate.record.power import Stretch
from quorate.record.rules import safety
from quorate.record.rules.rule import Rule
from quorate.record.timeline import Record
from quorate.storage.catalogue import exclusive, promoted, storage_of
from quorate.storage.kind import CONNECTED, OWN

SURVEY_S = 20.0
"""Longest time from a node's state to the survey that reports it: the deadline of a survey."""
LOGGED_S = 2.0
"""A journal and the agent of another node agree within this time, with the clocks' uncertainty."""


def guest_never_twice(record: Record) -> Iterator[Finding]:
    """I1: no guest runs twice at the same time, on two nodes or on one.

    A live migration has two processes, of which one is always paused.
    """
    for guest in record.opened.guests:
        yield from [*_seen_twice(record, guest)] or _reported_twice(record, guest)


def never_two_primaries(record: Record) -> Iterator[Finding]:
    """I2: no replica set is primary on two nodes at the same time, unless it may have two."""
    for guest in exclusive(record.topology):
        spans = [piece for span in primary(record, guest) for piece in awake(record, span)]
        findings = [
            *_on_two_nodes(safety.primary_on_two, guest, spans),
            *_twice_by_survey(
                record, safety.primary_by_survey, guest, spans, partial(is_primary, guest)
            ),
            *_by_peer(record, guest),
        ]
        reported = _by_pacemaker(record, record.topology.disks[guest].resource, "promote", spans)
        by_pacemaker = (
            safety.primary_by_pacemaker(guest, at_s, nodes=nodes) for at_s, nodes in reported
        )
        yield from findings or islice(by_pacemaker, 1)


def _seen_twice(record: Record, guest: str) -> Iterator[Finding]:
    """Yield where the agents or the surveys show `guest`, or a part of it, twice."""
    for sign, part in parts_running(record, guest).items():
        spans = [piece for span in part for piece in awake(record, span)]
        rule = partial(safety.ran_on_two, sign=sign) if sign else safety.ran_on_two
        yield from _on_two_nodes(rule, guest, spans)
        yield from _twice_by_survey(
            record, safety.ran_by_survey, guest, spans, partial(_runs, record, guest)
        )
    yield from _twice_on_one(record, guest)


def _reported_twice(record: Record, guest: str) -> Iterator[Finding]:
    """Yield the first time that Pacemaker reports `guest` on two nodes, unless it migrates live."""
    known = record.topology.guests[guest]
    if agents_see(record, guest) and not known.live:
        spans = [piece for span in running(record, guest) for piece in awake(record, span)]
        for at_s, nodes in islice(_by_pacemaker(record, known.resource, "start", spans), 1):
            yield safety.ran_by_pacemaker(guest, at_s, nodes=nodes)


def _by_pacemaker(
    record: Record, resource: str, action: reports.Action, spans: Sequence[Span]
) -> Iterator[tuple[float, list[str]]]:
    """Yield when a view has `resource` on two nodes, or a second node logs `action`."""
    for event in views(record):
        if len(nodes := reports.holders(event.view, resource, action)) > 1:
            yield event.at_s, nodes
    for at_s, node in reports.logged(record, resource, action):
        for span in spans:
            if span.node != node and span.first_s + LOGGED_S <= at_s <= span.last_s - LOGGED_S:
                yield at_s, sorted((span.node, node))


def dual_primary(topology: Topology) -> list[str]:
    """Return the `Topology.disks` that are meant to be primary on both data nodes."""
    return sorted({*promoted(topology)} - {*exclusive(topology)})


def never_two_writers(record: Record) -> Iterator[Finding]:
    """I2: of two primaries that have lost each other, at most one accepts writes."""
    for guest in dual_primary(record.topology):
        spans = []
        for span in primary(record, guest):
            for piece in awake(record, span):
                for from_s, until_s in _unguarded_periods(record, guest, span.life):
                    if from_s < piece.last_s and piece.first_s < until_s:
                        first_s, last_s = max(piece.first_s, from_s), min(piece.last_s, until_s)
                        spans.append(replace(piece, first_s=first_s, last_s=last_s))
        yield from _on_two_nodes(safety.primaries_apart, guest, spans)


def _unguarded_periods(record: Record, guest: str, life: Life) -> Iterator[Stretch]:
    """Yield the periods in which a replica neither reached its peer nor held its writes."""
    guards: dict[str, bool] = {CONNECTED: True}
    since_s = inf
    peers = {"", *(node.partition(".")[0] for node in record.topology.disks[guest].nodes)}
    for change in (
        event
        for event in record.of(ReplicaChange)
        if (event.guest, life_of(event)) == (guest, life)
    ):
        if change.peer.partition(".")[0] in peers:  # a tiebreaker gets no writes
            guards |= storage_of(record.topology).guards(change)
        if not any(guards.values()):
            since_s = min(since_s, change.at_s)
        elif since_s < inf:
            yield Stretch(since_s, change.at_s)
            since_s = inf
    if since_s < inf:
        yield Stretch(since_s, inf)


def _on_two_nodes(
    rule: Callable[..., Finding], guest: str, spans: Sequence[Span]
) -> Iterator[Finding]:
    """Yield a finding of `rule` for each pair of nodes on which `spans` of `guest` overlap.

    It says since when, and for how long in total.
    """
    both: dict[tuple[str, ...], list[Stretch]] = {}
    for first, second in combinations(spans, 2):
        since_s = surely_overlap(first, second, first.uncertainty_s + second.uncertainty_s)
        if first.node != second.node and since_s is not None:
            nodes = tuple(sorted((first.node, second.node)))
            both.setdefault(nodes, []).append(Stretch(since_s, min(first.last_s, second.last_s)))
    for nodes, stretches in both.items():
        clocks = tuple(f"clock {node}" for node in nodes)
        yield rule(guest, *_extent_and_length(stretches), nodes=[*nodes]).seen_by(clocks)


def _twice_by_survey(
    record: Record,
    rule: Rule[Finding, ...],
    guest: str,
    spans: Sequence[Span],
    holds: Callable[[NodeSurvey], bool],
) -> Iterator[Finding]:
    """Yield a finding if a survey `holds` on one node during one of `spans` on another node.

    Only the first such survey counts, and the span must have lasted for `SURVEY_S`. A survey also
    reaches a node whose agent does not run yet.
    """
    for survey in record.of(NodeSurvey):
        for span in spans if holds(survey) else ():
            since_s = span.first_s + span.uncertainty_s + SURVEY_S
            if span.node != survey.node and since_s <= survey.at_s <= span.last_s:
                yield rule(guest, survey.at_s, nodes=[span.node, survey.node])
                return


def _by_peer(record: Record, guest: str) -> Iterator[Finding]:
    """Yield the first moment at which a primary replica reports that its peer is primary too."""
    known: dict[Life, dict[str, bool]] = {}
    for change in (change for change in record.of(ReplicaChange) if change.guest == guest):
        writers = known.setdefault(life_of(change), {})
        writers |= storage_of(record.topology).writers(change)
        if writers.get(OWN) and sum(writers.values()) > 1:
            yield safety.primary_by_peer(guest, change.at_s, node=change.node)
            return


def _twice_on_one(record: Record, guest: str) -> Iterator[Finding]:
    """Yield each node on which a sample shows two processes of the guest, and for how long."""
    seen: dict[str, list[float]] = {}
    for sample in record.of(NodeSample):
        if sum(process.guest == guest for process in sample.runs) > 1:
            seen.setdefault(sample.node, []).append(sample.at_s)
    for node, moments in seen.items():
        period = Stretch(moments[0], moments[-1])
        yield safety.ran_twice(guest, period, period.length_s, nodes=[node])


def _extent_and_length(stretches: Sequence[Stretch]) -> tuple[Stretch, float]:
    """Return the period around all `stretches`, and their length. Each second counts once."""
    whole = Stretch(min(stretches).from_s, max(stretch.until_s for stretch in stretches))
    return whole, whole.covered_s(stretches)


def _runs(record: Record, guest: str, survey: NodeSurvey) -> bool:
    """Return whether `survey` shows a process of `guest` that waits in no live migration."""
    return guest in survey.status.guests and not any(
        span.node == survey.node
        and span.first_s - span.uncertainty_s <= survey.at_s <= span.last_s + SURVEY_S
        for span in waiting(record, guest)
    )


def is_primary(guest: str, survey: NodeSurvey) -> bool:
    """Return whether the node's answer shows its replica as primary."""
    replicas = survey.status.replicas
    return guest in replicas and replicas[guest].writable
