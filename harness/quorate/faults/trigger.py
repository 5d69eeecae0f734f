"""Triggers: the moment at which a fault is injected, given by an event of the running test."""

import queue
import shlex
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from typing import Literal

from pydantic import JsonValue, TypeAdapter
from pydantic.dataclasses import dataclass

from quorate import lab_time
from quorate.plan.plan import Plan
from quorate.plan.references import Guest, Name, Node
from quorate.record.events import Event, NodeSample, ReplicaChange
from quorate.record.timeline import Timeline
from quorate.storage.catalogue import storage_of
from quorate.storage.kind import OWN
from quorate.target.shell import Unreachable
from quorate.target.target import Target
from quorate.waiting import Timeout

FIRST_LINE = "grep -m 1 -E {pattern} < <(journalctl -f -n 0 -o cat -t {program} 2> /dev/null)"
"""Ends with the first line that matches, in the moment in which the node logs it."""


class Reported:
    """An event on the record, such as one of the data nodes' agents. A subclass knows it."""

    def met_by(self, event: Event) -> bool:
        """Return whether `event` is the one that the trigger waits for."""
        raise NotImplementedError

    def __call__(self, _: Target, timeline: Timeline, within: timedelta) -> float:
        """Wait for the event on `timeline`, and return its time. Raise Timeout after `within`."""
        met_s: queue.SimpleQueue[float] = queue.SimpleQueue()

        def hear(event: Event) -> None:
            """Pass on the time of `event` if it is the awaited one."""
            if self.met_by(event):
                met_s.put(event.at_s)

        with timeline.subscribed(hear):
            for timeout_s in lab_time.timeouts(within):
                with suppress(queue.Empty):
                    return met_s.get(timeout=timeout_s)
        raise Timeout("no event")


@dataclass(frozen=True)
class Promotion(Reported):
    """The node may write to the guest's replica from now on."""

    guest: Guest
    node: Node
    kind: Literal["promotion"] = "promotion"

    def met_by(self, event: Event) -> bool:
        """Return whether `event` reports that the replica has just become primary on the node."""
        storage = storage_of(self.guest.disk)
        return (
            isinstance(event, ReplicaChange)
            and (event.node, event.guest) == (self.node.name, self.guest.name)
            and storage.writers(event).get(OWN, False)
            and not storage.was_found(event)
        )


@dataclass(frozen=True)
class Start(Reported):
    """The node has a process of the guest."""

    guest: Guest
    node: Node
    kind: Literal["start"] = "start"

    def met_by(self, event: Event) -> bool:
        """Return whether `event` is a sample of the node with a process of the guest."""
        return (
            isinstance(event, NodeSample)
            and event.node == self.node.name
            and any(process.guest == self.guest.name for process in event.runs)
        )


@dataclass(frozen=True)
class Resync(Reported):
    """A replica of the guest begins to catch up."""

    guest: Guest
    kind: Literal["resync"] = "resync"

    def met_by(self, event: Event) -> bool:
        """Return whether `event` reports that a resync of the guest begins."""
        return (
            isinstance(event, ReplicaChange)
            and event.guest == self.guest.name
            and storage_of(self.guest.disk).begins_resync(event)
        )


@dataclass(frozen=True)
class Logged:
    """A program of the node logs a line. Its time is that of the answer's arrival.

    Example:
        Trigger("a token is lost", Logged(peer, "corosync", "token was lost"))
    """

    node: Node
    program: Name
    pattern: str
    """An extended regular expression, as in grep(1)."""
    kind: Literal["logged"] = "logged"

    def __call__(self, target: Target, _: Timeline, within: timedelta) -> float:
        """Wait until the node logs the line, and return the time. Raise Timeout after `within`."""
        command = FIRST_LINE.format(pattern=shlex.quote(self.pattern), program=self.program)
        try:
            target.shell.check(self.node, f"bash -c {shlex.quote(command)}", deadline=within)
        except Unreachable as error:
            raise Timeout(str(error)) from None
        return lab_time.now_s()


@dataclass(frozen=True)
class Trigger:
    """The first event of some kind after a fault was armed, and a delay after that event.

    Nothing is polled: the event is seen on the node, and reaches the harness within milliseconds.
    A trigger is data, like a fault (`as_json`, `read_trigger`), unless it has a function of yours.

    Example:
        with inject(PowerOff(host)), inject(PowerOff(peer), when=promoted(guest, peer)):
            cluster.holds(stopped_on(guest, peer))
    """

    sentence: str
    await_event: (
        Promotion | Start | Resync | Logged | Callable[[Target, Timeline, timedelta], float]
    )
    """Waits that long for the event, and returns its time; raises `Timeout` if it does not come."""
    delay: timedelta = timedelta()

    def later(self, delay: timedelta) -> Trigger:
        """Return this trigger with a delay.

        Example:
            promoted(guest, peer).later(timedelta(milliseconds=500))
        """
        return replace(self, delay=delay)

    def wait(self, target: Target, timeline: Timeline, *, within: timedelta) -> float:
        """Wait for the trigger's event and delay, and return the lab time of their end.

        Raises:
            Timeout: no such event came in time.
        """
        try:
            aimed_s = self.await_event(target, timeline, within) + self.delay.total_seconds()
        except Timeout:
            limit_s = within.total_seconds()
            raise Timeout(f"not in {limit_s:.0f} s: {self.sentence}") from None
        lab_time.sleep(max(0.0, aimed_s - lab_time.now_s()))
        return aimed_s

    def __str__(self) -> str:
        delay_s = self.delay.total_seconds()
        return f"{delay_s:g} s after: {self.sentence}" if delay_s else self.sentence


def promoted(guest: Guest, node: Node) -> Trigger:
    """The node may write to the guest's replica from now on."""
    return Trigger(f"{guest} is promoted on {node}", Promotion(guest, node))


def started(guest: Guest, node: Node) -> Trigger:
    """The node has a process of the guest."""
    return Trigger(f"{guest} is started on {node}", Start(guest, node))


def resync_of(guest: Guest) -> Trigger:
    """A replica of the guest begins to catch up."""
    return Trigger(f"the resync of {guest} begins", Resync(guest))


def fencing_of(node: Node, *, seen_by: Node) -> Trigger:
    """The fencer of another node first names this one: in a request, or else in the result."""
    pattern = f"targeting {node}( |$)"
    return Trigger(f"{node} is being fenced", Logged(seen_by, "pacemaker-fenced", pattern))


def members(number: int, seen_by: Node) -> Trigger:
    """Corosync on a node has a new membership of that many nodes.

    All members of a membership report it at the same time, so ask one that does not boot.

    Example:
        with inject(CarrierLoss(host), when=members(3, seen_by=peer)):
            cluster.holds(runs_on(guest, peer))
    """
    pattern = rf"\[QUORUM\] Members\[{number}\]"
    return Trigger(f"{number} nodes are members", Logged(seen_by, "corosync", pattern))


def read_trigger(form: JsonValue, plan: Plan) -> Trigger:
    """Convert the output of `as_json` back to a trigger.

    Raises:
        pydantic.ValidationError: it is no trigger, or it names something that is not in the plan.
    """
    return TypeAdapter(Trigger).validate_python(form, context={"plan": plan})
