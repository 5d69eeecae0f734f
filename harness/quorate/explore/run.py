"""Runs a schedule in a test, and holds the cluster to what its design promises."""

from collections.abc import Iterator
from contextlib import ExitStack
from datetime import timedelta
from functools import reduce
from operator import and_, or_

from quorate import lab_time
from quorate.cluster.cluster import REACTION, Cluster
from quorate.cluster.conditions import Condition, fenced, offline, runs_on
from quorate.cluster.held_writes import expect_failed_stop
from quorate.errors import ClusterError, Invalid, first_line
from quorate.explore.state import State
from quorate.explore.step import REVERTING, Step
from quorate.faults.consequences import impact_of
from quorate.faults.inject import Injector
from quorate.faults.trigger import Trigger
from quorate.progress import reporter
from quorate.record.events import JudgedInvariants
from quorate.trial.trial import Trial

SAFETY_AND_RETURN = ("I1", "I2", "I3", "I4", "I5", "I6", "I7", "I10")
"""The others are about a quiet recovery from one fault: no failed action, alarm or second move."""


class ScheduleRun:
    """Injects the steps of a schedule, and reverts them. The fixture `run_schedule` is one."""

    def __init__(self, cluster: Cluster, inject: Injector, trial: Trial) -> None:
        self._cluster, self._inject, self._trial = cluster, inject, trial
        self._state = State.healthy(cluster.topology)
        self._fencings = dict.fromkeys(cluster.topology.nodes, 0)
        """By node: those that Pacemaker knew when the cluster last came to rest."""

    def __call__(self, *steps: Step) -> None:
        """Run the steps, and wait until the cluster has recovered.

        Raises:
            ClusterError: a node is not fenced, or a guest does not serve though it must.
            Invalid: a moment did not come, or the design does not promise a recovery that failed.
        """
        self._cluster.timeline.note(JudgedInvariants(numbers=SAFETY_AND_RETURN))
        with ExitStack() as in_place:
            for number, step in enumerate(steps, start=1):
                with reporter.step(f"step {number} of {len(steps)}: {step}"):
                    self._take_step(step, in_place)
            with reporter.step("reverting all, when the cluster has reacted"):
                self._wait_for_reaction()
                in_place.close()
        with reporter.step("waiting for the recovery"):
            self._wait_for_recovery()

    def _take_step(self, step: Step, in_place: ExitStack) -> None:
        """Wait for the moment of `step`, and inject its fault. `in_place` will revert it."""
        trigger = self._trigger(step)
        if isinstance(step.when, int):
            lab_time.sleep(step.when)
        elif step.when in ("rest", *REVERTING):
            self._wait_for_reaction()
        if step.when in REVERTING:
            in_place.close()
        if step.when == "recovery":
            self._wait_for_recovery()
        try:
            in_place.enter_context(self._inject(step.fault, when=trigger))
        except Invalid:
            if trigger and step.when not in REVERTING:
                self._wait_for_reaction()  # a promotion that never comes is the cluster's failure
            raise
        self._state = self._state.after(step)
        if not self._state.quorate:
            self._expect_loss_of_quorum()

    def _trigger(self, step: Step) -> Trigger | None:
        """Return the trigger for the moment of `step`; None if it needs none."""
        if isinstance(step.when, int) or step.when in ("rest", "recovery"):
            return None
        if step.when not in (moments := self._state.moments()):
            known = ", ".join(("rest", "recovery", *moments))
            raise ValueError(f"{step}: that moment may not come; write seconds, or one of {known}")
        return moments[step.when]

    def _expect_loss_of_quorum(self) -> None:
        """Allow what follows a loss of quorum: late fencings, and with DRBD failed stops."""
        cluster, lost = self._cluster, self._state.lost
        why = "nobody can confirm its loss without quorum"
        for node in (node for node in cluster.nodes if node.name in lost):
            cluster.allow_fencing(node, why, when="quorum returns")
        if cluster.topology.storage == "drbd":
            expect_failed_stop(cluster, *cluster.data_nodes)

    def _wait_for_reaction(self) -> None:
        """Wait for what must follow the pending steps. Only time shows that nothing else does."""
        cluster, state = self._cluster, self._state
        if not state.pending:
            return
        watch_s = REACTION.total_seconds() + (0 if state.quorate else cluster.timings.quorum_stop_s)
        end_s = lab_time.now_s() + watch_s
        if due := [*self._departure_conditions(), *self._placement_conditions()]:
            cluster.wait_until(reduce(and_, due))
        for client in self._trial.clients.values():
            if state.places(client.guest):
                client.wait_until_answered()
            client.wait_while_asking(timedelta(seconds=max(0.0, end_s - lab_time.now_s())))
        if not state.beyond_design:
            self._trial.wait_until_served()
        self._count_fencings()

    def _departure_conditions(self) -> Iterator[Condition]:
        """Yield the conditions that each node which a pending step hits is offline or fenced."""
        state, members = self._state, self._cluster.topology.nodes
        if not state.quorate:
            return
        for impact in state.impacts[-state.pending :]:
            nodes = [members[name] for name in impact.nodes if name in members]
            if impact.member == "leaves":
                yield from map(offline, nodes)
            elif nodes and impact.member in ("fenced", "one is fenced"):
                yield reduce(
                    or_, (fenced(node, times=self._fencings[node.name] + 1) for node in nodes)
                )

    def _placement_conditions(self) -> Iterator[Condition]:
        """Yield the conditions that each guest which must survive runs on an allowed node.

        A guest may use any node that no fault keeps it from. A fencing ends some faults.
        """
        state, topology = self._state, self._cluster.topology
        lasting = [impact_of(fault, topology) for fault in state.faults if not fault.ends_with_boot]
        for guest in topology.guests.values():
            leaves = (
                impact
                for impact in lasting
                if impact.guests == "leave" and guest.name in impact.only
            )
            barred = {node for impact in leaves for node in impact.nodes} - state.places(guest)
            if state.places(guest):
                yield runs_on(
                    guest, *(node for node in topology.nodes_of(guest) if node.name not in barred)
                )

    def _wait_for_recovery(self) -> None:
        """Wait until the cluster has settled. Beyond the design, a failure raises Invalid."""
        try:
            self._trial.wait_until_settled()
        except ClusterError as error:
            if why := self._state.beyond_design:
                no_promise = f"no recovery, which the design does not promise: {why}"
                raise Invalid(f"{no_promise}; {first_line(error)}") from None
            raise
        self._count_fencings()

    def _count_fencings(self) -> None:
        """Note how often Pacemaker has fenced each node so far."""
        view = self._cluster.last_seen.view
        self._fencings = {name: view.times_fenced(name) for name in self._fencings}
