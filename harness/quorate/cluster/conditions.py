"""The conditions that tests wait for. `&` and `|` combine two."""

from collections.abc import Callable, Iterable
from dataclasses import replace

from quorate.cluster import health
from quorate.cluster.condition import (
    Awaited,
    Condition as Condition,  # its users import it from here
    every as every,
)
from quorate.cluster.status import ClusterStatus
from quorate.plan.elements import Guest, Node, Volume
from quorate.plan.plan import Plan
from quorate.plan.topology import Topology
from quorate.record.status import Membership, Replica
from quorate.storage import drbd
from quorate.storage.catalogue import storage_of


def fenced(node: Node, *, times: int = 1) -> Condition:
    """Pacemaker's history has that many successful fencings of the node, or more.

    Example:
        cluster.wait_until(fenced(victim))
    """

    def holds(status: ClusterStatus) -> bool:
        """Return whether `status` shows at least that many fencings of the node."""
        return status.view.times_fenced(node.name) >= times

    often = f" {times} times" if times > 1 else ""
    return Condition(f"{node} is fenced{often}", holds, fences=(node.name,))


def not_fenced(node: Node) -> Condition:
    """No fencing of the node has succeeded. Attempts may have failed, or be pending.

    Example:
        cluster.holds(not_fenced(victim))
    """
    done = fenced(node)
    return Condition(f"{node} is not fenced", lambda status: not done.holds(status))


def nobody_fenced_but(*nodes: Node) -> Condition:
    """No node was fenced except these.

    Example:
        cluster.holds(nobody_fenced_but(victim))
    """
    allowed = {node.name for node in nodes}
    but = f" but {' and '.join(sorted(allowed))}" if allowed else ""
    return Condition(
        f"nobody is fenced{but}", lambda s: {f.target for f in s.view.fencings} <= allowed
    )


def not_rebooted(before: ClusterStatus) -> Condition:
    """All nodes answer, and none has rebooted since an earlier snapshot.

    Without quorum no Pacemaker reports a fencing. The boots show it all the same.

    Example:
        cluster.holds(not_rebooted(cluster.status()))
    """
    boots = {name: status.boot for name, status in before.reachable.items()}
    return Condition(
        "no node boots anew",
        lambda s: {n: survey.boot for n, survey in s.reachable.items()} == boots,
    )


def runs_on(guest: Guest, node: Node, *others: Node) -> Condition:
    """The guest's QEMU process is on that node, and Pacemaker reports the guest there.

    With `others`, one of them will do as well.

    Example:
        cluster.wait_until(runs_on(guest, survivor))
    """

    def reported(status: ClusterStatus) -> bool:
        """Return whether Pacemaker reports the guest on the node, and only there."""
        return (node.name,) in {r.nodes for r in status.view.resources if r.name == guest.resource}

    def forgotten(status: ClusterStatus) -> bool:
        """Return whether Pacemaker reports the guest nowhere, and has no failure of it."""
        # Pacemaker reports the guest nowhere until it has asked the node again. It does the same
        # for a guest that its agent did not find, but then there is a failure.
        view = status.view
        return not any(r.nodes for r in view.resources if r.name == guest.resource) and not any(
            failure.startswith(f"{guest.resource}_") for failure in view.failures
        )

    parts = (
        Condition(f"{node} has a process of {guest}", lambda s: guest.name in _guests_on(s, node)),
        Condition(f"Pacemaker reports {guest} on {node}", reported, unknown=forgotten),
    )
    here = every(f"{guest} runs on {node}", parts)
    awaits = (Awaited(guest.name, tuple(map(str, (node, *others)))),)
    return replace(here | runs_on(guest, *others) if others else here, awaits=awaits)


def stopped_on(guest: Guest, node: Node) -> Condition:
    """The node answers and has no process of the guest.

    Example:
        cluster.holds(stopped_on(guest, survivor))
    """

    def holds(status: ClusterStatus) -> bool:
        """Return whether the node answers in `status`, and does not run the guest."""
        return node.name in status.reachable and guest.name not in _guests_on(status, node)

    return Condition(f"{guest} is stopped on {node}", holds)


def online(nodes: Iterable[Node]) -> Condition:
    """All these nodes answer, and are online, clean members."""
    names = [node.name for node in nodes]

    def holds(status: ClusterStatus) -> bool:
        """Return whether each of the nodes answers in `status`, and is online and clean."""
        members = status.view.members
        return all(n in status.reachable and n in members and members[n].well for n in names)

    sentence = f"{', '.join(names)} {'are' if len(names) > 1 else 'is'} online"
    return Condition(sentence, holds, joins=tuple(names))


def links_up(topology: Topology) -> Condition:
    """Each member reaches the others on each ring of Corosync."""

    def holds(seen: Membership) -> bool:
        """Return whether the membership `seen` has a link for each ring, all connected."""
        return len(seen.links) >= len(topology.rings) and not any(health.links("", seen))

    return _on_each_member("all rings are connected", holds)


def counts_votes(votes: int) -> Condition:
    """Each member counts so many votes. Pacemaker does not show that of a quorum device."""
    return _on_each_member(f"each node counts {votes} votes", lambda seen: seen.votes == votes)


def _on_each_member(sentence: str, fact: Callable[[Membership], bool]) -> Condition:
    """Return the condition that each member answers, and `fact` holds for its membership."""

    def holds(status: ClusterStatus) -> bool:
        """Return whether each node answers in `status`, and `fact` holds for its membership."""
        return all(survey and fact(survey.membership) for survey in status.nodes.values())

    return Condition(sentence, holds, membership=True)


def dc_among(nodes: Iterable[Node]) -> Condition:
    """Pacemaker's controller (DC) is on one of these nodes."""
    names = [node.name for node in nodes]
    return Condition(f"the DC is {' or '.join(names)}", lambda s: s.view.dc in names)


def offline(node: Node) -> Condition:
    """Pacemaker knows the node, and it is no online, clean member."""

    def holds(status: ClusterStatus) -> bool:
        """Return whether `status` lists the node, but not as online and clean."""
        members = status.view.members
        return node.name in members and not members[node.name].well

    return Condition(f"{node} is offline", holds)


def disconnected(guest: Guest) -> Condition:
    """Both replicas of the guest are up, and neither exchanges data with the other.

    Example:
        cluster.wait_until(disconnected(guest))
        cluster.holds(disconnected(guest))
    """

    def holds(status: ClusterStatus) -> bool:
        """Return whether each replica of the guest is up, and exchanges no data."""
        sides = _replicas(status, guest.name, guest.disk)
        return len(sides) == len(guest.disk.nodes) and all(map(drbd.is_alone, sides))

    return Condition(f"the replicas of {guest} are not connected", holds)


def outdated(guest: Guest) -> Condition:
    """The primary goes on alone: it knows that its peer's replica is outdated.

    Example:
        cluster.wait_until(outdated(guest))
    """

    def holds(status: ClusterStatus) -> bool:
        """Return whether a writable replica of the guest knows that its peer is outdated."""
        sides = _replicas(status, guest.name, guest.disk)
        return any(side.writable and drbd.knows_peer_is_old(side) for side in sides)

    return Condition(f"the secondary of {guest} is outdated", holds)


def up_to_date(guest: Guest) -> Condition:
    """Both replicas are connected and up to date. One is primary, or both with two primaries."""
    return _replicas_are_healthy(guest.name, guest.disk)


def _replicas_are_healthy(name: str, volume: Volume, *, used: bool = True) -> Condition:
    """Return the condition that `volume` is healthy on each node. `used` asks for a primary."""
    storage, least = storage_of(volume), volume.primaries if used else 0

    def holds(status: ClusterStatus) -> bool:
        """Return whether all replicas are up and healthy, with an allowed number of primaries."""
        sides, primaries = _replicas(status, name, volume), len(status.primaries(name))
        roles_fit = not storage.promotes or least <= primaries <= volume.primaries
        return len(sides) == len(volume.nodes) and all(map(storage.is_healthy, sides)) and roles_fit

    if storage.replicates:
        return Condition(f"the replicas of {name} are up to date", holds)
    how_many = "all" if len(volume.nodes) > 2 else "both"
    return Condition(f"{how_many} data nodes reach the disk of {name}", holds)


def idle() -> Condition:
    """There is a quorate DC, and no resource has a pending action."""
    return Condition(
        "no transition is pending",
        lambda s: s.view.quorate and bool(s.view.dc) and not any(r.busy for r in s.view.resources),
    )


def no_guest_stops(plan: Plan | Topology) -> Condition:
    """Pacemaker has not begun to stop a guest, or has finished."""
    ids = {guest.resource for guest in plan.guests.values()}

    def holds(status: ClusterStatus) -> bool:
        """Return whether no guest has the role Stopping in `status`."""
        guests = (resource for resource in status.view.resources if resource.name in ids)
        return all(guest.role != "Stopping" for guest in guests)

    return Condition("no guest is being stopped", holds)


def nothing_failed() -> Condition:
    """There is no failed action, and no failed or unmanaged resource."""
    return Condition("nothing has failed", lambda status: not any(health.failures(status.view)))


def under_control() -> Condition:
    """No node is in maintenance mode, and no resource is unmanaged or blocked."""

    def holds(status: ClusterStatus) -> bool:
        """Return whether nothing in `status` is in maintenance, unmanaged or blocked."""
        view = status.view
        if view.maintenance or any(member.maintenance for member in view.members.values()):
            return False
        return all(r.managed and not r.blocked for r in view.resources)

    return Condition("nothing is in maintenance, unmanaged or blocked", holds, needs_control=True)


def placed(guest: Guest) -> Condition:
    """The guest has exactly one process, on the node where its replica is primary."""
    if not (guest.volume and storage_of(guest.disk).promotes):
        return Condition(f"{guest} runs once", lambda s: len(s.running(guest.name)) == 1)

    def holds(status: ClusterStatus) -> bool:
        """Return whether the guest runs once, on a primary, and no primary is too many."""
        hosts, primaries = status.running(guest.name), status.primaries(guest.name)
        return len(hosts) == 1 and hosts[0] in primaries and len(primaries) <= guest.disk.primaries

    return Condition(f"{guest} runs once, on its primary", holds)


def settled(plan: Plan | Topology) -> Condition:
    """All nodes are online, no transition is pending, replicas are up to date, guests are placed.

    The trial waits for it at the end of every test.
    """
    topology = plan.topology if isinstance(plan, Plan) else plan
    guests, disks = topology.guests.values(), topology.disks if storage_of(topology).survey else {}
    whole = every(
        "the cluster is settled",
        [
            online(topology.nodes.values()),
            idle(),
            under_control(),
            *(
                _replicas_are_healthy(name, disk, used=name in topology.guests)
                for name, disk in disks.items()
            ),
            *(placed(guest) for guest in guests),
        ],
    )
    return replace(whole, awaits=tuple(Awaited(guest.name, guest.nodes) for guest in guests))


def _replicas(status: ClusterStatus, name: str, volume: Volume) -> list[Replica]:
    """Return the replicas of `volume` on the nodes that answer. `name` is that of its guest."""
    seen = (survey for node, survey in status.reachable.items() if node in volume.nodes)
    return [report.replicas[name] for report in seen if name in report.replicas]


def _guests_on(status: ClusterStatus, node: Node) -> tuple[str, ...]:
    """Return the guests that run on `node` in `status`; none if it does not answer."""
    seen = status.reachable.get(node.name)
    return () if seen is None else seen.guests
