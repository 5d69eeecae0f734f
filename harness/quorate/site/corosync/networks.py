"""The networks of a site, named by their use. No file has a netmask, so each counts as a /24."""

import re
from collections.abc import Iterable

from quorate.site.names import node_named
from quorate.site.read.corosync import addresses, name_of
from quorate.site.read.drbd import Drbd
from quorate.site.read.sections import Directive
from quorate.site.site import Site


class Networks:
    """`lan` has the clients, and `backplane` the replication unless that is on `lan`."""

    def __init__(self, site: Site, served: Iterable[str] = ()) -> None:
        """`served` are addresses that clients use."""
        self._site = site
        self._hosts = hosts(site)
        stated = _ring_addresses(site)
        self.unresolved = [name for name in stated if name and not self._network(name)]
        """The host names of rings that no file resolves. Each counts as a network of its own."""
        rings = [self._network(name) or f"ring {n}" for n, name in enumerate(stated or [""])]
        ends = (endpoint(one, node)[0] for one in site.drbds for node in site.nodes)
        copied = next(filter(None, map(self._network, ends)), rings[0])
        used = [*dict.fromkeys((copied, *rings))]
        floating = (one.params["ip"].text for one in site.cib.of_type("IPaddr", "IPaddr2"))
        clients = map(self._network, (*served, *floating, *ping_targets(site)))
        lan = next((one for one in clients if one in used), used[-1] if used[1:] else "")
        free = ["backplane", *(f"link{number}" for number in range(10))]
        names = {one: "lan" if one == lan else free.pop(0) for one in used}
        self.rings = [names[one] for one in rings]
        self.replication = names[copied]
        self._names = names

    def name_of(self, host: str) -> str:
        """Return the network of a ring or of DRBD that a host is on, or ""."""
        return self._names.get(self._network(host), "")

    def _network(self, host: str) -> str:
        found = re.fullmatch(r"((?:\d+\.){3})\d+|(.*:)\w*", self._hosts.get(host.lower(), host))
        return found[1] or found[2] if found else ""

    def of(self, node: str) -> dict[str, str]:
        """Return a node's address on each network, as far as the files have it."""
        found = {self.replication: next((endpoint(one, node)[0] for one in self._site.drbds), "")}
        own = (one.value for one in addresses(listed(self._site, node)))
        found |= dict(reversed([*zip(self.rings, own, strict=False)]))
        return {name: one for name, one in found.items() if re.fullmatch(r"[\w:][\w.:-]*", one)}


def listed(site: Site, node: str) -> Directive:
    """Return a node's section of corosync.conf, by its name or its id. It may be a false one."""
    known, nodes = site.cib.nodes.get(node), site.corosync.nodes
    named = [one for one in nodes if node_named(name_of(one), site.nodes) == node]
    numbered = [one for one in nodes if known and one["nodeid"].value == known.id]
    return [*named, *numbered, Directive("", site.corosync.file.place)][0]


def endpoint(drbd: Drbd, node: str) -> tuple[str, int]:
    """Return the address and the port of a node's replica; "" and 0 if the files have none."""
    host = node_named(node, drbd.hosts)
    texts = [one.value for one in drbd.all("host") if one.value.startswith(f"{host} ")]
    text = " ".join([*texts, drbd.on[host]["address"].value]) if host else ""
    found = re.search(r"([\da-fA-F.:]+)]?:(\d{1,5})(?!\S)", text)
    return (found[1], int(found[2])) if found else ("", 0)


def member_at(site: Site, host: str) -> str:
    """Return the member that has a name or an address, or ""."""
    known, wanted = hosts(site), host.lower().strip("[]")
    address = known.get(wanted, wanted)
    for node in site.nodes:
        names = [node, *(one.value for one in addresses(listed(site, node)))]
        names += [endpoint(drbd, node)[0] for drbd in site.drbds]
        if address in (known.get(name.lower(), name.lower()) for name in names if name):
            return node
    return next(filter(None, (node_named(name, site.nodes) for name in aliases(site, wanted))), "")


def aliases(site: Site, host: str) -> list[str]:
    """Return a host, and its address and other names in the `hosts` files, in small letters."""
    address = hosts(site).get(host.lower(), host.lower())
    names = (name for line in _hosts_lines(site) if line[0] == address for name in line[1:])
    return [*dict.fromkeys(map(str.lower, (host, address, *names)))]


def ping_targets(site: Site) -> list[str]:
    """Return the hosts that the cluster pings."""
    lists = (one.params["host_list"].text for one in site.cib.of_type("ping", "pingd"))
    return [host for text in lists for host in re.findall(r"[\w:][\w.:-]*", text)]


def hosts(site: Site) -> dict[str, str]:
    """Return the address of each name in the `hosts` files, but for those of the loopback."""
    return {name.lower(): line[0] for line in reversed(_hosts_lines(site)) for name in line[1:]}


def _hosts_lines(site: Site) -> list[list[str]]:
    lines = [found[0].split() for file in site.files.of("hosts") for _, found in file.matches(".+")]
    return [line for line in lines if not re.match(r"127\.|::1$", line[0])]


def _ring_addresses(site: Site) -> list[str]:
    corosync = site.corosync
    stated = max(map(addresses, corosync.nodes), key=len, default=[])
    stated = stated or [one["bindnetaddr"] for one in corosync.totem.all("interface")]
    return [entry.value for entry in stated[:8]]
