"""Faults of packets, injected inside a node with nftables."""

from collections.abc import Iterator
from dataclasses import KW_ONLY
from typing import Annotated, Any, Literal

from pydantic import Field
from pydantic.dataclasses import dataclass

from quorate.faults.fault import NodeFault
from quorate.faults.impact import LAN_LOST, Impact
from quorate.faults.links import card_of, effects_on_links, impact_of_cut, neighbour
from quorate.plan.plan import RINGS, Plan
from quorate.plan.references import Network, Node
from quorate.plan.topology import Topology
from quorate.record.events.effects import Effects

TABLE = "netdev quorate"
NOWHERE = "ether daddr set 02:00:00:00:00:00"
"""Sends a packet to an address that nobody has. A sender notices when its own node drops a packet:
sendto() fails with ENOBUFS if the socket has IP_RECVERR. Corosync's knet then tries this packet
again for ever, and sends nothing on its other links (transport_udp.c)."""
LOSE = {"ingress": "drop", "egress": NOWHERE}
LOST = f"nft list table {TABLE} | grep -Eq 'packets [1-9]'"
DELETE = f"nft add table {TABLE} && nft delete table {TABLE}"
HOOKS = {"both": ("ingress", "egress"), "in": ("ingress",), "out": ("egress",)}
"""Hooks of the family netdev in nft(8). They also see what a bridge or tcpdump does not."""
PEER = {"ingress": "ip saddr {address} ", "egress": "ip daddr {address} "}
PORTS = ("th sport {port} ", "th dport {port} ")
"""A node is the client of some connections and the server of others."""
Port = Annotated[int, Field(ge=1, le=65535)]
PING = "ping -c 1 -W 1 $gateway > /dev/null"
TRACKED = "inet quorate"
DISCARD = 9
"""A port at which nothing listens."""


@dataclass(frozen=True)
class DroppedTraffic(NodeFault):
    """Packets of a node are lost on some networks, in both directions or in one.

    Neither sender nor receiver notices. By default all are lost. With `peer` only those from or to
    that node are, with `ports` only those of some TCP or UDP ports, with `larger_than` only large
    ones, and with `percent` a random share of them. The links keep their carrier. A reboot of the
    node ends the fault.

    Example:
        with inject(DroppedTraffic(node, ("backplane",), "in")):
            cluster.holds(nobody_fenced_but())
    """

    networks: tuple[Network, ...] = RINGS
    way: Literal["both", "in", "out"] = "both"
    _: KW_ONLY
    peer: Node | None = None
    ports: tuple[Port, ...] = ()
    percent: Annotated[int, Field(ge=1, le=100)] = 100
    larger_than: Annotated[int, Field(ge=0, le=1400)] = 0
    """Bytes. Smaller packets pass, as on a path whose MTU is too low."""
    for_ms: Annotated[int, Field(ge=0, le=60_000)] = 0
    """The node ends the loss by itself after this time, sooner than a revert could. 0 is never."""
    kind: Literal["dropped_traffic"] = "dropped_traffic"

    INJECT = "nft -f - <<'end'\n$rules\nend$at_once"
    """All rules in one transaction."""
    BITES = f"${{stimulus}}{LOST}"
    GONE = f"! nft list table {TABLE}"
    LIFT = DELETE

    @property
    def name(self) -> str:
        """The name, as `all incoming packets of alpha dropped on backplane`."""
        share = "all" if self.percent == 100 else f"{self.percent} % of all"
        way = {"both": "", "in": " incoming", "out": " outgoing"}[self.way]
        between = f" with {self.peer}" if self.peer else ""
        port = f", port {' and '.join(map(str, self.ports))}" if self.ports else ""
        where = " and ".join(self.networks)
        size = f" above {self.larger_than} bytes" if self.larger_than else ""
        time = f", for {self.for_ms} ms" if self.for_ms else ""
        return f"{share}{way} packets{size} of {self.node}{between} dropped on {where}{port}{time}"

    @property
    def may_be_fenced(self) -> tuple[Node, ...]:
        """The node and its peer: two that do not hear each other may fence each other."""
        return (self.node, self.peer) if self.peer else (self.node,)

    def effects(self, plan: Plan) -> Effects:
        """Return that the nodes may leave the cluster if all rings are hit."""
        return effects_on_links(plan.topology, self.may_be_fenced, self.networks, self.ports)

    def impact(self, topology: Topology) -> Impact | None:
        """Return what must follow a lossy link or a cut; None if the loss ends by itself."""
        if self.for_ms:
            return None
        if self.percent < 100:
            return Impact("lossy_link", guests="wait")
        return impact_of_cut(topology, self.may_be_fenced, self.networks, self.ports)

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates: nft's `$rules`, and commands that send a packet."""
        stimulus = self._stimulus(plan)
        at_once = f"\ncode=$?; {stimulus}exit $code" if self.for_ms else ""  # before it has ended
        return {"rules": "\n".join(self._rules()), "stimulus": stimulus, "at_once": at_once}

    def _stimulus(self, plan: Plan) -> str:
        """Return a command that sends a packet which must be dropped, where that is possible.

        A port may be quiet for minutes: a fence device is asked every 6.
        """
        if not (self.ports or self.larger_than) or self.way == "in":
            return ""
        network = self.networks[0]
        known = self.peer.addresses[network] if self.peer else None
        address = known or neighbour(plan.topology, self.node, network)
        text = f"printf %{self.larger_than}s ." if self.larger_than else "echo"
        return f"{text} > /dev/udp/{address}/{(*self.ports, DISCARD)[0]}; "

    def _rules(self) -> Iterator[str]:
        """Yield the nft commands that drop the packets."""
        yield f"add table {TABLE}"
        if self.for_ms:
            yield f"add set {TABLE} meanwhile {{ type mark; flags timeout; }}"
            yield f"add element {TABLE} meanwhile {{ 0 timeout {self.for_ms}ms }}"
        for network in self.networks:
            card = card_of(self.node, network)
            for hook in HOOKS[self.way]:
                chain, filtered = f"{TABLE} {hook}-{card}", f"type filter hook {hook} device {card}"
                yield f"add chain {chain} {{ {filtered} priority -500; }}"
                for match in self._matches(hook, network):
                    yield f"add rule {chain} {match}counter {LOSE[hook]}"

    def _matches(self, hook: str, network: str) -> Iterator[str]:
        """Yield nft's match expressions for the packets to drop at `hook` on `network`."""
        address = self.peer.addresses[network] if self.peer else None
        peer = PEER[hook].format(address=address) if address else ""
        share = "" if self.percent == 100 else f"numgen random mod 100 < {self.percent} "
        size = f"meta length > {self.larger_than} " if self.larger_than else ""
        time = "meta mark @meanwhile " if self.for_ms else ""
        ports = [match.format(port=port) for port in self.ports for match in PORTS]
        yield from (f"{peer}{port}{size}{time}{share}" for port in ports or [""])


@dataclass(frozen=True)
class LostPingTarget(NodeFault):
    """The ping target does not answer a node, as if the target had no power.

    Example:
        with inject(LostPingTarget(host)):
            cluster.wait_until(runs_on(guest, cluster.peer_of(host)))
    """

    _: KW_ONLY
    kind: Literal["lost_ping_target"] = "lost_ping_target"

    IMPACT = LAN_LOST
    NAME = "ping target lost on $node"
    INJECT = f"""nft -f - <<'end'
add table {TABLE}
add chain {TABLE} pings {{ type filter hook egress device $card priority -500; }}
add rule {TABLE} pings ip daddr $gateway icmp type echo-request counter {NOWHERE}
end"""
    """At the node's card, below the guests' bridge."""
    BITES = f"{PING}; {LOST}"
    """Sends a packet that must be lost: the agent may ping only every minute and a half."""
    GONE = PING
    LIFT = DELETE
    features = ("ping rule",)

    def effects(self, plan: Plan) -> Effects:
        """Return that guests may move, but no node may leave the cluster."""
        return Effects(leave=())

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates: the `$gateway`, and the `$card` that leads there."""
        return {
            "gateway": neighbour(plan.topology, self.node, "lan"),
            "card": card_of(self.node, "lan"),
        }


@dataclass(frozen=True)
class FullConnectionTable(NodeFault):
    """A node has a firewall that tracks connections, and its table is full.

    Existing connections go on, such as those of Corosync and DRBD. One that was idle in the half
    minute before the fault breaks. The management network is not tracked, so the harness and fence
    agents can still connect.

    Example:
        with inject(FullConnectionTable(host)):
            cluster.wait_until(runs_on(guest, cluster.peer_of(host)))
    """

    _: KW_ONLY
    kind: Literal["full_connection_table"] = "full_connection_table"

    NAME = "connection table of $node full"
    INJECT = f"""nft -f - <<'end'
add table {TRACKED}
add chain {TRACKED} in {{ type filter hook prerouting priority raw; }}
add chain {TRACKED} out {{ type filter hook output priority raw; }}
add rule {TRACKED} in iifname $card notrack
add rule {TRACKED} out oifname $card notrack
add chain {TRACKED} known {{ type filter hook input priority filter; }}
add rule {TRACKED} known ct state established accept
end
for _ in $(seq 150); do
  [ "$(grep -c ASSURED /proc/net/nf_conntrack)" -ge $connections ] && break; sleep 0.2
done
sysctl --quiet --write net.netfilter.nf_conntrack_max=1"""
    """Tracks the connections that exist, then allows no more."""
    BITES = f"! {PING} && dmesg | grep -q 'nf_conntrack: table full, dropping packet'"
    GONE = f"! nft list table {TRACKED} && {PING}"
    LIFT = f"""nft add table {TRACKED} && nft delete table {TRACKED} || exit
cd /proc/sys/net/netfilter && [ -e nf_conntrack_max ] || exit 0
cat nf_conntrack_buckets > nf_conntrack_max"""
    """The limit is the number of buckets by default (nf_conntrack-sysctl.rst in Linux). A node that
    has booted anew tracks no connections, and has no limit."""

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates, with the number of `$connections` that must last."""
        connections = len(plan.topology.rings) * (len(plan.topology.nodes) - 1)
        connections += len(plan.topology.qdevices)
        if plan.topology.replication and self.node in plan.topology.data_nodes:
            connections += 2 * len(plan.topology.volumes)  # DRBD has two for each
        return {
            "gateway": neighbour(plan.topology, self.node, "lan"),
            "connections": connections,
            "card": card_of(self.node, "mgmt"),
        }

    def impact(self, topology: Topology) -> Impact | None:
        """Return that the guests must move if there is a ping rule; or else None."""
        return LAN_LOST if topology.ping_rule else None
