"""Settings of a node's own system, without which a shortage or a quick boot does harm."""

from quorate.site import node_settings
from quorate.site.pacemaker import sbd
from quorate.site.read.cib import Value
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site


def _each(site: Site, name: str) -> list[Value]:
    return [*node_settings.by_node(site)[name].values()]


@rule("note", "A fenced node that boots within seconds")
def fenced_node_returns_early(site: Site) -> Hits:
    """Corosync may start before the other nodes have missed a fenced node.

    If the node boots within seconds, as a VM does, it hears of its own fencing. Its Pacemaker then
    stops, and stays stopped.

    Let Corosync wait at a boot for longer than `token` and `consensus` take together. `quorate
    check --fixes` writes that drop-in for systemd.
    """
    waits = any(
        one["SBD_DELAY_START"] and not one["SBD_DELAY_START"].off for one in sbd.settings(site)
    )
    needed_s = node_settings.membership_s(site)
    for value in () if waits else _each(site, "start delay"):
        if value.number < needed_s:
            yield (
                value.place,
                f"it waits {value.number} s, and a node is missed after {needed_s:g} s",
            )


@rule("warning", "The OOM killer kills Corosync first")
def corosync_killable(site: Site) -> Hits:
    """The OOM killer may kill Corosync when memory runs out.

    In the lab it did so first, and the node was fenced with all its guests.

    Write `OOMScoreAdjust=-900` below `[Service]`, with `systemctl edit corosync pacemaker`. It
    counts from their next start.
    """
    yield from ((one.place, str(one)) for one in _each(site, "OOMScoreAdjust") if one.number >= 0)


@rule("warning", "A program with many processes")
def cpu_weight_missing(site: Site) -> Hits:
    """Pacemaker has no CPU share of its own.

    Beside 300 busy processes its monitors timed out in the lab, and a guest that served was out for
    21 s.

    Type `systemctl set-property pacemaker CPUWeight=100`.
    """
    yield from ((one.place, str(one)) for one in _each(site, "CPUWeight") if not one.number)


@rule("note", "A guest hangs while Corosync synchronises")
def corosync_holds_cpu(site: Site) -> Hits:
    """A thread of Corosync may keep a CPU for a long time slice.

    On a node with few CPUs, the VMs then hang for about 4 s when its peer is lost.

    Write `kernel.sched_rr_timeslice_ms = 4` in a file in /etc/sysctl.d, and load it with sysctl.
    """
    slices = _each(site, "sched_rr_timeslice_ms")
    yield from ((one.place, str(one)) for one in slices if not 0 < one.number <= 10)


@rule("warning", "A node without free memory")
def node_hangs_without_memory(site: Site) -> Hits:
    """The kernel does not protect the pages that programs are using.

    A node without free memory hangs and stays a member, so nobody fences it: for over 110 s in the
    lab.

    Write three lines in /etc/tmpfiles.d/memory.conf: `w /sys/kernel/mm/lru_gen/enabled - - - - 1`,
    `w /sys/kernel/mm/lru_gen/min_ttl_ms - - - - 1000` and `w
    /sys/kernel/mm/transparent_hugepage/enabled - - - - madvise`. Then type `systemd-tmpfiles
    --create`. With the second alone, the OOM killer may kill a VM without need.
    """
    yield from (
        (one.place, "min_ttl_ms is 0") for one in _each(site, "min_ttl_ms") if not one.number
    )
