"""Whether a service can start where the scheduler puts it. The scheduler takes that for granted."""

from __future__ import annotations

import re
from collections.abc import Iterator
from shlex import quote
from xml.etree.ElementTree import Element, ParseError, fromstring

from quorate.programs.safe.aftermath import Harm
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import pairs, placement
from quorate.programs.safe.scheduler import Simulation
from quorate.survival.guest_needs import PORT, needs_of_guest

TOLD = ("drbd", "Filesystem", "symlink", "IPaddr", "IPaddr2", "VirtualDomain", "ping", "Dummy")
"""Agents of which the parameters tell all that they bring to a node."""
MOUNT_POINTS = {"directory", "link"}
NETWORKS = "virsh --quiet --readonly --connect qemu:///system net-list --name"


def unstartable(nodes: Members, result: Simulation) -> Iterator[Harm]:
    """Yield each service that is put on one new node, which lacks what it needs."""
    before = placement(nodes.status)
    for name, places in result.runs.items():
        is_new = name in before and len(places) == 1 and places[0] not in before[name]
        if is_new and name in result.layout.resources:
            arrival = Arrival(nodes, result, name, places[0])
            if lacks := ", and ".join(dict.fromkeys(arrival.lacks())):
                yield Harm("stops", name, f"{name} would not start: {lacks}")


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
        """A definition on storage that moves with the VM is read where it is now."""
        texts = (
            self._nodes.run(f"cat -- {quote(path)} 2>/dev/null || true", node)
            for node in (self._node, *self._nodes.online)
        )
        try:
            definition = fromstring(next(filter(None, texts), "").strip())
        except ParseError:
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

    def _lacks_path(self, path: str) -> bool:
        target = self._run(f"[ -e {quote(path)} ] || readlink -m -- {quote(path)}").strip()
        return bool(target) and not any(
            each.startswith(("/dev/drbd", *(f"{top}/" for top in self._brought)))
            for each in (f"{path}/", f"{target}/")
        )

    def _run(self, command: str) -> str:
        return self._nodes.run(command, self._node)
