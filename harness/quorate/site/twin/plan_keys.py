"""The keys of a twin's plan that are known only once its files are made."""

from collections.abc import Callable, Sequence
from math import ceil
from typing import Any

from quorate.plan.load import nested
from quorate.plan.plan import Plan
from quorate.site.site import Site
from quorate.site.topology.settings import mixed_in, settings_of
from quorate.site.topology.topology import topology_of
from quorate.site.twin.own_vm import devices_of
from quorate.site.twin.unmatched import differences_of_image
from quorate.site.twin.workloads import Workload

PROBES = {"echo_period_ms": 96, "write_period_ms": 192}
"""At the moments of the reads, so that a VM wakes once for all. With the periods of hardware, the
probes of three VMs take two thirds of an emulated node."""


def keys_of_vms(site: Site, vms: Sequence[Workload], hide: Callable[[str], str]) -> dict[str, Any]:
    """Return the keys below `twin` for the disks and devices of `vms`, and what the lab lacks."""
    disks, devices, differences = {}, {}, {}
    for vm in vms:
        disks[vm.name] = vm.disk.model_dump(exclude_defaults=True)
        if definition := site.definition_of(vm.owner):
            devices[vm.name] = devices_of(definition)
        if sentences := differences_of_image(site, vm):
            differences[vm.name] = [*map(hide, sentences)]
    return {"disks": disks, "devices": devices, "unmatched": differences}


def keys_of_settings(twin: Site) -> dict[str, Any]:
    """Return the keys of a plan that record the settings in the files of `twin`."""
    topology, settings = topology_of(twin, {}), settings_of(twin)
    return {
        "ping_attribute": topology.ping_attribute,
        "tie_breaker": topology.quorum.tie_breaker,
        "as_read": settings,
        "mixed": mixed_in(twin, settings),
    }


def keys_of_cluster(twin: Site) -> dict[str, Any]:
    """Return the settings, the fence devices and the ping rule of `twin` as keys of a plan."""
    topology = topology_of(twin, {})
    devices = {
        name: device.model_dump(mode="json") for name, device in topology.fencing.devices.items()
    }
    fencing: dict[str, object] = {"fencing.devices": devices, "fencing.per_node": False}
    if topology.fencing.watchdog_s:  # a plan lists only the devices that switch power
        fencing = {"fencing.delay_s": max(device["delay_s"] for device in devices.values())}
    return nested({**settings_of(twin), **fencing, "ping.enabled": topology.ping_rule})


def keys_of_waits(plan: Plan, objectives: dict[str, Any]) -> dict[str, Any]:
    """Return the timings with which a test waits for longer than any limit in `objectives`."""
    of_hit_vms = (limits["hit"] for limits in objectives["kvm"].values() if "hit" in limits)
    longest_limit_s = max(ceil(limits["writes"]["longest_s"]) for limits in of_hit_vms)
    usual = plan.at("timings.kvm")
    patience_s = max(usual.patience_s, 30 + longest_limit_s)
    rejoin_s = usual.rejoin_patience_s + patience_s - usual.patience_s
    return {"timings": {"kvm": PROBES | {"patience_s": patience_s, "rejoin_patience_s": rejoin_s}}}
