"""Edits of DRBD's options."""

from collections.abc import Iterator

from quorate.site.drbd import replication
from quorate.site.edits.fix import ByHand, Edit, Harmful
from quorate.site.read.drbd import Drbd
from quorate.site.site import Site

MOVED_IN_8_4 = ("c-min-rate", "protocol", "disk-flushes", "md-flushes")
"""DRBD 8.3 has these in another section or form, and refuses the whole file for the new one."""


def hosts_of(site: Site, drbd: Drbd) -> tuple[str, ...]:
    """Return the machines that have the files of `drbd`."""
    nodes = {host: node for node, host in replication.hosts_by_node(site, drbd).items()}
    return tuple(nodes.get(host, host) for host in drbd.hosts) or tuple(site.nodes)


def drbd_option(site: Site, drbd: Drbd, section: str, setting: str, new: str) -> Iterator[Edit]:
    """Yield the edit that gives an option of `drbd` the value `new`, unless it has that."""
    if setting in MOVED_IN_8_4 and replication.may_be_8_3(site, drbd):
        raise Harmful(
            "it is in the syntax of DRBD 8.3",
            f"The file is in the syntax of DRBD 8.3. Set {setting} as `man drbd.conf` on the node "
            "says, and test the file with `drbdadm dump`.",
        )
    entries = (part[setting] for part in (drbd, *drbd.connections, *drbd.on.values()))
    if len({(bool(entry), entry.value) for entry in entries}) > 1:
        raise ByHand(f"the hosts or connections of {drbd.name} differ in {setting}")
    old = drbd[setting].value
    if drbd[setting] and not old:
        old = "yes"  # a switch needs no value
    if old != new:
        yield Edit("drbd", section, setting, old, new, hosts_of(site, drbd), (drbd.name,))
