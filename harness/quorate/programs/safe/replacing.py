"""The checks before a new machine takes the place of a node."""

from __future__ import annotations

import re
from collections.abc import Iterator
from shlex import quote

from quorate.programs.safe.fences import sbd_setting
from quorate.programs.safe.members import Members
from quorate.programs.safe.sbd import PROCESSES
from quorate.programs.safe.shell import here
from quorate.survival.sbd_name import name_in_options


def is_disk(nodes: Members, path: str, node: str) -> bool:
    """Return whether a node has that block device."""
    return bool(nodes.run(f"blockdev --getsize64 {quote(path)} 2>/dev/null || true", node))


def signs_of_earlier_use(nodes: Members, disk: str) -> Iterator[str]:
    """Yield why this machine is not new: its CIB has resources, or `disk` is not empty."""
    cib = "/var/lib/pacemaker/cib/cib.xml"
    if nodes.run(f"grep -ls '<primitive' {cib} || true", here()):
        yield f"{cib} has resources, so this is not a new machine"
    signatures = f"wipefs --no-act --noheadings --output TYPE -- {quote(disk)}"
    if not is_disk(nodes, disk, here()):
        yield f"{disk} is no block device"
    elif kinds := nodes.run(signatures, here()).split():
        yield f"{disk} is not empty: it has {', '.join(dict.fromkeys(kinds))}"
    elif start := nodes.run(f"head -c 1M -- {quote(disk)} | tr -d '\\0' | head -c 8", here()):
        if start == "SBD_SBD_":  # wipefs does not know its header
            what = "it is a disk of SBD"
        else:
            what = "its first MiB has data of an unknown kind; make sure that it is the right disk"
        yield f"{disk} is not empty: {what}"


def new_volume_problems(nodes: Members, group: str, peers: list[str]) -> Iterator[str]:
    """Yield why this node's DRBD disks cannot be made anew in the volume `group`.

    `drbdadm create-md` gets only new logical volumes, and one of `peers` must know the size of
    each.
    """
    hosts = {nodes.run("uname -n", peer) for peer in peers}
    for node in nodes.online:
        has_disks = any(replica.has_disk for replica in nodes.replicas(node).values())
        if has_disks and nodes.run("uname -n", node) not in hosts:
            yield f"{node} has replicas too; name all other data nodes in PEERS"
    path = f"resource/host[@name='{here()}']/volume[disk]"
    volumes = {
        volume.findtext("disk", ""): volume.findtext("meta-disk", "internal")
        for peer in peers
        for volume in nodes.drbd_files(peer).iterfind(path)
    }
    if not volumes:
        yield f"no DRBD resource has a disk on {here()}; this step is for a data node with DRBD"
    for disk, metadata in volumes.items():
        if disk.rpartition("/")[0] != f"/dev/{group}":
            yield f"DRBD uses {disk}; this step makes only logical volumes in /dev/{group}"
        elif metadata != "internal":
            yield f"{disk} has external metadata; this step makes only internal metadata"
        elif not any(is_disk(nodes, disk, peer) for peer in peers):
            yield f"no peer has {disk}, so its size is unknown"


def daemon_problems(nodes: Members) -> Iterator[str]:
    """Yield what this machine lacks for SBD and the quorum device, if the peer uses them."""
    programs = ["corosync-qdevice"] if nodes.corosync_setting("quorum.device.model") else []
    if "sbd: inquisitor" in nodes.run(PROCESSES):
        programs.append("sbd")
        names = '. /etc/default/sbd; echo "$SBD_DEVICE;${SBD_WATCHDOG_DEV:-/dev/watchdog}"'
        for device in re.findall(r"[^;\s]+", nodes.run(names)):
            if nodes.run(f"[ -e {quote(device)} ] || echo no", here()):
                yield f"SBD needs {device}, which this machine lacks"
        for disk in re.findall(r"[^;\s]+", nodes.run('. /etc/default/sbd; echo "$SBD_DEVICE"')):
            header = f"head -c 512 -- {quote(disk)} 2>/dev/null | cksum"
            if is_disk(nodes, disk, here()) and nodes.run(header, here()) != nodes.run(header):
                yield f"{disk} is another disk here than SBD's on the peer; use /dev/disk/by-id"
    for program in programs:
        if not nodes.run(f"command -v {program} || true", here()):
            yield f"the cluster uses {program}; install that package"


def host_specific_settings(nodes: Members, peers: list[str]) -> Iterator[str]:
    """Yield each setting of `peers` that is bound to its host, and so cannot be copied here.

    The files may tell their host only by its name, which the step rewrites.
    """
    numbers = r"cat /etc/lvm/*.conf 2>/dev/null | grep -E '^[^#]*\bhost_id\s*=\s*[1-9]' || true"
    why = "this step cannot choose one for a new node"
    for peer in peers:
        if nodes.run(numbers, peer):
            yield f"LVM on {peer} has a host_id for sanlock; {why}"
    for peer in peers:
        name = name_in_options(sbd_setting(nodes, "SBD_OPTS", peer))
        if name not in ("", *nodes.ids):
            yield f"SBD on {peer} takes the name {name}; this step gives it only that of its node"
