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
        """Call the expiry off, because the fault is over."""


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
        """Make an injector for `target` that notes each step on `timeline`.

        `ready` is called before each fault. It returns when all observers are ready.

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
        for new_fault in (fault, *more):
            self._require_target(new_fault)
        self._ready()
        undos = [
            self._register_undo(new_fault, self._numbered_name(new_fault))
            for new_fault in (fault, *more)
        ]
        begin_s = self._inject(undos, when)
        self._in_parallel(
            undos,
            lambda undo: self._prove(undo.name, "bites", partial(undo.fault.bites, target), BITE),
        )
        yield
        for undo in undos:
            if undo.fault.ends_with_boot and self._lost_power(undo.fault, begin_s):
                undo.forget()  # to wait until the node has booted would prove nothing more
        left = [undo for undo in undos if not undo.is_done]
        for undo in left:
            self._prove(undo.name, "still bites", partial(undo.fault.bites, target), timedelta())
        self._in_parallel(left, _Undo.lift)
        self._in_parallel(left, lambda undo: self._prove_gone(undo.fault, undo.name))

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
        """Inject the faults of `undos`, at the trigger `when` if any; return when that began."""
        aimed_s = self._wait_for_trigger(when) if when else 0.0
        begin_s = lab_time.now_s()
        for undo in undos:
            self._announce(undo.fault, undo.name)
        self._in_parallel(undos, lambda undo: undo.fault.inject(self._target))
        late_s = lab_time.now_s() - aimed_s
        if when:
            for undo in undos:
                self._timeline.note(
                    Triggered(fault=undo.name, trigger=str(when), aimed_s=aimed_s, late_s=late_s)
                )
        return begin_s

    def _announce(self, fault: Fault, name: str) -> None:
        """Note on the record that `fault` is injected now, and which error lines it expects."""
        noted = self._timeline.note(_injection_event(fault, name, running_plan(self._target)))
        leaving = noted.effects.leave if noted.effects else noted.may_be_fenced
        self._avoided.enter_context(avoiding(self._target, leaving))
        if hasattr(fault, "expects"):  # optional in a user's fault
            for line in fault.expects(running_plan(self._target)):
                alarms = NOT_ABOUT_DATA if line.alarms is None else line.alarms
                self._timeline.note(line.model_copy(update={"fault": name, "alarms": alarms}))
        if isinstance(fault, ShellFault) and fault.deadline > DEFAULT_DEADLINE:
            reporter.say(f"injecting (at most {fault.deadline.total_seconds():.0f} s) {name}")

    def _wait_for_trigger(self, trigger: Trigger) -> float:
        """Wait for `trigger`, and return the moment that it aims at.

        Raise Invalid if none comes.
        """
        try:
            within = self._target.timings.patience
            return trigger.wait(self._target, self._timeline, within=within)
        except Timeout as error:
            raise Invalid(f"no honest test: the trigger did not come, {error}") from None

    def _numbered_name(self, fault: Fault) -> str:
        """Return the fault's name, with a number if the test has injected the same one before."""
        form = as_json(fault)
        earlier = sum(event.form == form for event in self._timeline.of(FaultInjecting))
        return f"{fault.name} ({earlier + 1})" if earlier else fault.name

    def _lost_power(self, fault: Fault, since_s: float) -> bool:
        """Return whether each victim of `fault` has lost its power since `since_s`."""
        changes = (e for e in self._timeline.of(PowerChange) if e.at_s >= since_s)
        lost = {change.node for change in changes if change.change in POWER_LOST}
        return {node.name for node in fault.victims} <= lost

    def _register_undo(self, fault: Fault, name: str) -> _Undo:
        """Return the undo of `fault`, which `close` and the expiry will run if nobody else does."""
        undo = _Undo(fault, name, self._target, self._timeline, self._expiry)
        self._undo.callback(undo.clean_up)
        self._undos.append(undo)
        return undo

    def _in_parallel(self, undos: Sequence[_Undo], act: Callable[[_Undo], None]) -> None:
        """Call `act` on all `undos` in parallel. All have ended before an error is raised.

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
        answer = fault.last_answer(self._target) if isinstance(fault, ShellFault) else ""
        detail = f"; {answer}" if answer else ""
        raise Invalid(f"no honest test: {late}{detail}")

    def _prove(self, name: str, step: Step, fact: Callable[[], bool], within: timedelta) -> None:
        """Wait until `fact` holds, and note `step` for the fault `name`. Else raise Invalid."""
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
        """Lift the fault after a failed test. A lab's node that hangs is reset instead."""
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
        """Mark the fault as over, cancel its expiry, and note `step` on the record."""
        self.is_done = True
        self._expiry.cancel()
        self._timeline.note(FaultStep(fault=self.name, step=step))


def _stated_effects(fault: Fault, plan: Plan) -> Effects | None:
    """Return the effects that `fault` states itself, or None.

    A user's fault need not state its effects. `record/effects.py` then assumes the most.
    """
    stated = getattr(type(fault), "effects", None)
    shipped = type(fault).__module__.startswith("quorate.faults.")
    return fault.effects(plan) if stated and (shipped or stated is not ShellFault.effects) else None


def _injection_event(fault: Fault, name: str, plan: Plan) -> FaultInjecting:
    """Return the event that records the injection of `fault` under `name`."""
    return FaultInjecting(
        fault=name,
        victims=tuple(node.name for node in fault.victims),
        may_be_fenced=tuple(node.name for node in fault.may_be_fenced),
        disturbs_guests=fault.disturbs_guests,
        ends_with_boot=fault.ends_with_boot,
        blinds=fault.blinds,
        effects=_stated_effects(fault, plan),
        form=as_json(fault),
    )
