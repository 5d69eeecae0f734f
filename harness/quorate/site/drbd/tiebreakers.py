"""DRBD's hosts without a disk that are members, and that Pacemaker does not bring up."""

from quorate.site.drbd import replication
from quorate.site.pacemaker import locations
from quorate.site.read.cib import Resource
from quorate.site.read.drbd import Drbd
from quorate.site.site import Site


def outside_pacemaker(site: Site, replica: Resource, drbd: Drbd) -> list[str]:
    """Return the diskless nodes that ban `replica`, or for which its clone has no copy."""
    hosts = replication.hosts_by_node(site, drbd)
    with_disk = sum(host not in drbd.diskless for host in hosts.values())
    has_no_copy = 0 < replica.meta["clone-max"].number <= with_disk
    diskless = (node for node, host in hosts.items() if host in drbd.diskless)
    return [node for node in diskless if has_no_copy or locations.ban(site, replica.id, node)]


def unmanaged_nodes(site: Site) -> set[str]:
    """Return the diskless nodes on which Pacemaker does not bring up some DRBD resource."""
    return {
        node for replica, drbd in site.managed for node in outside_pacemaker(site, replica, drbd)
    }


def units_of(site: Site) -> list[str]:
    """Return the systemd units that can bring up a tiebreaker of `site`, beside drbd.service."""
    units = []
    for drbd in site.drbds:
        if drbd.diskless:
            units += [f"drbd@{drbd.name}.target", f"drbd@{drbd.name}.service"]
    return [*units, "linstor-satellite.service"] if units else []


def starts_at_boot(site: Site, drbd: Drbd, node: str) -> bool:
    """Return whether `node` is known to bring up `drbd` at a boot, without Pacemaker."""
    shown = (source for source in site.files.of("units") if site.owner_of(source.name) == node)
    blocks = (block.split() for source in shown for block in source.text.split("\n\n"))
    if any({"Id=drbd.service", "UnitFileState=enabled"} <= {*block} for block in blocks):
        return True
    known = site.running[node].units if node in site.running else {}
    names = f"drbd@{drbd.name}.target", f"drbd@{drbd.name}.service", "linstor-satellite.service"
    return any(known[name]["UnitFileState"].is_("enabled") for name in names if name in known)
