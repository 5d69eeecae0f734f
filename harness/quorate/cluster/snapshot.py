"""Takes snapshots of the cluster, and notes each answer on the timeline.

Every node answers `SURVEY`, in parallel, and one quorate node answers `VIEW`.
"""

from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import NamedTuple

from lxml import etree

from quorate.cluster.asking import by_preference, victims_so_far
from quorate.cluster.status import ClusterStatus
from quorate.plan.elements import Node
from quorate.plan.topology import Topology
from quorate.record.events import Blind, ClusterView, NodeSurvey
from quorate.record.power import awaits_agent, is_silent
from quorate.record.status import (
    Barred,
    Fencing,
    Link,
    Member,
    Membership,
    NodeStatus,
    Pacemaker,
    Resource,
)
from quorate.record.timeline import Timeline
from quorate.storage.catalogue import storage_of
from quorate.survival.corosync_outputs import links_in, tally_in
from quorate.target.shell import Unreachable
from quorate.target.target import Target

SURVEY = r"""
read -r boot < /proc/sys/kernel/random/boot_id; echo "boot $boot"
for comm in /proc/[0-9]*/comm; do
  read -r name < $comm || continue
  case $name in qemu-system*|qemu-kvm|kvm) ;; *) continue ;; esac
  words=(); mapfile -d '' -t words < ${comm%comm}cmdline
  for word in "${words[@]}"; do case $word in guest=*) echo "qemu ${word%%,*}" ;; esac; done
done 2>/dev/null
true
"""
"""The query for every node. It uses bash alone: each further process costs an emulated node 50 ms,
and polling must not slow the cluster down."""

MEMBERSHIP = "corosync-quorumtool -s; corosync-cfgtool -s"
"""Asked only when it is needed: both commands hang while Corosync does."""

VIEW = (
    "crm_mon --output-as=xml "
    "--include=none,dc,options,nodes,resources,fencing,failures,bans,failcounts"
)
"""The query for one quorate node: the cluster's state, reported by Pacemaker."""

HARD = ("2", "3", "4", "5")
"""Exit codes of an agent after which Pacemaker does not run the resource on that node again:
invalid parameter, unimplemented, no permission, not installed."""
FATAL = "6"
"""The exit code after which Pacemaker runs the resource nowhere: not configured."""
DEADLINE = timedelta(seconds=20)


class _Answer(NamedTuple):
    survey: NodeStatus | None
    view: Pacemaker | None


def take_snapshot(target: Target, timeline: Timeline, *, membership: bool = False) -> ClusterStatus:
    """Ask all nodes that have power, in parallel. A node that does not answer is None.

    The view is the arbitrator's, which has the least load, or that of a quorate data node. With
    `membership`, it has the votes and the links too.
    """
    topology = target.topology
    members = by_preference(topology, victims_so_far(timeline))
    first = topology.arbitrator or members[0]
    query = storage_of(topology).survey + SURVEY + (f"\n{MEMBERSHIP}" if membership else "")
    ask = partial(_ask_node, target, timeline, query, first)
    answers = target.shell.each(topology.nodes.values(), ask)
    others = (node for node in members if node != first and answers[node.name].survey)
    views = filter(None, (_view_of(target, timeline, node) for node in others))
    view = answers[first.name].view or next(views, Pacemaker())
    surveys = {
        name: _with_resources(survey, name, view, topology) if survey else None
        for name, (survey, _) in answers.items()
    }
    return ClusterStatus(surveys, view)


def _with_resources(
    survey: NodeStatus, node: str, view: Pacemaker, topology: Topology
) -> NodeStatus:
    """Return `survey` with the guests added that are no VMs, and run on `node` in `view`.

    Only Pacemaker knows where they run.
    """
    here = {
        resource.name
        for resource in view.resources
        if node in resource.nodes and resource.role != "Starting"
    }
    more = (g.name for g in topology.guests.values() if g.kind != "vm" and g.resource in here)
    return replace(survey, guests=(*survey.guests, *more))


def _ask_node(target: Target, timeline: Timeline, query: str, first: Node, node: Node) -> _Answer:
    """Return the survey of `node`, and Pacemaker's view too if it is the node `first`."""
    survey = _survey(target, timeline, query, node)
    if survey is None or node != first:
        return _Answer(survey, None)
    return _Answer(survey, _view_of(target, timeline, node))


def _survey(target: Target, timeline: Timeline, query: str, node: Node) -> NodeStatus | None:
    """Run `query` on `node`, and note and return its status; None if it does not answer."""
    try:
        if target.is_off(node):
            raise Unreachable("no power")
        if is_silent(timeline, node.name) or awaits_agent(timeline, node.name):
            raise Unreachable("it boots")
        answer = target.shell.run(node, query, deadline=DEADLINE)
    except Unreachable as error:
        timeline.note(Blind(observer="survey", part=node.name, reason=str(error)))
        return None
    status = parse_survey(answer.stdout, target.topology)
    timeline.note(NodeSurvey(node=node.name, status=status))
    return status


def _view_of(target: Target, timeline: Timeline, node: Node) -> Pacemaker | None:
    """Return the view of a node's Pacemaker; None if it does not answer or is not quorate."""
    try:
        answer = target.shell.run(node, VIEW, deadline=DEADLINE)
    except Unreachable:
        return None
    view = parse_pacemaker(answer.stdout)
    if not (view.quorate or (view.dc and target.topology.ignores_quorum)):
        return None
    new = tuple(fencing for fencing in view.fencings if fencing not in target.earlier_fencings)
    view = replace(view, fencings=new)
    return timeline.note(ClusterView(node=node.name, view=view)).view


def parse_survey(answer: str, topology: Topology) -> NodeStatus:
    """Parse the output of the storage's survey and of `SURVEY`."""
    storage, names = storage_of(topology), topology.by_domain
    lines = [line.partition(" ")[::2] for line in answer.splitlines()]
    replicas = "\n".join(rest for word, rest in lines if word == storage.name)
    domains = (rest.removeprefix("guest=") for word, rest in lines if word == "qemu")
    return NodeStatus(
        boot=next((rest for word, rest in lines if word == "boot"), ""),
        replicas=storage.read_survey(replicas, topology.disks),
        guests=tuple(sorted({names.get(domain, domain) for domain in domains})),
        membership=parse_membership(answer),
    )


def parse_membership(text: str) -> Membership:
    """Parse the output of `MEMBERSHIP`."""
    links = tuple(Link(int(n), end.address, not end.down) for n, end in links_in(text).items())
    tally = tally_in(text)
    return Membership(tally.total, tally.expected, links) if tally else Membership(links=links)


def parse_pacemaker(text: str) -> Pacemaker:
    """Parse the output of `crm_mon --output-as=xml`.

    Any other text gives an empty view, such as that of a node where Pacemaker is down.
    """
    start = text.find("<pacemaker-result")
    if start < 0:
        return Pacemaker()
    try:
        tree = etree.fromstring(text[start:].encode())
    except etree.XMLSyntaxError:
        return Pacemaker()
    dc = tree.find("summary/current_dc[@present='true']")
    options = tree.find("summary/cluster_options")
    return Pacemaker(
        dc=None if dc is None else dc.get("name"),
        quorate=dc is not None and _is_true(dc, "with_quorum"),
        members={str(n.get("name")): _parse_member(n) for n in tree.findall("nodes/node")},
        resources=tuple(_parse_resource(r) for r in tree.iterfind("resources//resource")),
        fencings=tuple(_parse_fencing(f) for f in tree.iterfind("fence_history/fence_event")),
        failures=tuple(_format_failure(f) for f in tree.iterfind("failures/failure")),
        bans=tuple(str(ban.get("id")) for ban in tree.iterfind("bans/ban")),
        maintenance=options is not None and _is_true(options, "maintenance-mode"),
        barred=(*_failed_too_often(tree), *_failed_for_good(tree)),
    )


def _is_true(element: etree._Element, name: str) -> bool:
    """Return whether the attribute `name` of `element` is "true"."""
    return element.get(name) == "true"


def _parse_member(node: etree._Element) -> Member:
    """Return the member that a `node` element of crm_mon describes."""
    return Member(
        online=_is_true(node, "online"),
        unclean=_is_true(node, "unclean"),
        pending=_is_true(node, "pending"),
        standby=_is_true(node, "standby") or _is_true(node, "standby_onfail"),
        maintenance=_is_true(node, "maintenance"),
        shutdown=_is_true(node, "shutdown"),
    )


def _parse_resource(resource: etree._Element) -> Resource:
    """Return the resource that a `resource` element of crm_mon describes."""
    return Resource(
        name=str(resource.get("id")),
        role=str(resource.get("role")),
        nodes=tuple(str(node.get("name")) for node in resource.findall("node")),
        failed=_is_true(resource, "failed"),
        managed=_is_true(resource, "managed"),
        pending=str(resource.get("pending", "")),
        blocked=_is_true(resource, "blocked"),
    )


def _parse_fencing(event: etree._Element) -> Fencing:
    """Return the fencing that an `event` in the history of crm_mon describes."""
    names = ("target", "action", "status", "completed")
    return Fencing(*(str(event.get(name, "")) for name in names))


def _format_failure(failure: etree._Element) -> str:
    """Return a `failure` element of crm_mon as `web_start_0 on alpha: REASON`."""
    answer = failure.get("exitreason") or failure.get("exitstatus")
    return f"{failure.get('op_key')} on {failure.get('node')}: {answer}"


def _failed_too_often(tree: etree._Element) -> Iterator[Barred]:
    """Yield what has reached its `migration-threshold`. Without one, it may fail for ever."""
    for node in tree.iterfind("node_history/node"):
        for history in node.iterfind("resource_history[@fail-count]"):
            count, most = history.get("fail-count", "0"), history.get("migration-threshold", "0")
            if 0 < _parse_score(most) <= _parse_score(count):
                reason = f"its fail count is {count}, the limit {most}"
                yield Barred(str(history.get("id")), str(node.get("name")), reason)


def _failed_for_good(tree: etree._Element) -> Iterator[Barred]:
    """Yield what has failed in a way that Pacemaker does not try again."""
    everywhere = [str(node.get("name")) for node in tree.iterfind("nodes/node")]
    for failure in tree.iterfind("failures/failure"):
        code, node = failure.get("exitcode"), str(failure.get("node"))
        if code != FATAL and code not in HARD:
            continue
        nodes = everywhere if code == FATAL else [node]
        resource = str(failure.get("op_key")).rsplit("_", 2)[0]
        yield from (Barred(resource, name, _format_failure(failure)) for name in nodes)


def _parse_score(text: str) -> int:
    """Return Pacemaker's score `text` as a number. INFINITY is 1,000,000."""
    return 1_000_000 if text == "INFINITY" else int(text)
