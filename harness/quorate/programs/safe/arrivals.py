"""Whether a service can start where the scheduler puts it. The scheduler takes that for granted."""

from __future__ import annotations

import re
from collections.abc import Iterator
from shlex import quote
from xml.etree.ElementTree import Element

from quorate.programs.safe.aftermath import Harm
from quorate.programs.safe.members import Members
from quorate.programs.safe.memory import definition_of, short_of_memory
from quorate.programs.safe.outputs import pairs, placement
from quorate.programs.safe.scheduler import Simulation
from quorate.survival.guest_needs import PORT, SHARED_FILE_SYSTEMS, needs_of_guest

KNOWN_AGENTS = (
    "drbd",
    "Filesystem",
    "symlink",
    "IPaddr",
    "IPaddr2",
    "VirtualDomain",
    "ping",
    "Dummy",
)
"""Agents of which the parameters tell all that they bring to a node."""
MOUNT_POINTS = {"directory", "link"}
IDS = "udevadm info -q property -n {} | grep -E '^(DM_UUID|MD_UUID|ID_WWN|ID_SERIAL)=' | sort"
"""Equal on the nodes that share a disk or a logical volume."""
NETWORKS = "virsh --quiet --readonly --connect qemu:///system net-list --name"


def unstartable(nodes: Members, result: Simulation) -> Iterator[Harm]:
    """Yield a harm for each service whose new node in `result` lacks a file, data or memory."""
    before = placement(nodes.status)
    for name, places in result.runs.items():
        is_new = name in before and len(places) == 1 and places[0] not in before[name]
        if is_new and name in result.layout.resources:
            arrival = Arrival(nodes, result, name, places[0])
            if lacks := ", and ".join(dict.fromkeys(arrival.lacks())):
                yield Harm("stops", name, f"{name} would not start: {lacks}")
            elif disks := " and ".join(arrival.other_disks(before[name][0])):
                why = f"{disks} on {places[0]} is not the one that it has now"
                yield Harm("stale", name, f"{name} would start with other data: {why}")
    yield from short_of_memory(nodes, result)


class Arrival:
    """One service on its new node. What another resource brings there first is not asked for."""

    def __init__(self, nodes: Members, result: Simulation, name: str, node: str) -> None:
        self._nodes, self._node, self._resource = nodes, node, result.layout.resources[name]
        before = placement(nodes.status)
        arriving = []
        for service, places in result.runs.items():
            if node in places and node not in before.get(service, ()):
                arriving.append(result.layout.resources.get(service, Element("")))
        self._arriving_mounts: list[str] = []
        for resource in arriving:
            parameters = pairs(resource, "instance_attributes/nvpair")
            self._arriving_mounts += [
                parameters[key].rstrip("/") for key in parameters.keys() & MOUNT_POINTS
            ]
        leaders = result.layout.leaders(name)
        self._follows_unknown_agent = any(
            resource.get("id") in leaders and resource.get("type") not in KNOWN_AGENTS
            for resource in arriving
        )

    def lacks(self) -> Iterator[str]:
        """Yield what the node lacks: the agent, or a VM's definition and what that names."""
        kind, provider, agent = map(self._resource.get, ("class", "provider", "type"))
        if kind == "ocf" and self._lacks_path(f"/usr/lib/ocf/resource.d/{provider}/{agent}"):
            yield f"{self._node} has no agent ocf:{provider}:{agent}"
        path = pairs(self._resource, "instance_attributes/nvpair").get("config", "")
        if agent == "VirtualDomain" and path.startswith("/") and not self._follows_unknown_agent:
            if self._lacks_path(path):
                yield f"{self._node} has no file {path}"
            else:
                yield from self._lacks_for_definition(path)

    def _lacks_for_definition(self, path: str) -> Iterator[str]:
        """Yield each port, path, network or card that the VM needs, and the node lacks."""
        definition = definition_of(self._nodes, self._resource, self._node)
        if definition is None:
            yield f"{path} on {self._node} is no definition of a VM"
            return
        needs = list(needs_of_guest(definition))
        for need in needs:
            if need.noun == PORT and self._run(f"ss -Hltn sport = :{need.name}").strip():
                yield f"the {PORT} {need.name} is in use on {self._node}"
        for need in needs:
            if need.probe and self._is_missing(need.name, need.probe):
                state = " running" if need.probe == "network" else ""
                yield f"{self._node} has no {need.noun} {need.name}{state}"

    def _is_missing(self, name: str, probe: str) -> bool:
        """Return whether the node lacks the path, network or card `name`; `probe` says which."""
        if probe == "path":
            return self._lacks_path(name)
        if probe == "network":
            return name not in map(str.strip, self._run(NETWORKS).splitlines())
        cards = re.findall(r"(?m)(?:^\d+:|altname) ([^\s:@\\]+)", self._run("ip -o link show"))
        return name not in cards

    def other_disks(self, source: str) -> Iterator[str]:
        """Yield the disks of a VM that neither move with it, nor are the same as on `source`."""
        definition = definition_of(self._nodes, self._resource, self._node)
        needs = (
            () if definition is None or self._follows_unknown_agent else needs_of_guest(definition)
        )
        for path in (need.name for need in needs if (need.kind, need.probe) == ("data", "path")):
            target = self._run(f"readlink -m -- {quote(path)}").strip()
            if self._arrives_with_service(path, target) or target.startswith("/dev/rbd"):
                continue
            if target.startswith("/dev/"):
                query = IDS.format(quote(path))
                ours = self._run(query)
                theirs = self._nodes.run(query, source)
                is_shared = bool(ours) and ours == theirs
            else:
                kind = self._run(f"findmnt -no FSTYPE -T {quote(path)} | tail -n 1").strip()
                is_shared = kind in SHARED_FILE_SYSTEMS
            if not is_shared:
                yield path

    def _lacks_path(self, path: str) -> bool:
        """Return whether `path` is missing on the node, and no arriving resource brings it."""
        target = self._run(f"[ -e {quote(path)} ] || readlink -m -- {quote(path)}").strip()
        return bool(target) and not self._arrives_with_service(path, target)

    def _arrives_with_service(self, path: str, target: str) -> bool:
        """Return whether `path` or its link's `target` lies on DRBD, or on a mount that arrives."""
        prefixes = ("/dev/drbd", *(f"{mount}/" for mount in self._arriving_mounts))
        return f"{path}/".startswith(prefixes) or f"{target}/".startswith(prefixes)

    def _run(self, command: str) -> str:
        """Return the output of `command` on the service's new node."""
        return self._nodes.run(command, self._node)
