"""What `quorate explain` should say about each fault."""

from typing import Literal, NamedTuple


class Expected(NamedTuple):
    """The answer for a kind of fault."""

    cause: str
    """A pattern for a link that names the fault, or its first trace."""
    is_incident: Literal["always", "if it harms", "ordered"] = "if it harms"
    """What the administrator orders is an incident only if a service stays down."""
    is_traceless: bool = False
    """Whether it may leave nothing in a journal, so that "not found" is right."""


NETWORK = r"network|link|carrier|cut off|retransmit|packet|MTU"
FROZEN = r"got no CPU|frozen|not scheduled|lockup|stall|throttling"
LOAD = rf"load|{FROZEN}|blocked for more"
MEMORY = r"out of memory|oom|cannot allocate|memory pressure"
FULL = r"no space|is full"
DISK = r"I/?O[ -](?:error|fail)|write: error|disk fail|faulty"
DIED = r"{program}.*(?:died|ended|killed|crashed|signal)"
HUNG = r"{program}.*(?:unresponsive|not answer|hung)"
OF_RESOURCE = {
    "memory": MEMORY,
    "protected_memory": MEMORY,
    "processors": LOAD,
    "page_cache": LOAD,
    "disk": LOAD,
    "replica_disk": rf"{LOAD}|ko-count|too slow|did not answer",
    "files": r"too many open files|file-max",
    "tasks": r"fork|temporarily unavailable",
    "log": rf"{FULL}|suppressed|{LOAD}",
}

EXPECTED = {
    "power_off": Expected(r"lost power", "always", is_traceless=True),
    "frozen_node": Expected(FROZEN, is_traceless=True),
    "kernel_crash": Expected(r"panic|sysrq|crashed", "always", is_traceless=True),
    "real_time_load": Expected(LOAD, is_traceless=True),
    "killed_process": Expected(DIED),
    "stopped_process": Expected(rf"{HUNG}|{FROZEN}", is_traceless=True),
    "restarted_service": Expected(r"{service}|shut down", "ordered"),
    "stopped_service": Expected(r"{service}|shut down|connect to (?:the hypervisor|socket)"),
    "killed_guest": Expected(
        r"(?:VM|QEMU|qemu).*(?:died|killed|ended|crash)|End of file", "always"
    ),
    "paused_guest": Expected(r"paused|suspend", is_traceless=True),
    "panicked_guest": Expected(r"panic|crash", is_traceless=True),
    "guest_stress": Expected(rf"{LOAD}|{MEMORY}", is_traceless=True),
    "carrier_loss": Expected(NETWORK),
    "dropped_traffic": Expected(NETWORK),
    "slow_traffic": Expected(NETWORK),
    "cut_link": Expected(NETWORK),
    "lost_ping_target": Expected(r"ping"),
    "full_connection_table": Expected(r"conntrack|table full"),
    "full_filesystem": Expected(FULL),
    "exhausted_inodes": Expected(FULL),
    "full_volume_group": Expected(r"free (?:space|extent)"),
    "stalled_replica": Expected(r"disk.timeout|ko-count|blocked for more|P_BARRIER|stall|hung"),
    "failed_replica": Expected(DISK, "always"),
    "bad_replica": Expected(r"out of sync|ko-count|too slow|P_BARRIER", is_traceless=True),
    "failed_system_disk": Expected(DISK),
    "lost_shared_disk": Expected(rf"{DISK}|sbd .*\bIO\b|servant|devices|header|disk"),
    "slow_resync": Expected(r"resync|invalidat|Inconsistent"),
    "split_brain": Expected(r"split.brain", "always"),
    "stress": Expected("{resource}"),
    "pressure": Expected("{resource}"),
    "altered_file": Expected(r"config|\.conf|token|authkey|crypt|secret", is_traceless=True),
    "broken_boot": Expected(r"fstab|emergency|bridge|not found on this host|shared|sbd"),
    "silent_resolver": Expected(r"DNS|resol|name", is_traceless=True),
    "full_thin_pool": Expected(rf"{DISK}|thin|pool", "always"),
    "faulty_fence_agent": Expected(r"fencing .*(?:failed|timed out)|fence_"),
    "fencing": Expected(r"asked|stonith_admin|requested", "always"),
    "fence_proof": Expected(r"asked|stonith_admin|requested"),
    "move": Expected(r"constraint|cli-|move", "ordered"),
    "standby": Expected(r"standby", "ordered"),
    "shutdown": Expected(r"shut down", "ordered"),
    "maintenance": Expected(r"maintenance|unmanaged|not managed", "ordered"),
    "memory_need": Expected(r"utilization|memory", "ordered", is_traceless=True),
}
"""By the `kind` of a fault. A word in braces is a field of that fault."""
OF_USERS = Expected(r"(?!)", "ordered")
"""A fault that is in no catalogue. If it does harm, its test is not counted."""


def expected(form: dict[str, object]) -> Expected:
    """Return the answer for a fault, with its fields filled in."""
    row = EXPECTED.get(str(form.get("kind")), OF_USERS)
    program = str(form.get("program", ""))[:15]  # the kernel knows no more letters
    if program.startswith("qemu"):
        return EXPECTED["killed_guest" if form["kind"] == "killed_process" else "paused_guest"]
    if program == "pacemakerd":
        program = r"pacemakerd?(?!-)\b"  # systemd names its unit
    if form.get("kind") == "stopped_service" and form["service"] in ("pacemaker", "corosync"):
        row = row._replace(is_incident="ordered")
    resource = OF_RESOURCE.get(str(form.get("resource")), "")
    cause = row.cause.format(program=program, service=form.get("service"), resource=resource)
    is_watched = program.startswith("pacemaker-")  # pacemakerd logs that it does not answer
    return row._replace(cause=cause, is_traceless=row.is_traceless and not is_watched)
