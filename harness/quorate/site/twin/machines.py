"""The machines of a twin, as keys of a plan: the site's topology on the lab's networks."""

import re
from collections.abc import Sequence
from functools import reduce
from itertools import count
from typing import Any

import psutil

from quorate.plan.elements import Role
from quorate.plan.load import MOST_MEMORY, load, merge, profile_file
from quorate.plan.plan import OVERHEAD_MIB, Plan
from quorate.plan.strict_yaml import content
from quorate.plan.topology import Topology
from quorate.site import replication, sbd, versions
from quorate.site.settings import timed_like
from quorate.site.site import Site
from quorate.site.topology import topology_of
from quorate.site.twin.corosync import assumes_two_node, node_ids
from quorate.site.twin.devices import has_only_sbd
from quorate.site.twin.drbd import has_stock_handler
from quorate.site.twin.notes import Notes
from quorate.site.twin.vms import Vm

Raw = dict[str, Any]
GUEST_MIB, QEMU_MIB, CACHE_MIB, THIRD_MIB = 128, 64, 256, 512
"""Memory: of a guest, of its QEMU, for a data node's page cache, and of the third machine."""
LAYER_MIB = 64
"""Disk space beside each guest's disk, for a file system and LVM."""
MOST_VMS = 16
PROFILES = {"qdevice": "qdevice", "sbd": "shared-disk"}
"""By component: the profile that names its packages."""


def most_vms(site: Site) -> int:
    """Return how many VMs this machine holds. Each data node needs memory for all."""
    third_mib = THIRD_MIB if site.nodes[2:] or site.corosync.device else 0
    node_mib = (int(psutil.virtual_memory().total * MOST_MEMORY) // 2**20 - third_mib) // 2
    return max(1, min(MOST_VMS, (node_mib - _node_mib(0)) // (GUEST_MIB + QEMU_MIB)))


def machines_of(site: Site, vms: Sequence[Vm], notes: Notes) -> Raw:
    """Return the part of a plan that the twin's files are made for."""
    own, lab = topology_of(site, {}), load()
    notes.own.add("Nodes", *own.nodes)
    release = _release(site, notes)
    guests = {vm.name: _guest(site, vm, lab, n, notes) for n, vm in enumerate(vms, start=21)}
    volumes = _volumes(own, vms, lab) if vms[0].storage else {}
    has_sbd = not volumes and has_only_sbd(site)
    stack = ["packages", "network", "processor", *(["sbd"] if has_sbd else []), "membership"]
    stack += ["qdevice"] if own.qdevices else []
    stack += ["lvm", "drbd"] if volumes else ["shared_disk"]
    stack += ["migration"] if any(guest["live"] for guest in guests.values()) else []
    return {
        "version": 1,
        "release": release,
        "hardware_timers": True,
        "stack": [*stack, "guests", "resources"],
        **_packages(stack),
        **(_sbd(site, notes) if has_sbd else {}),
        "nodes": _nodes(own, len(vms), lab),
        "guests": guests,
        "storage": "drbd" if volumes else "shared-disk",
        "volumes": volumes,
        "data_disk_mib": max(lab.data_disk_mib, 2 * len(vms) * lab.guest_disk_mib),
        "replication": "lan" if own.replication == "lan" else "backplane",
        "corosync": {
            "cluster_name": re.sub(r"[^A-Za-z0-9-]|^-", "_", own.name)[:63] or "twin",
            "rings": _rings(site, own, notes),
            "two_node": own.quorum.two_node or assumes_two_node(site),
            "wait_for_all": own.quorum.wait_for_all or assumes_two_node(site),
        },
    }


def _packages(stack: Sequence[str]) -> Raw:
    files = [profile_file(PROFILES[name]) for name in stack if name in PROFILES]
    return reduce(merge, ({"packages": content(one, Plan)["packages"]} for one in files), Raw())


def _sbd(site: Site, notes: Notes) -> Raw:
    stays = not any(one["SBD_PACEMAKER"].off for one in sbd.settings(site))
    word = "yes" if stays else "no"
    notes.replaced.add(f"The lab's SBD on the disk of the VMs, with SBD_PACEMAKER={word}")
    timeout_s = timed_like(site).at("timings.kvm.stonith_timeout_s")
    return {
        "twin": {"sbd_pacemaker": stays},
        "fencing": {"per_node": False, "watchdog_s": sbd.watchdog_s(site)},
        "timings": {"kvm": {"stonith_timeout_s": timeout_s}},
    }


def _node_mib(vms: int) -> int:
    return OVERHEAD_MIB + CACHE_MIB + vms * (GUEST_MIB + QEMU_MIB)


def _nodes(own: Topology, vms: int, lab: Plan) -> Raw:
    ids = node_ids(own)
    return {
        name: {
            "role": node.role.value,
            **({"id": ids[node.id]} if node.id else {}),
            "votes": node.votes,
            "cpus": 1,
            "memory_mib": _node_mib(vms) if node.role is Role.DATA else THIRD_MIB,
            "addresses": {network: str(subnet[number]) for network, subnet in lab.networks.items()},
        }
        for number, (name, node) in enumerate(own.machines.items(), start=11)
    }


def _guest(site: Site, vm: Vm, lab: Plan, number: int, notes: Notes) -> Raw:
    definition = site.definition_of(vm.owner)
    if not vm.owner.is_guest:
        notes.replaced.add("An added VM follows a service, and writes to its storage", vm.name)
    else:
        name = vm.name if vm.name == vm.id else f"{vm.name} ({vm.id})"
        notes.replaced.add("The lab's small VM with one raw disk", name)
        if definition:
            notes.own.add("Cache modes", f"{vm.disk.cache} for {vm.name}")
        else:
            notes.replaced.add("cache=none is assumed without `virsh dumpxml`", vm.name)
    if not vm.storage:
        notes.replaced.add("Storage that both nodes see is assumed: the lab's shared disk", vm.name)
    return {
        "resource": vm.id,
        "domain": vm.domain,
        "volume": vm.volume,
        "live": vm.owner.is_guest and vm.owner.meta["allow-migrate"].on,
        "prefers": "",
        "address": str(lab.networks["lan"][number]),
        "memory_mib": GUEST_MIB,
    }


def _volumes(own: Topology, vms: Sequence[Vm], lab: Plan) -> Raw:
    found: Raw = {}
    for vm in vms:
        volume, taken = own.volumes[vm.volume], {one["minor"] for one in found.values()}
        minor = next(number for number in count(volume.minor) if number not in taken)
        new = {"resource": vm.storage[-1].id, "minor": minor, "primaries": volume.primaries}
        keys = found.setdefault(vm.volume, new | {"mount": vm.disk.folder, "size_mib": 0})
        keys["size_mib"] += lab.guest_disk_mib + (LAYER_MIB if vm.storage[1:] else 0)
    return found


def _rings(site: Site, own: Topology, notes: Notes) -> list[str]:
    """Two rings on one network fail together, as one does."""
    networks = [*dict.fromkeys(ring.network for ring in own.rings)][:2]
    if len(networks) < len(own.rings):
        notes.left_out.add("A third ring, or a second one on the same network")
    if not site.corosync.totem:
        return ["lan" if own.replication == "lan" else "backplane"]
    free = [one for one in ("backplane", "lan") if one not in networks]
    return [free.pop(0) if one.startswith("link") else one for one in networks]


def _release(site: Site, notes: Notes) -> str:
    """DRBD's own handler works only before Pacemaker 2.1.7. A site with both gets both."""
    is_stock = any(map(has_stock_handler, replication.links(site)))
    is_old = is_stock and () < versions.pacemaker(site) < (2, 1, 7)
    system = "Debian 12 with Pacemaker 2.1" if is_old else "Debian 13 with Pacemaker 3.0"
    notes.replaced.add(f"{system}, Corosync 3.1 and DRBD 8.4, and the lab's addresses and keys")
    if is_stock and not is_old:
        way_out = "see `quorate rules handler-misreads-cib`, or add --profile debian-12"
        notes.own.add(f"crm-fence-peer.sh, which holds up a failover with Pacemaker 3; {way_out}")
    notes.left_out.add("Hardware, bonds, firewalls, other settings of the nodes, and all data")
    return "bookworm" if is_old else "trixie"
