"""How long the timers of a cluster let it wait, on a machine of any speed."""

from collections import Counter
from collections.abc import Iterable
from math import ceil

from quorate.plan.strict_yaml import StrictModel

SBD_PATIENCE_S = 4
"""SBD feeds the watchdog for this long after its last good read: its I/O timeout and one loop."""
HANDLER_POLL_S = 5.6
"""crm-fence-peer.sh reads the CIB again after this time while the lost peer is listed as online:
it waits 3.6 s for the peer's controller, and sleeps for 2 s."""
QNETD_PATIENCE = 1.2
"""corosync-qnetd drops a silent node after 1.5 heartbeats, each 0.8 of the device's timeout."""
QDEVICE_TIMEOUT_S = 10
"""The default of that timeout (corosync-qdevice(8))."""
START_S = 2
"""For each further VM, file system or volume group that starts. A VM's start took 0.8 to 1.2 s."""


class Timers(StrictModel):
    """Seconds from a fault to each reaction, if the fault comes at the worst moment.

    The fields are settings, 0 for a part that the cluster lacks. Of several, the longest counts.

    Example:
        cluster.timers.membership_s
    """

    token_s: float = 0
    consensus_s: float = 0
    qdevice_timeout_s: float = 0
    fence_delay_s: int = 0
    """The delays before a node is fenced, with SBD's msgwait."""
    stonith_timeout_s: int = 0
    watchdog_s: int = 0
    drbd_ping_int_s: float = 0
    drbd_ping_timeout_s: float = 0
    holds_writes: bool = False
    """Whether a DRBD primary that has lost its peer waits for the fencing."""
    stalled_peer_s: float = 0
    """Until DRBD has dropped a peer whose disk hangs."""
    guest_monitor_s: float = 0
    """Until Pacemaker has noticed that a guest has ended."""
    ping_monitor_s: float = 0
    ping_attempts_s: float = 0
    ping_dampen_s: float = 0
    transition_delay_s: float = 0
    """How long Pacemaker waits for further events before it acts."""
    dc_deadtime_s: float = 20
    """How long a controller waits for a DC before it calls an election."""
    starts: int = 1
    """How many VMs, file systems and volume groups the loss of one node can start."""
    boot_s: float = 0
    """From power-on until Corosync may start: the wait for the firmware, or a start delay."""

    @property
    def membership_s(self) -> float:
        """Seconds until Corosync has dropped a silent node, and knows whether it has quorum."""
        return self.token_s + self.consensus_s + self.vote_s

    @property
    def vote_s(self) -> float:
        """How long a new membership waits for a quorum device, which must miss the node too."""
        return max(0.0, QNETD_PATIENCE * self.qdevice_timeout_s - self.token_s - self.consensus_s)

    @property
    def sbd_start_delay_s(self) -> int:
        """Seconds until the fencing of a node that has reset itself is confirmed."""
        return ceil(self.membership_s) + self.fence_delay_s

    @property
    def self_reset_s(self) -> int:
        """Seconds until SBD has reset a node that has lost its disk; 0 without a watchdog."""
        return SBD_PATIENCE_S + self.watchdog_s if self.watchdog_s else 0

    @property
    def disconnect_s(self) -> float:
        """Seconds until DRBD has dropped a silent peer."""
        return 2 * self.drbd_ping_int_s + self.drbd_ping_timeout_s

    @property
    def late_disconnect_s(self) -> float:
        """How many seconds later than Corosync DRBD drops a silent peer."""
        return max(0.0, self.disconnect_s - self.membership_s)

    @property
    def held_writes_s(self) -> float:
        """Seconds until a DRBD primary writes again after the loss of its peer's node."""
        fenced_s = self.membership_s + self.fence_delay_s + HANDLER_POLL_S
        return max(self.disconnect_s, fenced_s if self.holds_writes else 0)

    @property
    def after_fencing_s(self) -> float:
        """The part of `held_writes_s` that comes after the fencing."""
        return max(0.0, self.held_writes_s - self.membership_s - self.fence_delay_s)

    @property
    def lan_loss_s(self) -> float:
        """Seconds until Pacemaker acts on the loss of the ping target."""
        return self.ping_monitor_s + self.ping_attempts_s + self.ping_dampen_s

    @property
    def further_starts_s(self) -> int:
        """The seconds for which a guest's start may wait for the starts of other guests."""
        return START_S * max(0, self.starts - 1)

    def with_starts_of(self, changed: Timers) -> Timers:
        """Return these timers, with the number of starts of `changed` if that is larger.

        A change is judged by the old timers, so that a bad one fails.

        Only a further VM gets its time to start.
        """
        return self.model_copy(update={"starts": max(self.starts, changed.starts)})

    @property
    def slow_fencing_s(self) -> int:
        """The delay of a slow fence device in the tests: well within the STONITH timeout."""
        return max(1, min(30, self.stonith_timeout_s // 2))


def most_on_a_node(preferred: Iterable[str]) -> int:
    """Return how many guests can share a node, given the one that each prefers, or ""."""
    counts = Counter(preferred)
    return counts.pop("", 0) + max(counts.values(), default=0)
