"""The interfaces that resources need, and that the next boot of a node does not make again.

An interface comes back if a file makes it, and gives it each port that leads out of the node now.
The same holds for a port that is a bond or a VLAN.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from ipaddress import ip_address, ip_network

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
    """The network of one node. The cluster makes the interfaces in `given` itself."""

    def __init__(self, facts: Facts, given: set[str]) -> None:
        self.facts, self._given = facts, given
        self._steps: dict[str, list[Step]] = {}
        for step in (step for read in READERS for step in read(facts)):
            own = step._replace(port=facts.real(step.port))
            self._steps.setdefault(step.device, []).append(own)

    def flaw(self, name: str, above: tuple[str, ...] = ()) -> Flaw | None:
        """Return why an interface does not come back as it is."""
        if name in (*above, *self._given) or self.facts.kind(name) == "card":
            return None
        steps = self._steps.get(name, [])
        made = [step for step in steps if not step.port]
        flaw = _best(made) if made else self._unmade(name)
        flaw = flaw or _worst(self._of_ports(name, [step for step in steps if step.port], above))
        return self._doubted(name, flaw) if flaw and flaw.is_sure else flaw

    def _unmade(self, name: str) -> Flaw:
        facts = self.facts
        if any("refused" in own for own in facts.of("ifupdown").values()):
            text = "ifupdown refuses its files, and `ifquery --list` says why"
            return Flaw(text, is_sure=facts.starts("networking"))
        active = [program for unit, program in MANAGERS.items() if facts.starts(unit)]
        active += ["netplan"] * bool(facts.of("netplan"))
        # Docker and LXD make bridges without a port, from their databases.
        if active and self._uplinks(name):
            return Flaw(f"no file that {' or '.join(active)} reads at a boot makes {name}")
        return Flaw(f"no known program makes {name}", is_sure=False)

    def _of_ports(self, name: str, steps: list[Step], above: tuple[str, ...]) -> Iterator[Flaw]:
        named = [*dict.fromkeys(step.port for step in steps if not OF_GUESTS.match(step.port))]
        gone = [port for port in named if port not in self.facts.links]
        why = f"{name} gets {' and '.join(gone)}, which {'do' if gone[1:] else 'does'} not exist"
        ports = self._uplinks(name) or [port for port in named if self._leads_out(port)]
        if gone and gone == named and not ports:
            yield Flaw(why)
        for port in ports:
            if own := [step for step in steps if step.port == port]:
                yield from filter(None, [_best(own) or self.flaw(port, (*above, name))])
            else:
                yield Flaw(f"{why}, and not {port}" if gone else f"{name} does not get {port}")

    def _uplinks(self, name: str) -> list[str]:
        """Return the ports that an interface has now, but not those of VMs and containers."""
        links = self.facts.links
        if self.facts.kind(name) == "vlan":
            return [links[name].parent] * (links[name].parent in links)
        ports = dict.fromkeys(one.name for one in links.values() if one.master == name)
        return [port for port in ports if self._leads_out(port) and port not in self._given]

    def _leads_out(self, name: str) -> bool:
        is_master = any(one.master == name for one in self.facts.links.values())
        return self.facts.kind(name) in ("card", *VIRTUAL) or is_master

    def _doubted(self, name: str, flaw: Flaw) -> Flaw:
        """What was not read may do what the files do not."""
        if scripts := [file for file, own in self.facts.of("script").items() if name in own]:
            return Flaw(f"{scripts[0]} may make {name}; otherwise {flaw.text}", is_sure=False)
        return flaw._replace(is_sure=not self.facts.of("unread"))


def _best(steps: list[Step]) -> Flaw | None:
    """One step that works is enough."""
    flaws = [step.flaw for step in steps if step.flaw]
    return min(flaws, key=lambda flaw: flaw.is_sure) if len(flaws) == len(steps) else None


def _worst(flaws: Iterable[Flaw]) -> Flaw | None:
    return max(flaws, key=lambda flaw: flaw.is_sure, default=None)


def _needed(site: Site, resource: Resource, node: str) -> Iterator[str]:
    """Yield what a resource uses and a program has made. What is missing now has its own rule."""
    own, facts = site.running[node], start_requirements.networks_of(site)[node]
    for want in start_requirements.of(site, resource, node):
        name = _routed(own, want.name) if want.kind == "address" else facts.real(want.name)
        is_made = want.noun == "bridge" or facts.kind(name) in VIRTUAL or name in facts.of("ovs")
        if want.kind in ("interface", "address") and name in own.interfaces and is_made:
            yield name


def _routed(own: Running, address: str) -> str:
    for _, line in own.lines("routes", r"([\d.]+/\d+) dev (\S+)"):
        with suppress(ValueError):
            if ip_address(address) in ip_network(line[1]):
                return line[2]
    return ""


@once
def _flaws(site: Site) -> list[tuple[Resource, str, str, Flaw]]:
    found: list[tuple[Resource, str, str, Flaw]] = []
    for node in (node for node, own in site.running.items() if "network" in own.outputs):
        boot = NextBoot(
            start_requirements.networks_of(site)[node], start_requirements.made_interfaces(site)
        )
        for resource in site.resources:
            flaws = {name: boot.flaw(name) for name in _needed(site, resource, node)}
            # A node in standby counts too: it is often about to be rebooted.
            if any(flaws.values()) and locations.is_allowed(site, resource, node):
                found += [(resource, node, name, flaw) for name, flaw in flaws.items() if flaw]
    return found


def lost(site: Site) -> Iterator[Drift]:
    """Yield the interfaces that are known not to come back."""
    for (node, name), flaw in {(n, name): flaw for _, n, name, flaw in _flaws(site)}.items():
        if flaw.is_sure:
            names = dict.fromkeys(("COMMAND", "LINE")) | {"DEVICE": None if flaw.fix else name}
            yield Drift(
                site.running[node].interfaces[name].place,
                node,
                f"{name} on {node}: {flaw.text}",
                {**names, **flaw.fix},
                f"What needs {name} fails there: {flaw.text}",
                part=name,
            )


def unseen(site: Site) -> Iterator[Drift]:
    """Yield the interfaces of which it is not known whether they come back."""
    for resource, node, name, flaw in _flaws(site):
        if not flaw.is_sure:
            unread = start_requirements.networks_of(site)[node].of("unread")
            silent = "".join(f"; {SILENT.get(one, one)} gave no answer" for one in unread)
            text = f"whether {resource.id} finds {name} on {node} after a boot: {flaw.text}"
            yield Drift(resource.place, node, text + silent, owner=resource.id, part=name)
