"""What must be true before a fault reaches an existing cluster, and what is printed beforehand."""

import shlex
from collections.abc import Iterator
from functools import partial
from textwrap import indent

from quorate.cluster.cluster import POLL
from quorate.errors import ClusterError, LabError, Unsupported
from quorate.existing import health, probes
from quorate.existing.faults import FAULTS, START, Allowable, PowerCut
from quorate.existing.target import ExistingCluster
from quorate.existing.timer import FOLDER, PREFIX, NodeTimer
from quorate.faults.fault import Fault, run_when_reachable, succeeds
from quorate.plan.elements import Node
from quorate.plan.mistakes import first_of
from quorate.progress import reporter
from quorate.target.shell import Unreachable
from quorate.waiting import wait_for


class Refused(ClusterError):
    """The cluster is in no state to take a fault."""


class Guard:
    """Only its `arm` lets an injector reach the cluster: the target has no other expiry."""

    def __init__(self, target: ExistingCluster, *, name: str, dry_run: bool) -> None:
        """`name` is the cluster's name as the user has given it."""
        self._target, self._name, self._dry_run = target, name, dry_run
        self._timers: list[NodeTimer] = []

    def require_allowed(self, name: str) -> None:
        """Raise Unsupported unless the inventory allows a fault."""
        if name not in self._target.inventory.allow:
            raise Unsupported(f"{name} is not allowed; add it to `allow` in the inventory")

    def require_confirmed(self) -> None:
        """Raise Unsupported unless the user has asked for faults in this very cluster."""
        if self._dry_run:
            raise Unsupported("a dry run injects nothing")
        if not self._name or self._name != self._target.topology.name:
            raise Unsupported("faults need --cluster-name NAME; --dry-run prints their commands")

    def require_sound(self) -> None:
        """Ask the cluster anew. Raise Refused if it is degraded, or has no fencing."""
        target = self._target
        target.refresh()
        if wrong := [*health.unfenced(target.site)]:
            raise Refused(f"no fault is injected without fencing: {first_of(wrong)}")
        wrong = health.degraded(target.site, target.health.values())
        for node in target.plan.nodes.values():
            if succeeds(target, node, f"compgen -G '{FOLDER}/{PREFIX}*/armed'"):
                wrong.append(f"a fault of another run is in place on {node}")
        if wrong := wrong or probes.silent(target.inventory.services):
            raise Refused(f"no fault is injected into a degraded cluster: {first_of(wrong)}")

    def require_ready(self, fault: Allowable) -> None:
        """Raise Refused if the fault could not be injected and reverted."""
        commands = fault.commands(self._target)
        if not succeeds(self._target, commands.node, commands.ready):
            raise Refused(f"no {fault.name}: on {commands.node}, {fault.UNREADY}")

    def arm(self, _: object, fault: Fault) -> NodeTimer:
        """Start the timer of a fault that is about to be injected. See `Injector`."""
        if not isinstance(fault, Allowable) or type(fault) not in FAULTS:
            raise Unsupported(f"{fault.name} is a fault for the lab, not for an existing cluster")
        self.require_allowed(fault.ALLOWED_AS)
        self.require_confirmed()
        if self._timers:
            raise Unsupported("a test injects only one fault into an existing cluster")
        for line in self._ways_back(fault):
            reporter.say(line)
        self._timers.append(timer := self._timer(fault))
        timer.arm()
        if isinstance(fault, PowerCut):
            self._target.may_cut.add(fault.node.name)
        return timer

    def release(self) -> None:
        """Leave a fault that could not be reverted to its timer."""
        self._target.may_cut.clear()
        while self._timers:
            self._timers.pop().release()

    def bring_back(self, *nodes: Node) -> None:
        """Do for a fenced node what the cluster may leave to its administrator."""
        target = self._target
        for node in nodes:
            if self._stays_off and not succeeds(target, node, "true"):
                try:
                    target.power.power_on(node.name)
                except (LabError, Unsupported) as error:
                    reporter.say(f"switch {node} on now: {error}")
            with reporter.step(f"waiting until {node} is back"):
                within = target.timings.rejoin_patience
                run_when_reachable(target, node, START, f"{node} is back", within=within)

    def wait_until_healed(self) -> None:
        """Wait for what the next fault needs, and no snapshot shows: links, votes, DRBD 9."""
        shell, nodes = self._target.shell, self._target.topology.nodes.values()

        def missing() -> str:
            try:
                return health.unhealed(shell.each(nodes, partial(health.ask, shell)).values())
            except Unreachable as error:
                return str(error)

        sentence, within = "votes, links and DRBD are back", self._target.timings.rejoin_patience
        with reporter.step(f"waiting until {sentence}"):
            wait_for(sentence, missing, lambda text: not text, within=within, every=2 * POLL)

    def describe(self, fault: Allowable) -> Iterator[str]:
        """Yield each command that would change something."""
        node, _, inject, revert = fault.commands(self._target)
        steps = [(node, "start the timer", self._timer(fault).command)]
        steps += [(node, "inject", inject), (node, "revert", revert)]
        steps += [(one, "when it is back", START) for one in fault.may_be_fenced]
        yield f"{fault.ALLOWED_AS}: {fault.name}"
        for where, what, command in steps:
            yield f"  on {where}, {what}:\n{indent(command, '    ')}"
        yield from (indent(line, "  ") for line in self._ways_back(fault))

    @property
    def _stays_off(self) -> bool:
        site = self._target.site
        own = (one.params["pcmk_reboot_action"] for one in site.resources)
        return any(one.is_("off", "poweroff") for one in (site.options["stonith-action"], *own))

    def _timer(self, fault: Allowable) -> NodeTimer:
        commands, after_s = fault.commands(self._target), self._target.inventory.revert_after_s
        return NodeTimer(self._target.shell, commands.node, commands.revert, after_s=after_s)

    def _ways_back(self, fault: Allowable) -> Iterator[str]:
        power = self._target.power
        for name in (node.name for node in fault.may_be_fenced):
            try:
                login = shlex.join(self._target.shell.login(power.operator(name).name))
                how = f"type `{login}`, and there as root:\n  {power.command(name, 'on')}"
            except Unsupported:
                how = "switch it on at its BMC or its power button"
            yield f"If {name} stays off, {how}"
            yield f"If {name} does not join after its boot, type there: {START}"
