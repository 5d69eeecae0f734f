"""Injects a fault, and holds the cluster to what must follow it."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import reduce
from operator import and_, or_

from quorate.cluster.cluster import Cluster
from quorate.cluster.conditions import Condition, fenced, nobody_fenced_but, runs_on, stopped_on
from quorate.cluster.status import ClusterStatus
from quorate.faults.consequences import Consequences, consequences
from quorate.faults.fault import Fault
from quorate.faults.inject import Injector
from quorate.judge.limits import CLASSES, FaultObjectives, Objectives
from quorate.observe.guest_client import GuestClient


class Outcome:
    """What must follow a fault in this cluster. The fixture `outcome` is one.

    Example:
        outcome.verify(PowerOff(cluster.host_of(guest)))
    """

    def __init__(
        self,
        cluster: Cluster,
        clients: Mapping[str, GuestClient],
        inject: Injector,
        objectives: Objectives,
        served: Callable[[], None] = lambda: None,
    ) -> None:
        """`served` waits until no client has an outage."""
        self._served = served
        self._cluster, self._clients = cluster, clients
        self._inject, self._objectives = inject, objectives
        self._in_place: list[Fault] = []

    def verify(
        self, fault: Fault, *, limits: FaultObjectives | bool = True, from_now: bool = False
    ) -> None:
        """Inject the fault, wait for what must follow, and revert it. See `reached`."""
        with self.reached(fault, limits=limits, from_now=from_now):
            pass

    @contextmanager
    def reached(
        self, fault: Fault, *, limits: FaultObjectives | bool = True, from_now: bool = False
    ) -> Iterator[Consequences]:
        """Inject the fault, wait for what must follow, run the body, and revert the fault.

        The fault's limits hold for the whole test. `limits` are others, or False for none. A
        further fault in the body meets a cluster that still has this one. With `from_now`, it
        waits until all guests serve, and the limits for outages hold until the next such fault.

        Example:
            with outcome.reached(CarrierLoss(host)):
                cluster.holds(nobody_fenced_but(host))
        """
        if from_now:
            self._served()
        before, topology = self._cluster.status(), self._cluster.topology
        hosts = {guest: node for guest in topology.guests for node in before.running(guest)}
        expected = consequences(topology, hosts, fault, self._in_place)
        if limits:
            stated = self._limits_of_class(expected.impact.limits) if limits is True else limits
            self._require_limits(expected, stated, from_now=from_now)
        for name in () if expected.quorate else _to_fence(expected, before):
            why = "nobody can confirm its loss without quorum"
            self._cluster.allow_fencing(topology.nodes[name], why, when="quorum returns")
        self._in_place.append(fault)
        try:
            with self._inject(fault):
                self._wait(expected, before)
                yield expected
        finally:
            self._in_place.remove(fault)

    def _limits_of_class(self, name: str) -> FaultObjectives:
        """Return the limits of the class of fault `name`; for "", those of unaffected guests."""
        objectives = self._objectives
        if not name:
            return FaultObjectives(objectives.unaffected, objectives.unaffected)
        return getattr(objectives, name) if name in CLASSES else objectives.own[name]

    def _require_limits(
        self, expected: Consequences, limits: FaultObjectives, *, from_now: bool
    ) -> None:
        """Require of each guest's client the part of `limits` that fits its `expected` fate."""
        parts = {**vars(limits), "unaffected": self._objectives.unaffected}
        for name, fate in expected.guests.items():
            if fate.nodes and from_now:
                self._clients[name].require(parts[fate.part].of_outages(), from_now=True)
            elif fate.nodes:
                self._clients[name].require(parts[fate.part])

    def _wait(self, expected: Consequences, before: ClusterStatus) -> None:
        """Wait for the fencings and moves that must follow a fault, until their guests answer.

        Unless a guest has to move, only time shows that the cluster does nothing wrong.
        """
        cluster, topology = self._cluster, self._cluster.topology
        refuges = {
            guest: fate.nodes
            for guest, fate in expected.guests.items()
            if fate.part == "hit" and fate.nodes
        }
        nobody_else_fenced, *stay_down = self._lasting_conditions(expected, before)
        due = self._expected_fencings(expected, before)
        for guest, names in refuges.items():
            due.append(runs_on(topology.guests[guest], *(topology.nodes[name] for name in names)))
        if expected.impact.member in ("stays", "leaves"):
            due.append(nobody_else_fenced)
        if due:
            cluster.wait_until(reduce(and_, due))
        none_must_move = all({*before.running(guest)} & {*refuges[guest]} for guest in refuges)
        if stay_down or none_must_move:
            cluster.holds(reduce(and_, stay_down, nobody_else_fenced))
        for guest in refuges:
            cluster.wait_until_answered(self._clients[guest])

    def _expected_fencings(self, expected: Consequences, before: ClusterStatus) -> list[Condition]:
        """Return the conditions for the `expected` fencings, counted from the snapshot `before`."""
        fencings = [
            fenced(self._cluster.topology.nodes[name], times=1 + before.view.times_fenced(name))
            for name in _to_fence(expected, before)
            if expected.quorate
        ]
        return (
            [reduce(or_, fencings)]
            if fencings and expected.impact.member == "one is fenced"
            else fencings
        )

    def _lasting_conditions(
        self, expected: Consequences, before: ClusterStatus
    ) -> Iterator[Condition]:
        """Yield that no other node is fenced, and that no guest starts which must stay down."""
        topology, impact = self._cluster.topology, expected.impact
        allowed = {fencing.target for fencing in before.view.fencings}
        allowed |= set() if impact.member in ("stays", "leaves") else {*impact.nodes}
        yield nobody_fenced_but(*(node for name, node in topology.nodes.items() if name in allowed))
        for name in (name for name, fate in expected.guests.items() if not fate.nodes):
            for node in topology.nodes_of(topology.guests[name]):
                if node.name not in (*expected.lost, *before.running(name)):
                    yield stopped_on(topology.guests[name], node)


def _to_fence(expected: Consequences, before: ClusterStatus) -> list[str]:
    """Return the nodes that must be fenced. A quorum device is no member, so nobody fences it."""
    is_fenced = expected.impact.member in ("fenced", "one is fenced")
    return [name for name in expected.impact.nodes if is_fenced and name in before.nodes]
