"""Faults after which a node hangs until it is fenced, or boots by itself."""

from collections.abc import Iterable
from dataclasses import KW_ONLY, replace
from datetime import timedelta
from typing import Any, Literal

from pydantic.dataclasses import dataclass

from quorate.faults.fault import (
    BOOT_MARK,
    BOOTED,
    EXPIRY,
    NodeFault,
    run_when_reachable,
    succeeds,
)
from quorate.faults.impact import NODE_LOST
from quorate.faults.process import refused_promotion
from quorate.faults.stress import BUSY
from quorate.plan.plan import Plan
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.record.expected_lines import Alarm
from quorate.target.target import Capability, Needs, Target
from quorate.waiting import Timeout

ANSWER = timedelta(seconds=5)
KEYS = {"panic": "c", "reset": "b"}
"""Keys of the magic system request (Documentation/admin-guide/sysrq.rst in Linux)."""
PANIC = r"^kernel: Kernel panic - not syncing: sysrq triggered crash"
RUNS = "ps -eo rtprio,comm | grep -q '^ *99 sh$'"


class HangingNode(NodeFault):
    """What faults have in common that make a node hang.

    `INJECT` creates `BOOT_MARK`, and must return before the node hangs. The fault is in effect
    while the node does not answer, and when it has rebooted.
    """

    BITES = GONE = BOOTED

    needs = Needs({Capability.POWER})
    blinds = True
    fencing_allowed = True

    def effects(self, plan: Plan) -> Effects:
        """Return that the node may leave the cluster and lose its power."""
        return Effects(leave=(self.node.name,), power="may be cut")

    def bites(self, target: Target) -> bool:
        """Return whether the node does not answer, or `BITES` succeeds on it."""
        return succeeds(target, self.node, self.BITES, silent=True, deadline=ANSWER)

    def gone(self, target: Target) -> bool:
        """Return whether the node answers, and has booted anew."""
        return succeeds(target, self.node, self.GONE, deadline=ANSWER)

    def lift(self, target: Target) -> None:
        """Wait until the node has booted anew. Power it off and on if it was not fenced.

        A node that was fenced may still boot: a second cut would be one that no fault intended.
        """
        purpose, within = f"{self.node} boots anew", target.timings.restored_patience
        try:
            run_when_reachable(target, self.node, BOOTED, purpose, within=within)
        except Timeout:
            target.power.power_off(self.node.name)
            target.power.power_on(self.node.name)
            run_when_reachable(target, self.node, BOOTED, purpose)


@dataclass(frozen=True)
class KernelCrash(HangingNode):
    """A node's kernel panics and hangs, or resets the machine without a sync.

    Example:
        with inject(KernelCrash(victim, "panic")):
            cluster.wait_until(fenced(victim))
    """

    how: Literal["panic", "reset"]
    """A panic hangs until the node is fenced, because `kernel.panic` is 0. After a reset the node
    boots by itself."""
    _: KW_ONLY
    kind: Literal["kernel_crash"] = "kernel_crash"

    IMPACT = NODE_LOST
    NAME = "kernel $how of $node"
    INJECT = f"""touch {BOOT_MARK} && echo 1 > /proc/sys/kernel/sysrq || exit
nohup sh -c 'sleep 0.5; echo $key > /proc/sysrq-trigger' > /dev/null 2>&1 &
"""

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the kernel's line about the panic; nothing for a reset."""
        if self.how == "panic":
            yield self.logs(PANIC, "the fault causes this panic", Alarm.KERNEL_PANIC)

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates: the `$key` for /proc/sysrq-trigger."""
        return {"key": KEYS[self.how]}


@dataclass(frozen=True)
class RealTimeLoad(HangingNode):
    """A program takes all CPUs of a node with the highest real-time priority.

    Corosync has the same priority. Linux gives it no time, because such a program never waits for
    its turn (sched(7), SCHED_FIFO). Programs without a real-time priority still run for 50 ms in
    each second (the fair server of Linux 6.12). So a guest answers now and then until the node is
    fenced.

    Example:
        with inject(RealTimeLoad(victim)):
            cluster.wait_until(fenced(victim))
    """

    _: KW_ONLY
    kind: Literal["real_time_load"] = "real_time_load"

    IMPACT = replace(NODE_LOST, limits="starved_node")
    NAME = "real-time load of $node"
    INJECT = (
        f"touch {BOOT_MARK} && systemd-run --quiet --collect "
        "--on-active=1 --timer-property=AccuracySec=100ms "
        f"--property=RuntimeMaxSec={EXPIRY.total_seconds():.0f} "
        "--property=CPUSchedulingPolicy=fifo --property=CPUSchedulingPriority=99 "
        f"{BUSY.format(programs='$(nproc)')}"
    )
    BITES = f"{BOOTED} || {RUNS}"
    """An arbitrator without guests has so little to do that it still answers."""

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Return the errors of a first promotion that DRBD refuses after the fencing."""
        return refused_promotion(self.node, plan)
