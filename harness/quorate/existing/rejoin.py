"""Does for lost nodes what a cluster leaves to its administrator: power on, start the units."""

from collections.abc import Iterator
from datetime import timedelta
from math import inf

from quorate import lab_time
from quorate.cluster.cluster import POLL
from quorate.cluster.standstill import NO_NODE
from quorate.errors import ClusterError, without_state
from quorate.existing.presence import Present, best_view, lost
from quorate.existing.target import ExistingCluster
from quorate.faults.fault import succeeds
from quorate.progress import reporter
from quorate.waiting import wait_for

EVERY = timedelta(seconds=2)
YIELD_S = 30
"""For so long a fencing in progress is left alone. The devices are asked no more often."""
JOIN_S = 120
"""From the start of a node's units until it is a member."""
ALONE_S = 30
"""A Corosync that has started finds the others in this time, plus that for a membership."""
IS_ALONE = "systemctl -q is-failed corosync || corosync-quorumtool | grep -qx 'Nodes: *1'"
RESYNCS = "[ -e /proc/drbd ] && drbdsetup events2 --now | grep -q disk:Inconsistent"
HEALING_S = 60
"""In an idle cluster, a vote, a link or a peer of DRBD returns within this time, or never."""


def bring_back(target: ExistingCluster, *, steady_s: float = 0) -> None:
    """Wait until each node has been a member for `steady_s`, with the units that it had.

    Raises:
        ClusterError: they do not come back. Later calls then raise it at once.
    """
    if target.baseline.broken:
        raise ClusterError(target.baseline.broken)
    rejoin = _Rejoin(target)
    try:
        wait_for(
            "each node is back in the cluster",
            rejoin.advance,
            lambda missing: not missing and rejoin.unchanged_s >= steady_s,
            within=target.timings.rejoin_patience,
            every=EVERY,
            impossible=rejoin.impossible,
            lacking=lambda missing: missing,
        )
    except ClusterError as error:
        target.baseline.distrust(without_state(error))
        raise


def wait_until_healed(target: ExistingCluster) -> None:
    """Wait for all votes and links, and for DRBD's resync. Raises ClusterError."""
    active_s = lab_time.now_s()

    def stuck(_: list[str]) -> str | None:
        """Return why the wait is hopeless, if nothing has started or resynced for `HEALING_S`."""
        nonlocal active_s
        resyncs = any(succeeds(target, node, RESYNCS) for node in target.topology.data_nodes)
        if resyncs or any(resource.busy for resource in best_view(target.look()).resources):
            active_s = lab_time.now_s()
        if lab_time.now_s() - active_s > HEALING_S:
            return "no start or resync is under way"
        return None

    wait_for(
        "votes, links and DRBD are back",
        target.unhealed,
        lambda missing: not missing,
        within=target.timings.rejoin_patience,
        every=POLL,
        impossible=stuck,
        lacking=lambda missing: missing,
    )


def strays(target: ExistingCluster, present: Present) -> list[str]:
    """Return the nodes that have booted since the fault, and whose Corosync is alone or failed."""
    if len(present) <= 1:
        return []
    booted = (name for name in lost(target.before, present) if name in present)
    return [name for name in booted if succeeds(target, target.topology.nodes[name], IS_ALONE)]


class _Rejoin:
    """The progress of one `bring_back`: which nodes answer, and what was done for them."""

    def __init__(self, target: ExistingCluster) -> None:
        self._target = target
        self._present: Present = {}
        self._missing: list[str] = []
        self._changed_s, self._switched_s = lab_time.now_s(), -inf
        self._started: set[tuple[str, str]] = set()
        """Each node and boot in which the units were started."""

    @property
    def unchanged_s(self) -> float:
        """The seconds since the list of what is missing last changed."""
        return lab_time.now_s() - self._changed_s

    def advance(self) -> list[str]:
        """Power on silent nodes or start their units, as is due; return the unmet conditions."""
        self._present = self._target.look()
        if (missing := [*self._unmet_conditions()]) != self._missing:
            self._missing, self._changed_s = missing, lab_time.now_s()
        if self._is_fencing and self.unchanged_s < YIELD_S:
            return missing
        if self._all_answer:  # a node that starts alone may fence the others
            self._start_units()
        elif self._present and lab_time.now_s() - self._switched_s >= YIELD_S:
            for line in self._target.power.switch_all_on(self._present):
                reporter.say(line)
            self._switched_s = lab_time.now_s()
        return missing

    def impossible(self, missing: list[str]) -> str | None:
        """Return why what is `missing` will not come by itself, or None while it still may."""
        if not self._present:
            return NO_NODE
        alone_s = ALONE_S + self._target.topology.timers.membership_s
        is_due = missing and self._all_answer and self.unchanged_s > alone_s
        if is_due and (alone := strays(self._target, self._present)):
            return f"Corosync on {' and '.join(alone)} does not join the others"
        if missing and self._all_answer and self.unchanged_s > JOIN_S:
            return f"nothing has changed for {JOIN_S} s; see `journalctl -b -u corosync` there"
        return None

    @property
    def _all_answer(self) -> bool:
        """Whether each node answered at the last look."""
        return self._present.keys() == self._target.before.keys()

    @property
    def _is_fencing(self) -> bool:
        """Whether a fencing was pending at the last look."""
        return any(fencing.status == "pending" for fencing in best_view(self._present).fencings)

    def _stopped_units(self, name: str) -> list[str]:
        """Return the units that ran on node `name` before the fault, and do not run now."""
        running = self._present[name].units
        return [unit for unit in self._target.before[name].units if unit not in running]

    def _unmet_conditions(self) -> Iterator[str]:
        """Yield the next thing that is awaited of each node that is not back: "n1 is online"."""
        members = best_view(self._present).members
        pending = {
            fencing.target
            for fencing in best_view(self._present).fencings
            if fencing.status == "pending"
        }
        for name in self._target.before:
            if name not in self._present:
                yield f"{name} answers over SSH"
            elif stopped := self._stopped_units(name):
                yield f"{name} runs {' and '.join(stopped)}"
            elif name in pending or not (name in members and members[name].well):
                yield f"{name} is online"

    def _start_units(self) -> None:
        """Start the stopped cluster units on each node, once for each of its boots."""
        target = self._target
        for name, now in self._present.items():
            is_due = self._stopped_units(name) and (name, now.boot) not in self._started
            if is_due and succeeds(target, target.topology.nodes[name], target.before[name].start):
                self._started.add((name, now.boot))
                reporter.say(f"{name}: started {', '.join(self._stopped_units(name))}")
