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
    """Return what a site is. `workloads` has the address of each VM, group or primitive.

    Raises:
        InputError: a workload is unknown, or a name of the site has a character that none may have.
    """
    networks, corosync = Networks(site, workloads.values()), site.corosync
    guests = {key_of(name): _guest(site, name, address) for name, address in workloads.items()}
    has_vms = any(guest["kind"] == "vm" for guest in guests.values())
    nodes, timers, pinged = _nodes(site, networks), timers_of(site), _ping_attribute(site)
    raw = {
        "name": corosync.totem["cluster_name"].value or site.options["cluster-name"].text,
        "nodes": nodes,
        "qdevices": _qdevices(site),
        "quorum": {
            "two_node": corosync.two_node,
            "wait_for_all": bool(corosync.quorum["wait_for_all"].number(corosync.two_node)),
            "tie_breaker": next((n for n in nodes if nodes[n]["id"] == corosync.tie_breaker), ""),
            "policy": site.options["no-quorum-policy"].text.lower() or "stop",
        },
        "token_ms": corosync.token_ms,
        "timers": timers,
        "rings": [{"network": one, "port": _port(site, n)} for n, one in enumerate(networks.rings)],
        "replication": networks.replication if site.replicas else "",
        "gateways": {"lan": hosts[0]} if (hosts := ping_targets(site)) else {},
        "ping_rule": bool(pinged),
        "ping_attribute": pinged or "pingd",
        "fencing": _fencing(site) | {"watchdog_s": timers.watchdog_s},
        "storage": "drbd" if site.replicas else "shared-disk" if has_vms else "none",
        "volumes": {volume_of(one): _volume(site, one) for one in site.replicas},
        "guests": guests,
        "resources": resource_timers(site),
        "settings": {**values_in(site), "ping.enabled": (bool(pinged),)},
        "resync_floors_kib": {volume_of(one): resync.floor_of(site, one) for one in site.replicas},
    }
    return checked(raw, Topology, source=site.files.name)


def key_of(name: str) -> str:
    """Return a workload's name in a topology."""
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
    known = site.cib.nodes
    with_disk = {node for drbd in site.drbds for node in _with_disk(site, drbd)}
    allowed = {n for one in site.replicas or site.guests for n in locations.allowed(site, one.id)}
    awake = {n for n in site.nodes if not (n in known and known[n].attributes["standby"].on)}
    return _narrowed(site.nodes, with_disk, allowed, awake)


def _narrowed(nodes: list[str], *choices: Collection[str]) -> list[str]:
    """Return the nodes that are in each choice. One that leaves no failover is a mistake."""
    for choice in choices:
        fewer = [node for node in nodes if node in choice]
        nodes = fewer if len(fewer) >= 2 else nodes
    return nodes


def _with_disk(site: Site, drbd: Drbd) -> list[str]:
    hosts = replication.hosts_by_node(site, drbd)
    return [node for node, host in hosts.items() if host not in drbd.diskless]


def _nodes_of(site: Site, resource: Resource) -> list[str]:
    """Return the data nodes that can run a resource, its storage, and what it must run with."""
    chain = [resource, *storage_layers.below(site, resource)]
    leaders = site.constraints.firm_colocations.leaders(resource.id)
    allowed = (
        locations.allowed(site, name)
        for name in (*(r.id for r in chain), *(end.id for end in leaders))
    )
    hosts = (replication.hosts_by_node(site, drbd) for drbd in map(site.drbd_of, chain) if drbd)
    return _narrowed(data_nodes(site), *hosts, *allowed)


def _nodes(site: Site, networks: Networks) -> Raw:
    data, ids = data_nodes(site), {node: _stated_id(site, node) for node in site.nodes}
    free = (number for number in count(1) if number not in ids.values())
    return {
        node: {
            "role": "data" if node in data else "arbitrator",
            "id": ids[node] or next(free),
            "votes": listed(site, node)["quorum_votes"].number(1),
            "addresses": networks.of(node),
        }
        for node in site.nodes
    }


def _stated_id(site: Site, node: str) -> int:
    known = site.cib.nodes.get(node)
    return listed(site, node)["nodeid"].number(score(known.id) % 2**32 if known else 0)


def _qdevices(site: Site) -> Raw:
    if not site.corosync.device:
        return {}
    host, votes = site.corosync.device["net"]["host"].value, site.corosync.device_votes
    addresses = {"lan": host} if host else {}
    return {"qnetd": {"role": "qdevice", "votes": votes, "addresses": addresses}}


def _port(site: Site, ring: int) -> int:
    for one in site.corosync.totem.all("interface"):
        if (one["linknumber"] or one["ringnumber"]).number(0) == ring:
            return one["mcastport"].number(5405 + ring)
    return 5405 + ring


def _ping_attribute(site: Site) -> str:
    """Return the attribute of a ping resource that a rule reads, or ""."""
    read = {
        name
        for rule in site.cib.find("constraints//rule")
        for name in node_attributes.read_by(rule)
    }
    pings = (name for name, agent in node_attributes.watchers(site).items() if "ping" in agent.type)
    return next((name for name in pings if name in read), "")


def _fencing(site: Site) -> Raw:
    devices = {}
    for one in fencing.devices(site):
        targets = fencing.targets(site, one)
        devices[one.id] = {
            "targets": targets,
            "delay_s": ceil(max((fence_device.delay_s(one, node) for node in targets), default=0)),
            "delay_max_s": ceil(one.params["pcmk_delay_max"].seconds()),
        }
    return {"enabled": fencing.is_on(site), "devices": devices}


def _volume(site: Site, replica: Resource) -> Raw:
    found: Raw = {"resource": replica.id, "primaries": 1, "nodes": _nodes_of(site, replica)}
    if replica.meta["promoted-max"].number > 1:
        found["primaries"] = 2
    if drbd := site.drbd_of(replica):
        found["diskless"] = [node_named(h, site.nodes) or h for h in sorted(drbd.diskless)]
        if minors := re.findall(r"/dev/drbd(\d{1,6})\b", " ".join(drbd.devices)):
            found["minor"] = min(map(int, minors))
        if port := max((endpoint(drbd, node)[1] for node in site.nodes), default=0):
            found["port"] = port
    for one in site.cib.of_type("Filesystem"):
        folder = one.params["directory"].text
        if re.fullmatch(r"/[\w./-]*", folder) and storage_layers.replica_of(site, one) is replica:
            found.setdefault("mount", folder)
    return found


def _guest(site: Site, name: str, address: str) -> Raw:
    members = site.cib.members(name) or [one for one in site.guests if domain_of(site, one) == name]
    if not members:
        known = named([one.id for one in site.resources if not one.is_fence_device], 20)
        raise InputError(f"{name}: the cluster has no such VM, group or resource; it has {known}")
    last = [*members, *(one for one in members if one.is_guest)][-1]
    replica, is_vm = storage_layers.replica_of(site, last), last.type == "VirtualDomain"
    return {
        "address": address,
        "kind": "vm" if is_vm else "resource",
        "signs": [] if last.is_guest else signs_of(site, last),
        "resource": last.id,
        "domain": domain_of(site, last) if is_vm else "",
        "volume": volume_of(replica) if replica else "",
        "nodes": _nodes_of(site, last),
        "prefers": locations.preferred(site, last.id),
        "live": last.meta["allow-migrate"].on,
    }
