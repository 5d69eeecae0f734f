"""The interfaces that resources need, and that the next boot of a node does not make again.

An interface comes back if a file makes it, and gives it each port that leads out of the node now.
The same holds for a port that is a bond or a VLAN.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from ipaddress import ip_address, ip_network
from typing import NamedTuple

from quorate.site.drift.drift import Drift
from quorate.site.once import once
from quorate.site.pacemaker import locations
from quorate.site.read.cib import Resource
from quorate.site.read.network import networkd, profiles, programs
from quorate.site.read.network.facts import OF_GUESTS, VIRTUAL, Facts, Flaw, Step
from quorate.site.read.running import Running
from quorate.site.site import Site
from quorate.site.takeover import start_requirements

READERS = (
    programs.ifupdown,
    programs.netplan,
    networkd.steps,
    profiles.steps,
    profiles.wicked,
    programs.open_vswitch,
    programs.libvirt,
)
MANAGERS = {
    "networking": "ifupdown",
    "network": "network.service",
    **{unit: unit for unit in ("systemd-networkd", "NetworkManager", "wicked")},
}
"""The programs that set a network up, by their units."""
SILENT = {"script": "the search for scripts", "ovs": "ovs-vsctl", "ifupdown": "ifquery"}


class NextBoot:
    """The network of one node after its next boot."""

    def __init__(self, facts: Facts, made_by_cluster: set[str]) -> None:
        self.facts, self._made_by_cluster = facts, made_by_cluster
        self._steps: dict[str, list[Step]] = {}
        for read_steps in READERS:
            for step in read_steps(facts):
                with_real_port = step._replace(port=facts.real(step.port))
                self._steps.setdefault(step.device, []).append(with_real_port)

    def flaw(self, name: str, masters: tuple[str, ...] = ()) -> Flaw | None:
        """Return why the next boot would not set up the interface `name` as it is now, or None.

        `masters` are the interfaces above it, which are being examined already.
        """
        if name in (*masters, *self._made_by_cluster) or self.facts.kind(name) == "card":
            return None
        steps = self._steps.get(name, [])
        making = [step for step in steps if not step.port]
        flaw = _flaw_of_alternatives(making) if making else self._why_not_made(name)
        if not flaw:
            adding_ports = [step for step in steps if step.port]
            flaw = _surest(self._flaws_of_ports(name, adding_ports, masters))
        return self._with_doubts(name, flaw) if flaw and flaw.is_sure else flaw

    def _why_not_made(self, name: str) -> Flaw:
        """Return why no program makes the interface `name` at the next boot."""
        facts = self.facts
        if any("refused" in answer for answer in facts.of("ifupdown").values()):
            text = "ifupdown refuses its files, and `ifquery --list` says why"
            return Flaw(text, is_sure=facts.starts("networking"))
        active = [program for unit, program in MANAGERS.items() if facts.starts(unit)]
        if facts.of("netplan"):
            active.append("netplan")
        # Docker and LXD make bridges without a port, from their databases.
        if active and self._uplinks(name):
            return Flaw(f"no file that {' or '.join(active)} reads at a boot makes {name}")
        return Flaw(f"no known program makes {name}", is_sure=False)

    def _flaws_of_ports(
        self, name: str, steps: list[Step], masters: tuple[str, ...]
    ) -> Iterator[Flaw]:
        """Yield why a port of the interface `name` does not come back. `steps` add its ports."""
        written = [*dict.fromkeys(step.port for step in steps if not OF_GUESTS.match(step.port))]
        gone = [port for port in written if port not in self.facts.links]
        verb = "do" if len(gone) > 1 else "does"
        gets_gone = f"{name} gets {' and '.join(gone)}, which {verb} not exist"
        needed = self._uplinks(name) or [port for port in written if self._leads_out(port)]
        if gone and gone == written and not needed:
            yield Flaw(gets_gone)
        for port in needed:
            adding = [step for step in steps if step.port == port]
            if not adding:
                yield Flaw(
                    f"{gets_gone}, and not {port}" if gone else f"{name} does not get {port}"
                )
            elif flaw := _flaw_of_alternatives(adding) or self.flaw(port, (*masters, name)):
                yield flaw

    def _uplinks(self, name: str) -> list[str]:
        """Return the ports that the interface `name` has now, without those of VMs."""
        links = self.facts.links
        if self.facts.kind(name) == "vlan":
            parent = links[name].parent
            return [parent] if parent in links else []
        ports = dict.fromkeys(link.name for link in links.values() if link.master == name)
        return [
            port for port in ports if self._leads_out(port) and port not in self._made_by_cluster
        ]

    def _leads_out(self, name: str) -> bool:
        """Return whether the interface `name` may lead out of the node, as a bridge's uplink.

        That is so for a card, a virtual interface, and an interface with ports.
        """
        is_master = any(link.master == name for link in self.facts.links.values())
        return self.facts.kind(name) in ("card", *VIRTUAL) or is_master

    def _with_doubts(self, name: str, flaw: Flaw) -> Flaw:
        """Return `flaw` as unsure if a script, or what was not read, may make the interface."""
        scripts = [file for file, named in self.facts.of("script").items() if name in named]
        if scripts:
            return Flaw(f"{scripts[0]} may make {name}; otherwise {flaw.text}", is_sure=False)
        return flaw._replace(is_sure=not self.facts.of("unread"))


class _NeededInterface(NamedTuple):
    """An interface that a resource needs on a node, and why a boot may not bring it back."""

    resource: Resource
    node: str
    name: str
    flaw: Flaw


def _flaw_of_alternatives(steps: list[Step]) -> Flaw | None:
    """Return the least sure flaw of `steps`, or None: one step that works is enough."""
    flaws = [step.flaw for step in steps if step.flaw]
    return min(flaws, key=lambda flaw: flaw.is_sure) if len(flaws) == len(steps) else None


def _surest(flaws: Iterable[Flaw]) -> Flaw | None:
    """Return the first of `flaws` that is sure, else the first of all; None without any."""
    return max(flaws, key=lambda flaw: flaw.is_sure, default=None)


def _virtual_interfaces_of(site: Site, resource: Resource, node: str) -> Iterator[str]:
    """Yield the interfaces that `resource` uses on `node`, and that a program has made.

    One that is missing now has its own rule.
    """
    running, facts = site.running[node], start_requirements.networks_of(site)[node]
    for want in start_requirements.of(site, resource, node):
        if want.kind == "address":
            name = _interface_to(running, want.name)
        elif want.kind == "interface":
            name = facts.real(want.name)
        else:
            continue
        is_made = want.noun == "bridge" or facts.kind(name) in VIRTUAL or name in facts.of("ovs")
        if name in running.interfaces and is_made:
            yield name


def _interface_to(running: Running, address: str) -> str:
    """Return the interface whose network has `address`, or ""."""
    for _, route in running.lines("routes", r"([\d.]+/\d+) dev (\S+)"):
        with suppress(ValueError):
            if ip_address(address) in ip_network(route[1]):
                return route[2]
    return ""


@once
def _flawed_interfaces(site: Site) -> list[_NeededInterface]:
    """Return the interfaces that a resource needs on a node, and that a boot may not make."""
    flawed: list[_NeededInterface] = []
    for node, running in site.running.items():
        if "network" not in running.outputs:
            continue
        facts = start_requirements.networks_of(site)[node]
        boot = NextBoot(facts, start_requirements.made_interfaces(site))
        for resource in site.resources:
            for name in dict.fromkeys(_virtual_interfaces_of(site, resource, node)):
                flaw = boot.flaw(name)
                # A node in standby counts too: it is often about to be rebooted.
                if flaw and locations.is_allowed(site, resource, node):
                    flawed.append(_NeededInterface(resource, node, name, flaw))
    return flawed


def lost(site: Site) -> Iterator[Drift]:
    """Yield the interfaces that are known not to come back after a boot."""
    flaws = {(node, name): flaw for _, node, name, flaw in _flawed_interfaces(site)}
    for (node, name), flaw in flaws.items():
        if flaw.is_sure:
            names = {"COMMAND": None, "LINE": None, "DEVICE": None if flaw.fix else name}
            yield Drift(
                site.running[node].interfaces[name].place,
                node,
                f"{name} on {node}: {flaw.text}",
                {**names, **flaw.fix},
                f"What needs {name} fails there: {flaw.text}",
                part=name,
            )


def unseen(site: Site) -> Iterator[Drift]:
    """Yield the interfaces of which it is not known whether they come back after a boot."""
    for resource, node, name, flaw in _flawed_interfaces(site):
        if not flaw.is_sure:
            unread = start_requirements.networks_of(site)[node].of("unread")
            silent = "".join(f"; {SILENT.get(probe, probe)} gave no answer" for probe in unread)
            text = f"whether {resource.id} finds {name} on {node} after a boot: {flaw.text}"
            yield Drift(resource.place, node, text + silent, owner=resource.id, part=name)
