"""The node agents of an existing cluster. Each lives in an SSH session, and leaves no file."""

import shlex
import threading
from collections.abc import Iterator
from contextlib import suppress
from datetime import timedelta
from functools import partial

from quorate import lab_time
from quorate.errors import LabError
from quorate.existing.target import ExistingCluster
from quorate.faults.fault import succeeds
from quorate.observe.agent_control import SCRIPT, streams_of
from quorate.observe.agent_lines import events, parse
from quorate.observe.clock import Measured, measure
from quorate.observe.observer import Observer, observer_thread
from quorate.plan.elements import Node
from quorate.record.boots import Life
from quorate.record.events import AgentStarted, Blind, ExpectedError
from quorate.record.observers import AGENTS
from quorate.record.timeline import Timeline
from quorate.target.shell import Unreachable
from quorate.target.user_ssh import UserSsh
from quorate.waiting import Timeout, wait_until

WATCHED = """\
setsid {command} < /dev/null &
trap 'kill -- -$!' EXIT
while read -r -t {after_s} _ && kill -0 $!; do :; done"""
"""Ends the command and its children when the input ends, or has been silent for too long."""
HEARTBEAT = timedelta(seconds=1)
CLIENT_ENDED = r"^(libvirtd|virtqemud): .*End of file while reading data"
CAN_RUN = "python3 -ISc 'import os; os.pidfd_open(os.getpid())'"
"""The agent needs Python 3.9 and Linux 5.3."""


class SshAgents(Observer):
    """Notes what `NodeAgents` does. No node has to reach this machine."""

    name, watching = AGENTS.name, AGENTS.limits

    def __init__(self, target: ExistingCluster, timeline: Timeline) -> None:
        self._target, self._timeline = target, timeline
        self._nodes = target.topology.data_nodes
        self._silent = {node.name for node in self._nodes}
        self._end = threading.Event()
        self._threads = [
            observer_thread(f"node agent of {node}", partial(self._keep_running, node), timeline)
            for node in self._nodes
        ]

    def can_run(self) -> bool:
        """Return whether each data node has what the agent needs."""
        return all(succeeds(self._target, node, CAN_RUN) for node in self._nodes)

    def start(self) -> None:
        """See `Observer.start`."""
        for thread in self._threads:
            thread.start()
        try:
            wait_until("each data node's agent has sent a sample", lambda: not self._silent)
        except Timeout as error:
            raise LabError(str(error)) from None

    def stop(self) -> None:
        """See `Observer.stop`. The agents end with their sessions."""
        why = "the observer's virsh ends with the test"
        self._timeline.note(ExpectedError(pattern=CLIENT_ENDED, why=why))
        self._end.set()
        for thread in filter(threading.Thread.is_alive, self._threads):
            thread.join()

    def collect(self) -> None:
        """Measure the clocks again."""
        for node in self._nodes:
            with suppress(Unreachable):
                self._measure(node)

    def _keep_running(self, node: Node) -> None:
        while not self._end.is_set():
            try:
                self._listen(node)
            except Unreachable as gap:
                if node.name not in self._silent:
                    self._timeline.note(Blind(observer=self.name, part=node.name, reason=str(gap)))
                self._silent.add(node.name)
                self._end.wait(lab_time.machine_s(HEARTBEAT))

    def _listen(self, node: Node) -> None:
        topology, after_s = self._target.topology, self._target.inventory.revert_after_s
        boot, clock, _ = self._measure(node)
        words = ("nice", "-n-15", "python3", "-ISc", SCRIPT, "", "0", streams_of(topology))
        events_in = partial(events, topology=topology, monotonic=clock.monotonic)
        started = AgentStarted(node=node.name, boot=boot)
        texts = lines_of(
            self._target.shell, node, shlex.join(words), after_s=after_s, end=self._end
        )
        for line in filter(None, map(parse, texts)):
            if node.name in self._silent:  # an attempt without a line was no start
                self._timeline.note(started)
            at_s = min(clock.monotonic(line.epoch_s), lab_time.now_s())
            for event in events_in(line.fact, Life(node.name, boot), at_s):
                self._timeline.note(event)
            self._silent.discard(node.name)

    def _measure(self, node: Node) -> Measured:
        measured = measure(self._target.shell, node)
        self._timeline.note(measured.clock.reading(Life(node.name, measured.boot), "node_agent"))
        return measured


def lines_of(
    shell: UserSsh, node: Node, command: str, *, after_s: float, end: threading.Event
) -> Iterator[str]:
    """Yield the lines of a command until `end` is set. Raises Unreachable if they end before."""
    with shell.session(node, WATCHED.format(command=command, after_s=after_s)) as session:
        due_s = 0.0
        while not end.is_set():
            if lab_time.now_s() >= due_s:
                session.send("\n")
                due_s = lab_time.now_s() + HEARTBEAT.total_seconds()
            with suppress(TimeoutError):
                yield session.line(HEARTBEAT)
