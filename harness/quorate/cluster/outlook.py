"""Whether a cluster can still reach what a test waits for."""

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from functools import cache, partial
from math import inf

from quorate import lab_time
from quorate.cluster import scheduler
from quorate.cluster.condition import Awaited
from quorate.cluster.conditions import idle
from quorate.cluster.status import ClusterStatus
from quorate.judge.recovery import NO_DEVICE, NOWHERE
from quorate.plan.elements import Guest
from quorate.record.events import ClusterView, FaultInjecting, FencingAllowed, Opened
from quorate.record.status import Pacemaker
from quorate.record.timeline import Timeline
from quorate.site.scheduling import NoAnswer, may_fence, may_start
from quorate.storage.catalogue import storage_of
from quorate.target.target import Target

ACTS_S = 20.0
"""Time from the result of a monitor until a snapshot shows that Pacemaker acts on it."""
ASK_AFTER_S = 10.0
"""The scheduler is asked once the cluster has rested so long. A failover in progress never does."""
SERVES_S = 10.0
"""Time for a guest that was taken over without a fencing to serve, so that its writes count."""


class Outlook:
    """Tells during one wait why Pacemaker will not do what is awaited. In doubt, it may yet do it.

    A node that returns has forgotten its failures, and a transition may end in any way. So nothing
    is impossible while a node is on its way, or an action, a fencing or a resynchronisation lasts.
    """

    def __init__(
        self,
        target: Target,
        timeline: Timeline,
        awaits: Sequence[Awaited],
        *,
        end_s: float,
        fences: Sequence[str] = (),
    ) -> None:
        """`end_s` is the end of the wait. It also needs a fencing of each node in `fences`."""
        self._target, self._timeline = target, timeline
        self._topology = target.topology
        self._awaits, self._fences, self._end_s = awaits, fences, end_s
        self._last: ClusterStatus | None = None
        self._quiet_since_s = self._taken_over_s = inf
        self._asked = False

    def impossible(self, status: ClusterStatus) -> str | None:
        """Return the reason, or None. Call it with each snapshot of the wait."""
        if fenced := _unintended_fencing(self._timeline, status):
            return fenced
        missing = [one for one in self._awaits if not _runs(self._guest(one), one, status.view)]
        if unfenced := self._unfenced(status, moved=bool(self._awaits) and not missing):
            return unfenced
        if not (missing and self._at_rest(status)):
            self._last = None
            return None
        if status != self._last:
            self._last, self._quiet_since_s = status, lab_time.now_s()
            self._asked = False
        reasons = filter(None, (self._barred(one, status.view) for one in missing))
        return next(reasons, None) or self._nowhere(status) or self._idle(status.view)

    def _unfenced(self, status: ClusterStatus, *, moved: bool) -> str | None:
        """Return why a cluster without STONITH has shown all that it will do."""
        if self._topology.fencing.enabled:
            return None
        cold = (one.name for one in self._topology.guests.values() if not one.live)
        reasons = [f"{name} runs twice" for name in cold if status.running(name)[1:]]
        reasons += [NO_DEVICE.format(node=node) for node in self._fences if moved]
        now_s = lab_time.now_s()
        self._taken_over_s = min(self._taken_over_s, now_s) if reasons else inf
        is_due = now_s - self._taken_over_s >= SERVES_S
        return f"STONITH is off, so {reasons[0]}" if is_due else None

    def _guest(self, awaited: Awaited) -> Guest:
        return self._topology.guests[awaited.guest]

    def _at_rest(self, status: ClusterStatus) -> bool:
        """Return whether nothing is under way that could still change the cluster."""
        members = status.view.members
        sides = [side for own in status.reachable.values() for side in own.replicas.values()]
        return (
            idle().holds(status)
            and all(fencing.status != "pending" for fencing in status.view.fencings)
            and all(map(storage_of(self._topology).is_at_rest, sides))
            and all(
                (name in status.reachable and name in members and members[name].well)
                or self._target.is_off(node)
                for name, node in self._target.topology.nodes.items()
            )
        )

    def _barred(self, awaited: Awaited, view: Pacemaker) -> str | None:
        """Return what keeps it from each of its nodes, if something does until the end."""
        reasons = [self._obstacle(awaited, node, view) for node in awaited.nodes]
        return ", ".join(filter(None, reasons)) if all(reasons) else None

    def _obstacle(self, awaited: Awaited, node: str, view: Pacemaker) -> str | None:
        if node in view.members and view.members[node].standby:
            return f"{node} is in standby"
        known = partial(_obstacles, self._guest(awaited), node)
        return next((one for one in known(view) if self._lasts(one, known)), None)

    def _nowhere(self, status: ClusterStatus) -> str | None:
        """Return why the configuration lets a guest start nowhere, if no timer changes that."""
        if self._asked or lab_time.now_s() - self._quiet_since_s < ASK_AFTER_S:
            return None
        self._asked = True
        with suppress(NoAnswer):
            return next(self._dead_ends(status), None)
        return None

    def _dead_ends(self, status: ClusterStatus) -> Iterator[str]:
        view, target = status.view, self._target
        cib = cache(partial(scheduler.live_cib, target))
        if unclean := [name for name, member in view.members.items() if member.unclean]:
            yield from (NO_DEVICE.format(node=n) for n in unclean if not may_fence(cib(), n))
        elif all(self._lasts(failure, _failures) for failure in view.failures):
            active = {resource.name for resource in view.resources if resource.nodes}
            for guest in (
                one for one in map(self._guest, self._awaits) if one.resource not in active
            ):
                both = sum(node in status.reachable for node in guest.nodes) > 1
                if not may_start(
                    cib(), guest, partial(scheduler.schedule, target), may_resync=both
                ):
                    yield NOWHERE.format(guest=guest)

    def _idle(self, view: Pacemaker) -> str | None:
        """Return that Pacemaker does nothing, if no monitor and no time-out can change that."""
        if not self._topology.from_templates:  # its monitors are not known
            return None
        quiet_s = lab_time.now_s() - self._quiet_since_s
        if quiet_s < self._notice_s or not all(self._lasts(f, _failures) for f in view.failures):
            return None
        return f"Pacemaker has had nothing to do for {quiet_s:.0f} s"

    def _lasts(self, fact: str, facts: Callable[[Pacemaker], Collection[str]]) -> bool:
        """Return whether the consequence of a failure lasts until the wait ends.

        Pacemaker forgets a failure after `failure-timeout`. The failure is younger than the last
        view before the first one that shows it.
        """
        if not self._topology.from_templates:  # each resource may have its own timeout
            return False
        timeout_s = self._target.plan.pacemaker.failure_timeout_s
        before_s = -inf
        for event in self._timeline.of(ClusterView):
            if fact in facts(event.view):
                break
            before_s = event.at_s
        return not timeout_s or before_s + timeout_s > self._end_s

    @property
    def _notice_s(self) -> float:
        """The longest time in which Pacemaker notices something, and begins to act.

        The monitor of a guest or a replica begins, and hangs until its time-out. That of the ping
        target makes its attempts, and its result is dampened. They run side by side.
        """
        timings, plan = self._target.timings, self._target.plan
        of, scale = plan.operations, timings.agent_scale
        replica_s = max(of.drbd_monitor_promoted_s, of.drbd_monitor_unpromoted_s)
        monitors = (
            (of.guest_monitor_s, of.guest_monitor_timeout_s * scale),
            (replica_s, of.drbd_monitor_timeout_s * scale),
            (of.ping_monitor_s, plan.ping.attempts * plan.ping.timeout_s + timings.ping_dampen_s),
        )
        return ACTS_S + max(
            every_s * timings.monitor_scale + late_s for every_s, late_s in monitors
        )


def _unintended_fencing(timeline: Timeline, status: ClusterStatus) -> str | None:
    """Return which nodes were fenced though no fault allows it, or None.

    It applies only within a test. While the cluster is built, a node may be fenced as it joins;
    the history is wiped before the checkpoint is made.
    """
    if not timeline.knows(Opened):
        return None
    intended = {node for fault in timeline.of(FaultInjecting) for node in fault.may_be_fenced} | {
        allowed.node for allowed in timeline.of(FencingAllowed)
    }
    fenced = {f.target for f in status.view.fencings if f.status == "success"}
    if not (unintended := sorted(fenced - intended)):
        return None
    were = "were" if unintended[1:] else "was"
    return f"{' and '.join(unintended)} {were} fenced, no fault intended it"


def _runs(guest: Guest, awaited: Awaited, view: Pacemaker) -> bool:
    """Return whether Pacemaker has done what is awaited."""
    started = (r for r in view.resources if r.name == guest.resource and r.role == "Started")
    return any(node in awaited.nodes for resource in started for node in resource.nodes)


def _obstacles(guest: Guest, node: str, view: Pacemaker) -> list[str]:
    """Return what failures make Pacemaker refuse on that node."""
    return [
        *(
            f"{bar.resource} may not run on {node}, {bar.reason}"
            for bar in view.barred
            if bar.node == node and bar.resource in guest.resources
        ),
        *(f"{r.name} is blocked" for r in view.resources if r.blocked and r.name == guest.resource),
    ]


def _failures(view: Pacemaker) -> tuple[str, ...]:
    return view.failures
