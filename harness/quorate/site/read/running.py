"""What `quorate collect` saw on a running node: the outputs of collect_running.sh."""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import cached_property
from ipaddress import ip_address, ip_network
from typing import NamedTuple

from quorate.site.read.cib import Value, Values
from quorate.site.read.listeners import Sockets, parse_sockets
from quorate.site.read.source import Place, Source

NO_ANSWER = "no answer\n"
"""The output of a command that has failed."""
ENABLED = ("enabled", "generated", "static", "alias", "indirect")
"""States of a unit file with which a unit may start at boot."""


class Interface(NamedTuple):
    """A network interface."""

    place: Place
    is_up: bool
    has_carrier: bool
    master: str
    name: str
    parent: str
    """That of a VLAN."""
    address: str
    """That of its hardware, also as a port of a bond."""


class PathAnswer(NamedTuple):
    """Whether a node has a path."""

    state: str
    """`there`, `missing`, or `hidden` from the user who asked."""
    target: str
    """Where it leads after all symbolic links."""
    fstype: str = ""


class Running:
    """The collected outputs of one running node. What was not asked or not answered is empty."""

    def __init__(self, folder: str, outputs: dict[str, Source]) -> None:
        self.folder, self.host = folder, folder.rstrip("/").rpartition("/")[2]
        self.failed = [name for name, source in outputs.items() if source.text == NO_ANSWER]
        self.outputs = {name: source for name, source in outputs.items() if name not in self.failed}

    def place(self, name: str) -> Place:
        """Return the place of the first line of the output `name`."""
        return Place(f"{self.folder}running/{name}.out")

    def lines(self, name: str, pattern: str) -> Iterator[tuple[Place, re.Match[str]]]:
        """Yield the place and match of each line of the output `name` that matches `pattern`."""
        for number, line in enumerate(self._text(name).split("\n"), start=1):
            if match := re.match(pattern, line):
                yield self.place(name)._replace(line=number), match

    def _values(self, name: str, pattern: str) -> Values:
        """Return the settings in the output `name`. The groups of `pattern` are name and value."""
        values = (Value(line[1], line[2], place) for place, line in self.lines(name, pattern))
        return Values(self.place(name), values)

    def is_stopped(self, daemon: str) -> bool:
        """Return whether a daemon is known not to run. Linux keeps 15 letters of its name."""
        return "daemons" in self.outputs and not any(self.lines("daemons", f"{daemon[:15]}$"))

    @cached_property
    def corosync(self) -> Values:
        """The values that Corosync has loaded, by their keys."""
        return self._values("corosync-cmapctl", r"(\S+) \(\w+\) = ?(.*)")

    @property
    def node_id(self) -> str:
        """The node's id in Corosync, or ""."""
        position = self.corosync["nodelist.local_node_pos"].text
        return self.corosync[f"nodelist.node.{position}.nodeid"].text

    @cached_property
    def packages(self) -> Values:
        """The version of each package of the stack, without the distribution's additions."""
        return self._values("packages", r"(\S+) (?:\d+:)?(\d[\d.]*\d|\d)")

    @property
    def feature_set(self) -> Value:
        """The feature set of the installed Pacemaker."""
        return self._values("pacemakerd-features", r" *(Supporting) v([\d.]+)")["Supporting"]

    @property
    def drbd_version(self) -> Value:
        """The version of the loaded DRBD module."""
        return self._values("drbd-version", r"(version): ([\d.]+)")["version"]

    @cached_property
    def units(self) -> dict[str, Values]:
        """The properties of systemd's units, by each of their names."""
        blocks: list[list[Value]] = [[]]
        for place, line in self.lines("units", r"(\w+)=(.*)|$"):
            if line[0]:
                blocks[-1].append(Value(line[1], line[2], place))
            else:
                blocks.append([])
        units = (Values(self.place("units"), block) for block in blocks)
        return {name: unit for unit in units for name in unit["Names"].text.split()}

    @cached_property
    def interfaces(self) -> dict[str, Interface]:
        """The network interfaces, by each of their names."""
        by_name = dict[str, Interface]()
        for place, line in self.lines("links", r"(?:\d+: )?([^\s:@]+)(?:@(\S+))?: <([^>]*)>(.*)"):
            name, parent, flags, rest = line[1], line[2] or "", line[3].split(","), line[4]
            masters = re.findall(r" master (\S+)", rest)
            addresses = re.findall(r"(?:link/ether|permaddr) ([\da-f:]+)", rest)
            master = masters[0] if masters else ""
            address = addresses[-1] if addresses else ""
            interface = Interface(
                place, "UP" in flags, "LOWER_UP" in flags, master, name, parent, address
            )
            by_name |= dict.fromkeys((name, *re.findall(r" altname ([^\s\\]+)", rest)), interface)
        return by_name

    def is_on_link(self, address: str) -> bool:
        """Return whether the node has a route without a gateway to the IPv4 `address`."""
        with suppress(ValueError):
            routes = (line[0] for _, line in self.lines("routes", r"[\d.]+/\d+"))
            return any(ip_address(address) in ip_network(route) for route in routes)
        return False

    @cached_property
    def paths(self) -> dict[str, PathAnswer]:
        """For each path that `quorate collect` asked for, whether the node has it."""
        lines = self.lines("paths", r"(\w+)\t([^\t]+)\t?([^\t]*)\t?(.*)")
        return {line[2]: PathAnswer(line[1], line[3], line[4]) for _, line in lines}

    @cached_property
    def digests(self) -> dict[str, Value]:
        """Two checksums for each file, as `1,2`: of all of it, and without the host's name."""
        lines = self.lines("digests", r"content ([\d,]+) (.+)")
        return {line[2]: Value(line[2], line[1], place) for place, line in lines}

    @cached_property
    def sbd_disks(self) -> dict[str, Values]:
        """The timeouts in the header of each disk of SBD. A disk without a header has none."""
        disks: dict[str, Values] = {}
        for place, line in self.lines("sbd-dump", r"disk (.+)|Timeout \((\w+)\) *: (\d+)"):
            if line[1]:
                disks[line[1]] = Values(place)
            elif disks:
                last_disk = next(reversed(disks.values()))
                last_disk[line[2]] = Value(line[2], line[3], place)
        return disks

    def _text(self, name: str) -> str:
        """Return the text of the output `name`, or ""."""
        return self.outputs[name].text if name in self.outputs else ""

    @cached_property
    def sockets(self) -> Sockets:
        """The node's addresses, and what listens at them."""
        return parse_sockets(self._text("sockets"))

    @property
    def firewall(self) -> str:
        """The node's firewall rules, as the text that `firewall.py` reads."""
        return self._text("firewall")

    def route_to(self, address: str) -> str:
        """Return the node's most exact route to the IPv4 `address`, in any table; "" if none."""
        routes = []
        for _, line in self.lines("all-routes", r"(blackhole |unreachable |prohibit )?(\S+).*"):
            with suppress(ValueError):
                network = ip_network(line[2].replace("default", "0.0.0.0/0"))
                if ip_address(address) in network:
                    routes.append((network.prefixlen, "" if line[1] else line[0]))
        return max(routes, default=(0, ""))[1]

    def facts(self, resource: str, kind: str) -> list[tuple[Place, tuple[str, ...]]]:
        """Return the facts of `kind` on `resource` from collect_starts.sh, three words each."""
        return self._facts.get((resource, kind), [])

    @cached_property
    def _facts(self) -> dict[tuple[str, str], list[tuple[Place, tuple[str, ...]]]]:
        """The lines of collect_starts.sh, by resource and kind."""
        facts: dict[tuple[str, str], list[tuple[Place, tuple[str, ...]]]] = {}
        for place, line in self.lines("starts", r".+\t.+"):
            resource, kind, *words = f"{line[0]}\t\t\t".split("\t")
            facts.setdefault((resource, kind), []).append((place, (*words[:3],)))
        return facts

    def networks(self, state: str) -> set[str]:
        """Return the names of libvirt's networks with `state`: `active` or `autostart`."""
        return {line[1] for _, line in self.lines("virsh-net-list", rf"{state} (.*\S)")}


def snapshots(sources: Iterable[Source]) -> Iterator[Running]:
    """Yield a `Running` for each node's folder among the collected outputs `sources`."""
    folders: dict[str, dict[str, Source]] = {}
    for source in sources:
        folder, _, name = source.name.rpartition("running/")
        folders.setdefault(folder, {})[name.removesuffix(".out")] = source
    yield from (Running(folder, outputs) for folder, outputs in folders.items())
