"""Settings of a node's own system, without which a shortage or a quick boot does harm."""

from collections.abc import Callable, Iterator
from functools import partial

from quorate.site import node_settings
from quorate.site.edits.cib import bounded
from quorate.site.edits.fix import Edit, Edits, FixLabel
from quorate.site.edits.node_files import drop_in_path, node_file, nodes_with_file, nodes_with_vms
from quorate.site.pacemaker import sbd
from quorate.site.read.cib import Value
from quorate.site.read.source import Place
from quorate.site.rules import proofs, rare_faults
from quorate.site.rules.hit import Hit, Hits, file_subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

AFTER_KVM = "[Service]\nExecStartPre=-/usr/bin/udevadm wait --timeout=60 /dev/kvm\n"
"""With weights, udev gets less CPU at a boot, and libvirtd can start before /dev/kvm is there."""
MEMORY = frozendict(
    {
        "/sys/kernel/mm/lru_gen/enabled": "1",
        "/sys/kernel/mm/lru_gen/min_ttl_ms": "1000",
        "/sys/kernel/mm/transparent_hugepage/enabled": "madvise",
    }
)
START_DELAY = FixLabel(
    "Delay Corosync at a boot until the other nodes have noticed that the node was gone"
)
OOM_SCORE = FixLabel("Protect Corosync and Pacemaker from the OOM killer")
CPU_WEIGHT = FixLabel(
    "Give Pacemaker its own CPU share (CPUWeight), so that its monitors survive high load"
)
TIME_SLICE = FixLabel(
    "Shorten the real-time slice to 4 ms, so that Corosync cannot keep a CPU from the VMs"
)
KEEP_USED_PAGES = FixLabel(
    "Kill a program when memory runs out, instead of letting the node hang",
    "The killed program can be a VM. Only programs that ask for huge pages, such as QEMU, get any.",
)
Nodes = tuple[str, ...]


def _values_of(site: Site, setting: str) -> list[Value]:
    """Return the known values of the node setting `setting`, from all nodes."""
    return list(node_settings.by_node(site)[setting].values())


def _setting_hit(site: Site, value: Value, text: str) -> Hit:
    """Return the hit of `value`, with the edits for the nodes whose file it is from."""
    edits = partial(EDITS_OF_SETTINGS[value.name], site, nodes_with_file(site, value.place.file))
    return Hit(
        value.place, text, file_subject(site, value.place), state=str(value.number), edits=edits
    )


@rule(
    "note",
    "A fenced node that boots within seconds",
    fix=START_DELAY,
    proved_by=proofs.QUICK_RETURN,
    is_race=True,
)
def fenced_node_returns_early(site: Site) -> Hits:
    """Corosync may start before the other nodes have noticed that a node was fenced.

    If the node boots within seconds, as a VM does, it hears of its own fencing. Its Pacemaker then
    stops, and stays stopped.

    Let Corosync wait at a boot for longer than `token` and `consensus` take together. `quorate
    check --fixes` writes that drop-in for systemd.
    """
    sbd_delays = (settings["SBD_DELAY_START"] for settings in sbd.settings(site))
    if any(delay and not delay.off for delay in sbd_delays):
        return
    needed_s = node_settings.membership_s(site)
    for delay in _values_of(site, "start delay"):
        if delay.number < needed_s:
            text = f"it waits {delay.number} s, and a node is missed after {needed_s:g} s"
            yield _setting_hit(site, delay, text)


def _start_delay(site: Site, nodes: Nodes) -> Edits:
    """Return the edits that install the drop-in which delays Corosync's start on `nodes`."""
    delay_s = bounded(node_settings.start_delay_s(node_settings.membership_s(site)))
    return node_file(
        site, nodes, drop_in_path("corosync", "start-delay"), node_settings.drop_in(delay_s)
    )


@rule("warning", "The OOM killer kills Corosync first", fix=OOM_SCORE, proved_by=proofs.OOM_KILL)
def corosync_killable(site: Site) -> Hits:
    """The OOM killer may kill Corosync when memory runs out.

    In the lab it did so first, and the node was fenced with all its guests.

    Write `OOMScoreAdjust=-900` below `[Service]`, with `systemctl edit corosync pacemaker`. It
    counts from their next start.
    """
    for oom_score in _values_of(site, "OOMScoreAdjust"):
        if oom_score.number >= 0:
            yield _setting_hit(site, oom_score, str(oom_score))


def _oom_score(site: Site, nodes: Nodes) -> Edits:
    """Yield the edits that protect Corosync and Pacemaker on `nodes` from the OOM killer."""
    for unit in ("corosync", "pacemaker"):
        yield from node_file(
            site, nodes, drop_in_path(unit, "oom"), "[Service]\nOOMScoreAdjust=-900\n"
        )


@rule("warning", "A program with many processes", fix=CPU_WEIGHT, proved_by=proofs.BUSY_CPUS)
def cpu_weight_missing(site: Site) -> Hits:
    """Pacemaker has no CPU share of its own.

    Beside 300 busy processes its monitors timed out in the lab, and a guest that served was out for
    21 s.

    Type `systemctl set-property pacemaker CPUWeight=100`. udev then gets less CPU at a boot, so on
    a node with VMs, libvirtd must wait for /dev/kvm.
    """
    for weight in _values_of(site, "CPUWeight"):
        if not weight.number:
            yield _setting_hit(site, weight, str(weight))


def _cpu_weight(site: Site, nodes: Nodes) -> Edits:
    """Yield the edits that give Pacemaker a CPUWeight on `nodes`, and libvirtd its drop-in."""
    yield from node_file(
        site, nodes, drop_in_path("pacemaker", "cpu"), "[Service]\nCPUWeight=100\n"
    )
    with_libvirt = nodes_with_vms(site, site.cib.of_type("VirtualDomain"))
    hosts = [node for node in nodes if node in with_libvirt]
    yield from node_file(site, hosts, drop_in_path("libvirtd", "after-kvm"), AFTER_KVM)


@rule("note", "A guest hangs while Corosync synchronises", fix=TIME_SLICE)
def corosync_holds_cpu(site: Site) -> Hits:
    """A thread of Corosync may keep a CPU for a long time slice.

    On a node with few CPUs, the VMs then hang for about 4 s when its peer is lost.

    Write `kernel.sched_rr_timeslice_ms = 4` in a file in /etc/sysctl.d, and load it with sysctl.
    """
    for time_slice in _values_of(site, "sched_rr_timeslice_ms"):
        if not 0 < time_slice.number <= 10:
            yield _setting_hit(site, time_slice, str(time_slice))


def _time_slice(site: Site, nodes: Nodes) -> Edits:
    """Yield the edits that set the real-time time slice on `nodes` to 4 ms, also after a boot."""
    text = "kernel.sched_rr_timeslice_ms = 4\n"
    yield from node_file(site, nodes, "/etc/sysctl.d/90-corosync-time-slice.conf", text)
    yield Edit("kernel", "", "/proc/sys/kernel/sched_rr_timeslice_ms", "", "4", nodes)


@rule("warning", "A node without free memory", fix=KEEP_USED_PAGES, proved_by=proofs.NO_MEMORY)
def node_hangs_without_memory(site: Site) -> Hits:
    """The kernel does not protect the pages that programs are using.

    A node without free memory hangs and stays a member, so nobody fences it: for over 110 s in the
    lab.

    Write three lines in /etc/tmpfiles.d/memory.conf: `w /sys/kernel/mm/lru_gen/enabled - - - - 1`,
    `w /sys/kernel/mm/lru_gen/min_ttl_ms - - - - 1000` and `w
    /sys/kernel/mm/transparent_hugepage/enabled - - - - madvise`. Then type `systemd-tmpfiles
    --create`. With the second alone, the OOM killer may kill a VM without need.
    """
    for least_age in _values_of(site, "min_ttl_ms"):
        if not least_age.number:
            yield _setting_hit(site, least_age, "min_ttl_ms is 0")


def _keep_used_pages(site: Site, nodes: Nodes) -> Edits:
    """Yield the edits that let the kernel on `nodes` protect pages in use, now and at each boot."""
    text = "".join(f"w {path} - - - - {new}\n" for path, new in MEMORY.items())
    yield from node_file(site, nodes, "/etc/tmpfiles.d/cluster-memory.conf", text)
    for path, new in MEMORY.items():
        yield Edit("kernel", "", path, "", new, nodes)


EDITS_OF_SETTINGS: frozendict[str, Callable[[Site, Nodes], Edits]] = frozendict(
    {
        "start delay": _start_delay,
        "OOMScoreAdjust": _oom_score,
        "CPUWeight": _cpu_weight,
        "min_ttl_ms": _keep_used_pages,
        "sched_rr_timeslice_ms": _time_slice,
        "tcp_mtu_probing": rare_faults.probe_the_mtu,
    }
)
"""For each of `node_settings.SETTINGS`, the function that gives it to some nodes."""


def unseen_settings(site: Site) -> Iterator[tuple[str, Hit]]:
    """Yield a rule's name and a hit for each setting that no file shows for some nodes."""
    nodes_by_rule = node_settings.unknown(site)
    for name, setting in node_settings.SETTINGS.items():
        if nodes := nodes_by_rule.get(setting.rule):
            edits = partial(EDITS_OF_SETTINGS[name], site, tuple(nodes))
            yield setting.rule, Hit(Place(site.files.name), ", ".join(nodes), edits=edits)
    if nodes := nodes_by_rule.get(fenced_node_returns_early.name):  # it asks for a start delay too
        edits = partial(rare_faults.wait_for_fencing, site, nodes)
        hit = Hit(Place(site.files.name), ", ".join(nodes), edits=edits)
        yield rare_faults.fencing_confirmed_late.name, hit
