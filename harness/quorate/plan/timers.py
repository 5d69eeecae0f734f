"""How long the timers of a plan let a healthy cluster wait, on a machine of any speed."""

from dataclasses import dataclass
from math import ceil

from quorate.plan.plan import Plan
from quorate.plan.settings import Timings

CONSENSUS = 1.2
"""Corosync's consensus timeout as a multiple of the token (corosync.conf(5))."""
SBD_PATIENCE_S = 4
"""SBD feeds the watchdog for this long after its last good read: its I/O timeout and one loop."""
HANDLER_POLL_S = 5.6
"""crm-fence-peer.sh reads the CIB again after this time while the lost peer is listed as online:
it waits 3.6 s for the peer's controller, and sleeps for 2 s."""
QNETD_S = 12.0
"""corosync-qnetd drops a silent node after 1.5 heartbeats, of 8 s by default."""


@dataclass(frozen=True)
class Timers:
    """Seconds from a fault to each reaction, if the fault comes at the worst moment.

    Example:
        cluster.timers.membership_s
    """

    plan: Plan
    timings: Timings

    @property
    def membership_s(self) -> float:
        """Until Corosync has dropped a silent node, and knows whether it has quorum."""
        return self._consensus_s + self.vote_s

    @property
    def vote_s(self) -> float:
        """How long a new membership waits for a quorum device, which must miss the node too."""
        return max(0.0, QNETD_S - self._consensus_s) if self.plan.topology.qdevices else 0.0

    @property
    def _consensus_s(self) -> float:
        corosync, further_nodes = self.plan.corosync, len(self.plan.members) - 2
        token_ms = corosync.token_ms + further_nodes * corosync.token_coefficient_ms
        return (1 + CONSENSUS) * token_ms / 1000

    @property
    def fence_delay_s(self) -> int:
        """The longest delay of a fence device, or that of SBD with its msgwait."""
        if "sbd" in self.plan.stack:
            return self.plan.fencing.delay_s + self.plan.fencing.msgwait_s
        devices = self.plan.topology.fencing.devices.values()
        return max((max(one.delay_s, one.delay_max_s) for one in devices), default=0)

    @property
    def sbd_start_delay_s(self) -> int:
        """Until the fencing of a node that has reset itself is confirmed."""
        return ceil(self.membership_s) + self.fence_delay_s

    @property
    def self_reset_s(self) -> int:
        """Until SBD has reset a node that has lost its disk."""
        return SBD_PATIENCE_S + self.plan.fencing.watchdog_s if self.plan.fencing.watchdog_s else 0

    @property
    def disconnect_s(self) -> float:
        """Until DRBD has dropped a silent peer."""
        return 2 * self.plan.drbd.ping_int_s + self.timings.drbd_ping_timeout_ds / 10

    @property
    def held_writes_s(self) -> float:
        """Until a DRBD primary writes again after the loss of the other data node."""
        if self.plan.storage != "drbd":
            return 0.0
        if self.plan.drbd.fencing != "resource-and-stonith":
            return self.disconnect_s
        return max(self.disconnect_s, self.membership_s + self.fence_delay_s + HANDLER_POLL_S)

    @property
    def stalled_peer_s(self) -> float:
        """Until DRBD has dropped a peer whose disk hangs."""
        return self.plan.drbd.ko_count * self.timings.drbd_timeout_ds / 10

    @property
    def guest_monitor_s(self) -> float:
        """Until Pacemaker has noticed that a guest has ended."""
        return self.plan.operations.guest_monitor_s * self.timings.monitor_scale

    @property
    def lan_loss_s(self) -> float:
        """Until Pacemaker acts on the loss of the ping target."""
        interval_s = self.plan.operations.ping_monitor_s * self.timings.monitor_scale
        attempts_s = self.plan.ping.attempts * self.plan.ping.timeout_s
        return interval_s + attempts_s + self.timings.ping_dampen_s

    @property
    def slow_fencing_s(self) -> int:
        """The delay of a slow fence device in the tests: well within the STONITH timeout."""
        return max(1, min(30, self.timings.stonith_timeout_s // 2))
