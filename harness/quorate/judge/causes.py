"""Known causes of a failed or invalid test, for the report: a bare time-out explains little."""

from collections import Counter
from collections.abc import Iterator, Sequence

from pydantic import JsonValue

from quorate.judge.invariants.leftovers import MADE
from quorate.judge.measures.outage import Outage, reads
from quorate.record.events import ClusterView, Configuration, ConsoleLine, GuestLoad, NodeSurvey
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations, refusals
from quorate.record.power import away, off
from quorate.record.timeline import Record
from quorate.storage.catalogue import CONSTRAINTS, storage_of

ABSENT_S = 60.0
"""A node is absent if its last answer is this much older than the last answer of any node. A survey
asks all nodes, and repeats within seconds."""
LAST_LINES = 3


def causes(record: Record) -> Iterator[Finding]:
    """Yield what is out of order at the end of a record, but not the effects of its faults."""
    lasting = [fault for fault in record.faults if record.lifted_s(fault) is None]
    fenced = {node for _, node in confirmations(record)}
    lost: set[str] = set()
    for fault in lasting:  # in a split, the victim's peer may be the one that is fenced
        lost |= fenced & {*fault.may_be_fenced} or {*fault.victims} & {*fault.may_be_fenced}
    hit = {node for fault in record.faults for node in fault.may_be_fenced}
    lost |= {node for node in hit if away(record, node)}  # the test ended before it could be back
    for node in record.opened.nodes:
        yield from () if node in lost else _absence(record, node)
    yield from _failed_fencings(record)
    yield from _split_brains(record)
    if views := record.of(ClusterView):
        yield from _troubles_in_view(views[-1], lost, record.opened.data_nodes)
    for constraint in _constraints(record):  # the handler is right to ban a lost node
        if not (constraint.subject.startswith(CONSTRAINTS) and lost & {*record.opened.data_nodes}):
            yield constraint
    for guest in record.opened.guests:
        for outage in reads(record, guest):
            yield from _stood_still(record, guest, outage)


def _absence(record: Record, node: str) -> Iterator[Finding]:
    """Yield a line for a node that does not answer at the end, with its last console lines."""
    if any(period.until_s >= record.end_s for period in off(record, node)):
        yield Finding(rule="cause.no_power", subject=node)
        return
    surveys = record.of(NodeSurvey)
    answers = [event.at_s for event in surveys if event.node == node]
    if not surveys or (answers and answers[-1] >= surveys[-1].at_s - ABSENT_S):
        return
    last = [event.text for event in record.of(ConsoleLine) if event.machine == node][-LAST_LINES:]
    yield Finding(rule="cause.silent", subject=node, facts={"console": [*last]})


def _stood_still(record: Record, guest: str, outage: Outage) -> Iterator[Finding]:
    """Yield how the guest's processor was scheduled in an outage, if one QEMU ran throughout."""
    loads = [load for load in record.of(GuestLoad) if load.guest == guest]
    before = [load for load in loads if load.at_s <= outage.began_s][-1:]
    after = [load for load in loads if load.at_s >= outage.ended_s][:1]
    for first, last in zip(before, after, strict=False):
        if (first.node, first.boot, first.pid) == (last.node, last.boot, last.pid):
            yield Finding(
                rule="cause.stood_still",
                subject=guest,
                from_s=outage.began_s,
                until_s=outage.ended_s,
                facts={
                    "node": first.node,
                    "ran_s": last.ran_s - first.ran_s,
                    "of_s": last.at_s - first.at_s,
                    "waited_s": last.waited_s - first.waited_s,
                },
            )


def _failed_fencings(record: Record) -> Iterator[Finding]:
    """Yield each target whose fencing failed, how often, and the last reason.

    Every node reports each failure, so the largest count of any node is shown.
    """
    last: dict[str, tuple[str, str]] = {}
    reports: Counter[tuple[str, str]] = Counter()
    for line, target, why in refusals(record):
        last[target] = why.strip(), line.node
        reports[target, line.node] += 1
    for target, (why, journal) in last.items():
        times = max(number for (name, _), number in reports.items() if name == target)
        facts: dict[str, JsonValue] = {"why": why, "journal": journal}
        yield Finding(rule="cause.fencing", subject=target, value=times, facts=facts)


def _split_brains(record: Record) -> Iterator[Finding]:
    """Yield each guest with a split brain: a person must decide which replica to discard."""
    for guest in sorted(storage_of(record.topology).split_brains(record)):
        yield Finding(rule="cause.split_brain", subject=guest)


def _troubles_in_view(
    last: ClusterView, lost: set[str], data_nodes: Sequence[str]
) -> Iterator[Finding]:
    """Yield what is out of order in Pacemaker's last view. The `lost` nodes may be absent."""
    view = last.view
    if view.maintenance:
        yield _state("the cluster", ["in maintenance mode"])
    for name, member in view.members.items():
        words = {
            "no member in good standing": not member.well and name not in lost,
            "in standby": member.standby and name in data_nodes,  # an arbitrator may rest for good
        }
        words |= {"in maintenance": member.maintenance and not member.standby}
        yield from (_state(name, [word]) for word, holds in words.items() if holds)
    for resource in view.resources:
        words = {"blocked": resource.blocked, "unmanaged": not resource.managed}
        words |= {"failed": resource.failed, resource.pending: bool(resource.pending)}
        if states := [word for word, holds in words.items() if holds]:
            yield _state(resource.name, states, resource.nodes)
    yield from (Finding(rule="cause.failure", subject=failure) for failure in view.failures)


def _state(subject: str, states: Sequence[str], nodes: Sequence[str] = ()) -> Finding:
    """Return a finding that `subject` is in `states` on `nodes`, in the stack's own words.

    Its words are those of the stack.
    """
    facts: dict[str, JsonValue] = {"states": [*states], "nodes": [*nodes]}
    return Finding(rule="cause.state", subject=subject, facts=facts)


def _constraints(record: Record) -> Iterator[Finding]:
    """Yield each constraint that a move or a handler has left in the CIB."""
    ends = [event for event in record.of(Configuration) if event.moment == "end"]
    configured = [name for event in ends for name in event.elements]
    views = record.of(ClusterView)
    bans = views[-1].view.bans if views else ()
    for name in sorted({name for name in (*configured, *bans) if name.startswith(MADE)}):
        yield Finding(rule="cause.constraint", subject=name)
