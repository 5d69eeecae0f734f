"""The machines of a twin, as keys of a plan: the site's topology on the lab's networks."""

import re
from collections.abc import Sequence
from functools import reduce
from itertools import count
from typing import Any

from quorate.plan.elements import Role
from quorate.plan.load import load, merge, profile_file
from quorate.plan.plan import Plan
from quorate.plan.sizes import GUEST_MIB, QEMU_MIB, node_mib_for
from quorate.plan.strict_yaml import content
from quorate.plan.topology import Topology
from quorate.site.pacemaker import sbd
from quorate.site.site import Site
from quorate.site.topology.settings import settings_of
from quorate.site.topology.topology import topology_of, volume_of
from quorate.site.twin import cluster_fs
from quorate.site.twin.corosync import assumes_two_node, node_ids
from quorate.site.twin.devices import has_only_sbd
from quorate.site.twin.disks import note_disks
from quorate.site.twin.links import links_of
from quorate.site.twin.memory import THIRD_MIB
from quorate.site.twin.notes import Notes
from quorate.site.twin.own_vm import SMALL_VM, label_of
from quorate.site.twin.servers import PACKAGES
from quorate.site.twin.systems import release_of, remedies_of
from quorate.site.twin.workloads import Workload

Raw = dict[str, Any]
LAYER_MIB = 64
"""Disk space beside each guest's disk, for a file system and LVM."""
PROFILES = {"qdevice": "qdevice", "sbd": "shared-disk"}
"""By component: the profile that names its packages."""


def machines_of(site: Site, vms: Sequence[Workload], notes: Notes) -> Raw:
    """Return the part of a plan that the twin's files are made for."""
    own, lab = topology_of(site, {}), load()
    notes.own.add("Nodes", *own.nodes)
    release = release_of(site, notes)
    guests = {vm.name: _guest(site, vm, lab, n, notes) for n, vm in enumerate(vms, start=21)}
    volumes = _volumes(own, vms, lab)
    storage = "drbd" if any(vm.replica for vm in vms) else "shared-disk" if volumes else "none"
    has_sbd = storage == "shared-disk" and has_only_sbd(site)
    remedies, settings = remedies_of(site, notes)
    rings, replication = links_of(site, own, notes)
    stack = ["packages", "network", *remedies, *(["sbd"] if has_sbd else []), "membership"]
    stack += ["qdevice"] if own.qdevices else []
    stack += ["node_services"] if any(vm.service for vm in vms) else []
    stack += {"drbd": ["lvm", "drbd"], "shared-disk": ["shared_disk"], "none": []}[storage]
    stack += ["migration"] if any(guest["live"] for guest in guests.values()) else []
    stack += ["guests"] if any(vm.domain for vm in vms) else []
    stack += ["dlm"] if any(vm.disk.is_clustered for vm in vms) else []
    longest = cluster_fs.LONGEST_CLUSTER_NAME if "dlm" in stack else 63
    return {
        "version": 1,
        "release": release,
        "stack": [*stack, "resources"],
        **_packages(stack, vms),
        **merge(settings, _sbd(site, notes) if has_sbd else {}),
        "nodes": _nodes(own, len(vms), lab),
        "guests": guests,
        "storage": storage,
        "volumes": volumes,
        "data_disk_mib": max(lab.data_disk_mib, 2 * len(vms) * lab.guest_disk_mib),
        "replication": replication,
        "corosync": {
            "cluster_name": re.sub(r"[^A-Za-z0-9-]|^-", "_", own.name)[:longest] or "twin",
            "rings": rings,
            "two_node": own.quorum.two_node or assumes_two_node(site),
            "wait_for_all": own.quorum.wait_for_all or assumes_two_node(site),
        },
    }


def _packages(stack: Sequence[str], vms: Sequence[Workload]) -> Raw:
    files = [profile_file(PROFILES[name]) for name in stack if name in PROFILES]
    names: list[str] = [*PACKAGES] if "node_services" in stack else []
    names += ("postgresql" for vm in vms if vm.database)
    names += cluster_fs.PACKAGES if "dlm" in stack else ()
    first: Raw = {"packages": {"data": dict.fromkeys(names, "*")}} if names else {}
    return reduce(merge, ({"packages": content(one, Plan)["packages"]} for one in files), first)


def _sbd(site: Site, notes: Notes) -> Raw:
    stays = not any(one["SBD_PACEMAKER"].off for one in sbd.settings(site))
    delays = [file["SBD_DELAY_START"] for file in sbd.settings(site)]
    waits = bool(delays) and all(delay and not delay.off for delay in delays)
    notes.replaced.add(
        "The lab's SBD on the shared disk",
        f"SBD_PACEMAKER={'yes' if stays else 'no'}",
        "an SBD_DELAY_START that outlasts the fencing" if waits else "SBD_DELAY_START=no",
    )
    for name in (name for file in sbd.settings(site) for name in file):
        if not re.fullmatch("SBD_(PACEMAKER|DELAY_START|DEVICE|WATCHDOG_(DEV|TIMEOUT))", name):
            notes.left_out.add("Of SBD's settings", name)
    timeout_s = settings_of(site)["timings.kvm.stonith_timeout_s"]
    return {
        "twin": {"sbd_pacemaker": stays, "sbd_delay_start": waits},
        "fencing": {"per_node": False, "watchdog_s": sbd.watchdog_s(site)},
        "timings": {"kvm": {"stonith_timeout_s": timeout_s}},
    }


def _nodes(own: Topology, vms: int, lab: Plan) -> Raw:
    ids, data_mib = node_ids(own), node_mib_for(vms * (GUEST_MIB + QEMU_MIB))
    return {
        name: {
            "role": node.role.value,
            **({"id": ids[node.id]} if node.id else {}),
            "votes": node.votes,
            "cpus": 1,
            "memory_mib": data_mib if node.role is Role.DATA else THIRD_MIB,
            "addresses": {network: str(subnet[number]) for network, subnet in lab.networks.items()},
        }
        for number, (name, node) in enumerate(own.machines.items(), start=11)
    }


def _guest(site: Site, vm: Workload, lab: Plan, number: int, notes: Notes) -> Raw:
    definition, address = site.definition_of(vm.owner), str(lab.networks["lan"][number])
    keys: Raw = {}
    if vm.service:
        store = "postgresql" if vm.database else "file" if vm.storage else "http"
        mounts = [f"mount {vm.disk.folder}"] if vm.storage and not vm.storage[0].is_clone else []
        signs = [f"address {address}", *mounts]
        keys = {"kind": "resource", "services": [store], "signs": signs}
    elif not vm.owner.is_guest:
        notes.replaced.add("An added VM follows a service, and writes to its storage", vm.name)
    else:
        notes.replaced.add(SMALL_VM, label_of(vm.name, vm.id))
        if definition:
            notes.own.add("Cache modes", f"{vm.disk.cache} for {vm.name}")
        else:
            notes.replaced.add("cache=none is assumed without `virsh dumpxml`", vm.name)
    note_disks(site, vm.owner, vm.storage, notes)
    return keys | {
        "resource": vm.id,
        "domain": vm.domain,
        "volume": vm.volume,
        "live": vm.owner.is_guest and vm.owner.meta["allow-migrate"].on,
        "prefers": "",
        "address": address,
        "memory_mib": GUEST_MIB,
    }


def _volumes(own: Topology, vms: Sequence[Workload], lab: Plan) -> Raw:
    found: Raw = {}
    for vm in (vm for vm in vms if vm.volume):
        new: Raw = {"mount": vm.disk.folder, "size_mib": 0}
        if vm.replica:
            volume = own.volumes[volume_of(vm.replica)]
            taken = {one["minor"] for one in found.values()}
            minor = next(number for number in count(volume.minor) if number not in taken)
            new |= {"resource": vm.replica.id, "minor": minor, "primaries": volume.primaries}
            new["nodes"] = [*volume.nodes[:2]]
        layer_mib = LAYER_MIB if vm.disk.folder or vm.disk.group else 0
        found.setdefault(vm.volume, new)["size_mib"] += lab.guest_disk_mib + layer_mib
    return found
