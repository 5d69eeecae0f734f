"""Settings of the cluster in the plan: typed values with limits.

The names are those of the tools, with the unit as a suffix.
"""

from datetime import timedelta
from typing import Annotated, Literal

from pydantic import Field, Strict

from quorate.plan.partial import Partial
from quorate.plan.strict_yaml import StrictModel

DAY_S = 86400


def _describe_seconds(least: int, most: int = DAY_S) -> str:
    """Return the description of a field that takes whole seconds from `least` to `most`."""
    return f"whole seconds from {least} to {most}"


Duration = Annotated[int, Field(ge=1, le=DAY_S, description=_describe_seconds(1))]
Score = Annotated[int, Field(ge=0, le=1_000_000, description="a score from 0 to 1000000")]
Rate = Annotated[int, Field(ge=1, le=4000, description="MiB a second from 1 to 4000")]
Switch = Annotated[bool, Field(description="true or false")]
Delay = Annotated[int, Field(ge=0, le=3600, description=_describe_seconds(0, 3600))]
Primaries = Annotated[int, Field(ge=1, le=2, description="1 or 2")]
Id = Annotated[
    str,
    Field(
        pattern=r"^([A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?$",
        description="a name of letters, digits and _ . -",
    ),
]
"""A name in the stack. Neither a shell nor XML interprets it."""
Link = Literal["backplane", "lan"]
Setting = bool | int | str


class Corosync(Partial):
    """Settings of Corosync. See corosync.conf(5) and votequorum(5)."""

    token_ms: int = Field(ge=300, le=60_000, description="milliseconds from 300 to 60000")
    """Time without the token after which a node counts as lost."""
    token_coefficient_ms: int = Field(ge=0, le=10_000, description="milliseconds from 0 to 10000")
    """Added to the token for each node after the second."""
    link_mode: Literal["passive", "active", "rr"]
    """How knet uses several rings: one at a time, all at once, or in turn."""
    encrypted: Switch
    """Whether Corosync encrypts and signs its packets."""
    two_node: Switch
    """votequorum's two_node: an arbitrator has no vote, and each data node alone is quorate."""
    wait_for_all: bool | Literal["default"] = Field(
        default="default", description="true, false or default"
    )
    """After a cold start, quorum needs all nodes once. By default it is on with `two_node`."""
    cluster_name: Id = Field(default="quorate", min_length=1)
    """The cluster's name."""
    rings: Annotated[tuple[Link, ...], Strict(False)] = Field(
        default=("backplane", "lan"), min_length=1, description="one or both of [backplane, lan]"
    )
    """The networks of Corosync's links, in their order."""


class Drbd(Partial):
    """Settings of DRBD. See drbd.conf(5)."""

    protocol: Literal["A", "B", "C"]
    """When a write is done: it is sent (A), has reached the peer (B), or its disk (C)."""
    fencing: Literal["dont-care", "resource-only", "resource-and-stonith"]
    """Whether a primary that loses its peer calls the fence-peer handler, and holds its I/O."""
    fence_peer_timeout_s: Duration
    """Limit for a promotion that waits until the state of its peer is known. Then the promotion
    fails. It should be longer than Pacemaker's stonith-timeout, and shorter than the timeout of a
    promotion. A primary that has lost its peer waits without a limit."""
    on_io_error: Literal["pass_on", "call-local-io-error", "detach"]
    """What DRBD does when its disk fails."""
    after_sb_0pri: Literal[
        "disconnect",
        "discard-younger-primary",
        "discard-older-primary",
        "discard-zero-changes",
        "discard-least-changes",
    ]
    """What happens after a split brain if no replica is primary."""
    after_sb_1pri: Literal["disconnect", "consensus", "discard-secondary"]
    """The same if one is primary."""
    after_sb_2pri: Literal["disconnect", "violently-as0p"]
    """The same if both are primary."""
    c_min_rate_mib: Rate
    """Rate that a resynchronisation keeps while the guest writes."""
    c_max_rate_mib: Rate
    """Highest rate of a resynchronisation."""
    verify_alg: Literal["crc32c", "md5", "sha1"]
    """The checksum of `drbdadm verify`."""
    ping_int_s: int = Field(ge=1, le=120, description=_describe_seconds(1, 120))
    """Idle time after which DRBD asks whether its peer is alive."""
    ko_count: int = Field(ge=0, le=200, description="a count from 0 to 200")
    """DRBD drops a peer whose disk has not finished a write after so many `timeout`. 0 is never."""
    primaries: Primaries = 1
    """How many replicas may be primary at once, for each volume that does not state it."""
    tiebreaker: Switch = False
    """Whether DRBD has its own quorum, with the third machine as a diskless host (DRBD 9)."""
    thin: Switch = False
    """Whether the replicas are thin volumes, for each volume that does not state it."""


class Pacemaker(Partial):
    """Settings of Pacemaker: cluster options, resource defaults and scores."""

    stonith_enabled: Switch
    """Whether Pacemaker fences a lost node."""
    concurrent_fencing: bool | Literal["default"] = Field(
        default="default", description="true, false or default"
    )
    """Whether fencings may overlap. Deprecated since Pacemaker 3.0; `default` does not set it."""
    no_quorum_policy: Literal["stop", "freeze", "ignore", "demote", "suicide"]
    """What nodes without quorum do with their resources."""
    placement_strategy: Literal["default", "utilization", "minimal", "balanced"]
    """With `default`, a data node starts more guests than its memory can hold."""
    resource_stickiness: Score
    """Score for staying where it runs. Above `preference`, a guest does not fail back."""
    migration_threshold: int = Field(ge=0, le=1_000_000, description="a count from 0 to 1000000")
    """Failures after which a resource leaves its node. 0 means never."""
    failure_timeout_s: int = Field(ge=0, le=DAY_S, description=_describe_seconds(0))
    """Time after which Pacemaker forgets a failure. 0 means never."""
    preference: Score
    """Score of a guest for its preferred node."""
    ping_lost: int = Field(ge=-1_000_000, le=0, description="a score from -1000000 to 0")
    """Score of a promotion on a node that has lost the ping target. It is finite, so that nothing
    stops when both data nodes have lost the target."""


class Ping(Partial):
    """Settings of the agent ocf:pacemaker:ping."""

    attempts: int = Field(ge=1, le=10, description="a count from 1 to 10")
    """Pings in each monitor."""
    timeout_s: int = Field(ge=1, le=60, description=_describe_seconds(1, 60))
    """Timeout of each ping."""
    failure_timeout_s: int = Field(ge=0, le=DAY_S, description=_describe_seconds(0))
    """Time after which Pacemaker forgets a failure of the agent. 0 means never."""
    enabled: Switch = True
    """Whether the cluster has the agent, and the rule that moves guests by it."""


class Systemd(Partial):
    """Weights for a busy CPU. See systemd.resource-control(5), CPUWeight=."""

    system_slice_cpu_weight: int = Field(ge=1, le=10_000, description="a weight from 1 to 10000")
    """That of a data node's own services. The weight of the guests is 100."""
    pacemaker_cpu_weight: int = Field(ge=1, le=10_000, description="a weight from 1 to 10000")
    """That of Pacemaker with its agents. The weight of each other service is 100."""


class Memory(Partial):
    """Settings of the nodes' memory, for when it is used up."""

    min_ttl_ms: int = Field(ge=0, le=60_000, description="milliseconds from 0 to 60000")
    """Pages that were used in this time stay in memory; 0 protects none. See
    admin-guide/mm/multigen_lru in Linux's documentation."""
    oom_score_adj: int = Field(ge=-1000, le=1000, description="a number from -1000 to 1000")
    """Lowers the score of Corosync and Pacemaker with the OOM killer. See choom(1)."""


class GuestDisk(Partial):
    """Settings of a guest's disk in QEMU. See libvirt's domain format."""

    cache: Literal["none", "writethrough", "writeback", "directsync", "unsafe"]
    """How the node caches the guest's writes."""
    error_policy: Literal["report", "stop", "ignore", "enospace"]
    """A full or failing disk must cause an error in the guest, not a silent pause: VirtualDomain
    reports a paused guest as running."""
    servers_sync: Switch = True
    """With false, the guests' servers acknowledge a write before it is on the disk."""


class Operations(Partial):
    """Timeouts and intervals of the agents' operations, as the agents' metadata advise them.

    `Timings` scales them for each acceleration.
    """

    fence_monitor_s: Duration
    """Interval of `monitor` for a fence device."""
    fence_monitor_timeout_s: Duration
    """Timeout of `monitor` for a fence device."""
    ping_start_timeout_s: Duration
    """Timeout of `start` for the ping agent."""
    ping_monitor_s: Duration
    """Interval of `monitor` for the ping agent."""
    ping_monitor_timeout_s: Duration
    """Timeout of `monitor` for the ping agent."""
    drbd_start_timeout_s: Duration
    """Timeout of `start` for DRBD."""
    drbd_promote_timeout_s: Duration
    """Timeout of `promote` for DRBD."""
    drbd_demote_timeout_s: Duration
    """Timeout of `demote` for DRBD."""
    drbd_stop_timeout_s: Duration
    """Timeout of `stop` for DRBD."""
    drbd_notify_timeout_s: Duration
    """Timeout of `notify` for DRBD."""
    drbd_monitor_promoted_s: Duration
    """Interval of `monitor` for DRBD where it is promoted."""
    drbd_monitor_unpromoted_s: Duration
    """Interval of `monitor` for DRBD where it is unpromoted."""
    drbd_monitor_timeout_s: Duration
    """Timeout of `monitor` for DRBD."""
    guest_start_timeout_s: Duration
    """Timeout of `start` for a guest."""
    guest_stop_timeout_s: Duration
    """Timeout of `stop` for a guest."""
    guest_monitor_s: Duration
    """Interval of `monitor` for a guest."""
    guest_monitor_timeout_s: Duration
    """Timeout of `monitor` for a guest."""
    guest_migrate_to_timeout_s: Duration = 120
    """Timeout of `migrate_to` for a guest."""
    guest_migrate_from_timeout_s: Duration = 60
    """Timeout of `migrate_from` for a guest."""


class Observing(Partial):
    """How often the observers ask, and how quick they expect the nodes to be."""

    echo_period_ms: int = Field(ge=20, le=100, description="milliseconds from 20 to 100")
    """Period of the pings to a guest, except just before the first fault."""
    write_period_ms: int = Field(ge=100, le=1000, description="milliseconds from 100 to 1000")
    """Period of the writes to a store. It is the resolution of outages of writes."""
    calculation_ms: float = Field(ge=0, le=1000, description="milliseconds from 0 to 1000")
    """Speed of the nodes with which the objectives were measured: the CPU time of the node
    agent's calculation. With 0, a slower machine excuses nothing."""


class Timings(Observing):
    """The timers of the cluster, and the waits of its tests."""

    drbd_ping_timeout_ds: int = Field(ge=1, le=300, description="tenths of a second, 1 to 300")
    """DRBD's `ping-timeout`: the wait for the answer to a keep-alive packet."""
    drbd_timeout_ds: int = Field(ge=1, le=600, description="tenths of a second, 1 to 600")
    """DRBD's `timeout`: the wait for the answer to a request."""
    agent_scale: float = Field(gt=0, le=100, description="a factor above 0, at most 100")
    """Factor of the timeouts in `Operations`."""
    monitor_scale: float = Field(gt=0, le=100, description="a factor above 0, at most 100")
    """Factor of the monitor intervals in `Operations`."""
    resync_scale: float = Field(gt=0, le=1, description="a factor above 0, at most 1")
    """Factor of the rates in `Drbd`."""
    stonith_timeout_s: int = Field(ge=1, le=3600, description=_describe_seconds(1, 3600))
    """Timeout of a fencing."""
    ping_dampen_s: int = Field(ge=0, le=3600, description=_describe_seconds(0, 3600))
    """Delay before Pacemaker acts on a lost ping target."""
    load_threshold_percent: int = Field(ge=0, le=100, description="percent from 0 to 100")
    """CPU load of a node above which Pacemaker runs fewer operations there at a time. 0 turns it
    off."""
    quorum_stop_s: int = Field(ge=1, le=600, description=_describe_seconds(1, 600))
    """Limit for the time in which a guest still runs on a node that has lost quorum."""
    patience_s: int = Field(ge=10, le=3600, description=_describe_seconds(10, 3600))
    """Limit of a test's waits: until a node is fenced, a guest runs, or a client is answered."""
    boot_delay_s: int = Field(default=0, ge=0, le=600, description=_describe_seconds(0, 600))
    """Time from power-on until a node's kernel starts, as a server's firmware takes."""
    rejoin_patience_s: int = Field(ge=10, le=3600, description=_describe_seconds(10, 3600))
    """Limit for a node to boot, rejoin and resynchronize, until the cluster is settled."""

    @property
    def patience(self) -> timedelta:
        """Limit of a test's waits."""
        return timedelta(seconds=self.patience_s)

    @property
    def restored_patience(self) -> timedelta:
        """Limit for a restored cluster to become healthy.

        It becomes healthy within 5 s, within 15 s on a busy machine, or never.
        """
        return self.patience / 4

    @property
    def rejoin_patience(self) -> timedelta:
        """Limit for the cluster to settle after a node's return."""
        return timedelta(seconds=self.rejoin_patience_s)


class AllTimings(StrictModel):
    """One set of timers, and what emulation changes for the observers."""

    kvm: Timings
    """The timers of production. They hold in emulation too."""
    tcg: Observing
    """What replaces these keys of `kvm` if the nodes are emulated."""
