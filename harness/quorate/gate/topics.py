"""The topics by which a test says what it depends on, and the settings that belong to each."""

import re

from quorate.gate.settings import Setting

INSIDE = "own-vm"
TOPICS = {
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
"""The arguments of the mark `concerns`."""
SETTINGS = (
    (r"^plan guests\.(image|format|firmware)", f"stop monitors {INSIDE}"),
    (r"memory|min_ttl|oom_|twin\.(scale|others_mib)", "memory"),
    (r"cpu", "cpu"),
    (r"^ping |^plan ping\.|ping_(dampen|lost|start|monitor)", "ping"),
    (r"^stonith |stonith|^plan (fencing|operations\.fence)|^property .*fenc", "fencing"),
    (r"quorum|votes|two_node|wait_for_all|tie_breaker|\.role$", "quorum"),
    (r"token|consensus|totem\.(join|merge|fail_recv)", "token rings"),
    (r"^corosync (?!logging)|^plan (corosync|networks)|addresses", "rings token"),
    (r"^(drbd |plan drbd\.).*(c[-_](min|max|plan|fill|delay)|resync|verify|csums)", "resync"),
    (r"io[-_]error|flush|barrier|ko[-_]count|cache|error_policy|system_disks|guest_disk", "disks"),
    (r"^drbd |^plan (drbd|volumes|replication|storage)|\.drbd_", "replication"),
    (r"monitor|threshold|failure[-_]timeout|on-fail|failure-is-fatal|managed|mainten", "monitors"),
    (r"^property shutdown", "shutdown"),
    (r"stop|demote|migrat|live|shutdown|^op_defaults |agent_scale", "stop monitors"),
    (r"^replica ", "replication placement"),
    (r"^(constraint|node|rsc_defaults) |stick|prefer|placement|priority|symmetric", "placement"),
    (r"^(vm|resource) |^plan (guests|operations)\.", "placement monitors"),
)
"""The first pattern that fits the area and the name of a setting has its topics."""


def topics_of(setting: Setting) -> list[str]:
    """Return the topics of a setting; none if it is unknown."""
    name = setting.name.replace(f".{setting.owner}.", ".") if setting.owner else setting.name
    text = f"{setting.area} {name.partition(' ')[0] if setting.area == 'constraint' else name}"
    return next((topics.split() for pattern, topics in SETTINGS if re.search(pattern, text)), [])
