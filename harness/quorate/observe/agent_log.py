"""What the node agents report, noted on the timeline with this machine's time."""

from collections import defaultdict
from functools import partial

from quorate import lab_time
from quorate.clock.speed import SpeedFollower
from quorate.errors import LabError
from quorate.observe.agent_lines import events, parse
from quorate.observe.clock import Clock, Measured, halts_of
from quorate.plan.elements import Node
from quorate.plan.topology import Topology
from quorate.record.boots import AGENT, Life
from quorate.record.events import Blind, NodeLoad, NodeSample
from quorate.record.timeline import Timeline


class AgentLog:
    """Takes the agents' lines and their nodes' clocks from a transport."""

    def __init__(self, topology: Topology, timeline: Timeline) -> None:
        self.timeline = timeline
        self.sampled: set[str] = set()
        """Nodes of which a sample was noted."""
        self.last_line_s: dict[str, float] = defaultdict(float)
        self._topology = topology
        self._speed = SpeedFollower.of_this_process()
        self._clocks: dict[Life, Clock] = {}
        """The best measurement of each boot's clock."""
        self._noted: set[str] = set()
        self._gaps: dict[str, set[str]] = defaultdict(set)
        """By node: the reasons noted in the current gap."""

    def note_clock(self, node: Node, measured: Measured) -> None:
        """Note a measurement of the node's clock. The lines of a boot need one."""
        life = Life(node.name, measured.boot)
        both = (measured.clock, self._clocks.get(life, measured.clock))
        self._clocks[life] = min(both, key=lambda clock: clock.uncertainty_s)
        self.timeline.note(measured.clock.reading(life, "node_agent"))

    def note_sign_of_life(self, node: Node) -> None:
        """Note that the agent of `node` is heard again, which ends a gap in its observation."""
        self.last_line_s[node.name] = lab_time.now_s()
        self._gaps[node.name].clear()

    def note_gap(self, node: Node, gap: LabError) -> None:
        """Note each reason once per gap, however often the node is tried."""
        if str(gap) not in self._gaps[node.name]:
            self._gaps[node.name].add(str(gap))
            self.timeline.note(Blind(observer=AGENT, part=node.name, reason=str(gap)))

    def note_line(self, node: Node, text: str) -> None:
        """Note a line, unless it is cut short, of an unknown boot, or was noted before."""
        self.note_sign_of_life(node)
        line = parse(text)
        if line is None or text.strip() in self._noted:
            return
        if (life := Life(node.name, line.boot)) not in self._clocks:
            return
        self._noted.add(text.strip())
        monotonic = partial(self._clocks[life].monotonic, halts=halts_of(self.timeline, node.name))
        # Whatever the error of the clocks, no line was printed after it arrived.
        at_s = max(0.0, min(monotonic(line.epoch_s), lab_time.now_s()))
        for event in events(line.fact, life, at_s, topology=self._topology, monotonic=monotonic):
            self.timeline.note(self._weighed(event) if isinstance(event, NodeLoad) else event)
            if isinstance(event, NodeSample):
                self.sampled.add(node.name)

    def _weighed(self, load: NodeLoad) -> NodeLoad:
        """Return `load` with its calculation time scaled to the clock's working rate.

        A clock with a fixed rate leaves it as it is.
        """
        if not (self._speed and load.calculation_ms):
            return load
        took_ms = self._speed.hear(load.node, load.calculation_ms, at_s=load.at_s)
        return load.model_copy(update={"calculation_ms": round(took_ms, 3)})
