"""The transport of an existing cluster's agents. Each lives in an SSH session, with no file."""

import shlex
import threading
from collections.abc import Iterator
from contextlib import suppress
from datetime import timedelta

from quorate import lab_time
from quorate.existing.target import ExistingCluster
from quorate.faults.fault import succeeds
from quorate.observe.agent_control import SCRIPT, watched_in
from quorate.observe.agent_lines import parse
from quorate.observe.agent_log import AgentLog
from quorate.observe.clock import measure
from quorate.plan.elements import Node
from quorate.record.events import AgentStarted, ExpectedError
from quorate.target.target import Needs, Target
from quorate.target.user_ssh import UserSsh

WATCHED = """\
setsid {command} < /dev/null &
trap 'kill -- -$!' EXIT
while read -r -t {after_s} _ && kill -0 $!; do :; done"""
"""Ends the command and its children when the input ends, or has been silent for too long."""
HEARTBEAT = timedelta(seconds=1)
CLIENT_ENDED = r"^(libvirtd|virtqemud): .*End of file while reading data"
CAN_RUN = "python3 -ISc 'import os; os.pidfd_open(os.getpid())'"
"""The agent needs Python 3.9 and Linux 5.3."""


def can_run_agents(target: Target) -> bool:
    """Return whether each data node has what the agent needs."""
    return all(succeeds(target, node, CAN_RUN) for node in target.topology.data_nodes)


class SshTransport:
    """See `observe.agents.Transport`. No node has to reach this machine."""

    needs = Needs()

    def __init__(self, target: Target, log: AgentLog, end: threading.Event) -> None:
        """Prepare to write the agents' lines into `log` until `end` is set."""
        assert isinstance(target, ExistingCluster)
        self._target, self._log, self._end = target, log, end

    def open(self) -> None:
        """Declare what libvirt logs when an agent ends."""
        why = "the observer's virsh ends with its SSH session"
        self._log.timeline.note(ExpectedError(pattern=CLIENT_ENDED, why=why))

    def attend(self, node: Node) -> None:
        """Run the node's agent until the test or the session ends."""
        target, after_s = self._target, self._target.inventory.revert_after_s
        measured = measure(target.shell, node)
        self._log.note_clock(node, measured)
        words = ("nice", "-n-15", "python3", "-ISc", SCRIPT, "", "0", *watched_in(target.topology))
        started = AgentStarted(node=node.name, boot=measured.boot)
        lines = lines_of(target.shell, node, shlex.join(words), after_s=after_s, end=self._end)
        for number, line in enumerate(filter(parse, lines)):
            if number == 0:  # an attempt without a line was no start
                self._log.timeline.note(started)
            self._log.note_line(node, line)

    def close(self) -> None:
        """Do nothing: the agents have ended with their sessions."""

    def collect(self, node: Node) -> str:
        """Measure the node's clock a last time, and return "": the node stores no line."""
        self._log.note_clock(node, measure(self._target.shell, node))
        return ""


def lines_of(
    shell: UserSsh, node: Node, command: str, *, after_s: float, end: threading.Event
) -> Iterator[str]:
    """Run `command` on `node`, and yield its lines until `end` is set.

    The node ends the command after `after_s` without a heartbeat. Raises Unreachable if the lines
    end early.
    """
    with shell.session(node, WATCHED.format(command=command, after_s=after_s)) as session:
        next_heartbeat_s = 0.0
        while not end.is_set():
            if lab_time.now_s() >= next_heartbeat_s:
                session.send("\n")
                next_heartbeat_s = lab_time.now_s() + HEARTBEAT.total_seconds()
            with suppress(TimeoutError):
                yield session.line(HEARTBEAT)
