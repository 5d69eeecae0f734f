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

TOLD = ("drbd", "Filesystem", "symlink", "IPaddr", "IPaddr2", "VirtualDomain", "ping", "Dummy")
"""Agents of which the parameters tell all that they bring to a node."""
MOUNT_POINTS = {"directory", "link"}
IDS = "udevadm info -q property -n {} | grep -E '^(DM_UUID|MD_UUID|ID_WWN|ID_SERIAL)=' | sort"
"""Equal on the nodes that share a disk or a logical volume."""
NETWORKS = "virsh --quiet --readonly --connect qemu:///system net-list --name"


def unstartable(nodes: Members, result: Simulation) -> Iterator[Harm]:
    """Yield each service that is put on one new node, which lacks what it needs or its data."""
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
        coming = [
            result.layout.resources.get(each, Element(""))
            for each, places in result.runs.items()
            if node in places and node not in before.get(each, ())
        ]
        own = (pairs(each, "instance_attributes/nvpair") for each in coming)
        self._brought = [of[key].rstrip("/") for of in own for key in of.keys() & MOUNT_POINTS]
        leaders = result.layout.leaders(name)
        self._is_untold = any(e.get("id") in leaders and e.get("type") not in TOLD for e in coming)

    def lacks(self) -> Iterator[str]:
        """Yield what the node lacks: the agent, or a VM's definition and what that names."""
        kind, provider, agent = map(self._resource.get, ("class", "provider", "type"))
        if kind == "ocf" and self._lacks_path(f"/usr/lib/ocf/resource.d/{provider}/{agent}"):
            yield f"{self._node} has no agent ocf:{provider}:{agent}"
        path = pairs(self._resource, "instance_attributes/nvpair").get("config", "")
        if agent == "VirtualDomain" and path.startswith("/") and not self._is_untold:
            if self._lacks_path(path):
                yield f"{self._node} has no file {path}"
            else:
                yield from self._of_definition(path)

    def _of_definition(self, path: str) -> Iterator[str]:
        if (definition := definition_of(self._nodes, self._resource, self._node)) is None:
            yield f"{path} on {self._node} is no definition of a VM"
            return
        for port in (one.name for one in needs_of_guest(definition) if one.noun == PORT):
            if self._run(f"ss -Hltn sport = :{port}").strip():
                yield f"the {PORT} {port} is in use on {self._node}"
        for _, noun, name, _, kind in (one for one in needs_of_guest(definition) if one.probe):
            if kind == "path":
                is_missing = self._lacks_path(name)
            elif kind == "network":
                is_missing = name not in map(str.strip, self._run(NETWORKS).splitlines())
            else:
                names = re.findall(
                    r"(?m)(?:^\d+:|altname) ([^\s:@\\]+)", self._run("ip -o link show")
                )
                is_missing = name not in names
            if is_missing:
                yield f"{self._node} has no {noun} {name}{' running' * (kind == 'network')}"

    def other_disks(self, source: str) -> Iterator[str]:
        """Yield the disks of a VM that neither move with it, nor are the same as on `source`."""
        definition = definition_of(self._nodes, self._resource, self._node)
        needs = () if definition is None or self._is_untold else needs_of_guest(definition)
        for path in (one.name for one in needs if (one.kind, one.probe) == ("data", "path")):
            target = self._run(f"readlink -m -- {quote(path)}").strip()
            if self._is_brought(path, target) or target.startswith("/dev/rbd"):
                continue
            if target.startswith("/dev/"):
                ours, theirs = (
                    self._nodes.run(IDS.format(quote(path)), n) for n in (self._node, source)
                )
                is_shared = bool(ours) and ours == theirs
            else:
                kind = self._run(f"findmnt -no FSTYPE -T {quote(path)} | tail -n 1").strip()
                is_shared = kind in SHARED_FILE_SYSTEMS
            if not is_shared:
                yield path

    def _lacks_path(self, path: str) -> bool:
        target = self._run(f"[ -e {quote(path)} ] || readlink -m -- {quote(path)}").strip()
        return bool(target) and not self._is_brought(path, target)

    def _is_brought(self, path: str, target: str) -> bool:
        return any(
            each.startswith(("/dev/drbd", *(f"{top}/" for top in self._brought)))
            for each in (f"{path}/", f"{target}/")
        )

    def _run(self, command: str) -> str:
        return self._nodes.run(command, self._node)
