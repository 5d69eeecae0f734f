"""Takes snapshots of the cluster, and notes each answer on the timeline.

Every node answers `SURVEY`, in parallel, and one quorate node answers `VIEW`.
"""

from collections.abc import Iterator, Mapping
from datetime import timedelta
from functools import partial
from typing import NamedTuple

from lxml import etree

from quorate.cluster.status import ClusterStatus
from quorate.plan.plan import NodePlan
from quorate.record.events import Blind, ClusterView, NodeSurvey
from quorate.record.power import is_silent
from quorate.record.status import Barred, Fencing, Member, NodeStatus, Pacemaker, Resource
from quorate.record.timeline import Timeline
from quorate.storage import storage
from quorate.target.shell import Unreachable
from quorate.target.target import Target

SURVEY = (
    r"""
read -r boot < /proc/sys/kernel/random/boot_id; echo "boot $boot"
"""
    + storage.SURVEY
    + r"""
for comm in /proc/[0-9]*/comm; do
  read -r name < $comm || continue
  case $name in qemu-system*|kvm) ;; *) continue ;; esac
  words=(); mapfile -d '' -t words < ${comm%comm}cmdline
  for word in "${words[@]}"; do case $word in guest=*) echo "qemu ${word%%,*}" ;; esac; done
done 2>/dev/null
true
"""
)
"""The query for every node. It uses bash alone: each further process costs an emulated node 50 ms,
and polling must not slow the cluster down."""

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


def take_snapshot(target: Target, timeline: Timeline) -> ClusterStatus:
    """Ask all nodes that have power, in parallel. A node that does not answer is None.

    The view is the arbitrator's, which has the least load, or that of the first quorate data node.
    """
    nodes = tuple(target.plan.nodes.values())
    answers = target.shell.each(nodes, partial(_ask, target, timeline))
    surveys = {name: survey for name, (survey, _) in answers.items()}
    view = answers[target.plan.arbitrator.name].view or _data_node_view(target, timeline, surveys)
    return ClusterStatus(surveys, view)


def _ask(target: Target, timeline: Timeline, node: NodePlan) -> _Answer:
    survey = _survey(target, timeline, node)
    if survey is None or node != target.plan.arbitrator:
        return _Answer(survey, None)
    return _Answer(survey, _view_of(target, timeline, node))


def _survey(target: Target, timeline: Timeline, node: NodePlan) -> NodeStatus | None:
    try:
        if target.is_off(node):
            raise Unreachable("no power")
        if is_silent(timeline, node.name):
            raise Unreachable("it boots")
        answer = target.shell.run(node, SURVEY, deadline=DEADLINE)
    except Unreachable as error:
        timeline.note(Blind(observer="survey", part=node.name, reason=str(error)))
        return None
    minors = {guest.minor: guest.name for guest in target.plan.guests.values()}
    status = parse_survey(answer.stdout, minors)
    timeline.note(NodeSurvey(node=node.name, status=status))
    return status


def _data_node_view(
    target: Target, timeline: Timeline, surveys: Mapping[str, NodeStatus | None]
) -> Pacemaker:
    for node in target.plan.data_nodes:
        if surveys[node.name] and (view := _view_of(target, timeline, node)):
            return view
    return Pacemaker()


def _view_of(target: Target, timeline: Timeline, node: NodePlan) -> Pacemaker | None:
    """Return the view of a node's Pacemaker; None if it does not answer or is not quorate."""
    try:
        answer = target.shell.run(node, VIEW, deadline=DEADLINE)
    except Unreachable:
        return None
    view = parse_pacemaker(answer.stdout)
    if not view.quorate:
        return None
    return timeline.note(ClusterView(node=node.name, view=view)).view


def parse_survey(answer: str, minors: Mapping[int, str]) -> NodeStatus:
    """Parse the output of `SURVEY`. `minors` maps the minor number of each disk to its guest."""
    lines = [line.partition(" ")[::2] for line in answer.splitlines()]
    replicas = "\n".join(rest for word, rest in lines if word == storage.NAME)
    return NodeStatus(
        boot=next((rest for word, rest in lines if word == "boot"), ""),
        replicas=storage.read_replicas(replicas, minors),
        guests=tuple(sorted({r.removeprefix("guest=") for w, r in lines if w == "qemu"})),
    )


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
        quorate=dc is not None and _true(dc, "with_quorum"),
        members={str(n.get("name")): _member(n) for n in tree.findall("nodes/node")},
        resources=tuple(_resource(r) for r in tree.iterfind("resources//resource")),
        fencings=tuple(_fencing(f) for f in tree.iterfind("fence_history/fence_event")),
        failures=tuple(_failure(f) for f in tree.iterfind("failures/failure")),
        bans=tuple(str(ban.get("id")) for ban in tree.iterfind("bans/ban")),
        maintenance=options is not None and _true(options, "maintenance-mode"),
        barred=(*_failed_too_often(tree), *_failed_for_good(tree)),
    )


def _true(element: etree._Element, name: str) -> bool:
    return element.get(name) == "true"


def _member(node: etree._Element) -> Member:
    return Member(
        online=_true(node, "online"),
        unclean=_true(node, "unclean"),
        pending=_true(node, "pending"),
        standby=_true(node, "standby"),
        maintenance=_true(node, "maintenance"),
    )


def _resource(resource: etree._Element) -> Resource:
    return Resource(
        name=str(resource.get("id")),
        role=str(resource.get("role")),
        nodes=tuple(str(node.get("name")) for node in resource.findall("node")),
        failed=_true(resource, "failed"),
        managed=_true(resource, "managed"),
        pending=str(resource.get("pending", "")),
        blocked=_true(resource, "blocked"),
    )


def _fencing(event: etree._Element) -> Fencing:
    names = ("target", "action", "status", "completed")
    return Fencing(*(str(event.get(name, "")) for name in names))


def _failure(failure: etree._Element) -> str:
    answer = failure.get("exitreason") or failure.get("exitstatus")
    return f"{failure.get('op_key')} on {failure.get('node')}: {answer}"


def _failed_too_often(tree: etree._Element) -> Iterator[Barred]:
    """Yield what has reached its `migration-threshold`. Without one, it may fail for ever."""
    for node in tree.iterfind("node_history/node"):
        for history in node.iterfind("resource_history[@fail-count]"):
            count, most = history.get("fail-count", "0"), history.get("migration-threshold", "0")
            if 0 < _score(most) <= _score(count):
                reason = f"its fail count is {count}, the limit {most}"
                yield Barred(str(history.get("id")), str(node.get("name")), reason)


def _failed_for_good(tree: etree._Element) -> Iterator[Barred]:
    """Yield what has failed in a way that Pacemaker does not try again."""
    everywhere = [str(node.get("name")) for node in tree.iterfind("nodes/node")]
    for failure in tree.iterfind("failures/failure"):
        code, node = failure.get("exitcode"), str(failure.get("node"))
        nodes = everywhere if code == FATAL else [node] if code in HARD else []
        resource = str(failure.get("op_key")).rsplit("_", 2)[0]
        yield from (Barred(resource, name, _failure(failure)) for name in nodes)


def _score(text: str) -> int:
    return 1_000_000 if text == "INFINITY" else int(text)
