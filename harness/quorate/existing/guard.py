"""What must be true before a fault reaches an existing cluster, and what is done after it."""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path
from textwrap import indent

from quorate.cluster.cluster import Cluster
from quorate.cluster.health import Problem
from quorate.errors import ClusterError, LabError, Unsupported, without_state
from quorate.existing import fence_proof, hazards, health, question, rejoin, rescue
from quorate.existing.coverage import Coverage
from quorate.existing.diagnosis import silent_services
from quorate.existing.faults import FAULTS, Allowable, Fence, Move, PowerCut, Standby
from quorate.existing.presence import best_view
from quorate.existing.restore import Restore
from quorate.existing.target import ExistingCluster
from quorate.existing.timer import FOLDER, PREFIX, NodeTimers
from quorate.existing.waits import WatchedCluster
from quorate.faults.fault import Fault, succeeds
from quorate.faults.inject import Injector
from quorate.plan.elements import Node
from quorate.plan.mistakes import first_of
from quorate.programs.safe import Aftermath, Harm
from quorate.progress import reporter
from quorate.record.events import Diagnosed
from quorate.record.timeline import Timeline
from quorate.risks.file import risks_at
from quorate.services import probes
from quorate.site.check.check import BrokenRule, Checked, check_site
from quorate.site.collect import fence_logins

SETTLING = timedelta(minutes=5)


class Refused(ClusterError):
    """The cluster is in no state to take a fault."""


def _refusal(when: str, problems: list[Problem]) -> Refused:
    """Return the error that no fault is injected `when` there are `problems`, with a fix."""
    texts = first_of(problem.text for problem in problems)
    return Refused(f"no fault is injected {when}: {texts}. Fix: {problems[0].fix}")


class Guard:
    """Checks an existing cluster before each fault, arms the timers, and cleans up afterwards.

    Only `arm` lets an injector reach the cluster: the target has no other expiry.
    """

    def __init__(
        self, target: ExistingCluster, *, name: str, dry_run: bool, folder: Path | None = None
    ) -> None:
        """Guard `target`. `name` is the user's --cluster-name, and `folder` that of the run."""
        self._target, self._name, self._dry_run = target, name, dry_run
        self._folder = folder or target.folder
        self.coverage = Coverage(target)
        self._restore: Restore | None = None
        self._last_fault: tuple[Allowable, NodeTimers] | None = None
        self._is_armed = self._has_passed = False
        self._forecasts: dict[tuple[str, ...], Aftermath] = {}
        """By the fault's step, since the cluster was last read."""
        self._checked: Checked | None = None

    def require_allowed(self, name: str) -> None:
        """Raise Unsupported unless the inventory allows a fault, and the nodes can take it.

        Whoever allows a fault that ends in a fencing allows the proof of the devices, too.
        """
        target, allowed = self._target, {*self._target.inventory.allow}
        fencing_faults = {"kill-corosync", "power-cut"}
        if len(target.link_ids) <= 1:
            fencing_faults.add("cut-link")
        is_implied = name == Fence.ALLOWED_AS and bool(allowed & fencing_faults)
        if name not in allowed and not is_implied:
            raise Unsupported(f"{name} is not allowed; add it to `allow` in the inventory")
        if name in target.lacks:
            raise Unsupported(f"no {name}: {target.lacks[name]}")

    def require_confirmed(self) -> None:
        """Raise Unsupported unless the user has asked for faults in this very cluster."""
        if self._dry_run:
            raise Unsupported("a dry run injects nothing")
        if not self._name or self._name != self._target.topology.name:
            raise Unsupported("faults need --cluster-name NAME; --dry-run prints their commands")

    def require_sound(self) -> None:
        """Ask the cluster anew. Raise Refused if it is degraded, unfenced or misconfigured."""
        target = self._target
        target.refresh()
        self._forecasts.clear()
        may_log_in = not fence_logins.is_fencing(target.site)  # else the cluster is degraded
        problems = list(hazards.unfenced(target.site))
        if not problems and may_log_in:
            problems = list(target.power.defects())
        if problems:
            raise _refusal("without fencing", problems)
        problems = health.degraded(target.site, target.health.values())
        for node in target.topology.nodes.values():
            if node.name not in target.before:
                fix = f"Switch {node} on, and check that you can log in to it."
                problems.append(Problem(f"{node} does not answer", fix))
            elif succeeds(target, node, f"compgen -G '{FOLDER}/{PREFIX}*/armed'"):
                fix = "Wait until that run has ended, or until the node has reverted the fault."
                problems.append(Problem(f"a fault of another run is in place on {node}", fix))
        if problems := problems or silent_services(target):
            raise _refusal("into a degraded cluster", problems)
        if errors := self.errors():
            raise Refused(f"no fault is injected while `quorate check` finds an error: {errors[0]}")
        self.coverage.note(best_view(target.before))

    def errors(self) -> list[str]:
        """Return the errors in the cluster's files that keep all faults from it."""
        return [*hazards.errors(self._check_files())]

    def require_harmless(self, fault: Allowable) -> None:
        """Raise Unsupported if a fault can do more harm than the inventory allows.

        Raises:
            Invalid: nobody can tell what would follow the fault.
        """
        harms = self._forecast(fault).harms
        if why := next(
            hazards.reasons_to_leave_out(self._target, fault, harms, self._broken_rules), ""
        ):
            self.coverage.refused.add(fault.ALLOWED_AS)
            raise Unsupported(f"{fault.ALLOWED_AS} is refused: {why}")

    def require_survivable(self, fault: Allowable) -> None:
        """Raise Refused if a fault would take the quorum, the data or a service."""
        forecast = question.settled_forecast(self._target, fault, self._forecast(fault))
        self._forecasts[fault.step] = forecast
        self.require_harmless(fault)
        harms = [harm for harm in question.harms(self._target, forecast) if harm.kind != "diverges"]
        harms = [harm for harm in harms if not hazards.is_accepted(harm, self._check_files)]
        if harms and isinstance(fault, Move) and self._ignores_move_but_fails_over(fault, harms):
            self.coverage.refused.add(fault.ALLOWED_AS)
            why = f"the {fault.name} is left out: {harms[0].text}"
            reporter.say(why)
            raise Unsupported(why)
        if harms:
            raise Refused(f"no {fault.name}: {harms[0].text}")

    def require_ready(self, fault: Allowable) -> None:
        """Raise Refused if the cluster would not survive a fault, or could not revert it."""
        self.require_survivable(fault)
        commands = fault.commands(self._target)
        if not succeeds(self._target, commands.node, commands.ready):
            raise Refused(f"no {fault.name}: on {commands.node}, {fault.UNREADY}")

    def unproved(self, fault: Allowable) -> list[Fence]:
        """Return a `Fence` for each node whose device must still be proved before `fault`."""
        if not fault.needs_proved_devices:
            return []
        return [
            Fence(node)
            for node in self._target.topology.nodes.values()
            if node.name not in self.coverage.fenced and self._target.power.reboots(node.name)
        ]

    def prove(self, cluster: Cluster, fault: Fence) -> None:
        """Have the node of an injected `Fence` fenced. Raises ClusterError if another one is."""
        fence_proof.prove(self._target, cluster, fault)

    def prove_unobserved(self, fault: Fence) -> None:
        """Inject `fault` to prove a fence device, in a run that has left out the test for that."""
        self.require_ready(fault)
        cluster = WatchedCluster(self._target, Timeline())
        injector = Injector(self._target, cluster.timeline, ready=lambda: None, expiry=self.arm)
        with self.cleaning_up(injector, cluster.timeline):
            with injector(fault):
                self.prove(cluster, fault)
            self.wait_until_healed()
            cluster.wait_for_pacemaker(within=self._target.timings.patience)
            probes.wait_until_answered(
                self._target.inventory.services, self._target.inventory.restart_s
            )
            self.passed(cluster)
        self.require_sound()

    def arm(self, _: object, fault: Fault) -> NodeTimers:
        """Check a fault that `Injector` is about to inject, and start the timers that revert it."""
        if not isinstance(fault, Allowable) or type(fault) not in FAULTS:
            raise Unsupported(f"{fault.name} is a fault for the lab, not for an existing cluster")
        self.require_allowed(fault.ALLOWED_AS)
        self.require_confirmed()
        if self._is_armed:
            raise Unsupported("a test injects only one fault into an existing cluster")
        if question.monitors_s(self._target):  # a score may have fallen while the observers started
            self._forecasts.clear()
        self.require_survivable(fault)
        if proofs := self.unproved(fault):
            raise Unsupported(f"no {fault.name} before {proofs[0].node} was fenced alone")
        if not self._restore:
            self._restore = Restore(self._target, self._folder)
            reporter.say(f"If this run is killed, type `{self._restore.command}`.")
        self._restore.prepare(fault)
        timers = self._new_timers(fault)
        self._last_fault = fault, timers
        self._is_armed, self._has_passed = True, False
        timers.arm()
        if isinstance(fault, PowerCut):
            self._target.may_cut.add(fault.node.name)
        reporter.say(f"fault: {fault.name}")
        for harm in self._forecast(fault).harms:
            reporter.say(f"  {harm.text}")
        return timers

    def passed(self, cluster: Cluster) -> None:
        """Note that the cluster has taken the fault well, and is whole again."""
        if self._is_armed and self._last_fault:
            self._has_passed = True
            self.coverage.passed.add(self._last_fault[0].ALLOWED_AS)
            self.coverage.note(cluster.last_seen.view)

    @contextmanager
    def cleaning_up(self, injector: Injector, timeline: Timeline) -> Iterator[None]:
        """After a failure or an interrupt, revert the fault, and bring back nodes and services."""
        try:
            yield
        finally:
            if self._is_armed and not self._has_passed:
                self._clean_up(injector, timeline)
            self.release()

    def release(self) -> None:
        """End the test's hold on the timers, so that they revert a fault that is still in place."""
        self._target.may_cut.clear()
        self._is_armed = False
        if self._last_fault:
            self._last_fault[1].release()

    def bring_back(self, *_: Node) -> None:
        """Switch on each lost node, start its cluster services, and wait until it is a member."""
        rejoin.bring_back(self._target)

    def wait_until_healed(self) -> None:
        """Wait for what the next fault needs: all nodes, votes and links, and DRBD's resync."""
        self.bring_back()
        rejoin.wait_until_healed(self._target)

    def state(self) -> list[str]:
        """Return the lines that say whether the cluster is as found, and how to restore it."""
        if not (self._restore and self._last_fault):
            return ["The cluster is as found: no fault was injected."]
        fault, timers = self._last_fault
        try:
            return self._restore.report(None if timers.is_cancelled else fault)
        except KeyboardInterrupt, LabError:
            return [f"The state of the cluster is not known; type `{self._restore.command}`."]

    def describe(self, fault: Allowable) -> Iterator[str]:
        """Yield the dry run's lines for `fault`: its forecast, and each command with its node."""
        node, _, inject, revert = fault.commands(self._target)
        timer_nodes, acting_node = (
            ("each node", "any node") if fault.IN_CIB else (node.name, node.name)
        )
        steps = [
            (timer_nodes, "start the timer", self._new_timers(fault).command),
            (acting_node, "inject", inject),
        ]
        if isinstance(fault, Fence):
            steps.append(("another node", "then", fault.order(self._target)))
        steps.append((acting_node, "revert", revert))
        lost = (node.name for node in fault.may_be_fenced)
        steps += [(name, "when it is on again", self._target.before[name].start) for name in lost]
        after = ", after each node was fenced alone" if self.unproved(fault) else ""
        yield f"{fault.ALLOWED_AS}: {fault.name}{after}"
        yield f"  forecast: {'; '.join(question.changes(self._forecast(fault))) or 'no change'}"
        for where, purpose, command in steps:
            yield f"  on {where}, {purpose}:\n{indent(command, '    ')}"

    def _forecast(self, fault: Allowable) -> Aftermath:
        """Return what would follow `fault`. The cluster is asked once for each step."""
        if fault.step not in self._forecasts:
            self._forecasts[fault.step] = question.forecast(self._target, fault)
        return self._forecasts[fault.step]

    def _ignores_move_but_fails_over(self, move: Move, harms: list[Harm]) -> bool:
        """Return whether a service ignores a move, but would fail over to that node."""
        answer = self._forecast(Standby(move.source))
        return (
            all(harm.kind == "stays" for harm in harms)
            and not question.harms(self._target, answer)
            and move.destination.name in answer.after.get(move.guest.resource, ())
        )

    def _broken_rules(self) -> list[BrokenRule]:
        """Return the errors and warnings of `quorate check` that the owner has not accepted."""
        return self._check_files().of("error", "warning")

    def _check_files(self) -> Checked:
        """Return the result of `quorate check` for the cluster's files, once for each reading."""
        site = self._target.site
        if not self._checked or self._checked.site is not site:
            site.files.risks += risks_at(Path(), self._folder)
            self._checked = check_site(site, forecast=False)
        return self._checked

    def _clean_up(self, injector: Injector, timeline: Timeline) -> None:
        """Revert the fault, bring the nodes back, and move silent services to where they were.

        It raises nothing: the test has its result, and `state` tells what is left.
        """
        reporter.say("reverting the fault, and waiting for the cluster; Ctrl-C ends the wait")
        target = self._target
        try:
            injector.close()
            rejoin.bring_back(target, steady_s=target.topology.timers.membership_s)
            self._wait_for_pacemaker()
            for move in rescue.failbacks(target, timeline.of(Diagnosed)):
                self._move_back(move)
        except (ClusterError, LabError, KeyboardInterrupt) as error:
            reporter.say(f"gave up: {without_state(error)}")

    def _move_back(self, move: Move) -> None:
        """Carry out `move` and clear its constraint. Timers guard it, as they do a fault."""
        assert self._restore
        target, commands = self._target, move.commands(self._target)
        reporter.say(f"{move.guest} does not answer; moving it back to {move.destination}")
        self._restore.prepare(move)
        timers = self._new_timers(move)
        self._last_fault = move, timers
        timers.arm()
        try:
            target.shell.check(move.destination, commands.inject)
            self._wait_for_pacemaker()
        finally:
            target.shell.check(move.destination, commands.revert)
            timers.cancel()
        self._wait_for_pacemaker()
        rescue.answers_soon(target, move.guest)

    def _wait_for_pacemaker(self) -> None:
        """Wait until Pacemaker has nothing left to do."""
        within = SETTLING + timedelta(seconds=self._target.inventory.restart_s)
        WatchedCluster(self._target, Timeline()).wait_for_pacemaker(within=within)

    def _new_timers(self, fault: Allowable) -> NodeTimers:
        """Return timers that would revert `fault`. They are not yet armed."""
        target = self._target
        nodes, revert = fault.reverting_nodes(target), fault.commands(target).revert
        return NodeTimers(target.shell, nodes, revert, after_s=target.inventory.revert_after_s)
