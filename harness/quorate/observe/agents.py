"""The observer of the data nodes' agents.

They report the guests and replicas of each data node, independently of Pacemaker, and the events of
DRBD and libvirt.
"""

import threading
from collections.abc import Callable
from datetime import timedelta
from functools import partial
from typing import Protocol

from quorate import lab_time
from quorate.errors import LabError
from quorate.observe.agent_log import AgentLog
from quorate.observe.agent_udp import UdpTransport
from quorate.observe.observer import Observer, observer_thread
from quorate.plan.elements import Node
from quorate.record.observers import AGENTS
from quorate.record.timeline import Timeline
from quorate.target.shell import Unreachable
from quorate.target.target import Needs, Target
from quorate.waiting import Timeout, wait_until

SOON = timedelta(milliseconds=50)
"""Poll period for the first lines. It is short, because every test waits for them."""


class Transport(Protocol):
    """How agents are started, and how their lines reach an `AgentLog`, until an event is set."""

    needs: Needs

    def open(self) -> None:
        """Prepare to receive the agents' lines for a test."""

    def attend(self, node: Node) -> None:
        """Keep the agent of `node` running. A second after this returns, it is called again."""

    def close(self) -> None:
        """Stop receiving the agents' lines, and release what `open` has taken."""

    def collect(self, node: Node) -> str:
        """Measure the node's clock again, and return the lines that may not have arrived."""


class NodeAgents(Observer):
    """Listens to the agent of each data node, and starts one where none runs."""

    name, watching = AGENTS.name, AGENTS.limits

    def __init__(
        self,
        target: Target,
        timeline: Timeline,
        transport: Callable[[Target, AgentLog, threading.Event], Transport] = UdpTransport,
    ) -> None:
        self._target, self._nodes = target, target.topology.data_nodes
        self._log, self._end = AgentLog(target.topology, timeline), threading.Event()
        self._transport = transport(target, self._log, self._end)
        self.needs = self._transport.needs
        self._threads = [
            observer_thread(f"node agent of {node}", partial(self._keep_running, node), timeline)
            for node in self._nodes
        ]

    def start(self) -> None:
        """Start the agents. Returns when a sample of each has arrived.

        Raises:
            LabError: a data node does not answer, or no sample of its agent arrives.
        """
        self._transport.open()
        for thread in self._threads:
            thread.start()
        arrived = "a sample of each data node's agent has arrived"
        try:
            wait_until(arrived, lambda: len(self._log.sampled) == len(self._nodes), every=SOON)
        except Timeout as error:
            raise LabError(str(error)) from None

    def stop(self) -> None:
        """Stop listening. May be called again."""
        if self._end.is_set():
            return
        self._end.set()
        for thread in filter(threading.Thread.is_alive, self._threads):
            thread.join()
        self._transport.close()

    def collect(self) -> None:
        """Measure the clocks again, and note the lines that did not arrive."""
        remaining = self._target.shell.each(self._nodes, self._remaining_lines)
        for node in self._nodes:
            for line in remaining[node.name].splitlines():
                self._log.note_line(node, line)

    def _keep_running(self, node: Node) -> None:
        """Start an agent again after its node was lost or the agent ended."""
        pause_s = 0.0
        while not lab_time.wait(self._end.wait, pause_s):
            pause_s = 1.0
            try:
                self._transport.attend(node)
            except LabError as gap:
                self._log.note_gap(node, gap)
                if self._target.gone:  # this ends the test's waits for its guests
                    raise
                if not isinstance(gap, Unreachable):
                    return  # another attempt would fail alike

    def _remaining_lines(self, node: Node) -> str:
        """Return the lines that `node` has stored. If it cannot be asked, note a gap."""
        try:
            return self._transport.collect(node)
        except LabError as gap:
            self._log.note_gap(node, gap)
            return ""
