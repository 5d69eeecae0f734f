"""Waits on an existing cluster. Each ends when Pacemaker can do nothing more."""

from collections.abc import Iterator
from datetime import timedelta

from quorate import lab_time
from quorate.cluster.cluster import Client, Cluster
from quorate.cluster.condition import Condition
from quorate.cluster.outlook import Outlook
from quorate.cluster.status import ClusterStatus
from quorate.errors import ClusterError
from quorate.existing.presence import best_view
from quorate.existing.rejoin import NO_NODE
from quorate.existing.target import ExistingCluster
from quorate.faults.fault import succeeds
from quorate.plan.mistakes import first_of
from quorate.record.events import FaultInjecting, OutageObjective
from quorate.record.status import Pacemaker
from quorate.record.timeline import Timeline
from quorate.storage.catalogue import storage_of

QUIET_S = 15
"""For so long a cluster must stay stuck. Between two transitions it rests for a moment."""
IS_IDLE = "crmadmin --status {dc} 2>&1 | grep -q S_IDLE"
"""The DC has run its scheduler on the present state, and has no action left that it can take."""
IS_DONE = "crm_resource --wait --timeout=10s"


class WatchedCluster(Cluster):
    """The fixture `cluster` with `--inventory`."""

    target: ExistingCluster

    def wait_until_answered(self, client: Client) -> None:
        """Wait until a service answers. After its start, it may boot for as long as its limit."""
        since_s, name = lab_time.now_s(), client.guest.name
        limits_s = (o.longest_s for o in self.timeline.of(OutageObjective) if o.guest == name)
        within = timedelta(seconds=max(limits_s, default=0) + QUIET_S)
        sentence = f"{name} answers {client.probed}"
        answers = _Answers(sentence, lambda _: client.was_answered(since_s=since_s))
        self.wait_until(answers, within=within)
        client.wait_until_answered(within=within)

    def wait_for_pacemaker(self, *, within: timedelta) -> None:
        """See `Cluster.wait_for_pacemaker`."""
        done = Condition(
            "Pacemaker has nothing left to do",
            lambda _: self.succeeds(self.some_member(), IS_DONE, may_be_down=True),
        )
        self.wait_until(done, within=within)

    def _outlook(self, condition: Condition, end_s: float) -> Outlook:
        return Standstill(self.target, self.timeline, condition, end_s)


class _Answers(Condition):
    """It may come true while Pacemaker is idle."""


class Standstill(Outlook):
    """Asks the DC. In the lab a monitor may yet find a fault, but no allowed fault needs one."""

    _target: ExistingCluster

    def __init__(
        self, target: ExistingCluster, timeline: Timeline, condition: Condition, end_s: float
    ) -> None:
        super().__init__(target, timeline, (), end_s=end_s)
        self._may_boot = isinstance(condition, _Answers)
        self._detection_s = target.topology.timers.membership_s
        self._stuck: str | None = None
        self._stuck_since_s = 0.0

    def impossible(self, status: ClusterStatus) -> str | None:
        """See `Outlook.impossible`. Raises ClusterError if no node answers."""
        if reason := super().impossible(status):
            return reason
        view = status.view
        if status.reachable and not view.dc:  # a snapshot has no view without quorum
            view = best_view(self._target.look())
        if (stuck := self._why_stuck(status, view)) != self._stuck:
            self._stuck, self._stuck_since_s = stuck, lab_time.now_s()
        if not stuck or lab_time.now_s() - self._stuck_since_s < self._patience_s(view):
            return None
        if stuck == NO_NODE:  # no step of the recovery is to blame
            places = " and ".join(map(self._target.power.located, self._topology.nodes))
            why = f"{NO_NODE}: they may have fenced each other; check their power at {places}"
            raise ClusterError(self._target.give_up(why, ()))
        return self._target.give_up(stuck, status.reachable)

    def _why_stuck(self, status: ClusterStatus, view: Pacemaker) -> str | None:
        if not status.reachable:
            return NO_NODE
        if not view.dc:
            return f"Pacemaker has no DC on {', '.join(status.reachable)}"
        for fencing in status.view.fencings:  # Pacemaker may try again for ever
            member = view.members.get(fencing.target)
            if fencing.status == "failed" and member and member.unclean:
                devices = self._target.power.named(fencing.target)
                return f"the fencing of {fencing.target} fails with {devices}"
        if self._is_under_way(status, view):
            return None
        obstacles = [*dict.fromkeys(self._obstacles(view))]
        if self._may_boot and view.quorate and not view.failures:
            return None
        return f"Pacemaker plans nothing more{f' ({first_of(obstacles)})' if obstacles else ''}"

    def _is_under_way(self, status: ClusterStatus, view: Pacemaker) -> bool:
        target, dc = self._target, self._topology.nodes.get(view.dc or "")
        losses_s = (f.at_s for f in self._timeline.of(FaultInjecting) if f.may_be_fenced)
        sides = (side for node in status.reachable.values() for side in node.replicas.values())
        return (
            any(lab_time.now_s() < at_s + self._detection_s for at_s in losses_s)
            or any(fencing.status == "pending" for fencing in view.fencings)
            or any(resource.busy for resource in view.resources)
            or not (view.failures or all(map(storage_of(self._topology).is_at_rest, sides)))
            or not (dc and succeeds(target, dc, IS_IDLE.format(dc=dc)))
        )

    def _patience_s(self, view: Pacemaker) -> float:
        """An election takes its time. So does the monitor that scores an instance for promotion."""
        site = self._target.site
        if self._stuck == NO_NODE or view.failures:
            return QUIET_S
        if not view.dc:
            return QUIET_S + self._detection_s + site.options["dc-deadtime"].seconds(20)
        monitors = (op for each in site.resources if each.is_promotable for op in each.monitors)
        delay_s = site.options["transition-delay"].seconds()
        return QUIET_S + delay_s + max((op["interval"].seconds() for op in monitors), default=0)

    def _obstacles(self, view: Pacemaker) -> Iterator[str]:
        if not view.quorate:
            yield f"{view.dc} has no quorum"
        yield from (f"failed: {failure}" for failure in view.failures)
        yield from (f"{name} is unclean" for name, node in view.members.items() if node.unclean)
        yield from (f"{each.name} is blocked" for each in view.resources if each.blocked)
        before, now = map(self._target.places, (best_view(self._target.before), view))
        yield from (f"{name} is stopped" for name in before if name not in now)
