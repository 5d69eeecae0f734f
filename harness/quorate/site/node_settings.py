"""The settings of a node's own system that keep its cluster alive: systemd's and the kernel's.

What a node runs with counts. If that was not collected, its files say what it will boot with.
"""

import re
from collections.abc import Iterator
from math import ceil
from pathlib import PurePosixPath
from typing import NamedTuple

from quorate.site.drbd.replication import hosts_by_node
from quorate.site.once import once
from quorate.site.read.cib import Value, Values
from quorate.site.read.source import Place, Source
from quorate.site.site import Site

START_DELAY = """[Service]
ExecStartPre=/bin/sh -c 'until [ $(cut -d. -f1 /proc/uptime) -ge {delay_s} ]; do sleep 1; done'
TimeoutStartSec={timeout_s}
"""
"""A node joins only when the others have missed it. Else it hears of its own fencing, and stops
Pacemaker for good (docs/findings.md). A node that boots slowly does not wait."""
USUAL_SLICE_MS = 100


class Setting(NamedTuple):
    """Where a node has a setting."""

    rule: str
    """The rule that asks for it."""
    files: str
    """A pattern for the paths of the files that set it."""
    line: str
    """A pattern for its line there, with the value as a group."""
    is_for_drbd: bool = False
    """Whether it matters only on the nodes that have a replica."""


SETTINGS = {
    "start delay": Setting(
        "fenced-node-returns-early",
        r"corosync\.service\.d/",
        r"ExecStartPre=.*?(?:/proc/uptime\) -ge|\bsleep) +(\d+)\b",
    ),
    "OOMScoreAdjust": Setting(
        "corosync-killable", r"corosync\.service\.d/", r"OOMScoreAdjust *= *(-?\d+)"
    ),
    "CPUWeight": Setting("cpu-weight-missing", r"pacemaker\.service\.d/", r"CPUWeight *= *(\d+)"),
    "min_ttl_ms": Setting(
        "node-hangs-without-memory", r"tmpfiles\.d/", r"w\S* +\S+/min_ttl_ms(?: +\S+){4} +(\d+)"
    ),
    "sched_rr_timeslice_ms": Setting(
        "corosync-holds-cpu", r"sysctl\.", r"-?kernel[./]sched_rr_timeslice_ms *= *(\d+)"
    ),
    "tcp_mtu_probing": Setting(
        "large-packets-lost",
        r"sysctl\.",
        r"-?net[./]ipv4[./]tcp_mtu_probing *= *(\d+)",
        is_for_drbd=True,
    ),
}


def units(site: Site, *names: str) -> Iterator[tuple[str, Values]]:
    """Yield the name and properties of the systemd services `names`, once for each node."""
    for source in site.files.of("units"):
        blocks: list[list[Value]] = [[]]
        for place, line in source.matches(r"(\w+)=(.*)|$"):
            if line[0]:
                blocks[-1].append(Value(line[1], line[2], place))
            else:
                blocks.append([])
        for unit in (Values(Place(source.name), block) for block in blocks):
            if (name := unit["Id"].text.removesuffix(".service")) in names:
                yield name, unit


@once
def by_node(site: Site) -> dict[str, dict[str, Value]]:
    """Return the known value of each setting by node. "" stands for all nodes."""
    values: dict[str, dict[str, Value]] = {name: {} for name in SETTINGS}
    for value in (*_default_start_delays(site), *_values_in_files(site), *_running_values(site)):
        node = site.owner_of(value.place.file)
        if node not in _unconcerned_nodes(site, value.name):
            values[value.name][node] = value
    return values


def _unconcerned_nodes(site: Site, name: str) -> set[str]:
    """Return the nodes on which the setting `name` does not matter, such as an arbitrator."""
    if not (SETTINGS[name].is_for_drbd and site.drbds):
        return set()
    hosts = {node for drbd in site.drbds for node in hosts_by_node(site, drbd) or site.nodes}
    return {*site.nodes} - hosts


def _default_start_delays(site: Site) -> Iterator[Value]:
    """Yield a start delay of 0 for each node whose drop-ins of Corosync were collected.

    `collect` asks for the paths of the drop-ins, and fetches them.
    """
    for _, unit in units(site, "corosync"):
        if "DropInPaths" in unit:
            yield Value("start delay", "0", unit["DropInPaths"].place)


def _values_in_files(site: Site) -> Iterator[Value]:
    """Yield each value that a file gives to a setting. The one that counts comes last.

    The last file by name counts, but of tmpfiles the first.
    """
    sources = sorted(site.files.of("setting"), key=lambda source: PurePosixPath(source.name).name)
    for name, setting in SETTINGS.items():
        in_order = sources[::-1] if name == "min_ttl_ms" else sources
        for source in in_order:
            if re.search(setting.files, source.name):
                for place, line in source.matches(setting.line):
                    yield Value(name, line[1], place)


def _running_values(site: Site) -> Iterator[Value]:
    """Yield the values that the nodes run with, from `systemctl show` and from the kernel."""
    for unit, name in (("corosync", "OOMScoreAdjust"), ("pacemaker", "CPUWeight")):
        yield from filter(None, (properties[name] for _, properties in units(site, unit)))
    for source in site.files.of("kernel"):
        name = PurePosixPath(source.name).name
        yield from (Value(name, line[0], place) for place, line in source.matches(r"\d{1,9}$"))


def unknown(site: Site) -> dict[str, list[str]]:
    """Return the nodes whose value of a setting is unknown, by the rule that checks the setting."""
    lacking = {}
    for name, known in by_node(site).items():
        unconcerned = _unconcerned_nodes(site, name)
        nodes = [node for node in site.nodes if node not in known and node not in unconcerned]
        if nodes and "" not in known:
            lacking[SETTINGS[name].rule] = nodes
    return lacking


def settings_of(site: Site) -> dict[str, int]:
    """Return the value of the worst node for each setting. An unknown one has the default."""
    worst, lacking = {}, unknown(site)
    for name, known in by_node(site).items():
        default = USUAL_SLICE_MS if name == "sched_rr_timeslice_ms" else 0
        numbers = [value.number for value in known.values()]
        if SETTINGS[name].rule in lacking or not numbers:
            numbers.append(default)
        is_higher_worse = name in ("sched_rr_timeslice_ms", "OOMScoreAdjust")
        worst[name] = max(numbers) if is_higher_worse else min(numbers)
    return worst


def is_setting(site: Site, name: str) -> bool:
    """Return whether the file `name` has only a setting of a node's system, such as a drop-in."""
    return any(source.name == name for source in site.files.of("setting", "kernel"))


def membership_s(site: Site) -> float:
    """Return how long Corosync needs to drop a silent node."""
    return (site.corosync.token_ms + site.corosync.consensus_ms) / 1000


def start_delay_s(dropped_after_s: float) -> int:
    """Return the start delay for a cluster that drops a silent node after `dropped_after_s`."""
    return ceil(dropped_after_s) + 2


def drop_in(delay_s: int) -> str:
    """Return the drop-in of Corosync that waits until `delay_s` after the boot."""
    return START_DELAY.format(delay_s=delay_s, timeout_s=delay_s + 90)


def file_on(site: Site, node: str, path: str) -> Source | None:
    """Return the copy of the drop-in or handler `path` on `node`, or else one for all nodes.

    A file of another kind is returned only if it is empty.
    """
    depth = 2 if path.endswith(".conf") else 1  # a drop-in is known with its folder
    ending = "/".join(PurePosixPath(path).parts[-depth:])
    skipped = (name for names in site.files.skipped.values() for name in names)
    empty = (Source(name, "", "") for name in skipped if name not in site.files.digests)
    copies = (*site.files.of("setting", "wrapper"), *empty)
    by_owner = {
        site.owner_of(copy.name): copy for copy in copies if f"/{copy.name}".endswith(f"/{ending}")
    }
    return by_owner.get(node) or by_owner.get("")
