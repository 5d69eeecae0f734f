"""I7: after the fault is lifted, the cluster returns to its state at the beginning."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase

from quorate.judge.invariants.last_moments import members_lost, replicas_harmed, resources_stopped
from quorate.judge.measures.states import beginning_and_end, first_view, lasting, views
from quorate.record.events import (
    Configuration,
    JournalLine,
    NodeSurvey,
    Recovered,
    TopologyChanged,
)
from quorate.record.finding import Finding
from quorate.record.journal_lines import link_changes, quorum_changes
from quorate.record.rules import ending
from quorate.record.status import Pacemaker
from quorate.record.timeline import Record
from quorate.storage.catalogue import storage_of

Roles = Mapping[str, Counter[str]]
LINK_BACK_S = 15.0
"""Time after the last lift in which Corosync has found each link again. It probes each one
about once a second."""
GUARDS = re.compile(r"fenc|stonith|(?<![a-z])ping", re.IGNORECASE)
"""Resources that no client misses until the next fault."""
SETTINGS = ("in standby", "in maintenance", "in maintenance mode", "unmanaged")
"""States that a person orders."""


def configuration_restored(record: Record) -> Iterator[Finding]:
    """I7: the configuration is as at the beginning, and the same on all nodes.

    The arbitrator has other files, because it has no replica and runs no guest.
    """
    if not record.of(Recovered):
        return
    begin, end = beginning_and_end(record)
    rewritten = [name for change in record.of(TopologyChanged) for name in change.rewritten]
    changes: dict[tuple[str, str], list[str]] = {}
    for node in (node for node in end if node in begin):
        for name, how in changed_parts(begin[node], end[node]):
            patterns = (pattern.removeprefix(f"{node}:") for pattern in rewritten)
            if not any(fnmatchcase(name, pattern) for pattern in patterns):
                changes.setdefault((name, how), []).append(node)
    for (name, how), nodes in changes.items():
        yield ending.changed(name, how=how, nodes=nodes)
    if not changes:
        data = [node for node in record.opened.data_nodes if node in end]
        yield from _unequal_parts({node: event.elements for node, event in end.items()})
        yield from _unequal_parts({node: end[node].files for node in data})


def view_restored(record: Record) -> Iterator[Finding]:
    """I7: all nodes are members again, and every resource has its roles of the beginning."""
    if not (record.of(Recovered) and (snapshots := views(record))):
        return
    begin = (first_view(record) or snapshots[-1]).view
    voters = {*record.opened.nodes} - {*record.opened.data_nodes}
    findings = [
        *lasting(
            (event.at_s, [*_troubles_in_view(begin, event.view, voters)]) for event in snapshots
        )
    ]
    yield from findings
    if not findings and all(fault.at_s < snapshots[-1].at_s for fault in record.faults):
        yield from (*members_lost(record), *resources_stopped(record))
    last = {
        line.node: (has_quorum, line.at_s)
        for line, has_quorum in quorum_changes(record)
        if line.at_s <= record.observed_until_s
    }
    for node, (has_quorum, since_s) in last.items():
        if not has_quorum:
            yield ending.no_quorum(node, (since_s, None)).seen_by((f"journals {node}",))


def guards_run(record: Record) -> Iterator[Finding]:
    """I7: no fence device and no ping is stopped throughout. That is as at the beginning, too."""
    if not record.faults:
        return
    resources = [resource for event in views(record) for resource in event.view.resources]
    ever_active = {resource.name for resource in resources if resource.role != "Stopped"}
    for name in sorted({resource.name for resource in resources} - ever_active):
        if name in record.topology.fencing.devices or GUARDS.search(name):
            yield ending.stopped(name)


def links_restored(record: Record) -> Iterator[Finding]:
    """I7: each link of Corosync that a node lost is up again some time after it was lost.

    Near a victim of a fault, it is up again some time after the last lift.
    """
    if not record.of(Recovered):
        return
    victims = {node for fault in record.faults for node in fault.victims}
    ids = record.topology.by_id
    boots = {line.node: line.boot for line in record.of(JournalLine)}
    last: dict[tuple[str, str, str], tuple[str, float]] = {}
    for line, host, link, state in link_changes(record):
        if line.boot == boots[line.node] and line.at_s <= record.observed_until_s:
            last[line.node, host, link] = state, line.at_s
    for (node, host, link), (state, since_s) in last.items():
        is_near_a_victim = node in victims or ids.get(host, host) in victims
        late_s = max([since_s, *record.lifts_s]) if is_near_a_victim else since_s
        if state == "down" and late_s + LINK_BACK_S <= record.observed_until_s:
            down = ending.link_down(node, (since_s, None), host=host, link=link)
            yield down.seen_by((f"journals {node}",))


def replicas_healthy(record: Record) -> Iterator[Finding]:
    """I7: each replica is connected and up to date on both sides."""
    if not record.of(Recovered):
        return
    for node in record.opened.data_nodes:
        if surveys := [survey for survey in record.of(NodeSurvey) if survey.node == node]:
            findings = [
                *lasting((survey.at_s, [*_bad_replicas(record, survey)]) for survey in surveys)
            ]
            yield from findings or replicas_harmed(record, surveys[-1])


def changed_parts(begin: Configuration, end: Configuration) -> Iterator[tuple[str, str]]:
    """Yield each element (by its id) and file (by its path) that is gone, new or changed."""
    yield from _differences(begin.elements, end.elements)
    yield from _differences(begin.files, end.files)


def _differences(begin: Mapping[str, str], end: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each name that differs between `begin` and `end`, with "gone", "new" or "changed"."""
    for name in sorted({*begin, *end}):
        if name not in end:
            yield name, "gone"
        elif name not in begin:
            yield name, "new"
        elif begin[name] != end[name]:
            yield name, "changed"


def _state(subject: str, state: str, nodes: Sequence[str] = ()) -> Finding:
    """Return a finding about the state at the end: `state` is the stack's own word for it."""
    rule = ending.setting if state in SETTINGS else ending.in_state
    return rule(subject, state=state, nodes=[*nodes])


def _bad_members(begin: Pacemaker, view: Pacemaker, voters: set[str]) -> Iterator[Finding]:
    """Yield each node that is not a healthy member in `view`. `voters` may stay in standby."""
    for node in sorted({*begin.members, *view.members}):
        if (member := view.members.get(node)) is None:
            yield _state(node, "no member")
            continue
        only_votes = node in voters and node in begin.members and begin.members[node].standby
        states = {
            "offline": not member.online,
            "unclean": member.unclean,
            "pending": member.pending,
            "in standby": member.standby and not only_votes,
            "in maintenance": member.maintenance,
        }
        yield from (_state(node, state) for state, holds in states.items() if holds)


def _troubles_in_view(begin: Pacemaker, view: Pacemaker, voters: set[str]) -> Iterator[Finding]:
    """Yield all that is wrong in `view`, compared with the view at the `begin`."""
    yield from _bad_members(begin, view, voters)
    if view.dc is None:
        yield ending.no_dc()
    if not view.quorate:
        yield ending.no_quorum("the cluster")
    if view.maintenance:
        yield _state("the cluster", "in maintenance mode")
    pending = (
        fencing.target for fencing in view.fencings if fencing.status not in ("success", "failed")
    )
    yield from (ending.fencing(target) for target in pending)
    yield from _bad_resources(begin, view)


def _bad_resources(begin: Pacemaker, view: Pacemaker) -> Iterator[Finding]:
    """Yield each resource in `view` that has other roles than at the `begin`, or a bad state.

    Pacemaker also calls a resource unmanaged that a failure has blocked.
    """
    yield from _changed_roles(_roles(begin), _roles(view))
    for resource in view.resources:
        states = {
            "unmanaged": not (resource.managed or resource.blocked),
            "blocked": resource.blocked,
            "failed": resource.failed,
        }
        yield from (
            _state(resource.name, state, resource.nodes) for state, holds in states.items() if holds
        )


def _bad_replicas(record: Record, survey: NodeSurvey) -> Iterator[Finding]:
    """Yield each replica of a node that is missing or unhealthy in its `survey`."""
    for guest, disk in record.topology.disks.items():
        if survey.node not in disk.nodes:
            continue
        replica = survey.status.replicas.get(guest)
        if replica is None:
            yield ending.no_replica(guest, node=survey.node)
        elif not storage_of(record.topology).is_healthy(replica):
            yield ending.replica(guest, node=survey.node, states=replica.states)


def _roles(view: Pacemaker) -> dict[str, Counter[str]]:
    """Count the instances of each resource by role.

    Stopped instances do not count: which of them Pacemaker lists depends on its history.
    """
    counts: dict[str, Counter[str]] = {resource.name: Counter() for resource in view.resources}
    for resource in view.resources:
        if resource.role != "Stopped":
            counts[resource.name][resource.role] += 1
    return counts


def _changed_roles(begin: Roles, end: Roles) -> Iterator[Finding]:
    """Yield a finding for each resource whose roles differ between `begin` and `end`."""
    for name in sorted({*begin, *end}):
        if begin.get(name) != end.get(name):
            yield ending.roles(
                name, was=_roles_as_stored(begin, name), is_=_roles_as_stored(end, name)
            )


def _roles_as_stored(roles: Roles, name: str) -> ending.Roles:
    """Return the counts of roles of the resource `name` as a plain mapping; None if absent."""
    return {**roles[name]} if name in roles else None


def _unequal_parts(parts: Mapping[str, Mapping[str, str]]) -> Iterator[Finding]:
    """Yield each element or file that is not the same on all nodes."""
    names = sorted({name for of_node in parts.values() for name in of_node})
    for name in names:
        if len({of_node.get(name) for of_node in parts.values()}) > 1:
            yield ending.unequal(name, nodes=[*parts])
