"""The timers of a site, from its files."""

from math import ceil

from quorate.plan.monitors import Monitor, ResourceKind, ResourceTimers
from quorate.plan.timers import QDEVICE_TIMEOUT_S, Timers, most_on_a_node
from quorate.site.drbd import replication
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.pacemaker import locations, sbd, storage_layers
from quorate.site.read.cib import PROMOTED, Resource, Values
from quorate.site.site import Site
from quorate.site.topology.settings import resources_of, stated_in


def timers_of(site: Site) -> Timers:
    """Return them. What the files leave out has the default of its program."""
    stated, corosync = stated_in(site), site.corosync
    device_ms = corosync.device["timeout"].number(1000 * QDEVICE_TIMEOUT_S)
    has_sbd = sbd.is_trusted(site) or any("sbd" in device.type for device in fencing.devices(site))
    policies = {link.word("fencing") for link in replication.links(site)}
    of_drbd = {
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
        ping_attempts_s=max(map(_attempts_s, resources_of(site, "ping")), default=0),
        ping_dampen_s=stated.get("timings.kvm.ping_dampen_s", 0),
        transition_delay_s=site.options["transition-delay"].seconds(),
        dc_deadtime_s=site.options["dc-deadtime"].seconds(20),
        starts=_starts(site),
        **(of_drbd if site.replicas else {}),
    )


def resource_timers(site: Site) -> dict[str, ResourceTimers]:
    """Return the monitors and timeouts of each primitive."""
    named: tuple[ResourceKind, ...] = ("guest", "drbd", "ping", "fence")
    kinds = {one.id: kind for kind in named for one in resources_of(site, kind)}
    return {
        one.id: ResourceTimers(
            kind=kinds.get(one.id, "other"),
            promotable=one.is_promotable,
            monitors=tuple(map(_monitor, one.monitors)),
            start_timeout_s=one.timeout_s("start"),
            stop_timeout_s=one.timeout_s("stop"),
            failure_timeout_s=one.meta["failure-timeout"].seconds(),
        )
        for one in site.resources
    }


def _monitor(op: Values) -> Monitor:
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
        return fence_device.longest_delay_s(device, node) + sbd.msgwait_s(site, device)

    each = fencing.of_each(site)
    used = {device.id for how in each.values() for device in how.devices}
    idle = [device for device in fencing.devices(site) if device.id not in used]
    delays = [sum(wait_s(device, node) for device in how.devices) for node, how in each.items()]
    delays += (wait_s(one, node) for node, how in each.items() if not how.works for one in idle)
    by_priority_s = site.options["priority-fencing-delay"].seconds()
    return max(*delays, sbd.waited_s(site)) + by_priority_s if delays else 0


def _attempts_s(ping: Resource) -> float:
    """Without `timeout`, the agent waits for one attempt's share of its monitor's timeout."""
    hosts, attempts = ping.params["host_list"].text.split(), ping.params["attempts"].number or 3
    stated_s = len(hosts) * attempts * ping.params["timeout"].seconds()
    return stated_s or int(ping.timeout_s("monitor") / 1.1 / attempts)


def _starts(site: Site) -> int:
    storage = {layer for guest in site.guests for layer in storage_layers.below(site, guest)}
    vms = most_on_a_node(locations.preferred(site, guest.id) for guest in site.guests)
    return vms + sum(layer.type != "drbd" for layer in storage)
