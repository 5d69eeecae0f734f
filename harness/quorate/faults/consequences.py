"""What must follow a fault: who is fenced, which limits hold, and where each guest may end."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Literal, NamedTuple

from quorate.errors import Unsupported
from quorate.faults.fault import Fault
from quorate.faults.impact import Impact
from quorate.plan.elements import Guest
from quorate.plan.topology import Topology
from quorate.storage.catalogue import storage_of


class Fate(NamedTuple):
    """What becomes of one guest."""

    part: Literal["hit", "bystander", "unaffected"]
    nodes: tuple[str, ...]
    """Where it may end. None of them, if the design cannot keep it running."""


@dataclass(frozen=True)
class Consequences:
    """What must follow a fault."""

    impact: Impact
    lost: frozenset[str]
    """The machines that have no vote any more, also by earlier faults."""
    quorate: bool
    """Whether the others may act. If not, they fence nobody."""
    guests: dict[str, Fate]


def consequences(
    topology: Topology, hosts: Mapping[str, str], fault: Fault, beside: Sequence[Fault] = ()
) -> Consequences:
    """Return what must follow `fault` while the faults `beside` are in place.

    `hosts` has the node of each running guest.

    Raises:
        Unsupported: a fault does not say what must follow it.
    """
    impacts = [impact_of(in_place, topology) for in_place in (*beside, fault)]
    lost = lost_by(impacts)
    earlier_loss = lost - {*impacts[-1].nodes}  # votes that survive no loss at all are a mistake
    quorate = not earlier_loss or topology.keeps_quorum_without(lost)
    fates = {
        name: _fate(topology, guest, hosts.get(name, ""), impacts) if quorate else Fate("hit", ())
        for name, guest in topology.guests.items()
    }
    return Consequences(impacts[-1], lost, quorate, fates)


def lost_by(impacts: Sequence[Impact]) -> frozenset[str]:
    """Return the machines that have no vote any more after `impacts`."""
    lost: set[str] = set()
    for impact in impacts:
        if impact.member in ("leaves", "fenced"):
            lost.update(impact.nodes)
    return frozenset(lost)


def impact_of(fault: Fault, topology: Topology) -> Impact:
    """Return the impact of `fault`, with its nodes and guests filled in.

    Raises:
        Unsupported: it has none.
    """
    impact: Impact | None = fault.impact(topology) if hasattr(fault, "impact") else None
    if impact is None:
        raise Unsupported(f"{fault.name} has no IMPACT; use `inject`, and say what must follow")
    guest = getattr(fault, "guest", None)
    return replace(
        impact,
        nodes=impact.nodes or tuple(node.name for node in fault.victims),
        only=impact.only or ((guest.name,) if guest else tuple(topology.guests)),
    )


def _fate(topology: Topology, guest: Guest, host: str, impacts: Sequence[Impact]) -> Fate:
    """Return what the last of `impacts` does to `guest`, which runs on `host`."""
    impact = impacts[-1]
    is_near = bool({*impact.nodes} & {*guest.nodes})
    waits_for_replica = is_near and impact.guests == "wait" and storage_of(topology).replicates
    if not host:
        return Fate("hit", ())
    if guest.name not in impact.only:
        if host in impact.nodes and _may_follow(topology, guest, impact):
            return Fate("hit", guest.nodes)
    elif host in impact.nodes and impact.guests in ("leave", "may leave"):
        return Fate("hit", refuges(guest, host, impacts))
    elif host in impact.nodes or waits_for_replica:
        return Fate("hit", (host,))
    return Fate("bystander" if is_near else "unaffected", (host,))


def _may_follow(topology: Topology, guest: Guest, impact: Impact) -> bool:
    """Return whether `guest` may move along with a guest that `impact` moves.

    A guest moves with another one on its volume. A user's constraints may tie any two.
    """
    shares = any(topology.guests[name].volume == guest.volume for name in impact.only)
    return impact.guests == "leave" and (shares or not topology.from_templates)


def refuges(guest: Guest, host: str, impacts: Sequence[Impact]) -> tuple[str, ...]:
    """Return the nodes that can run `guest`, now on `host`, while all `impacts` last."""
    nodes = {*guest.nodes}
    for impact in impacts:
        if guest.name not in impact.only:
            continue
        if impact.outdates and {*impact.nodes} & {*guest.nodes}:
            nodes &= {host}
        if impact.guests == "leave" and not impact.destination:
            nodes -= {*impact.nodes}
    destination = impacts[-1].destination if guest.name in impacts[-1].only else ""
    return (destination,) if destination in nodes else tuple(sorted(nodes))
