"""Checks of a plan with a shared disk or SBD."""

from collections.abc import Iterator

from quorate.plan.plan import Plan

LONGEST_LABEL = 36
"""Of a GPT partition."""
PROFILE = "write `--profile shared-disk`"


def check_shared_disk(plan: Plan) -> Iterator[str]:
    """Yield each setting of `plan` that does not fit its shared disk or SBD."""
    if {"shared_disk", "sbd"} & {*plan.stack} and plan.storage != "shared-disk":
        yield f"storage: the stack needs a shared disk; {PROFILE}"
    if "shared_disk" in plan.stack:
        yield from _check_partitions(plan)
    if "sbd" in plan.stack:
        yield from _check_sbd(plan)


def _check_partitions(plan: Plan) -> Iterator[str]:
    """Yield each guest or volume of `plan` that no partition of the shared disk can serve."""
    for guest in plan.guests.values():
        if guest.domain and not guest.volume:
            yield f"guests.{guest}.volume: a guest needs one; remove the key"
    for name in plan.volumes:
        if len(name) > LONGEST_LABEL:
            yield f"volumes.{name}: it names a partition; write {LONGEST_LABEL} characters at most"
    for volume in plan.volumes.values():
        if volume.mount and not plan.twin:
            yield f"volumes.{volume}.mount: the lab has no cluster file system; remove the key"


def _check_sbd(plan: Plan) -> Iterator[str]:
    """Yield each setting of `plan` with which SBD could not fence."""
    fencing = plan.fencing
    if plan.release == "bookworm":
        yield "release: the cloud kernel of Debian 12 cannot drive the watchdog; write trixie"
    if fencing.devices or fencing.per_node:
        yield "fencing: SBD is the only fence device; write `per_node: false` and no `devices`"
    if fencing.watchdog_s < 2:
        yield "fencing.watchdog_s: SBD feeds the watchdog once a second; write 2 or more"
    if plan.timings.kvm.stonith_timeout_s <= fencing.msgwait_s:
        why = f"a fencing by SBD takes {fencing.msgwait_s} s"
        yield f"timings.kvm.stonith_timeout_s: {why}; write more"
