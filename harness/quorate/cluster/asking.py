"""Which member to ask about the whole cluster, or to give a command for Pacemaker."""

from collections.abc import Collection, Iterable, Iterator
from contextlib import contextmanager, suppress
from datetime import timedelta
from functools import partial

from quorate.plan.elements import Node, Role
from quorate.plan.topology import Topology
from quorate.record.events import FaultInjecting
from quorate.record.timeline import Timeline
from quorate.target.shell import Unreachable
from quorate.target.target import Target

HAS_PACEMAKER = "pidof pacemakerd"
DEADLINE = timedelta(seconds=20)

_avoided: dict[object, tuple[Target, frozenset[str]]] = {}
"""What `avoiding` was given, the latest last. A fault knows its target, but no other fault."""


@contextmanager
def avoiding(target: Target, nodes: Iterable[str]) -> Iterator[None]:
    """Make `nodes` the last choice of `some_member` in the body, as Corosync may drop them.

    No probe can tell that: a node that is cut off stays quorate until its token timeout.
    """
    _avoided[key := object()] = (target, frozenset(nodes))
    try:
        yield
    finally:
        del _avoided[key]


def some_member(target: Target, victims: Collection[str] = (), *, but: Node | None = None) -> Node:
    """Return a member whose Pacemaker runs. The last choices are victims, avoided nodes, `but`.

    If none answers, it is the first choice: a command then fails there, with its own message.
    """
    members = by_preference(target.topology, victims)
    for avoiding_target, avoided in [*_avoided.values()]:
        if avoiding_target is target:
            members.sort(key=partial(_is_among, avoided))
    if but:
        members.sort(key=lambda node: node.name == but.name)
    for node in members:
        with suppress(Unreachable):
            if (
                not target.is_off(node)
                and target.shell.run(node, HAS_PACEMAKER, deadline=DEADLINE).ok
            ):
                return node
    return members[0]


def _is_among(names: Collection[str], node: Node) -> bool:
    """Return whether `names` has the name of `node`."""
    return node.name in names


def by_preference(topology: Topology, victims: Collection[str]) -> list[Node]:
    """Return the members in the order in which to ask them: an arbitrator first, `victims` last.

    An arbitrator has the least load.
    """
    return sorted(topology.nodes.values(), key=lambda n: (n.name in victims, n.role is Role.DATA))


def victims_so_far(timeline: Timeline) -> set[str]:
    """Return the nodes that the faults of a test have hit."""
    return {node for fault in timeline.of(FaultInjecting) for node in fault.victims}
