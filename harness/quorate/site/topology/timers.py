"""The timers of a site, from its files."""

from math import ceil

from quorate.plan.monitors import Monitor, ResourceKind, ResourceTimers
from quorate.plan.timers import QDEVICE_TIMEOUT_S, Timers, most_on_a_node
from quorate.site.drbd import replication
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.pacemaker import locations, sbd, storage_layers
from quorate.site.pacemaker.ping import ping_round_s
from quorate.site.read.cib import PROMOTED, Resource, Values
from quorate.site.site import Site
from quorate.site.topology.settings import resources_of, stated_in


def timers_of(site: Site) -> Timers:
    """Return the timers of `site`. What the files leave out has the default of its program."""
    stated, corosync = stated_in(site), site.corosync
    device_ms = corosync.device["timeout"].number(1000 * QDEVICE_TIMEOUT_S)
    has_sbd = sbd.is_trusted(site) or any("sbd" in device.type for device in fencing.devices(site))
    policies = {link.word("fencing") for link in replication.links(site)}
    drbd_timers = {
        "drbd_ping_int_s": stated["drbd.ping_int_s"],
        "drbd_ping_timeout_s": stated["timings.kvm.drbd_ping_timeout_ds"] / 10,
        "holds_writes": "resource-and-stonith" in policies,
        "stalled_peer_s": stated["drbd.ko_count"] * stated["timings.kvm.drbd_timeout_ds"] / 10,
    }
    return Timers(
        token_s=corosync.token_ms / 1000,
        consensus_s=corosync.consensus_ms / 1000,
        qdevice_timeout_s=device_ms / 1000 if corosync.device else 0,
        fence_delay_s=ceil(_fence_delay_s(site)),
        stonith_timeout_s=stated["timings.kvm.stonith_timeout_s"],
        watchdog_s=sbd.watchdog_s(site) if has_sbd else 0,
        guest_monitor_s=stated.get("operations.guest_monitor_s", 0),
        ping_monitor_s=stated.get("operations.ping_monitor_s", 0),
        ping_attempts_s=max(map(ping_round_s, resources_of(site, "ping")), default=0),
        ping_dampen_s=stated.get("timings.kvm.ping_dampen_s", 0),
        transition_delay_s=site.options["transition-delay"].seconds(),
        dc_deadtime_s=site.options["dc-deadtime"].seconds(20),
        starts=_starts_in_failover(site),
        **(drbd_timers if site.replicas else {}),
    )


def resource_timers(site: Site) -> dict[str, ResourceTimers]:
    """Return the monitors and timeouts of each primitive."""
    known_kinds: tuple[ResourceKind, ...] = ("guest", "drbd", "ping", "fence")
    kinds = {resource.id: kind for kind in known_kinds for resource in resources_of(site, kind)}
    return {
        resource.id: ResourceTimers(
            kind=kinds.get(resource.id, "other"),
            promotable=resource.is_promotable,
            monitors=tuple(map(_monitor_timers, resource.monitors)),
            start_timeout_s=resource.timeout_s("start"),
            stop_timeout_s=resource.timeout_s("stop"),
            failure_timeout_s=resource.meta["failure-timeout"].seconds(),
        )
        for resource in site.resources
    }


def _monitor_timers(op: Values) -> Monitor:
    """Return the interval, the timeout and the role of the monitor operation `op`."""
    return Monitor(
        interval_s=op["interval"].seconds(),
        timeout_s=op["timeout"].seconds(20),
        promoted=op["role"].is_(*PROMOTED),
    )


def _fence_delay_s(site: Site) -> float:
    """Return the longest wait before a node is fenced, if each level is tried.

    A node that no device can fence gets the wait of a device that fences nobody. So a change that
    repairs the device is held to the same limit as the repaired cluster.
    """

    def wait_s(device: Resource, node: str) -> float:
        """Return the longest wait of `device` to fence `node`: its delays and SBD's msgwait."""
        return fence_device.longest_delay_s(device, node) + sbd.msgwait_s(site, device)

    by_node = fencing.of_each(site)
    used = {device.id for node_fencing in by_node.values() for device in node_fencing.devices}
    idle = [device for device in fencing.devices(site) if device.id not in used]
    delays = [
        sum(wait_s(device, node) for device in node_fencing.devices)
        for node, node_fencing in by_node.items()
    ]
    delays += (
        wait_s(idle_device, node)
        for node, node_fencing in by_node.items()
        if not node_fencing.works
        for idle_device in idle
    )
    by_priority_s = site.options["priority-fencing-delay"].seconds()
    return max(*delays, sbd.waited_s(site)) + by_priority_s if delays else 0


def _starts_in_failover(site: Site) -> int:
    """Return the most VMs that prefer one node, plus all their file systems and volume groups."""
    storage = {layer for guest in site.guests for layer in storage_layers.below(site, guest)}
    vms = most_on_a_node(locations.preferred(site, guest.id) for guest in site.guests)
    return vms + sum(layer.type != "drbd" for layer in storage)
