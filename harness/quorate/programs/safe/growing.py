"""The check before a VM's disk grows."""

from __future__ import annotations

import re
from collections.abc import Iterator
from shlex import quote

from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import parse_xml
from quorate.programs.safe.shell import here


def vm_disk_problems(nodes: Members, device: str, vm: str, target: str) -> Iterator[str]:
    """Yield why the disk `target` of `vm` is not simply the DRBD `device`, in raw format.

    `virsh blockresize` would shrink any other disk.
    """
    definition = parse_xml(nodes.run(f"virsh dumpxml --domain {quote(vm)}"), "virsh")
    disks = {
        element.get("dev"): disk
        for disk in definition.iter("disk")
        for element in disk.iter("target")
    }
    if definition.get("id", "-1") == "-1":
        yield f"{vm} does not run on this node"
    elif (disk := disks.get(target)) is None:
        yield f"{vm} has no disk {target}; choose one of {', '.join(map(str, disks))}"
    else:
        path = "".join(
            element.get("dev", element.get("file", "")) for element in disk.iterfind("source")
        )
        if not path or nodes.run(f"readlink -m -- {quote(path)}").strip() != device:
            yield (
                f"{target} of {vm} is {path or 'no local disk'}, not {device}; this step grows "
                "neither an image file nor a logical volume on top of DRBD"
            )
        elif disk.find("driver[@type='raw']") is None:
            yield f"{target} of {vm} is not raw; this step grows no qcow2 image"
        elif disk.find("source/slices") is not None:
            yield f"{target} of {vm} has a fixed size since its migration; restart the VM first"


def may_grow(nodes: Members, words: list[str], peers: list[str]) -> Iterator[str]:
    """Yield why a VM's disk cannot grow. `words` are the resource, VM, disk and added size.

    The VM's disk must be the only volume of the resource, and each replica must have room.
    """
    name, vm, target, more = words
    replica = nodes.replicas(here()).get(name)
    if not replica or not replica.is_primary:
        yield f"DRBD {name} is not Primary on this node"
        return
    if len(volumes := replica.of("device")) > 1:
        yield f"DRBD {name} has {len(volumes)} volumes; this step grows a resource with one"
        return
    yield from vm_disk_problems(nodes, f"/dev/drbd{volumes[0]['minor']}", vm, target)
    wanted = len(replica.peers() - replica.peers("peer-client", "yes"))
    hosts = {nodes.run("uname -n", peer).strip() for peer in peers} - {here()}
    if not wanted == len(hosts) == len(peers):
        yield f"DRBD {name} has a disk on {wanted} other nodes; name each once in PEERS"
        return
    trial = f'lvextend --test -L {quote("+" + more)} "$(drbdadm sh-ll-dev {quote(name)})"'
    for node in (here(), *peers):
        if error := nodes.run(f"said=$({trial} 2>&1) || echo $said", node).strip():
            error = re.sub(r"TEST MODE: .*?activated\. ?", "", error)
            yield f"{node}: LVM cannot grow the disk of DRBD {name}: {error}"
