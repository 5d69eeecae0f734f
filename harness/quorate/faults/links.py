"""Faults of a node's links: without a carrier, or slow."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import KW_ONLY, replace
from typing import Annotated, Any, Literal

from pydantic import Field
from pydantic.dataclasses import dataclass

from quorate.errors import Unsupported
from quorate.faults.fault import NodeFault
from quorate.faults.impact import HARMLESS, LAN_LOST, NODE_LOST, Impact
from quorate.plan.plan import RINGS, Plan
from quorate.plan.references import Network, Node
from quorate.plan.topology import Topology
from quorate.record.events.effects import Effects
from quorate.target.target import Capability, Needs, Target

PING_BYTES = 1400


@dataclass(frozen=True)
class CarrierLoss(NodeFault):
    """A node loses the carrier on its links, by default on both Corosync rings.

    The hypervisor sets the links down, so that both ends lose the carrier. They stay down when the
    node is fenced and reboots.

    Example:
        with inject(CarrierLoss(node)):
            cluster.wait_until(fenced(node))
    """

    networks: tuple[Network, ...] = RINGS
    _: KW_ONLY
    kind: Literal["carrier_loss"] = "carrier_loss"

    needs = Needs({Capability.LINKS})
    ends_with_boot = False
    fencing_allowed = True

    @property
    def name(self) -> str:
        """The name, as `carrier loss of alpha on lan and backplane`."""
        return f"carrier loss of {self.node} on {' and '.join(self.networks)}"

    def effects(self, plan: Plan) -> Effects:
        """Return that the node may leave the cluster if it loses all rings."""
        return effects_on_links(plan.topology, self.victims, self.networks)

    def impact(self, topology: Topology) -> Impact | None:
        """Return what must follow when the node is cut off on these networks."""
        return impact_of_cut(topology, self.victims, self.networks)

    def inject(self, target: Target) -> None:
        """Set the node's links down."""
        self._set_carriers(target, up=False)

    def bites(self, target: Target) -> bool:
        """Return whether none of the links has a carrier."""
        return not any(self._carriers(target))

    def gone(self, target: Target) -> bool:
        """Return whether each of the links has a carrier."""
        return all(self._carriers(target))

    def lift(self, target: Target) -> None:
        """Set the node's links up."""
        self._set_carriers(target, up=True)

    def _carriers(self, target: Target) -> list[bool]:
        """Return whether the node has a carrier, for each of the networks."""
        return [target.links.carrier(self.node.name, network) for network in self.networks]

    def _set_carriers(self, target: Target, *, up: bool) -> None:
        """Set the node's links on all the networks `up`, or down."""
        for network in self.networks:
            target.links.set_carrier(self.node.name, network, up=up)


@dataclass(frozen=True)
class SlowTraffic(NodeFault):
    """What a node sends on some networks is delayed, or is sent at a low rate (tc-netem(8)).

    A reboot ends the fault.

    Example:
        with inject(SlowTraffic(node, ("backplane",), delay_ms=200)):
            cluster.holds(nobody_fenced_but())
    """

    networks: tuple[Network, ...]
    _: KW_ONLY
    delay_ms: Annotated[int, Field(ge=0, le=60_000)] = 0
    rate_kbit: Annotated[int, Field(ge=0, le=10_000_000)] = 0
    """Kilobits a second; 0 is no limit."""
    kind: Literal["slow_traffic"] = "slow_traffic"

    INJECT = "for card in $cards; do tc qdisc add dev $card root netem$how || exit; done"
    BITES = f"""
late() {{
  {{ ping -c 1 -W 5 -q -s {PING_BYTES} $2; tc -s qdisc show dev $1; }} | awk -F/ '
    /^rtt/ {{ answered = 1; late = $5 >= $least_ms }}
    /backlog [1-9]/ {{ queued = 1 }}
    END {{ exit !(late || !answered && queued) }}'
}}
$each_late"""
    """The fifth field of ping's last line is the average time of an answer, in milliseconds. On a
    very slow link no answer comes in time, because the request waits in the card's queue."""
    GONE = "for card in $cards; do ! tc qdisc show dev $card | grep -q netem || exit; done"
    LIFT = """for card in $cards; do
! tc qdisc show dev $card | grep -q netem || tc qdisc delete dev $card root || exit
done"""

    fencing_allowed = True

    @property
    def name(self) -> str:
        """The name, as `packets of alpha delayed by 200 ms on backplane`."""
        where = " and ".join(self.networks)
        delayed = f"delayed by {self.delay_ms} ms" if self.delay_ms else ""
        limited = f"limited to {self.rate_kbit} kbit/s" if self.rate_kbit else ""
        return f"packets of {self.node} {' and '.join(filter(None, (delayed, limited)))} on {where}"

    def effects(self, plan: Plan) -> Effects:
        """Return no effect for a delay below half of the token, or else those of a cut."""
        if not self.rate_kbit and self.delay_ms < plan.topology.token_ms / 2:
            return Effects(stops_guests=False, fencing="none", lingers=False)
        return effects_on_links(plan.topology, self.victims, self.networks)

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates: the cards, netem's options, and the proof.

        A neighbour on each network must answer a large packet late.
        """
        delay = f" delay {self.delay_ms}ms" if self.delay_ms else ""
        rate = f" rate {self.rate_kbit}kbit" if self.rate_kbit else ""
        sending_ms = PING_BYTES * 8 // self.rate_kbit if self.rate_kbit else 0
        return {
            "cards": " ".join(card_of(self.node, network) for network in self.networks),
            "how": delay + rate,
            "least_ms": self.delay_ms + sending_ms,
            "each_late": " && ".join(
                f"late {card_of(self.node, network)} {neighbour(plan.topology, self.node, network)}"
                for network in self.networks
            ),
        }


def card_of(node: Node, network: str) -> str:
    """Return the name of a node's card on a network. Raises Unsupported if it has none."""
    if network not in node.interfaces:
        raise Unsupported(f"this needs the network {network}, which {node} does not have")
    return node.interfaces[network]


def neighbour(topology: Topology, node: Node, network: str) -> str:
    """Return the gateway's or another node's address on `network`. Raises Unsupported."""
    others = (other.addresses.get(network) for other in topology.nodes.values() if other != node)
    for address in filter(None, (topology.gateways.get(network), *others)):
        return str(address)
    raise Unsupported(f"this needs a neighbour of {node} on {network}")


def impact_of_cut(
    topology: Topology, ends: Sequence[Node], networks: Collection[str], ports: Collection[int] = ()
) -> Impact | None:
    """Return what must follow a cut between two nodes, or between one and all others."""
    is_between_two = len(ends) > 1
    loses_lan = "lan" in networks and not ports and not is_between_two
    if effects_on_links(topology, ends, networks, ports).leave:
        if len(topology.nodes) == 2 and not (topology.qdevices and loses_lan):
            return Impact("isolation", "one is fenced", "may leave", nodes=(*topology.nodes,))
        return None if is_between_two else replace(NODE_LOST, limits="isolation")
    if loses_lan:
        return LAN_LOST if topology.ping_rule and topology.replication != "lan" else None
    guests = topology.guests.values() if topology.replication in networks else ()
    cut = [guest for guest in guests if guest.volume and (not ports or guest.port in ports)]
    if only := tuple(guest.name for guest in cut if all(end.name in guest.nodes for end in ends)):
        return Impact("replication_loss", guests="wait", outdates=True, only=only)
    return None if "mgmt" in networks else HARMLESS  # there, it hinders a later fencing


def effects_on_links(
    topology: Topology,
    nodes: Iterable[Node],
    networks: Collection[str],
    ports: Collection[int] = (),
) -> Effects:
    """Return what a fault of the links of `nodes` can cause. One ring keeps the membership."""
    if all(
        ring.network in networks and (not ports or ring.port in ports) for ring in topology.rings
    ):
        return Effects(leave=tuple(node.name for node in nodes), lingers=False)
    return Effects(fencing="none", lingers=False)
