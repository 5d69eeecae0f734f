"""The systems of the nodes: their versions, their daemons, SBD's disks and their free space."""

from collections.abc import Iterator
from itertools import permutations

from quorate.site import versions
from quorate.site.drift.drift import Drift
from quorate.site.fencing import levels as fencing
from quorate.site.names import quotable
from quorate.site.pacemaker import sbd
from quorate.site.read.cib import Value
from quorate.site.read.running import Running
from quorate.site.site import Site

SPARE_KIB, FULL_PERCENT = 64 * 1024, 95
"""A file system is full if it has less space than this, and is used to this degree."""


def _versions_by_part(running: Running) -> dict[str, Value]:
    """Return the versions of a node's packages, and of its loaded DRBD module, by name."""
    loaded = {"DRBD's module": running.drbd_version} if running.drbd_version else {}
    return {**running.packages, **loaded}


def other_versions(site: Site) -> Iterator[Drift]:
    """Yield each part of the stack that is older on one node than on another."""
    by_node = {node: _versions_by_part(running) for node, running in site.running.items()}
    for node, installed in by_node.items():
        for part, version in installed.items():
            numbers = {
                other: versions.parse(parts[part].text)
                for other, parts in by_node.items()
                if part in parts
            }
            newest = max(numbers, key=numbers.__getitem__)
            if numbers[node] < numbers[newest]:
                newest_version = by_node[newest][part].text
                text = f"{part} is {version.text} on {node}, and {newest_version} on {newest}"
                yield Drift(
                    version.place,
                    node,
                    text,
                    at_boot=_why_it_cannot_join(site, part, node, newest),
                    caveat=f"The versions differ: {text}",
                    part=part,
                    state=f"{version.text} for {newest_version}",
                )


def _why_it_cannot_join(site: Site, package: str, node: str, newer_node: str) -> str:
    """Return why `node`, with its older `package`, cannot join `newer_node` again; or ""."""
    both = site.running[node], site.running[newer_node]
    older_set, newer_set = (versions.parse(running.feature_set.text)[:2] for running in both)
    if package == "pacemaker" and older_set and older_set < newer_set:
        return f"It cannot join: Pacemaker on {newer_node} has a newer feature set"
    older, newer = (versions.parse(running.packages[package].text)[:1] for running in both)
    if package == "corosync" and older != newer:
        return f"It cannot join: {newer_node} has Corosync {newer[0]}"
    return ""


def stopped_daemons(site: Site) -> Iterator[Drift]:
    """Yield the daemons of the stack that do not run on a node."""
    for node, running in site.running.items():
        place = running.place("daemons")
        if running.is_stopped("corosync") or running.is_stopped("pacemakerd"):
            daemon = "Corosync" if running.is_stopped("corosync") else "Pacemaker"
            text = f"{daemon} does not run on {node}"
            names = {"DAEMON": "pacemaker", "SERVICE": None}
            caveat = f"{node} takes nothing over: {text}"
            yield Drift(place, node, text, names, caveat=caveat, fails="maybe", part=daemon)
        elif sbd.is_used(site) and running.is_stopped("sbd"):
            text = f"SBD does not run on {node}"
            names = {"DAEMON": None, "SERVICE": "sbd"}
            caveat = f"{text}, so it would not reset itself"
            yield Drift(place, node, text, names, caveat=caveat, part="SBD")


def sbd_disks(site: Site) -> Iterator[Drift]:
    """Yield the disks of SBD whose header a node cannot read."""
    for node, running in site.running.items():
        for disk, header in running.sbd_disks.items():
            if header:
                continue
            text = f"{node} finds no header of SBD on {quotable(disk)}"
            has_too_few = sbd.cannot_write(site, node)
            at_boot = f"SBD may not start, nor Pacemaker then: {text}" if has_too_few else ""
            caveat = f"SBD lacks a disk: {text}"
            names = {"DISK": disk}
            yield Drift(header.place, node, text, names, at_boot, caveat, part=quotable(disk))


def sbd_timeouts(site: Site) -> Iterator[Drift]:
    """Yield a drift for each contradiction between SBD's timeouts, on a node or among nodes."""
    for node, running in site.running.items():
        yield from _timeouts_of_disks(node, running)
    if sbd.is_used(site) and fencing.is_on(site):
        yield from _timeouts_without_disks(site)


def _timeouts_of_disks(node: str, running: Running) -> Iterator[Drift]:
    """Yield the disks of SBD whose msgwait is too short, or whose timeouts are not the first's."""
    headers = {disk: header for disk, header in running.sbd_disks.items() if header}
    if not headers:
        return
    watchdog_s = max(header["watchdog"].number for header in headers.values())
    first_disk, first_header = next(iter(headers.items()))
    for disk, header in headers.items():
        msgwait_s, place = header["msgwait"].number, header["msgwait"].place
        names = {"DISK": disk, "WATCHDOG": str(watchdog_s), "MSGWAIT": str(2 * watchdog_s)}
        part = quotable(disk)
        if msgwait_s <= watchdog_s:
            text = f"{part} has a msgwait of {msgwait_s} s, for a watchdog of {watchdog_s} s"
            caveat = f"It counts as fenced too early: {text}"
            yield Drift(place, node, text, names, caveat=caveat, part=part, state="msgwait")
        elif any(header[name].text != first_header[name].text for name in ("watchdog", "msgwait")):
            text = f"{part} has other timeouts than {quotable(first_disk)}"
            at_boot = f"SBD takes the timeouts of one disk: {text}"
            yield Drift(place, node, text, names, at_boot, part=part, state="unequal")


def _timeouts_without_disks(site: Site) -> Iterator[Drift]:
    """Yield the nodes whose file gives the watchdog more time than that of another node."""
    timeouts = {}
    for node in site.running:
        settings = sbd.settings_on(site, node)
        if settings and not settings["SBD_DEVICE"]:
            timeouts[node] = settings["SBD_WATCHDOG_TIMEOUT"]
    for node, other in permutations(timeouts, 2):
        node_s, other_s = timeouts[node].seconds(5), timeouts[other].seconds(5)
        if node_s > other_s:
            text = f"the watchdog takes {node_s:g} s on {node}, and {other_s:g} s on {other}"
            at_boot = f"The timeouts differ: {text}"
            yield Drift(timeouts[node].place, node, text, {"DISK": None}, at_boot, part=other)


def full_disks(site: Site) -> Iterator[Drift]:
    """Yield the file systems without space in which the stack keeps its state."""
    for node, running in site.running.items():
        lines = running.lines("df", r".*\s(?P<free>-?\d+) +(?P<used>\d+)% +(?P<folder>/.*)")
        by_folder = {line["folder"]: (place, line) for place, line in lines}
        for folder, (place, line) in by_folder.items():
            if int(line["free"]) < SPARE_KIB and int(line["used"]) >= FULL_PERCENT:
                text = f"{quotable(folder)} is full on {node}"
                yield Drift(
                    place,
                    node,
                    text,
                    {"FOLDER": folder},
                    caveat=f"Starts may fail: {text}",
                    fails="maybe",
                    part=quotable(folder),
                    value=int(line["used"]),
                )
