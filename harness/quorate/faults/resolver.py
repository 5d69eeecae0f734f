"""A service outside the cluster is away: DNS."""

from dataclasses import KW_ONLY
from typing import Any, Literal

from pydantic.dataclasses import dataclass

from quorate.faults.fault import NodeFault
from quorate.faults.impact import HARMLESS
from quorate.faults.links import card_of, neighbour
from quorate.faults.packets import NOWHERE
from quorate.plan.plan import Plan

TABLE = "netdev quorate_dns"
OWN, RESOLV = "/run/quorate.resolv.conf", "/etc/resolv.conf"
COVERED = f"grep -q ' {RESOLV} ' /proc/mounts"


@dataclass(frozen=True)
class SilentResolver(NodeFault):
    """A node's DNS server answers no query. Each lookup waits for its timeout.

    The server is an address of the lab's `lan`. A reboot ends the fault.

    Example:
        with inject(*map(SilentResolver, cluster.nodes)):
            cluster.holds(nobody_fenced_but())
    """

    _: KW_ONLY
    kind: Literal["silent_resolver"] = "silent_resolver"

    IMPACT = HARMLESS
    NAME = "silent DNS server of $node"
    INJECT = f"""nft -f - <<'end' || exit
add table {TABLE}
add chain {TABLE} out {{ type filter hook egress device $card priority -500; }}
add rule {TABLE} out ip daddr $server th dport 53 counter {NOWHERE}
end
echo nameserver $server > {OWN} && : >> {RESOLV} && mount --bind {OWN} {RESOLV}"""
    BITES = f"""timeout 3 getent hosts quorate.test
[ $? = 124 ] && nft list table {TABLE} | grep -Eq 'packets [1-9]'"""
    GONE = f"! {COVERED} && ! nft list table {TABLE}"
    LIFT = f"""! {COVERED} || umount {RESOLV} || exit
rm -f {OWN} && nft add table {TABLE} && nft delete table {TABLE}"""

    disturbs_guests = False

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates: the silent `$server`, and the `$card` to it."""
        server = neighbour(plan.topology, self.node, "lan")
        return {"server": server, "card": card_of(self.node, "lan")}
