"""Whether a cluster can still reach what a test waits for."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cache, partial
from math import inf

from quorate import lab_time
from quorate.cluster import scheduler, standstill
from quorate.cluster.condition import Awaited, Condition
from quorate.cluster.overdue import overdue
from quorate.cluster.status import ClusterStatus
from quorate.judge.recovery import NO_DEVICE, NOWHERE
from quorate.plan.elements import Guest
from quorate.plan.mistakes import first_of
from quorate.record.events import ClusterView, FaultInjecting, FencingAllowed, Opened
from quorate.record.status import Pacemaker
from quorate.record.timeline import Timeline
from quorate.site.forecast.what_if import NoAnswer, may_fence, may_start, recheck_s
from quorate.target.target import Target

QUIET_S = 15
"""For so long a cluster must stay stuck. Between two transitions it rests for a moment."""
ASK_AFTER_S = 10.0
"""The scheduler is asked once the cluster has rested so long. A failover in progress never does."""
SERVES_S = 10.0
"""Time for a guest that was taken over without a fencing to serve, so that its writes count."""
GIVEN_UP = "Pacemaker has given up the fencing of {node}"
Hopeless = Callable[[ClusterStatus], str | None]
"""Returns why a wait can end after this snapshot, or None."""
Facts = Callable[[Pacemaker], dict[str, str]]
"""Returns the consequences of failures in a view, each with the resource that has failed."""


class Outlook:
    """Tells during one wait why Pacemaker will not do what is awaited. In doubt, it may yet do it.

    A node that returns has forgotten its failures, and a transition may end in any way. So nothing
    is impossible while a node is on its way, or an action, a fencing or a resynchronization lasts.
    The times are those of the cluster's own files.

    An `urgent` wait is on a cluster with real clients, whose allowed faults need no monitor. It
    waits for no monitor that hangs, no `failure-timeout` and no node that is down.
    """

    def __init__(
        self,
        target: Target,
        timeline: Timeline,
        condition: Condition,
        *,
        end_s: float,
        urgent: bool = False,
    ) -> None:
        """`end_s` is the end of the wait."""
        self._target, self._timeline, self._topology = target, timeline, target.topology
        self._condition, self._end_s, self._urgent = condition, end_s, urgent
        self._last: str | ClusterStatus | None = None
        self._quiet_since_s = self._taken_over_s = self._absent_since_s = inf
        self._asked = False
        self._down: dict[str, str] = {}
        """The nodes whose Pacemaker stays down, each with the sentence that says so."""
        self.stands_still = False
        """Whether the reason is that nothing moves any more."""

    def impossible(self, status: ClusterStatus) -> str | None:
        """Return why the wait cannot succeed, or None. Call it with each snapshot of the wait."""
        if fenced := _unintended_fencing(self._timeline, status):
            return fenced
        if not self._urgent and (late := overdue(self._timeline, self._topology, lambda: status)):
            return late
        if not self._urgent and (absent := self._why_node_stays_out(status)):
            return absent
        awaits = self._condition.awaits
        missing = [
            awaited
            for awaited in awaits
            if not _has_started(self._guest(awaited), awaited, status.view)
        ]
        has_moved = bool(awaits) and not missing
        if unfenced := self._why_final_without_stonith(status, moved=has_moved):
            return unfenced
        return self._why_stuck(status, missing)

    def _why_stuck(self, status: ClusterStatus, missing: list[Awaited]) -> str | None:
        """Return why a cluster in which nothing moves will stay so. `missing` has not started."""
        view = status.view
        if self._urgent and not view.dc:
            view = standstill.view_without_quorum(self._target, status)
        lost = standstill.lost_control(status, view, self._topology) if self._urgent else None
        if missing and not lost and self._is_all_off(status):
            lost = standstill.NO_POWER
        rests = self._is_held_back(view, missing) and self._is_at_rest(status)
        stands_still = lost or rests or (self._urgent and self._is_left_alone(status, view))
        if not stands_still:
            self._last = None
            return None
        if (lost or status) != self._last:
            self._last = lost or status
            self._quiet_since_s = lab_time.now_s()
            self._asked = False
        if rests:
            obstacles = [self._why_barred_everywhere(awaited, view) for awaited in missing]
            obstacles += self._lasting_blocks(view)
            if reason := next(filter(None, obstacles), None) or self._why_guest_starts_nowhere(
                status
            ):
                return reason
        reason = self._out_of_control(lost, view) if lost else self._why_idle_for_good(view)
        self.stands_still = bool(reason)
        return reason

    def _is_held_back(self, view: Pacemaker, missing: list[Awaited]) -> bool:
        """Return whether a missing start, a failed fencing or a block holds up the wait."""
        if missing:
            return True
        if self._urgent:
            return False
        return bool(self._nodes_with_failed_fencing(view) or self._lasting_blocks(view))

    @property
    def _quiet_s(self) -> float:
        """The seconds for which nothing has moved in the cluster."""
        return lab_time.now_s() - self._quiet_since_s

    def _why_final_without_stonith(self, status: ClusterStatus, *, moved: bool) -> str | None:
        """Return why waiting longer is useless in a cluster without STONITH, or None."""
        if self._topology.fencing.enabled:
            return None
        not_live = (guest.name for guest in self._topology.guests.values() if not guest.live)
        reasons = [f"{name} runs twice" for name in not_live if len(status.running(name)) > 1]
        reasons += [NO_DEVICE.format(node=node) for node in self._condition.fences if moved]
        now_s = lab_time.now_s()
        self._taken_over_s = min(self._taken_over_s, now_s) if reasons else inf
        is_due = now_s - self._taken_over_s >= SERVES_S
        return f"STONITH is off, so {reasons[0]}" if is_due else None

    def _why_node_stays_out(self, status: ClusterStatus) -> str | None:
        """Return which node will not join. An unclean one may yet be fenced, and boot.

        Pacemaker calls a node online and pending if only its Corosync runs.
        """
        view, now_s = status.view, lab_time.now_s()
        gone = (n for n, m in view.members.items() if (m.pending or not m.online) and not m.unclean)
        absent = [name for name in gone if name in status.reachable]
        rests = bool(absent) and not standstill.is_acting(view)
        self._absent_since_s = min(self._absent_since_s, now_s) if rests else inf
        self._down = {name: why for name, why in self._down.items() if rests and name in absent}
        if now_s - self._absent_since_s >= ASK_AFTER_S:
            self._absent_since_s = now_s
            answers = ((name, standstill.why_stays_down(self._target, name)) for name in absent)
            self._down = {name: why for name, why in answers if why}
        return next(filter(None, map(self._down.get, self._condition.joins)), None)

    def _nodes_with_failed_fencing(self, view: Pacemaker) -> list[str]:
        """Return the unclean nodes whose fencing is awaited, and has failed."""
        unclean = (
            n for n in self._condition.fences if n in view.members and view.members[n].unclean
        )
        return [name for name in unclean if view.times_fenced(name, "failed")]

    def _lasting_blocks(self, view: Pacemaker) -> list[str]:
        """Return which resources stay blocked, if the condition allows none."""
        return (
            self._lasting_facts(_blocked_resources, view) if self._condition.needs_control else []
        )

    def _guest(self, awaited: Awaited) -> Guest:
        """Return the guest whose start is `awaited`."""
        return self._topology.guests[awaited.guest]

    def _is_all_off(self, status: ClusterStatus) -> bool:
        """Return whether no node is left that could switch another one on."""
        return not status.reachable and all(map(self._target.is_off, self._topology.nodes.values()))

    def _is_at_rest(self, status: ClusterStatus) -> bool:
        """Return whether nothing is under way that could still change the cluster."""
        members = status.view.members
        return (
            status.view.quorate
            and bool(status.view.dc)
            and not standstill.is_acting(status.view)
            and not standstill.is_copying(status, self._topology)
            and all(
                (name in status.reachable and name in members and members[name].well)
                or name in self._down
                or self._target.is_off(node)
                for name, node in self._topology.nodes.items()
            )
        )

    def _is_left_alone(self, status: ClusterStatus, view: Pacemaker) -> bool:
        """Return whether nothing is under way in the cluster, but for the boot of a node."""
        losses_s = (f.at_s for f in self._timeline.of(FaultInjecting) if f.may_be_fenced)
        noticed_s = max(losses_s, default=-inf) + self._topology.timers.membership_s
        if lab_time.now_s() < noticed_s or standstill.is_acting(view):
            return False
        may_boot = self._condition.of_clients and view.quorate
        goes_on = may_boot or standstill.is_copying(status, self._topology)
        return bool(view.failures) or not goes_on

    def _why_barred_everywhere(self, awaited: Awaited, view: Pacemaker) -> str | None:
        """Return what keeps a guest from each awaited node until the wait ends, or None."""
        reasons = [self._obstacle(awaited, node, view) for node in awaited.nodes]
        return ", ".join(filter(None, reasons)) if all(reasons) else None

    def _obstacle(self, awaited: Awaited, node: str, view: Pacemaker) -> str | None:
        """Return what keeps the `awaited` guest from `node` until the wait ends, or None."""
        if node in self._down:
            return self._down[node]
        if node in view.members and view.members[node].standby:
            return f"{node} is in standby"
        known = partial(_obstacles, self._guest(awaited), node)
        return next(iter(self._lasting_facts(known, view)), None)

    def _why_guest_starts_nowhere(self, status: ClusterStatus) -> str | None:
        """Return why the configuration lets a guest start nowhere, if no timer changes that."""
        if self._asked or self._quiet_s < ASK_AFTER_S:
            return None
        self._asked = True
        with suppress(NoAnswer):
            return next(self._dead_ends(status), None)
        return None

    def _dead_ends(self, status: ClusterStatus) -> Iterator[str]:
        """Yield why no node can be fenced, or why an awaited guest can start nowhere."""
        view, target = status.view, self._target
        cib = cache(partial(scheduler.live_cib, target))
        if unclean := [name for name, member in view.members.items() if member.unclean]:
            yield from (NO_DEVICE.format(node=n) for n in unclean if not may_fence(cib(), n))
            refused = [name for name in unclean if view.times_fenced(name, "failed")]
            if refused and not (self._urgent or self._tries_again(view, cib())):
                yield GIVEN_UP.format(node=refused[0])
        elif not self._forgets(view):
            active = {resource.name for resource in view.resources if resource.nodes}
            awaited = map(self._guest, self._condition.awaits)
            for guest in (candidate for candidate in awaited if candidate.resource not in active):
                both_answer = sum(node in status.reachable for node in guest.nodes) > 1
                if not may_start(
                    cib(), guest, partial(scheduler.schedule, target), may_resync=both_answer
                ):
                    yield NOWHERE.format(guest=guest)

    def _tries_again(self, view: Pacemaker, cib: bytes) -> bool:
        """Return whether a new transition may try the fencing again before the wait ends."""
        began_s = min((fault.at_s for fault in self._timeline.of(FaultInjecting)), default=-inf)
        is_rechecked = began_s + recheck_s(cib) < self._end_s
        return is_rechecked or self._forgets(view) or not standstill.dc_is_idle(self._target, view)

    def _out_of_control(self, lost: str, view: Pacemaker) -> str | None:
        """Return the reason `lost` once the cluster was quiet for long enough; else None.

        Without a DC, that includes the time of an election.
        """
        timers = self._topology.timers
        elects = not view.dc and lost not in (standstill.NO_NODE, standstill.NO_POWER)
        election_s = timers.membership_s + timers.dc_deadtime_s if elects else 0
        return lost if self._quiet_s >= QUIET_S + election_s else None

    def _why_idle_for_good(self, view: Pacemaker) -> str | None:
        """Return a sentence if Pacemaker is idle beyond all monitors and timeouts, or None."""
        patience_s, quiet_s = self._patience_s(view), self._quiet_s
        if quiet_s < patience_s - QUIET_S:
            return None
        if not standstill.dc_is_idle(self._target, view):
            self._last = None
            return None
        if quiet_s < patience_s:
            return None
        before = next((event.view for event in self._timeline.of(ClusterView)), view)
        signs = [*dict.fromkeys(standstill.signs_of_trouble(view, before))]
        why = f" ({first_of(signs)})" if signs else ""
        return f"Pacemaker has had nothing to do for {quiet_s:.0f} s{why}"

    def _patience_s(self, view: Pacemaker) -> float:
        """Return for how long Pacemaker may be idle before the wait counts as hopeless."""
        if self._urgent:
            return QUIET_S + (0 if view.failures else standstill.scoring_s(self._topology))
        is_final = self._topology.resources and not self._forgets(view)
        return standstill.notice_s(self._topology) if is_final else inf

    def _lasting_facts(self, facts: Facts, view: Pacemaker) -> list[str]:
        """Return the consequences of failures that last until the wait ends.

        Pacemaker forgets a failure after its resource's `failure-timeout`. The failure is younger
        than the last view before the first one that shows it.
        """
        return [
            text
            for text, resource in facts(view).items()
            if self._outlasts_wait(text, resource, facts)
        ]

    def _outlasts_wait(self, fact: str, resource: str, facts: Facts) -> bool:
        """Return whether `fact` stays until the wait ends, by the failure-timeout of `resource`."""
        if (timers := self._topology.resources.get(resource)) is None:
            return False
        before_s = -inf
        for event in self._timeline.of(ClusterView):
            if fact in facts(event.view):
                break
            before_s = event.at_s
        return not timers.failure_timeout_s or before_s + timers.failure_timeout_s > self._end_s

    def _forgets(self, view: Pacemaker) -> bool:
        """Return whether Pacemaker may forget a failure before the wait ends."""
        return len(self._lasting_facts(_failures, view)) < len(_failures(view))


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
    were = "were" if len(unintended) > 1 else "was"
    return f"{' and '.join(unintended)} {were} fenced, no fault intended it"


def _has_started(guest: Guest, awaited: Awaited, view: Pacemaker) -> bool:
    """Return whether Pacemaker has done what is awaited."""
    started = (r for r in view.resources if r.name == guest.resource and r.role == "Started")
    return any(node in awaited.nodes for resource in started for node in resource.nodes)


def _obstacles(guest: Guest, node: str, view: Pacemaker) -> dict[str, str]:
    """Return what failures make Pacemaker refuse on that node."""
    bars = (bar for bar in view.barred if bar.node == node and bar.resource in guest.resources)
    return {
        **{f"{bar.resource} may not run on {node}, {bar.reason}": bar.resource for bar in bars},
        **{text: name for text, name in _blocked_resources(view).items() if name == guest.resource},
    }


def _blocked_resources(view: Pacemaker) -> dict[str, str]:
    """Return each blocked resource in `view`, by the sentence that says so."""
    return {
        f"{resource.name} is blocked": resource.name
        for resource in view.resources
        if resource.blocked
    }


def _failures(view: Pacemaker) -> dict[str, str]:
    """Return the resource of each failure, whose text begins with a key such as `web_start_0`."""
    return {failure: failure.partition(" ")[0].rsplit("_", 2)[0] for failure in view.failures}
