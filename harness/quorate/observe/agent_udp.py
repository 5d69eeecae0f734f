"""The transport of a lab's agents. They stay on their nodes, and send their lines by UDP."""

import socket
import threading
from contextlib import suppress
from datetime import timedelta
from functools import cached_property, partial

from quorate import lab_time
from quorate.observe.agent_control import PORT, STARTED, AgentControl
from quorate.observe.agent_log import AgentLog
from quorate.observe.observer import observer_thread
from quorate.plan.elements import Node
from quorate.record.events import AgentStarted
from quorate.record.power import is_silent
from quorate.target.shell import Unreachable
from quorate.target.target import Capability, Needs, Target

SILENCE = timedelta(seconds=5)
"""Time without a line after which an agent is started again. It sends a line each second."""


class UdpTransport:
    """See `agents.Transport`."""

    needs = Needs({Capability.HOST})

    def __init__(
        self, target: Target, log: AgentLog, end: threading.Event, *, port: int = PORT
    ) -> None:
        """`port` receives the agents' lines; 0 chooses any."""
        self._target, self._log, self._end, self._port = target, log, end, port
        self._control = AgentControl(target)
        self._nodes = {str(node.addresses["mgmt"]): node for node in target.topology.data_nodes}
        self._listener = observer_thread("node agents", self._listen, log.timeline)

    @cached_property
    def _socket(self) -> socket.socket:
        """The UDP socket to which the agents send their lines."""
        return socket.socket(socket.AF_INET, socket.SOCK_DGRAM)

    def open(self) -> None:
        """Start each agent unless it runs, and delete its earlier lines."""
        # This works only inside the capsule: the address is the lab's end of its network.
        self._socket.bind((str(self._target.topology.gateways["mgmt"]), self._port))
        self._target.shell.each(self._nodes.values(), partial(self._start_agent, begins=True))
        self._listener.start()

    def attend(self, node: Node) -> None:
        """Start the node's agent again if it is silent."""
        if lab_time.now_s() - self._log.last_line_s[node.name] >= SILENCE.total_seconds():
            self._start_agent(node)

    def close(self) -> None:
        """Stop listening."""
        with suppress(OSError):  # the address is gone if the lab has ended
            self._socket.sendto(b"", self._socket.getsockname())  # wakes the listener
        if self._listener.is_alive():
            self._listener.join()
        self._socket.close()

    def collect(self, node: Node) -> str:
        """Measure the clock, and return all lines that the node has stored."""
        self._require_awake(node)
        self._log.note_clock(node, self._control.measure(node))
        return self._control.read(node)

    def _start_agent(self, node: Node, *, begins: bool = False) -> None:
        """Start the agent of `node`, and note its clock. With `begins`, drop its earlier lines."""
        self._require_awake(node)
        start = self._control.begin if begins else self._control.start
        measured = start(node, self._socket.getsockname()[1])
        self._log.note_clock(node, measured)
        if measured.output == STARTED:
            self._log.timeline.note(AgentStarted(node=node.name, boot=measured.boot))
        self._log.note_sign_of_life(node)

    def _require_awake(self, node: Node) -> None:
        """Raise Unreachable if `node` has no power or still boots."""
        self._control.require_power(node)
        if is_silent(self._log.timeline, node.name):
            raise Unreachable(f"{node}: it boots")

    def _listen(self) -> None:
        """Note each line that an agent sends, until the transport is closed."""
        self._socket.settimeout(0.5)
        while not self._end.is_set():
            try:
                data, (sender, _) = self._socket.recvfrom(65536)
            except TimeoutError:
                continue
            if node := self._nodes.get(sender):
                self._log.note_line(node, data.decode(errors="replace"))
