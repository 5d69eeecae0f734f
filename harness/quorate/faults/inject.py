"""Injection of faults: register the undo, inject, prove the effect, lift, prove the end."""

from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import ExitStack, contextmanager, suppress
from datetime import timedelta
from functools import partial
from typing import Protocol

from quorate import lab_time, signals
from quorate.cluster.asking import avoiding
from quorate.errors import Invalid
from quorate.faults.expiry import Expiry
from quorate.faults.fault import Fault, ShellFault, as_json
from quorate.faults.trigger import Trigger
from quorate.plan.plan import Plan
from quorate.progress import reporter
from quorate.record.events import FaultInjecting, FaultStep, PowerChange, Step, Triggered
from quorate.record.events.effects import Effects
from quorate.record.expected_lines import NOT_ABOUT_DATA
from quorate.record.overload import hangs
from quorate.record.power import POWER_LOST
from quorate.record.rules.disturbed import STEPS
from quorate.record.timeline import Timeline
from quorate.target.shell import DEFAULT_DEADLINE
from quorate.target.target import Capability, Target, Unsupported, require, running_plan
from quorate.waiting import Timeout, wait_until

BITE = timedelta(seconds=30)
"""On an emulated node, a program took up to 21 s to start 500 processes."""
GONE = timedelta(seconds=60)
"""Time for a revert to take effect, unless the fault states its `revert_time`."""
REVERTS = 3


class Pending(Protocol):
    """An expiry that has not come yet."""

    def cancel(self) -> None:
        """Call it off, because the fault is over."""


Expire = Callable[[Target, Fault], Pending]


class Injector:
    """Injects a fault for the body of a `with` statement. The fixture `inject` is one.

    A body that passes reverts its fault. A body that fails leaves the fault in place, so that the
    evidence shows it; `close` reverts it afterwards.

    Example:
        victim = cluster.host_of(guest)
        with inject(PowerOff(victim)):
            cluster.wait_until(fenced(victim) & runs_on(guest, cluster.peer_of(victim)))
    """

    def __init__(
        self,
        target: Target,
        timeline: Timeline,
        *,
        ready: Callable[[], None],
        expiry: Expire | None = None,
    ) -> None:
        """`ready` is called before each fault. It returns when all observers are ready.

        `expiry` is called before it too, and sees to its lift if this process is killed.
        """
        self._expiry: Expire = expiry or Expiry
        self._target = target
        self._ready = ready
        self._timeline = timeline
        self._undo = ExitStack()
        self._undos: list[_Undo] = []
        self._avoided = ExitStack()
        """Outlasts each lift: a node that returns has a Pacemaker before it is a member."""

    @contextmanager
    def __call__(self, fault: Fault, *more: Fault, when: Trigger | None = None) -> Iterator[None]:
        """Inject the fault, run the body, and lift the fault.

        With `when` it waits for that trigger first, and injects the fault at once when it comes.
        Several faults are injected at one moment, and lifted at one moment.

        Raises:
            Unsupported: the target lacks a capability that the fault needs.
            Invalid: the trigger does not come, or the fault does not bite, ended by itself, or is
                not gone after the lift.
        """
        target = self._target
        for one in (fault, *more):
            self._require_target(one)
        self._ready()
        undos = [self._register_undo(one, self._name(one)) for one in (fault, *more)]
        begin_s = self._inject(undos, when)
        self._each(
            undos, lambda u: self._prove(u.name, "bites", partial(u.fault.bites, target), BITE)
        )
        yield
        for undo in (u for u in undos if u.fault.ends_with_boot):
            if self._lost_power(undo.fault, begin_s):
                undo.forget()  # to wait until the node has booted would prove nothing more
        left = [undo for undo in undos if not undo.is_done]
        for undo in left:
            self._prove(undo.name, "still bites", partial(undo.fault.bites, target), timedelta())
        self._each(left, _Undo.lift)
        self._each(left, lambda undo: self._prove_gone(undo.fault, undo.name))

    def close(self) -> None:
        """Lift every fault that is still in place, the last one first.

        An interrupted run leaves that to the checkpoint, if it has one: a lift may wait for a boot.
        """
        target = self._target
        restores = Capability.BASELINE in target.capabilities and target.baseline.restores
        with self._avoided:
            if not (signals.received() and restores):
                self._undo.close()
            elif left := [undo.name for undo in self._undos if not undo.is_done]:
                reporter.say(f"not reverted: {', '.join(left)}; each test restores the checkpoint")

    def _require_target(self, fault: Fault) -> None:
        """Check the target's capabilities, and the cluster's features.

        A test that has injected a fault already is invalid and not skipped: a skip would hide what
        the fault did.
        """
        try:
            require(self._target, fault.needs, fault.name)
            if isinstance(fault, ShellFault):
                fault.check_fit(running_plan(self._target))
        except Unsupported as lacking:
            if self._timeline.knows(FaultInjecting):
                raise Invalid(str(lacking)) from None
            raise

    def _inject(self, undos: Sequence[_Undo], when: Trigger | None) -> float:
        """Inject the faults, at their trigger if they have one, and return when that began."""
        aimed_s = self._await(when) if when else 0.0
        begin_s = lab_time.now_s()
        for undo in undos:
            self._announce(undo.fault, undo.name)
        self._each(undos, lambda undo: undo.fault.inject(self._target))
        late_s = lab_time.now_s() - aimed_s
        for undo in undos if when else ():
            self._timeline.note(
                Triggered(fault=undo.name, trigger=str(when), aimed_s=aimed_s, late_s=late_s)
            )
        return begin_s

    def _announce(self, fault: Fault, name: str) -> None:
        noted = self._timeline.note(_injecting(fault, name, running_plan(self._target)))
        leaving = noted.effects.leave if noted.effects else noted.may_be_fenced
        self._avoided.enter_context(avoiding(self._target, leaving))
        if hasattr(fault, "expects"):  # optional in a user's fault
            for line in fault.expects(running_plan(self._target)):
                alarms = NOT_ABOUT_DATA if line.alarms is None else line.alarms
                self._timeline.note(line.model_copy(update={"fault": name, "alarms": alarms}))
        if isinstance(fault, ShellFault) and fault.deadline > DEFAULT_DEADLINE:
            reporter.say(f"injecting (at most {fault.deadline.total_seconds():.0f} s) {name}")

    def _await(self, trigger: Trigger) -> float:
        try:
            within = self._target.timings.patience
            return trigger.wait(self._target, self._timeline, within=within)
        except Timeout as error:
            raise Invalid(f"no honest test: the trigger did not come, {error}") from None

    def _name(self, fault: Fault) -> str:
        """Return the fault's name, with a number if the test has injected the same one before."""
        form = as_json(fault)
        earlier = sum(one.form == form for one in self._timeline.of(FaultInjecting))
        return f"{fault.name} ({earlier + 1})" if earlier else fault.name

    def _lost_power(self, fault: Fault, since_s: float) -> bool:
        """Return whether each victim has lost its power since then."""
        changes = (e for e in self._timeline.of(PowerChange) if e.at_s >= since_s)
        lost = {change.node for change in changes if change.change in POWER_LOST}
        return {node.name for node in fault.victims} <= lost

    def _register_undo(self, fault: Fault, name: str) -> _Undo:
        undo = _Undo(fault, name, self._target, self._timeline, self._expiry)
        self._undo.callback(undo.clean_up)
        self._undos.append(undo)
        return undo

    def _each(self, undos: Sequence[_Undo], act: Callable[[_Undo], None]) -> None:
        """Act on several faults in parallel. All have ended before the first error is raised.

        An interrupt waits for none of them, but a revert does.
        """
        if len(undos) == 1:
            act(undos[0])
        elif undos:
            threads = ThreadPoolExecutor(len(undos), thread_name_prefix="fault")
            self._undo.callback(threads.shutdown)
            acts = [threads.submit(act, undo) for undo in undos]
            threads.shutdown(wait=False)
            wait(acts)
            for ended in acts:
                ended.result()

    def _prove_gone(self, fault: Fault, name: str) -> None:
        """Repeat the revert until the fault is gone: a machine that crashes may forget it."""
        within, begin_s = getattr(fault, "revert_time", GONE), lab_time.now_s()
        for attempt in range(REVERTS):
            if attempt:
                fault.lift(self._target)
            with suppress(Timeout):
                wait_until(f"{name} is gone", lambda: fault.gone(self._target), within=within)
                self._timeline.note(FaultStep(fault=name, step="gone"))
                return
        late = f"not in {lab_time.now_s() - begin_s:.0f} s: {name} is gone, after {REVERTS} reverts"
        said = fault.last_answer(self._target) if isinstance(fault, ShellFault) else ""
        raise Invalid(f"no honest test: {late}{f'; {said}' if said else ''}")

    def _prove(self, name: str, step: Step, fact: Callable[[], bool], within: timedelta) -> None:
        try:
            wait_until(f"{name} {STEPS[step]}", fact, within=within)
        except Timeout as error:
            raise Invalid(f"no honest test: {error}") from None
        self._timeline.note(FaultStep(fault=name, step=step))


class _Undo:
    """The undo of a fault, registered before the fault is injected."""

    def __init__(
        self, fault: Fault, name: str, target: Target, timeline: Timeline, expiry: Expire
    ) -> None:
        self.fault, self.name = fault, name
        self._target, self._timeline = target, timeline
        self._expiry = expiry(target, fault)
        self.is_done = False

    def lift(self) -> None:
        """Lift the fault, if that was not done before."""
        if not self.is_done:
            self.fault.lift(self._target)
            self._end("lifted")

    def clean_up(self) -> None:
        """Lift it after a failed test. A lab's node that hangs takes no command, so it is reset."""
        if self.is_done:
            return
        record, victims = self._timeline.record(), [node.name for node in self.fault.victims]
        may_reset = self.fault.ends_with_boot and Capability.BASELINE in self._target.capabilities
        if may_reset and victims and all(hangs(record, node) for node in victims):
            for node in victims:
                self._target.power.power_off(node)
                self._target.power.power_on(node)
            self.forget()
        self.lift()

    def forget(self) -> None:
        """Leave the fault alone: its victims lost their power, and it ended with that."""
        self._end("ended")

    def _end(self, step: Step) -> None:
        self.is_done = True
        self._expiry.cancel()
        self._timeline.note(FaultStep(fault=self.name, step=step))


def _effects(fault: Fault, plan: Plan) -> Effects | None:
    """A user's fault need not state its effects. `record/effects.py` then assumes the most."""
    stated = getattr(type(fault), "effects", None)
    shipped = type(fault).__module__.startswith("quorate.faults.")
    return fault.effects(plan) if stated and (shipped or stated is not ShellFault.effects) else None


def _injecting(fault: Fault, name: str, plan: Plan) -> FaultInjecting:
    return FaultInjecting(
        fault=name,
        victims=tuple(node.name for node in fault.victims),
        may_be_fenced=tuple(node.name for node in fault.may_be_fenced),
        disturbs_guests=fault.disturbs_guests,
        ends_with_boot=fault.ends_with_boot,
        blinds=fault.blinds,
        effects=_effects(fault, plan),
        form=as_json(fault),
    )
