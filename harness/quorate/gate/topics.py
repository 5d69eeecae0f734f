"""The topics by which a test says what it depends on, and the settings that each one uses."""

import re
from collections.abc import Sequence
from typing import NamedTuple

from quorate.gate.settings import Setting
from quorate.survival.durations import seconds_in

INSIDE, MOVE = "own-vm", "stop.move"
TOPICS = {
    "failover": "what each failover uses, as the start of a VM",
    "memory": "the memory of nodes and VMs",
    "cpu": "their CPUs",
    "token": "Corosync's timers",
    "rings": "Corosync's links",
    "quorum": "votes, and what follows without quorum",
    "fencing": "STONITH, its devices and its delays",
    "replication": "DRBD's network, protocol and handlers",
    "resync": "DRBD's resynchronisation",
    "disks": "the disks below DRBD, and the VMs' caches",
    "placement": "constraints, stickiness and utilization",
    "monitors": "monitors, and what follows a failure",
    "stop": "how a resource is stopped, or migrated",
    "shutdown": "the orderly shutdown of a node",
    "ping": "the ping rule",
    INSIDE: "the image and the memory of your own VM, for a test that needs its `login`",
}
FAULTS = {
    "memory.killed": "lets the OOM killer choose",
    "quorum.split": "splits the cluster",
    "quorum.lost": "leaves a node without quorum",
    "quorum.start": "starts the cluster after a blackout",
    "fencing.refused": "lets a fence device fail",
    "fencing.return": "lets a fenced node return at once",
    "replication.slow": "cuts the power while writes are on their way",
    "replication.cut": "cuts the replication",
    "replication.mtu": "lets the replication lose large packets",
    "replication.split": "cuts a writing primary off from the cluster",
    "replication.leave": "stops Pacemaker below a primary",
    "replication.diverged": "causes a split brain",
    "resync.verify": "lets a disk forget writes",
    "disks.stalled": "stalls a disk",
    "disks.failed": "lets a disk fail",
    "disks.blackout": "cuts the power of all disks",
    "disks.cache": "cuts the power below a VM that writes",
    "disks.system": "lets a system disk fail",
    "placement.full": "leaves no room for a VM",
    "monitors.crash": "kills a VM",
    "monitors.busy": "takes the CPUs from a monitor",
    MOVE: "moves a VM by hand",
    "stop.live": "migrates a VM live",
    "stop.failed": "lets a stop fail",
    "ping.lan": "takes the LAN from a node",
    "ping.target": "takes the ping target away",
}
"""Single faults of a topic, and what their tests do. Both are arguments of the mark `concerns`."""


class Use(NamedTuple):
    """How the tests meet a setting. Without any field, it takes no part in a failover."""

    topics: str = ""
    """Their best tests decide. The first one's fault uses the setting, so it must have a test."""
    why_not: str = ""
    """Why no test can judge the setting."""


NO_FAULT = Use(why_not="no test has a fault that uses it")
QUICKER = Use(why_not="the twin's VMs and services start and stop faster than yours")
SETTINGS = {
    r"^(alert|tag) |^corosync logging\.|^drbd (usage-count|dialog-refresh)": Use(),
    r" (description|comment|verbose|debug_file|record-pending|pe-\w+-series-max)\b": Use(),
    r"cluster-recheck-interval lower|cluster-ipc-limit higher|token_warning": Use(),
    r"^vm stop on-fail": Use("stop.failed"),
    r"(?<!vm monitor)(?<!replica monitor) on-fail|failure[-_]timeout|failure-is-fatal": NO_FAULT,
    r"stop-(orphan|removed)|fence-reaction|^(resource|replica) migration-threshold": NO_FAULT,
    r"multiple-active|startup-fencing|concurrent.fencing|last_man|downscale|error_policy": NO_FAULT,
    r"^drbd (disk-timeout|.*wfc-|wait-after|on-no-data|.*congestion|read-bal|.*discard)": NO_FAULT,
    r"^(vm|resource|op_defaults) ((start|stop|migrate_\w+) )?timeout lower": QUICKER,
    r"data-integrity-alg": Use(why_not="the twin's VMs change no buffer while it is written"),
    r"^plan guests\.(image|format|firmware)": Use(f"stop monitors.crash {INSIDE}"),
    r"oom_": Use("memory.killed memory"),
    r"memory|min_ttl|twin\.(scale|others_mib)": Use("memory"),
    r"cpu|twin\.time_slice": Use("cpu"),
    r"twin\.start_delay": Use("fencing.return"),
    r"twin\.tcp_mtu": Use("replication.mtu"),
    r"dampen": Use("ping.target"),
    r"^ping |^plan ping\.|ping_(lost|start|monitor)": Use("ping.lan ping.target"),
    r"-max-attempts|^stonith pcmk_\w+_retries": Use("fencing.refused"),
    r"^stonith |stonith|^plan (fencing|operations\.fence)|^property .*fenc": Use("fencing"),
    r"no.quorum.policy": Use("quorum.lost quorum.split"),
    r"wait_for_all|dc-deadtime|election-timeout|^property join-": Use("quorum.start"),
    r"quorum|votes|two_node|tie_?breaker|\.role$": Use("quorum.split quorum"),
    r"token|consensus|totem\.(join|merge|fail_recv)": Use("token rings"),
    r"^corosync .*(link|ring|knet_)|^plan (corosync\.(link|ring)|networks)|addresses": Use("rings"),
    r"^plan nodes\.(id|interfaces)": Use("rings"),
    r"^corosync |^plan corosync": Use("token rings"),
    r"^drbd (fencing|.*fence-peer|after-resync-target)|drbd\.fencing|^replica .*(outdate|fence)": (
        Use("replication.cut replication.split")
    ),
    r"fence_peer_timeout": Use("replication.leave replication.cut"),
    r"^(drbd |plan drbd\.)(c[-_]|resync|rate|csums|al-|use-rle)|resync_scale": Use("resync"),
    r"verify.alg": Use("resync.verify"),
    r"ko[-_]count|^drbd timeout|drbd_timeout": Use("disks.stalled"),
    r"io[-_]error|^replica (adjust_master|monitor (interval|on-fail))": Use("disks.failed"),
    r"drbd_monitor_\w*promoted": Use("disks.failed"),
    r"flushes|barrier|drain|servers_sync": Use("disks.blackout"),
    r"system_disks": Use("disks.system"),
    r"after.sb|rr-conflict|always-asbp": Use("replication.diverged"),
    r"ping[-_](int|timeout)|connect-int|socket-check": Use("replication.cut"),
    r"primaries": Use("stop replication.cut"),
    r"cache": Use("disks.cache"),
    r"protocol|^drbd .*(buf|epoch|unplug|cork)": Use("replication.slow"),
    r"^plan (drbd|volumes|replication|storage|\w+_disk_mib|twin\.disks)": Use("failover resync"),
    r"monitor.timeout\S* lower|monitor_scale|load.threshold": Use("monitors.busy"),
    r"^(replica|resource) monitor (timeout|interval lower)|drbd_monitor": Use("failover"),
    r"^resource monitor": NO_FAULT,
    r"monitor|migration.threshold|on-fail|managed|mainten": Use("monitors.crash"),
    r"^property shutdown": Use("shutdown"),
    r"allow-migrate|\blive": Use("stop"),
    r"migrat": Use("stop.live"),
    r"stop|demote|shutdown|^constraint order": Use("stop"),
    r"^op_defaults timeout|default-action-timeout|agent_scale": Use("stop monitors.crash"),
    r"placement.strategy": Use("memory placement.full"),
    r"^(constraint|node) |stick|prefer|priority|symmetric|target-role": Use("placement"),
    r"start|promot|notify|interleave|clone-|master-|ordered|-limit|-delay": Use("failover"),
    r"^\w+ (resource|agent)$|^plan (guests|twin\.sbd)": Use("failover stop"),
    r"^resource (run_fsck|force_unmount|options|arp_|flush_routes)": Use("failover stop"),
}
"""The first pattern that fits the area, the name and the trend of a setting has its use."""
DEFAULTS = {"timeout": "20", "cluster-recheck-interval": "900", "cluster-ipc-limit": "500"}


def use_of(setting: Setting, was: Sequence[str], now: Sequence[str]) -> Use:
    """Return which tests exercise `setting` when its values change from `was` to `now`."""
    name = setting.name.replace(f".{setting.owner}.", ".") if setting.owner else setting.name
    text = f"{setting.area} {name.partition(' ')[0] if setting.area == 'constraint' else name}"
    text += _trend(name.rpartition(" ")[2], was, now)
    return next((use for pattern, use in SETTINGS.items() if re.search(pattern, text)), NO_FAULT)


def _trend(name: str, was: Sequence[str], now: Sequence[str]) -> str:
    """Return " lower" or " higher" for a time or a number that both sides have."""

    def total(values: Sequence[str]) -> float:
        """Return the sum of the times or numbers in `values`, or the default if there are none."""
        stated = values or [DEFAULTS.get(name, "")]
        return sum(seconds_in(value.rpartition(" ")[2], 0) for value in stated)

    old, new = total(was), total(now)
    if not (old and new) or old == new:
        return ""
    return " lower" if new < old else " higher"
