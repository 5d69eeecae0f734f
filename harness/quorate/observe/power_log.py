"""The observer of the nodes' power, at the hypervisor: harness, fencing or crash may change it."""

from quorate import lab_time
from quorate.errors import LabError, first_line
from quorate.observe.observer import Observer
from quorate.record.events import Blind, PowerChange, PowerState
from quorate.record.observers import POWER_LOG
from quorate.record.power import POWER_LOST, RESET, STARTED
from quorate.record.timeline import Timeline
from quorate.target.target import Capability, Needs, Target

SAME_RESET_S = 2.0
"""After a reset, the firmware may reset the machine once more."""


class PowerLog(Observer):
    """Notes each node's power at the start and the end, and every change in between."""

    name, watching = POWER_LOG.name, POWER_LOG.limits
    needs = Needs({Capability.POWER, Capability.HOST})

    def __init__(self, target: Target, timeline: Timeline) -> None:
        self._target = target
        self._timeline = timeline
        self._subscription: int | None = None
        self._reset_s: dict[str, float] = {}

    def start(self) -> None:
        """Begin to log power. Subscribing comes before asking, so that no change is missed."""
        self._subscription = self._target.power.subscribe(self._note_change)
        for node in self._target.topology.machines:
            self._note_state(node)

    def stop(self) -> None:
        """End the subscription to changes of power. May be called again."""
        if self._subscription is not None:
            self._target.power.unsubscribe(self._subscription)
            self._subscription = None

    def collect(self) -> None:
        """Note each node's power at the end of the test."""
        for node in self._target.topology.machines:
            try:
                self._note_state(node)
            except LabError as error:
                blind = Blind(observer=self.name, part=node, reason=first_line(error))
                self._timeline.note(blind)

    def _note_change(self, node: str, change: str) -> None:
        """Note a `change` of the power of `node`, and drop its connections if it lost power."""
        if change == RESET and not self._counts_reset(node):
            return
        self._timeline.note(PowerChange(node=node, change=change))
        if change == RESET:
            self._reset_s[node] = self._timeline.note(PowerChange(node=node, change=STARTED)).at_s
        if change in POWER_LOST:  # a command on the dead connection would wait for 15 s
            self._target.shell.forget(self._target.topology.machines[node])

    def _counts_reset(self, node: str) -> bool:
        """Return whether a reset of `node` counts as a loss of power.

        Without a watchdog, a reset is no fencing: the fence device must still cut the power.
        """
        is_new = lab_time.now_s() - self._reset_s.get(node, float("-inf")) > SAME_RESET_S
        return is_new and self._target.topology.fencing.watchdog_s > 0

    def _note_state(self, node: str) -> None:
        """Ask the hypervisor whether `node` has power, and note the answer."""
        try:
            on = self._target.power.is_running(node)
        except Exception as error:  # whatever libvirt raises
            reason = f"the hypervisor does not report the power of {node}: {first_line(error)}"
            raise LabError(reason) from error
        self._timeline.note(PowerState(node=node, on=on))
