"""Which of the lab's networks carries what, and where that differs from the site."""

from quorate.plan.topology import Topology
from quorate.site.corosync.networks import Networks
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.site import Site
from quorate.site.twin.notes import Notes

LINKS = ("backplane", "lan")


def links_of(site: Site, topology: Topology, notes: Notes) -> tuple[list[str], str]:
    """Return the lab's network for each Corosync ring, and the one for DRBD's replication."""
    replication = "lan" if topology.replication == "lan" else "backplane"
    rings = _networks_of_rings(topology, notes) if site.corosync.totem else [replication]
    uses = [(network, f"ring {number}") for number, network in enumerate(rings)]
    uses += [(replication, "DRBD")] if site.replicas else []
    uses.append(("lan", "the clients"))
    for link in LINKS:
        if users := [user for network, user in uses if network == link]:
            notes.replaced.add("The lab's networks are used", f"{link} for {' and '.join(users)}")
    networks = Networks(site)
    if networks.unresolved:
        text = "A network of its own is assumed for a ring, since no `hosts` file has its name"
        notes.replaced.add(text, *networks.unresolved)
    for device in fencing.devices(site):
        if network := networks.name_of(fence_device.address(device)):
            shared = f"Yours share the network of {_users_of_network(site, networks, network)}"
            text = (
                f"The fence devices have their own network. {shared}; no test shows a loss of both"
            )
            notes.replaced.add(text, device.id)
    if networks.name_of(site.corosync.device["net"]["host"].value) not in ("", "lan"):
        notes.replaced.add("The quorum device leaves the network of a ring or of DRBD")
    return rings, replication


def _users_of_network(site: Site, networks: Networks, network: str) -> str:
    """Return what the site has on one of its networks, for example `ring 0 and DRBD`."""
    rings = [f"ring {number}" for number, name in enumerate(networks.rings) if name == network]
    drbd = ["DRBD"] if site.replicas and networks.replication == network else []
    return " and ".join(rings + drbd)


def _networks_of_rings(topology: Topology, notes: Notes) -> list[str]:
    """Return the lab's network for each ring, and for at most two.

    Two rings on one network fail together, as one does.
    """
    networks = [*dict.fromkeys(ring.network for ring in topology.rings)][:2]
    if len(networks) < len(topology.rings):
        notes.left_out.add("The lab has no third ring, and no second one on the same network")
    if {*networks} - {*LINKS}:
        notes.replaced.add(
            "A Corosync ring shares the network of DRBD or the clients; yours has its own"
        )
    free = [link for link in LINKS if link not in networks]
    return [network if network in LINKS else free.pop(0) for network in networks]
