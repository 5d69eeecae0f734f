"""The rows for a change whose timers allow a longer outage, and so would widen a limit."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from quorate.build.sides import Sides
from quorate.compare.promises import NOISE
from quorate.judge.derived_limits import limit_at
from quorate.judge.limits import in_force
from quorate.judge.waits import waits
from quorate.plan.timers import Timers
from quorate.runs.rows import Row, Standing

LIMITS = "limits"
"""The name of a row. Once it is accepted, the limits follow the new timers."""
OUTAGES = {
    "power_cut": "a failover",
    "guest_crash": "the restart of a crashed VM",
    "stalled_disk": "a write to a stalled disk",
    "replication_loss": "a write after a cut of the replication",
    "lan_loss": "a move after the loss of the LAN",
}
TIMERS = {
    "token_s": "Corosync's `token`",
    "consensus_s": "Corosync's `consensus`",
    "qdevice_timeout_s": "the timeout of the quorum device",
    "fence_delay_s": "the delay of a fencing",
    "stonith_timeout_s": "`stonith-timeout`",
    "watchdog_s": "the timeout of the watchdog",
    "drbd_ping_int_s": "DRBD's `ping-int`",
    "drbd_ping_timeout_s": "DRBD's `ping-timeout`",
    "stalled_peer_s": "DRBD's `timeout` times its `ko-count`",
    "guest_monitor_s": "the interval of a VM's monitor",
    "ping_monitor_s": "the interval of the ping resource's monitor",
    "ping_attempts_s": "the time of the ping resource's attempts",
    "ping_dampen_s": "`dampen` of the ping resource",
    "transition_delay_s": "`transition-delay`",
    "dc_deadtime_s": "`dc-deadtime`",
}
"""What an administrator calls each field of `Timers`."""
FIX = "keep the old timers, or accept this row, so that the tests get the new limits"


def rows_of_limits(sides: Sides, objectives: Path) -> Iterator[Row]:
    """Yield a row for each limit that the new timers widen. Those of the user never grow."""
    stated_timers = (sides.limits_of or sides.unchanged).topology.timers
    new_timers = replace(sides, limits_of=sides.changed).timers
    old, new = in_force(objectives, sides.timers), in_force(objectives, new_timers)
    grown_keys: dict[str, str] = {}
    for key, seconds in waits(stated_timers):
        was_s, now_s = limit_at(old, key), limit_at(new, key)
        is_promised = seconds[0] or not key.startswith("lan_loss")  # only with a ping rule
        if key.endswith("longest_s") and is_promised and was_s and now_s > NOISE * was_s:
            grown_keys.setdefault(key.partition(".")[0], key)
    main_faults = [fault for fault in grown_keys if fault in OUTAGES]  # the others share timers
    for fault in main_faults or grown_keys:
        key = grown_keys[fault]
        was_s, now_s = limit_at(old, key), limit_at(new, key)
        what = OUTAGES.get(fault, f"the outage of the class {fault}")
        text = f"with the new timers, {what} may take {now_s:g} s; the limit is {was_s:g} s"
        cause = _timers_behind(key, sides.timers, new_timers)
        yield Row(LIMITS, Standing.WORSE, text, fix=FIX, cause=cause)
    if old != new and not grown_keys:
        yield Row(LIMITS, Standing.NOT_WORSE, "no limit of an outage grows by over a quarter")
    later_s = sides.timers.boot_s - stated_timers.boot_s
    if later_s > 0:
        text = f"with Corosync's start delay, a node may take {later_s:g} s longer to return"
        yield Row(LIMITS, Standing.NOT_WORSE, f"{text}; the limit for its replicas grows by that")


def _timers_behind(key: str, old: Timers, new: Timers) -> str:
    """Return the timers without whose change the wait of the limit `key` would be shorter."""
    new_wait_s = sum(dict(waits(new))[key])
    changes = []
    for field, name in TIMERS.items():
        was_s, now_s = getattr(old, field), getattr(new, field)
        without_it = new.model_copy(update={field: was_s})
        if sum(dict(waits(without_it))[key]) < new_wait_s:
            changes.append(f"{name} goes from {was_s:g} to {now_s:g} s")
    return ", and ".join(changes)
