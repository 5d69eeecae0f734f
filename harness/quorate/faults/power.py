"""Faults of a whole machine: without power, frozen, shut down, or fenced by a person."""

from collections.abc import Iterable
from dataclasses import KW_ONLY
from datetime import timedelta
from typing import Literal

from pydantic.dataclasses import dataclass

from quorate.faults.fault import BOOT_MARK, BOOTED, NodeFault
from quorate.faults.impact import NODE_LEAVES, NODE_LOST
from quorate.plan.plan import Plan
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.target.target import Capability, Needs, Target
from quorate.waiting import wait_until

LAST_WORDS = timedelta(seconds=30)
"""Time for the tool to print why a fencing did not succeed, after its own time-out."""


@dataclass(frozen=True)
class PowerOff(NodeFault):
    """A node loses power at once, without shutdown or sync, until the fault is reverted.

    Example:
        victim = cluster.host_of(guest)
        with inject(PowerOff(victim)):
            cluster.wait_until(fenced(victim))
    """

    _: KW_ONLY
    kind: Literal["power_off"] = "power_off"

    IMPACT = NODE_LOST
    NAME = "power cut of $node"

    needs = Needs({Capability.POWER})
    ends_with_boot = False
    fencing_allowed = True

    def effects(self, plan: Plan) -> Effects:
        """Return that the node loses its power and leaves the cluster."""
        return Effects(leave=(self.node.name,), power="cut", lingers=False)

    def inject(self, target: Target) -> None:
        """Switch the node's power off."""
        target.power.power_off(self.node.name)

    def bites(self, target: Target) -> bool:
        """Return whether the node is off."""
        return not target.power.is_running(self.node.name)

    def gone(self, target: Target) -> bool:
        """Return whether the node has power."""
        return not self.bites(target)

    def lift(self, target: Target) -> None:
        """Switch the power on. The node boots."""
        target.power.power_on(self.node.name)


@dataclass(frozen=True)
class FrozenNode(NodeFault):
    """All CPUs of a node hang, until the fault is reverted or the node is fenced.

    Its memory stays as it is, and its network cards keep their links. So a node that runs again
    goes on where it was, unless it was fenced meanwhile.

    Example:
        with inject(FrozenNode(victim)):
            cluster.wait_until(fenced(victim))
    """

    _: KW_ONLY
    kind: Literal["frozen_node"] = "frozen_node"

    IMPACT = NODE_LOST
    NAME = "freeze of $node"
    needs = Needs({Capability.POWER, Capability.HOST})
    fencing_allowed = True

    def effects(self, plan: Plan) -> Effects:
        """Return that the node may leave the cluster while it is frozen."""
        return Effects(leave=(self.node.name,), lingers=False)

    def inject(self, target: Target) -> None:
        """Pause the node's CPUs."""
        target.power.pause(self.node.name)

    def bites(self, target: Target) -> bool:
        """Return whether the node is paused."""
        return target.power.is_paused(self.node.name)

    def gone(self, target: Target) -> bool:
        """Return whether the node has power, and is not paused."""
        return target.power.is_running(self.node.name) and not self.bites(target)

    def lift(self, target: Target) -> None:
        """Let the node's CPUs run again."""
        target.power.unpause(self.node.name)


@dataclass(frozen=True)
class Shutdown(NodeFault):
    """The administrator shuts a node down. At the end it is switched on again, as in a reboot.

    systemd stops Pacemaker, which first stops or moves what the node runs. The revert waits until
    the node is off.

    Example:
        with inject(Shutdown(host)):
            cluster.wait_until(runs_on(guest, cluster.peer_of(host)))
    """

    _: KW_ONLY
    kind: Literal["shutdown"] = "shutdown"

    IMPACT = NODE_LEAVES
    NAME = "shutdown of $node"
    INJECT = "systemctl --no-block poweroff"
    BITES = "systemctl list-jobs --no-legend poweroff.target | grep -q ."

    needs = Needs({Capability.POWER})
    ends_with_boot = False
    fencing_allowed = True
    bites_in_silence = True

    def effects(self, plan: Plan) -> Effects:
        """Return that the node leaves the cluster and is shut down."""
        return Effects(leave=(self.node.name,), power="shut down")

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the error line that libvirt's daemon logs in a shutdown."""
        pattern = r"^libvirtd: Cannot write data: Broken pipe$"
        why = "systemd ends the clients of libvirt's daemon before the daemon"
        yield self.logs(pattern, why)

    def bites(self, target: Target) -> bool:
        """Return whether the node is off, or is shutting down.

        Check the power first: SSH to a node that is off waits for its whole timeout.
        """
        return not target.power.is_running(self.node.name) or super().bites(target)

    def gone(self, target: Target) -> bool:
        """Return whether the node has power again."""
        return target.power.is_running(self.node.name)

    def lift(self, target: Target) -> None:
        """Wait until the node is off, then switch the power on.

        Raises:
            Timeout: the node does not end its shutdown.
        """
        power, within = target.power, target.timings.rejoin_patience
        wait_until(
            f"{self.node} is off", lambda: not power.is_running(self.node.name), within=within
        )
        power.power_on(self.node.name)


@dataclass(frozen=True)
class Fencing(NodeFault):
    """The administrator has a node fenced by Pacemaker. The node boots by itself.

    Example:
        with inject(Fencing(host)):
            cluster.wait_until(fenced(host) & runs_on(guest, cluster.peer_of(host)))
    """

    _: KW_ONLY
    kind: Literal["fencing"] = "fencing"

    IMPACT = NODE_LOST
    NAME = "fencing of $node by a person"
    BITES = GONE = LIFT = BOOTED

    fencing_allowed = True
    bites_in_silence = True

    def effects(self, plan: Plan) -> Effects:
        """Return that the node is fenced by hand, and leaves the cluster."""
        return Effects(leave=(self.node.name,), fencing="by hand")

    def inject(self, target: Target) -> None:
        """Request the fencing, and wait for its result."""
        target.shell.check(self.node, f"touch {BOOT_MARK}")
        limit_s = target.timings.stonith_timeout_s
        command = f"stonith_admin --reboot {self.node} --timeout {limit_s}"
        deadline = timedelta(seconds=limit_s) + LAST_WORDS
        target.shell.check(self.elsewhere(target), command, deadline=deadline)

    def lift(self, target: Target) -> None:
        """Switch the node on, if its device has left it off (`pcmk_reboot_action=off`)."""
        if target.plan.twin and not target.power.is_running(self.node.name):
            target.power.power_on(self.node.name)
        super().lift(target)
