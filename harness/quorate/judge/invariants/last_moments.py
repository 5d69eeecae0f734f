"""I7 between the last snapshot and the end of the record, by the witnesses that go on."""

from collections.abc import Iterator

from quorate.judge.measures.states import views
from quorate.record.boots import Life, life_of
from quorate.record.events import JournalLine, NodeSurvey, ReplicaChange
from quorate.record.finding import Finding
from quorate.record.journal_lines import members_of, memberships, results, starts
from quorate.record.power import losses_of_power
from quorate.record.rules import ending
from quorate.record.timeline import Record
from quorate.storage.catalogue import storage_of


def members_lost(record: Record) -> Iterator[Finding]:
    """Yield each node that has lost its power or its membership since the last view."""
    seen_s, nodes = views(record)[-1].at_s, record.opened.nodes
    lost_s: dict[str, float] = {}
    for node in nodes:
        for loss in losses_of_power(record, node):
            if loss.from_s > seen_s:
                lost_s[node] = loss.from_s
    last_reports = {line.node: line for line in memberships(record)}
    for line in last_reports.values():
        members = members_of(record, line)
        if line.at_s > seen_s and record.topology.may_be_quorate(members):
            for node in nodes.keys() - members:
                lost_s.setdefault(node, line.at_s)
    for node, at_s in sorted(lost_s.items()):
        yield ending.in_state(node, at_s, state="offline", nodes=[])


def resources_stopped(record: Record) -> Iterator[Finding]:
    """Yield each resource that Pacemaker has stopped since the last view, and starts nowhere."""
    last = views(record)[-1]
    ran = {(resource.name, node) for resource in last.view.resources for node in resource.nodes}
    start_lines = list(starts(record))
    start_lines += [(line, name) for line, name, action, _ in results(record) if action == "start"]
    for line, resource, action, _ in results(record):
        if action != "stop" or line.at_s <= last.at_s or (resource, line.node) not in ran:
            continue
        if not any(name == resource and start.at_s > line.at_s for start, name in start_lines):
            finding = ending.in_state(resource, line.at_s, state="stopped", nodes=[line.node])
            yield finding.seen_by(tuple(f"journals {node}" for node in record.opened.nodes))


def replicas_harmed(record: Record, survey: NodeSurvey) -> Iterator[Finding]:
    """Yield each replica that is unhealthy at the end, by what its node reported after a survey.

    The storage's own events tell it. Without them, the kernel's lines do.
    """
    storage, life = storage_of(record.topology), Life(survey.node, survey.status.boot)
    changes = [
        event
        for event in record.of(ReplicaChange)
        if life_of(event) == life and event.at_s > survey.at_s
    ]
    lines = [
        event
        for event in record.of(JournalLine)
        if life_of(event) == life and event.at_s > survey.at_s
    ]
    for name, disk in record.topology.disks.items():
        disk_changes = [change for change in changes if change.guest == name]
        witness = f"{storage.name if disk_changes else 'journals'} {survey.node}"
        harm = (
            storage.harm_by_events(disk_changes)
            if disk_changes
            else storage.harm_by_lines(disk, lines)
        )
        if harm and survey.node in disk.nodes:
            period = survey.at_s, (disk_changes or lines)[-1].at_s
            yield ending.replica(name, period, node=survey.node, states=harm).seen_by((witness,))
