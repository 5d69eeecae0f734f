"""The topology of a site, with its own names and addresses."""

import re
from collections.abc import Collection, Mapping
from itertools import count
from math import ceil
from pathlib import PurePosixPath
from typing import Any

from quorate.errors import InputError
from quorate.plan.strict_yaml import checked
from quorate.plan.topology import Topology
from quorate.site.corosync.networks import Networks, endpoint, listed, ping_targets
from quorate.site.drbd import replication, resync
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.names import node_named
from quorate.site.once import once
from quorate.site.pacemaker import locations, node_attributes, storage_layers
from quorate.site.read.cib import Resource, score
from quorate.site.read.drbd import Drbd
from quorate.site.site import Site
from quorate.site.topology.service_signs import signs_of
from quorate.site.topology.settings import values_in
from quorate.site.topology.timers import resource_timers, timers_of
from quorate.text import named

Raw = dict[str, Any]


def topology_of(site: Site, workloads: Mapping[str, str]) -> Topology:
    """Return the topology of `site`. `workloads` has the address of each VM, group or primitive.

    Raises:
        InputError: a workload is unknown, or a name of the site has a character that none may have.
    """
    networks, corosync = Networks(site, workloads.values()), site.corosync
    guests = {
        key_of(name): _describe_workload(site, name, address) for name, address in workloads.items()
    }
    has_vms = any(guest["kind"] == "vm" for guest in guests.values())
    nodes, timers, ping_attribute = (
        _describe_nodes(site, networks),
        timers_of(site),
        _ping_attribute(site),
    )
    raw = {
        "name": corosync.totem["cluster_name"].value or site.options["cluster-name"].text,
        "nodes": nodes,
        "qdevices": _describe_qdevices(site),
        "quorum": {
            "two_node": corosync.two_node,
            "wait_for_all": bool(corosync.quorum["wait_for_all"].number(corosync.two_node)),
            "tie_breaker": next(
                (name for name in nodes if nodes[name]["id"] == corosync.tie_breaker), ""
            ),
            "policy": site.options["no-quorum-policy"].text.lower() or "stop",
        },
        "token_ms": corosync.token_ms,
        "timers": timers,
        "rings": [
            {"network": network, "port": _ring_port(site, ring)}
            for ring, network in enumerate(networks.rings)
        ],
        "replication": networks.replication if site.replicas else "",
        "gateways": {"lan": hosts[0]} if (hosts := ping_targets(site)) else {},
        "ping_rule": bool(ping_attribute),
        "ping_attribute": ping_attribute or "pingd",
        "fencing": _describe_fencing(site) | {"watchdog_s": timers.watchdog_s},
        "storage": "drbd" if site.replicas else "shared-disk" if has_vms else "none",
        "volumes": {
            volume_of(replica): _describe_volume(site, replica) for replica in site.replicas
        },
        "guests": guests,
        "resources": resource_timers(site),
        "settings": {**values_in(site), "ping.enabled": (bool(ping_attribute),)},
        "resync_floors_kib": {
            volume_of(replica): resync.replica_floor_kib(site, replica) for replica in site.replicas
        },
    }
    return checked(raw, Topology, source=site.files.name)


def key_of(name: str) -> str:
    """Return the workload's `name` as a key of a topology, with `_` for each unusual character."""
    return re.sub(r"[^A-Za-z0-9_-]", "_", name)


def domain_of(site: Site, guest: Resource) -> str:
    """Return a VM's name in libvirt. Without its definition, that is the name of the file."""
    definition = site.definition_of(guest)
    file = PurePosixPath((guest.params["config"] or guest.params["xmfile"]).text).name
    return (definition.name if definition else "") or re.sub(r"\.(xml|cfg)$", "", file) or guest.id


def volume_of(replica: Resource) -> str:
    """Return DRBD's name for a resource of Pacemaker."""
    return replica.params["drbd_resource"].text or replica.id


@once
def data_nodes(site: Site) -> list[str]:
    """Return the members that can run workloads. A third one in standby is there for its vote."""
    with_disk = {node for drbd in site.drbds for node in _nodes_with_disk(site, drbd)}
    workloads = site.replicas or site.guests
    allowed = {node for resource in workloads for node in locations.allowed(site, resource.id)}
    in_standby = {name for name, node in site.cib.nodes.items() if node.attributes["standby"].on}
    return _narrow_down(site.nodes, with_disk, allowed, {*site.nodes} - in_standby)


def _narrow_down(nodes: list[str], *choices: Collection[str]) -> list[str]:
    """Return the `nodes` that are in each of `choices` which leaves at least two of them.

    A choice that would leave no failover is a mistake of the cluster, and is ignored.
    """
    for choice in choices:
        fewer = [node for node in nodes if node in choice]
        nodes = fewer if len(fewer) >= 2 else nodes
    return nodes


def _nodes_with_disk(site: Site, drbd: Drbd) -> list[str]:
    """Return the nodes that have a disk for `drbd`, and so are not diskless."""
    hosts = replication.hosts_by_node(site, drbd)
    return [node for node, host in hosts.items() if host not in drbd.diskless]


def _possible_nodes(site: Site, resource: Resource) -> list[str]:
    """Return the data nodes that can run `resource`, its storage, and what it must run with."""
    stack = [resource, *storage_layers.below(site, resource)]
    leaders = site.constraints.firm_colocations.leaders(resource.id)
    allowed = [locations.allowed(site, part.id) for part in stack]
    allowed += [locations.allowed(site, leader.id) for leader in leaders]
    hosts = (replication.hosts_by_node(site, drbd) for drbd in map(site.drbd_of, stack) if drbd)
    return _narrow_down(data_nodes(site), *hosts, *allowed)


def _describe_nodes(site: Site, networks: Networks) -> Raw:
    """Return the role, id, votes and addresses of each member, as keys of a topology."""
    data, ids = data_nodes(site), {node: _stated_id(site, node) for node in site.nodes}
    free_ids = (number for number in count(1) if number not in ids.values())
    return {
        node: {
            "role": "data" if node in data else "arbitrator",
            "id": ids[node] or next(free_ids),
            "votes": listed(site, node)["quorum_votes"].number(1),
            "addresses": networks.of(node),
        }
        for node in site.nodes
    }


def _stated_id(site: Site, node: str) -> int:
    """Return the id of `node` in corosync.conf, or else in the CIB; 0 if neither has one."""
    in_cib = site.cib.nodes.get(node)
    return listed(site, node)["nodeid"].number(score(in_cib.id) % 2**32 if in_cib else 0)


def _describe_qdevices(site: Site) -> Raw:
    """Return the quorum device's votes and address as keys of a topology; none without a device."""
    if not site.corosync.device:
        return {}
    host, votes = site.corosync.device["net"]["host"].value, site.corosync.device_votes
    addresses = {"lan": host} if host else {}
    return {"qnetd": {"role": "qdevice", "votes": votes, "addresses": addresses}}


def _ring_port(site: Site, ring: int) -> int:
    """Return the UDP port of Corosync's ring number `ring`."""
    for interface in site.corosync.totem.all("interface"):
        if (interface["linknumber"] or interface["ringnumber"]).number(0) == ring:
            return interface["mcastport"].number(5405 + ring)
    return 5405 + ring


def _ping_attribute(site: Site) -> str:
    """Return the attribute of a ping resource that a rule reads, or ""."""
    rules = site.cib.find("constraints//rule")
    read_by_rules = {name for rule in rules for name in node_attributes.read_by(rule)}
    pings = (name for name, agent in node_attributes.watchers(site).items() if "ping" in agent.type)
    return next((name for name in pings if name in read_by_rules), "")


def _describe_fencing(site: Site) -> Raw:
    """Return whether fencing is on, and each device's targets and delays, as keys of a topology."""
    devices = {}
    for device in fencing.devices(site):
        targets = fencing.targets(site, device)
        devices[device.id] = {
            "targets": targets,
            "delay_s": ceil(
                max((fence_device.delay_s(device, node) for node in targets), default=0)
            ),
            "delay_max_s": ceil(device.params["pcmk_delay_max"].seconds()),
        }
    return {"enabled": fencing.is_on(site), "devices": devices}


def _describe_volume(site: Site, replica: Resource) -> Raw:
    """Return the keys of a topology for the DRBD resource of `replica`."""
    volume: Raw = {"resource": replica.id, "primaries": 1, "nodes": _possible_nodes(site, replica)}
    if replica.meta["promoted-max"].number > 1:
        volume["primaries"] = 2
    if drbd := site.drbd_of(replica):
        volume["diskless"] = [
            node_named(host, site.nodes) or host for host in sorted(drbd.diskless)
        ]
        if minors := re.findall(r"/dev/drbd(\d{1,6})\b", " ".join(drbd.devices)):
            volume["minor"] = min(map(int, minors))
        if port := max((endpoint(drbd, node)[1] for node in site.nodes), default=0):
            volume["port"] = port
    for file_system in site.cib.of_type("Filesystem"):
        folder = file_system.params["directory"].text
        if (
            re.fullmatch(r"/[\w./-]*", folder)
            and storage_layers.replica_of(site, file_system) is replica
        ):
            volume.setdefault("mount", folder)
    return volume


def _describe_workload(site: Site, name: str, address: str) -> Raw:
    """Return the keys of a topology for the VM, group or primitive `name`.

    A group is represented by its last VM, or else by its last member.
    """
    members = site.cib.members(name) or [
        resource for resource in site.guests if domain_of(site, resource) == name
    ]
    if not members:
        known = named(
            [resource.id for resource in site.resources if not resource.is_fence_device], 20
        )
        raise InputError(f"{name}: the cluster has no such VM, group or resource; it has {known}")
    vms = [member for member in members if member.is_guest]
    top = (vms or members)[-1]
    replica, is_vm = storage_layers.replica_of(site, top), top.type == "VirtualDomain"
    return {
        "address": address,
        "kind": "vm" if is_vm else "resource",
        "signs": [] if top.is_guest else signs_of(site, top),
        "resource": top.id,
        "domain": domain_of(site, top) if is_vm else "",
        "volume": volume_of(replica) if replica else "",
        "nodes": _possible_nodes(site, top),
        "prefers": locations.preferred(site, top.id),
        "live": top.meta["allow-migrate"].on,
    }
