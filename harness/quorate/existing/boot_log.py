"""The power of the nodes as SSH shows it: one that returns with a new boot id had lost it.

The fence devices are not polled. Many allow one login at a time, which Pacemaker needs.
"""

import threading
from contextlib import suppress
from datetime import timedelta
from functools import partial

from quorate import lab_time
from quorate.errors import LabError, Unsupported
from quorate.observe.observer import Observer, observer_thread
from quorate.plan.elements import Node
from quorate.record.events import Blind, FaultInjecting, PowerChange, PowerState
from quorate.record.observers import POWER_LOG
from quorate.record.power import STARTED
from quorate.record.timeline import Timeline
from quorate.target.shell import Unreachable
from quorate.target.target import Target

QUERY = (
    "read -r boot < /proc/sys/kernel/random/boot_id; read -r up _ < /proc/uptime; echo $boot $up"
)
PERIOD_S = 0.25
"""The moment of a loss is known to this time."""
PATIENCE = timedelta(seconds=5)


class BootLog(Observer):
    """Observes the nodes' power through their boot ids, and notes the events of `PowerLog`.

    A node counts as off from its last answer to its next boot.
    """

    name, watching = POWER_LOG.name, POWER_LOG.limits

    def __init__(self, target: Target, timeline: Timeline, *, after_s: int) -> None:
        """Prepare one thread for each node. A node's shell ends after `after_s` of silence."""
        self._target, self._timeline = target, timeline
        self._nodes = target.plan.nodes.values()
        self._dialog = f"while read -r -t {after_s} _; do {QUERY}; done"
        self._last_answers: dict[str, tuple[str, float]] = {}
        """By node: its boot id, and when it last answered."""
        self._end = threading.Event()
        self._threads = [
            observer_thread(f"{self.name} of {node}", partial(self._watch, node), timeline)
            for node in self._nodes
        ]

    def start(self) -> None:
        """Note that each node is on, and start to poll the boot ids."""
        self._target.shell.each(self._nodes, self._note_state)
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        """End the polling, and wait for its threads."""
        self._end.set()
        for thread in filter(threading.Thread.is_alive, self._threads):
            thread.join()

    def collect(self) -> None:
        """Note each node's power at the end of the test; for a silent node, ask its device."""
        self.stop()
        for node in self._nodes:
            try:
                self._note_state(node)
            except LabError as error:
                if node.name in self._last_answers and self._is_off(node.name):
                    self._note_loss(node.name)
                    self._timeline.note(PowerState(node=node.name, on=False))
                else:
                    blind = Blind(observer=self.name, part=node.name, reason=str(error))
                    self._timeline.note(blind)

    def _watch(self, node: Node) -> None:
        """Poll the node's boot id until the observer stops. Log in again if the session breaks."""
        shell, period_s = self._target.shell, lab_time.machine_s(PERIOD_S)
        while not self._end.is_set():
            with suppress(Unreachable), shell.dialog(node, self._dialog, deadline=PATIENCE) as ask:
                while not self._end.wait(period_s):
                    self._note_answer(node.name, ask())
            self._end.wait(lab_time.machine_s(1))

    def _note_state(self, node: Node) -> None:
        """Ask the node for its boot id, and note that it is on. Raises LabError if it is silent."""
        self._note_answer(node.name, self._target.shell.check(node, QUERY))
        self._timeline.note(PowerState(node=node.name, on=True))

    def _note_answer(self, node: str, answer: str) -> None:
        """Remember a node's answer to `QUERY`, and note a reboot if the boot id is new."""
        boot, up_s = answer.split()
        now_s = lab_time.now_s()
        if node in self._last_answers and self._last_answers[node][0] != boot:
            started_s = max(self._note_loss(node), now_s - float(up_s))
            self._timeline.note(PowerChange(at_s=started_s, node=node, change=STARTED))
        self._last_answers[node] = boot, now_s

    def _note_loss(self, node: str) -> float:
        """Note that `node` lost its power after its last answer, and return the time.

        If a fault came between the last answer and the next question, the fault came first.
        """
        _, last_s = self._last_answers[node]
        faults_s = (fault.at_s for fault in self._timeline.of(FaultInjecting))
        lost_s = max([last_s, *(at_s for at_s in faults_s if at_s <= last_s + 2 * PERIOD_S)])
        return self._timeline.note(PowerChange(at_s=lost_s, node=node, change="stopped")).at_s

    def _is_off(self, node: str) -> bool:
        """Return whether the fence device reports `node` as off; False if it cannot tell."""
        try:
            return not self._target.power.is_running(node)
        except LabError, Unsupported:
            return False
