"""What the members of a running cluster can be asked. No question changes anything."""

from __future__ import annotations

import re
from functools import cache, cached_property
from shlex import quote
from xml.etree.ElementTree import Element

from quorate.programs.safe.layout import Layout
from quorate.programs.safe.outputs import (
    OF_NODE,
    STATUS,
    options_of,
    parse_xml,
    placement,
)
from quorate.programs.safe.shell import Ask, Unanswered, short
from quorate.survival.drbd_events import DrbdState, replicas_in


class Members:
    """The nodes of the cluster. Each question is put once."""

    def __init__(self, asker: Ask, member: str = "") -> None:
        """Ask through `asker`. `member` answers for the cluster; by default, this node."""
        self._ask, self._member = cache(asker), member

    def run(self, command: str, node: str | None = None, stdin: str = "") -> str:
        """Return the output of a command on a node, by default on the member."""
        return self._ask(command, self._member if node is None else node, stdin)

    @cached_property
    def status(self) -> Element:
        """The cluster's status, as the XML of crm_mon."""
        return parse_xml(self.run(STATUS), "crm_mon")

    @cached_property
    def cib(self) -> Element:
        """The running cluster's CIB."""
        return parse_xml(self.run("cibadmin --query"), "cibadmin")

    @cached_property
    def ids(self) -> dict[str, str]:
        """Corosync's id of each member."""
        members = self.status.iterfind("nodes/node[@type='member']")
        return {node.get("name", ""): node.get("id", "") for node in members}

    @cached_property
    def online(self) -> list[str]:
        """The names of the members that are online."""
        members = self.status.iterfind("nodes/node[@type='member'][@online='true']")
        return [node.get("name", "") for node in members]

    def option(self, name: str) -> str:
        """Return a cluster option as Pacemaker has evaluated it."""
        return "".join(options.get(name, "") for options in self.status.iter("cluster_options"))

    def stated(self, name: str) -> str:
        """Return the CIB's value of the cluster option `name`, as Pacemaker 2.1 calls it; or ""."""
        options = options_of(self.cib)
        return options.get(name) or options.get(name.replace("stonith-", "fencing-"), "")

    def only_votes(self, node: str) -> bool:
        """Return whether `node` is marked as an arbitrator that is always in standby."""
        mark = "instance_attributes/nvpair[@name='only-votes'][@value='true']"
        return self.cib.find(f"configuration/nodes/node[@uname='{node}']/{mark}") is not None

    def named(self, name: str) -> str:
        """Return Pacemaker's name for the node `name`. Either name may lack the domain."""
        alike = [member for member in self.ids if short(member) == short(name)]
        if name not in self.ids and len(alike) != 1:
            raise Unanswered(f"there is no node {name}; choose one of {', '.join(self.ids)}")
        return name if name in self.ids else alike[0]

    def replicas(self, node: str) -> dict[str, DrbdState]:
        """Return the DRBD resources that are up on a node."""
        return replicas_in(self.run(OF_NODE, node))

    def holders(self, name: str) -> dict[str, DrbdState]:
        """Return the replica of a DRBD resource on each online member that has one."""
        return {node: replica for node in self.online if (replica := self.replicas(node).get(name))}

    def drbd_settings(self, name: str, node: str) -> str:
        """Return the options and addresses that the kernel has for a DRBD resource."""
        for text in self.run("drbdsetup show all", node).split("\nresource "):
            if re.match(rf'\s*(resource )?"?{re.escape(name)}"? {{', text):
                return text
        raise Unanswered(f"`drbdsetup show` on {node} lacks {name}")

    def drbd_files(self, node: str) -> Element:
        """Return DRBD's configuration with all files that it includes."""
        return parse_xml(self.run("drbdadm dump-xml all", node), "drbdadm")

    def corosync_setting(self, key: str) -> str:
        """Return a value of the running Corosync, or "" if it has none."""
        line = re.search(rf"(?m)^{re.escape(key)} \(\w+\) = (.*)", self.run("corosync-cmapctl"))
        return line[1] if line else ""

    def corosync_node(self, node_id: str) -> dict[str, str]:
        """Return a node's entry in Corosync's nodelist."""
        entries: dict[str, dict[str, str]] = {}
        pattern = r"(?m)^nodelist\.node\.(\d+)\.(\S+) \(\w+\) = (.*)"
        for place, key, value in re.findall(pattern, self.run("corosync-cmapctl")):
            entries.setdefault(place, {})[key] = value
        return next((entry for entry in entries.values() if entry.get("nodeid") == node_id), {})

    def runs_qnetd(self, node: str) -> bool:
        """Return whether a node has the address of the quorum device's server."""
        if not (wanted := self._qnetd_addresses(node)):
            return False
        addresses = re.findall(r"inet6? ([^/\s]+)", self.run("ip -o address", node))
        return not wanted.isdisjoint(addresses)

    def has_vm_with_qnetd(self, node: str) -> bool:
        """Return whether a VM on `node` has qnetd's MAC address, by the node's ARP table."""
        if not (wanted := self._qnetd_addresses(node)):
            return False
        cards = self.run("grep -hs '<mac address' /run/libvirt/qemu/*.xml || true", node)
        neighbours = self.run("ip neighbour", node) if cards else ""
        entries = re.findall(r"(?m)^(\S+) .*\blladdr (\S+)", neighbours)
        return any(address in wanted and mac in cards for address, mac in entries)

    def _qnetd_addresses(self, node: str) -> set[str]:
        """Return the addresses of the quorum device's server, as `node` resolves its name."""
        if not (host := self.corosync_setting("quorum.device.net.host")):
            return set()
        answer = self.run(f"getent ahosts {quote(host)} || true", node)
        return {host, *re.findall(r"(?m)^(\S+) +STREAM", answer)}

    def own_vms(self, node: str) -> list[str]:
        """Return the VMs that run on a node, and are no resource of Pacemaker."""
        files = self.run("ls /run/libvirt/qemu 2>/dev/null || true", node).splitlines()
        if not (running := [name[: -len(".xml")] for name in files if name.endswith(".xml")]):
            return []
        paths = " ".join(map(quote, self._parameter_values("config")))
        names = self.run(f"grep -hs '<name>' -- /dev/null {paths} || true", node)
        return [vm for vm in running if vm not in re.findall(r"<name>\s*(.*?)\s*<", names)]

    def own_replicas(self, node: str) -> list[str]:
        """Return the DRBD resources that are up on a node, and that Pacemaker does not run there.

        A tiebreaker is often one, although Pacemaker runs the same resource on the other nodes.
        """
        if not (up := self.replicas(node)):
            return []
        layout, runs, member = Layout(self.cib), placement(self.status), self.named(node)
        unmanaged = []
        for name in up:
            places = [
                place for primitive in layout.promoters(name) for place in runs.get(primitive, ())
            ]
            if member not in places:
                unmanaged.append(name)
        return unmanaged

    def _parameter_values(self, name: str) -> list[str]:
        """Return each value that any resource has for the parameter `name`."""
        pairs = self.cib.iterfind(f"configuration/resources//nvpair[@name='{name}']")
        return [pair.get("value", "") for pair in pairs]
