"""The machines of a twin, as keys of a plan: the site's topology on the lab's networks."""

import re
from collections.abc import Sequence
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
    """Return the keys of the twin's plan for its nodes, guests, storage, rings and components."""
    topology, lab = topology_of(site, {}), load()
    notes.own.add("Nodes", *topology.nodes)
    release = release_of(site, notes)
    guests = {
        vm.name: _guest_entry(site, vm, lab, number, notes)
        for number, vm in enumerate(vms, start=21)
    }
    volumes = _volume_entries(topology, vms, lab)
    storage = "shared-disk" if volumes else "none"
    if any(vm.replica for vm in vms):
        storage = "drbd"
    has_sbd = storage == "shared-disk" and has_only_sbd(site)
    remedies, settings = remedies_of(site, notes)
    rings, replication = links_of(site, topology, notes)
    is_needed = {
        "sbd": has_sbd,
        "membership": True,
        "qdevice": bool(topology.qdevices),
        "node_services": any(vm.service for vm in vms),
        "lvm": storage == "drbd",
        "drbd": storage == "drbd",
        "shared_disk": storage == "shared-disk",
        "migration": any(guest["live"] for guest in guests.values()),
        "guests": any(vm.domain for vm in vms),
        "dlm": any(vm.disk.is_clustered for vm in vms),
    }
    stack = ["packages", "network", *remedies, *(name for name in is_needed if is_needed[name])]
    longest = cluster_fs.LONGEST_CLUSTER_NAME if "dlm" in stack else 63
    return {
        "version": 1,
        "release": release,
        "stack": [*stack, "resources"],
        **_package_keys(stack, vms),
        **merge(settings, _sbd_keys(site, notes) if has_sbd else {}),
        "nodes": _node_entries(topology, len(vms), lab),
        "guests": guests,
        "storage": storage,
        "volumes": volumes,
        "data_disk_mib": max(lab.data_disk_mib, 2 * len(vms) * lab.guest_disk_mib),
        "replication": replication,
        "corosync": {
            "cluster_name": re.sub(r"[^A-Za-z0-9-]|^-", "_", topology.name)[:longest] or "twin",
            "rings": rings,
            "two_node": topology.quorum.two_node or assumes_two_node(site),
            "wait_for_all": topology.quorum.wait_for_all or assumes_two_node(site),
        },
    }


def _package_keys(stack: Sequence[str], vms: Sequence[Workload]) -> Raw:
    """Return the key `packages` with what the components of `stack` and the services need."""
    names: list[str] = []
    if "node_services" in stack:
        names += PACKAGES
    if any(vm.database for vm in vms):
        names.append("postgresql")
    if "dlm" in stack:
        names += cluster_fs.PACKAGES
    keys: Raw = {"packages": {"data": dict.fromkeys(names, "*")}} if names else {}
    for component in stack:
        if component in PROFILES:
            profile = content(profile_file(PROFILES[component]), Plan)
            keys = merge(keys, {"packages": profile["packages"]})
    return keys


def _sbd_keys(site: Site, notes: Notes) -> Raw:
    """Return the keys that give the lab's SBD the settings of `site`."""
    watches_pacemaker = not any(file["SBD_PACEMAKER"].off for file in sbd.settings(site))
    delays = [file["SBD_DELAY_START"] for file in sbd.settings(site)]
    delays_start = bool(delays) and all(delay and not delay.off for delay in delays)
    notes.replaced.add(
        "SBD uses the lab's shared disk, with these settings",
        f"SBD_PACEMAKER={'yes' if watches_pacemaker else 'no'}",
        "an SBD_DELAY_START that outlasts the fencing" if delays_start else "SBD_DELAY_START=no",
    )
    for name in (name for file in sbd.settings(site) for name in file):
        if not re.fullmatch("SBD_(PACEMAKER|DELAY_START|DEVICE|WATCHDOG_(DEV|TIMEOUT))", name):
            notes.left_out.add("These settings of SBD are not copied", name)
    timeout_s = settings_of(site)["timings.kvm.stonith_timeout_s"]
    return {
        "twin": {"sbd_pacemaker": watches_pacemaker, "sbd_delay_start": delays_start},
        "fencing": {"per_node": False, "watchdog_s": sbd.watchdog_s(site)},
        "timings": {"kvm": {"stonith_timeout_s": timeout_s}},
    }


def _node_entries(topology: Topology, vm_count: int, lab: Plan) -> Raw:
    """Return the plan's entry for each machine of `topology`, with memory for so many VMs."""
    ids, data_mib = node_ids(topology), node_mib_for(vm_count * (GUEST_MIB + QEMU_MIB))
    entries = {}
    for number, (name, node) in enumerate(topology.machines.items(), start=11):
        entry: Raw = {"role": node.role.value}
        if node.id:
            entry["id"] = ids[node.id]
        entries[name] = entry | {
            "votes": node.votes,
            "cpus": 1,
            "memory_mib": data_mib if node.role is Role.DATA else THIRD_MIB,
            "addresses": {network: str(subnet[number]) for network, subnet in lab.networks.items()},
        }
    return entries


def _guest_entry(site: Site, vm: Workload, lab: Plan, number: int, notes: Notes) -> Raw:
    """Return the plan's entry for `vm`. `number` is the host part of its address."""
    definition, address = site.definition_of(vm.owner), str(lab.networks["lan"][number])
    keys: Raw = {}
    if vm.service:
        store = "file" if vm.storage else "http"
        if vm.database:
            store = "postgresql"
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


def _volume_entries(topology: Topology, vms: Sequence[Workload], lab: Plan) -> Raw:
    """Return the plan's entry for each volume, large enough for the `vms` on it."""
    volumes: Raw = {}
    for vm in (vm for vm in vms if vm.volume):
        new: Raw = {"mount": vm.disk.folder, "size_mib": 0}
        if vm.replica:
            volume = topology.volumes[volume_of(vm.replica)]
            taken = {other["minor"] for other in volumes.values()}
            minor = next(number for number in count(volume.minor) if number not in taken)
            new |= {"resource": vm.replica.id, "minor": minor, "primaries": volume.primaries}
            new["nodes"] = [*volume.nodes[:2]]
        layer_mib = LAYER_MIB if vm.disk.folder or vm.disk.group else 0
        volumes.setdefault(vm.volume, new)["size_mib"] += lab.guest_disk_mib + layer_mib
    return volumes
