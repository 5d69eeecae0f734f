"""The networks of a site, named by their use. No file has a netmask, so each counts as a /24."""

import re
from collections.abc import Iterable

from quorate.site.names import node_named
from quorate.site.read.corosync import addresses, name_of
from quorate.site.read.drbd import Drbd
from quorate.site.read.sections import Directive
from quorate.site.site import Site

MOST_RINGS = 8


class Networks:
    """`lan` has the clients, and `backplane` the replication unless that is on `lan`."""

    def __init__(self, site: Site, served: Iterable[str] = ()) -> None:
        """Name the networks of `site`. `served` are addresses that its clients use."""
        self._site = site
        self._hosts = hosts(site)
        ring_hosts = _ring_addresses(site)
        self.unresolved = [host for host in ring_hosts if host and not self._prefix_of(host)]
        """The host names of rings that no file resolves. Each counts as a network of its own."""
        rings = [
            self._prefix_of(host) or f"ring {number}"
            for number, host in enumerate(ring_hosts or [""])
        ]
        replicas = (endpoint(drbd, node)[0] for drbd in site.drbds for node in site.nodes)
        replication = next(filter(None, map(self._prefix_of, replicas)), rings[0])
        prefixes = [*dict.fromkeys((replication, *rings))]
        lan = self._prefix_of_clients(prefixes, served)
        free_names = ["backplane", *(f"link{number}" for number in range(10))]
        self._names = {prefix: "lan" if prefix == lan else free_names.pop(0) for prefix in prefixes}
        self.rings = [self._names[prefix] for prefix in rings]
        self.replication = self._names[replication]

    def _prefix_of_clients(self, prefixes: list[str], served: Iterable[str]) -> str:
        """Return which of `prefixes` the clients use. In doubt, that is the last of several."""
        resources = self._site.cib.of_type("IPaddr", "IPaddr2")
        floating = (resource.params["ip"].text for resource in resources)
        for host in (*served, *floating, *ping_targets(self._site)):
            if (prefix := self._prefix_of(host)) in prefixes:
                return prefix
        return prefixes[-1] if len(prefixes) > 1 else ""

    def name_of(self, host: str) -> str:
        """Return the name of the network of a ring or of DRBD that `host` is on, or ""."""
        return self._names.get(self._prefix_of(host), "")

    def _prefix_of(self, host: str) -> str:
        """Return `192.0.2.` for the host 192.0.2.7, or "" if its address is not known."""
        address = self._hosts.get(host.lower(), host)
        match = re.fullmatch(r"(?P<v4>(?:\d+\.){3})\d+|(?P<v6>.*:)\w*", address)
        if not match:
            return ""
        return match["v4"] or match["v6"]

    def of(self, node: str) -> dict[str, str]:
        """Return the address of `node` on each network, as far as the files have it."""
        drbds = self._site.drbds
        by_network = {self.replication: endpoint(drbds[0], node)[0] if drbds else ""}
        ring_hosts = (entry.value for entry in addresses(listed(self._site, node)))
        # Of two rings on one network, the first counts.
        by_network |= dict(reversed([*zip(self.rings, ring_hosts, strict=False)]))
        return {
            name: host for name, host in by_network.items() if re.fullmatch(r"[\w:][\w.:-]*", host)
        }


def listed(site: Site, node: str) -> Directive:
    """Return the section of `node` in corosync.conf, or an empty section if it is not listed.

    The section is found by the node's name or by its id.
    """
    for section in site.corosync.nodes:
        if node_named(name_of(section), site.nodes) == node:
            return section
    in_cib = site.cib.nodes.get(node)
    for section in site.corosync.nodes:
        if in_cib and section["nodeid"].value == in_cib.id:
            return section
    return Directive("", site.corosync.file.place)


def endpoint(drbd: Drbd, node: str) -> tuple[str, int]:
    """Return the address and the port of a node's replica; "" and 0 if the files have none."""
    host = node_named(node, drbd.hosts)
    if not host:
        return "", 0
    lines = [entry.value for entry in drbd.all("host") if entry.value.startswith(f"{host} ")]
    lines.append(drbd.on[host]["address"].value)
    match = re.search(r"([\da-fA-F.:]+)]?:(\d{1,5})(?!\S)", " ".join(lines))
    return (match[1], int(match[2])) if match else ("", 0)


def member_at(site: Site, host: str) -> str:
    """Return the node that has the name or the address `host`, or ""."""
    address_of, wanted = hosts(site), host.lower().strip("[]")
    address = address_of.get(wanted, wanted)
    for node in site.nodes:
        names = [node, *(entry.value for entry in addresses(listed(site, node)))]
        names += [endpoint(drbd, node)[0] for drbd in site.drbds]
        if address in (address_of.get(name.lower(), name.lower()) for name in names if name):
            return node
    for alias in aliases(site, wanted):
        if node := node_named(alias, site.nodes):
            return node
    return ""


def aliases(site: Site, host: str) -> list[str]:
    """Return `host`, and its address and other names in the `hosts` files, in small letters."""
    address = hosts(site).get(host.lower(), host.lower())
    names = (name for line in _hosts_lines(site) if line[0] == address for name in line[1:])
    return [*dict.fromkeys(map(str.lower, (host, address, *names)))]


def ping_targets(site: Site) -> list[str]:
    """Return the hosts that the cluster pings."""
    lists = (ping.params["host_list"].text for ping in site.cib.of_type("ping", "pingd"))
    return [host for text in lists for host in re.findall(r"[\w:][\w.:-]*", text)]


def hosts(site: Site) -> dict[str, str]:
    """Return the address of each name in the `hosts` files, but for those of the loopback."""
    return {name.lower(): line[0] for line in reversed(_hosts_lines(site)) for name in line[1:]}


def _hosts_lines(site: Site) -> list[list[str]]:
    """Return the words of each line of the `hosts` files: an address, and its names."""
    lines = [line[0].split() for file in site.files.of("hosts") for _, line in file.matches(".+")]
    return [line for line in lines if not re.match(r"127\.|::1$", line[0])]


def _ring_addresses(site: Site) -> list[str]:
    """Return an address or a name for each ring, from the node that has the most rings."""
    corosync = site.corosync
    entries = max(map(addresses, corosync.nodes), key=len, default=[])
    if not entries:
        entries = [interface["bindnetaddr"] for interface in corosync.totem.all("interface")]
    return [entry.value for entry in entries[:MOST_RINGS]]
