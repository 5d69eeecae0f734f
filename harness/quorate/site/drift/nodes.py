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


def _versions(own: Running) -> dict[str, Value]:
    loaded = {"DRBD's module": own.drbd_version} if own.drbd_version else {}
    return {**own.packages, **loaded}


def other_versions(site: Site) -> Iterator[Drift]:
    """Yield each part of the stack that is older on one node than on another."""
    each = {node: _versions(own) for node, own in site.running.items()}
    for node, own in each.items():
        for name, value in own.items():
            known = {n: versions.parse(has[name].text) for n, has in each.items() if name in has}
            newest = max(known, key=known.__getitem__)
            if known[node] < known[newest]:
                text = (
                    f"{name} is {value.text} on {node}, and {each[newest][name].text} on {newest}"
                )
                at_boot = _refusal(site, name, node, newest)
                caveat = f"The versions differ: {text}"
                yield Drift(
                    value.place,
                    node,
                    text,
                    at_boot=at_boot,
                    caveat=caveat,
                    part=name,
                    state=f"{value.text} for {each[newest][name].text}",
                )


def _refusal(site: Site, package: str, node: str, newer: str) -> str:
    """Return why a node with an older package cannot join again, or ""."""
    ours, theirs = site.running[node], site.running[newer]
    features = [versions.parse(own.feature_set.text)[:2] for own in (ours, theirs)]
    if package == "pacemaker" and () < features[0] < features[1]:
        return f"It cannot join: Pacemaker on {newer} has a newer feature set"
    majors = [versions.parse(own.packages[package].text)[:1] for own in (ours, theirs)]
    if package == "corosync" and majors[0] != majors[1]:
        return f"It cannot join: {newer} has Corosync {majors[1][0]}"
    return ""


def stopped_daemons(site: Site) -> Iterator[Drift]:
    """Yield the daemons of the stack that do not run on a node."""
    for node, own in site.running.items():
        place = own.place("daemons")
        if own.is_stopped("corosync") or own.is_stopped("pacemakerd"):
            daemon = "Corosync" if own.is_stopped("corosync") else "Pacemaker"
            text = f"{daemon} does not run on {node}"
            names = {"DAEMON": "pacemaker", "SERVICE": None}
            yield Drift(
                place,
                node,
                text,
                names,
                caveat=f"{node} takes nothing over: {text}",
                fails="maybe",
                part=daemon,
            )
        elif sbd.is_used(site) and own.is_stopped("sbd"):
            text, names = f"SBD does not run on {node}", {"DAEMON": None, "SERVICE": "sbd"}
            yield Drift(
                place, node, text, names, caveat=f"{text}, so it would not reset itself", part="SBD"
            )


def sbd_disks(site: Site) -> Iterator[Drift]:
    """Yield the disks of SBD whose header a node cannot read."""
    for node, own in site.running.items():
        for disk, header in own.sbd_disks.items():
            if not header:
                text = f"{node} finds no header of SBD on {quotable(disk)}"
                is_lost = sbd.cannot_write(site, node)
                at_boot = f"SBD may not start, nor Pacemaker then: {text}" if is_lost else ""
                yield Drift(
                    header.place,
                    node,
                    text,
                    {"DISK": disk},
                    at_boot,
                    f"SBD lacks a disk: {text}",
                    part=quotable(disk),
                )


def sbd_timeouts(site: Site) -> Iterator[Drift]:
    """Yield the timeouts of SBD that contradict each other."""
    for node, own in site.running.items():
        headers = {disk: header for disk, header in own.sbd_disks.items() if header}
        for disk, header in headers.items():
            longest_s = max(one["watchdog"].number for one in headers.values())
            first = next(iter(headers.values()))
            wait, place = header["msgwait"].number, header["msgwait"].place
            names = {"DISK": disk, "WATCHDOG": str(longest_s), "MSGWAIT": str(2 * longest_s)}
            if wait <= longest_s:
                text = (
                    f"{quotable(disk)} has a msgwait of {wait} s, for a watchdog of {longest_s} s"
                )
                yield Drift(
                    place,
                    node,
                    text,
                    names,
                    caveat=f"It counts as fenced too early: {text}",
                    part=quotable(disk),
                    state="msgwait",
                )
            elif any(header[name].text != first[name].text for name in ("watchdog", "msgwait")):
                text = f"{quotable(disk)} has other timeouts than {quotable(next(iter(headers)))}"
                yield Drift(
                    place,
                    node,
                    text,
                    names,
                    f"SBD takes the timeouts of one disk: {text}",
                    part=quotable(disk),
                    state="unequal",
                )
    yield from _sbd_files(site) if sbd.is_used(site) and fencing.is_on(site) else ()


def _sbd_files(site: Site) -> Iterator[Drift]:
    """Without a disk, each node has the timeout of its own file."""
    files = {node: sbd.settings_on(site, node) for node in site.running}
    timeouts = {
        n: own["SBD_WATCHDOG_TIMEOUT"] for n, own in files.items() if own and not own["SBD_DEVICE"]
    }
    for node, other in permutations(timeouts, 2):
        if (own_s := timeouts[node].seconds(5)) > (other_s := timeouts[other].seconds(5)):
            text = f"the watchdog takes {own_s:g} s on {node}, and {other_s:g} s on {other}"
            at_boot = f"The timeouts differ: {text}"
            yield Drift(timeouts[node].place, node, text, {"DISK": None}, at_boot, part=other)


def full_disks(site: Site) -> Iterator[Drift]:
    """Yield the file systems without space in which the stack keeps its state."""
    for node, own in site.running.items():
        lines = own.lines("df", r".*\s(-?\d+) +(\d+)% +(/.*)")
        for place, line in {line[3]: (place, line) for place, line in lines}.values():
            if int(line[1]) < SPARE_KIB and int(line[2]) >= FULL_PERCENT:
                text = f"{quotable(line[3])} is full on {node}"
                yield Drift(
                    place,
                    node,
                    text,
                    {"FOLDER": line[3]},
                    caveat=f"Starts may fail: {text}",
                    fails="maybe",
                    part=quotable(line[3]),
                    value=int(line[2]),
                )
