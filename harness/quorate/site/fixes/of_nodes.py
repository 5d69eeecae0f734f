"""Fixes of a node's own settings: systemd's drop-ins, the kernel, services and LVM."""

from collections.abc import Iterator
from math import ceil

from quorate.site import node_settings
from quorate.site.fixes.fix import Edit, Edits, recipe
from quorate.site.fixes.settings import name, option
from quorate.site.read.source import Place
from quorate.site.rules.hit import Hit
from quorate.site.site import Site

DROP_IN = "/etc/systemd/system/{}.service.d/quorate-{}.conf"
AFTER_KVM = "[Service]\nExecStartPre=-/usr/bin/udevadm wait --timeout=60 /dev/kvm\n"
"""With weights, udev gets less CPU at a boot, and libvirtd can start before /dev/kvm is there."""
MEMORY = {
    "/sys/kernel/mm/lru_gen/enabled": "1",
    "/sys/kernel/mm/lru_gen/min_ttl_ms": "1000",
    "/sys/kernel/mm/transparent_hugepage/enabled": "madvise",
}


def _nodes(site: Site, hit: Hit) -> tuple[str, ...]:
    """Return the node of the file that `hit` is in. A file outside their folders is for all."""
    node = hit.names.get("NODE") or site.owner_of(hit.place.file)
    return (node,) if node in site.nodes else (*site.nodes,)


def _file(site: Site, hit: Hit, path: str, text: str) -> Iterator[Edit]:
    for node in _nodes(site, hit):
        there = node_settings.file_on(site, node, path)
        if not there or there.text.split() != text.split():
            yield Edit("file", "", path, there.text if there else "", text, (node,))


@recipe("fenced-node-returns-early")
def start_delay(site: Site, hit: Hit) -> Edits:
    """Start Corosync at a boot only when the others have missed the node."""
    text = node_settings.drop_in(node_settings.start_delay_s(node_settings.membership_s(site)))
    return _file(site, hit, DROP_IN.format("corosync", "start-delay"), text)


@recipe("corosync-killable")
def oom_score(site: Site, hit: Hit) -> Edits:
    """Keep the OOM killer from Corosync and Pacemaker."""
    for unit in ("corosync", "pacemaker"):
        yield from _file(site, hit, DROP_IN.format(unit, "oom"), "[Service]\nOOMScoreAdjust=-900\n")


@recipe("cpu-weight-missing")
def cpu_weight(site: Site, hit: Hit) -> Edits:
    """Give Pacemaker a CPU share of its own."""
    yield from _file(site, hit, DROP_IN.format("pacemaker", "cpu"), "[Service]\nCPUWeight=100\n")
    if site.cib.of_type("VirtualDomain"):
        yield from _file(site, hit, DROP_IN.format("libvirtd", "after-kvm"), AFTER_KVM)


@recipe("corosync-holds-cpu")
def time_slice(site: Site, hit: Hit) -> Edits:
    """Let Corosync's threads take turns every 4 ms."""
    text = "kernel.sched_rr_timeslice_ms = 4\n"
    yield from _file(site, hit, "/etc/sysctl.d/90-corosync-time-slice.conf", text)
    yield Edit("kernel", "", "/proc/sys/kernel/sched_rr_timeslice_ms", "", "4", _nodes(site, hit))


@recipe("node-hangs-without-memory")
def keep_used_pages(site: Site, hit: Hit) -> Edits:
    """Kill a program when memory runs out, instead of letting the node hang.

    That can be a VM. Only programs that ask for huge pages still get them, as QEMU does.
    """
    text = "".join(f"w {path} - - - - {new}\n" for path, new in MEMORY.items())
    yield from _file(site, hit, "/etc/tmpfiles.d/cluster-memory.conf", text)
    yield from (
        Edit("kernel", "", path, "", new, _nodes(site, hit)) for path, new in MEMORY.items()
    )


@recipe("stop-outlasts-node")
def wait_for_stop(site: Site, _: Hit) -> Edits:
    """Let a node that shuts down wait until its VMs have stopped."""
    wait_s = ceil(max(1200, *(2 * guest.timeout_s("stop") for guest in site.guests)))
    if site.options["shutdown-escalation"].seconds(1200) < wait_s:
        yield from option(site, "shutdown-escalation", f"{wait_s}s")
    on_each_node = Hit(Place(site.files.name), "")
    text = f"[Service]\nTimeoutStopSec={wait_s + 600}s\n"
    yield from _file(site, on_each_node, DROP_IN.format("pacemaker", "stop"), text)


@recipe("service-competes")
def disable(site: Site, hit: Hit) -> Edits:
    """Leave it to Pacemaker to start and stop its resources.

    What the service starts beside the cluster's resources no longer starts at a boot.
    """
    if hit.names.get("NODE") in (*site.nodes, "each node"):
        yield Edit("service", "", name(hit, "UNIT"), "enabled", "disabled", _nodes(site, hit))


@recipe("lvm-scans-guests")
def no_scan(site: Site, hit: Hit) -> Edits:
    """Keep LVM out of the disks of the VMs.

    A volume group of the node that lies on a logical volume is no longer found.
    """
    path = f"/etc/lvm/{hit.place.file.rpartition('/')[2]}"
    yield Edit("variable", path, "scan_lvs", "1", "0", _nodes(site, hit))
