"""Lines of the node agents, and the events made of them."""

import re
import socket
from datetime import timedelta

from quorate.errors import LabError
from quorate.record.events import NodeSample
from quorate.target.shell import DEFAULT_DEADLINE
from quorate.waiting import wait_until

from suites.checks.selftest.fakes import FakeShell

EPOCH_S = 1_795_000_000
WEB = "boot={0} at=1795000012.500000 runs=web/7@1795000002.25 open=1 primary=1"
BOTH = "boot={0} at=1795000013.500000 runs=web/7@1795000002.25,shop/8@1795000001.00 open= primary="
LINE = "boot={0} at=1795000014.500000 {1}"
STARTED = r"(?s)setsid python3 .*' (\S+) (\d+) drbd,domain "
TIME, ENDED = "while read -r _", "^cat /run"


def clock_line(node, epoch_s=EPOCH_S + 100, *, suffix=""):
    """Return a node's answer to the query for its time."""
    return f"boot-of-{node} {epoch_s} {suffix}\n"


class AgentShell(FakeShell):
    """A shell to nodes whose agent sends one line, from the node's address, when it is started."""

    line: str | None = WEB

    def run(self, node, command, *, deadline=DEFAULT_DEADLINE):
        if self.line and (started := re.search(STARTED, command)):
            line = self.line.format(f"boot-of-{node}")
            send(str(node.addresses["mgmt"]), (started[1], int(started[2])), line)
        return super().run(node, command, deadline=deadline)


def send(sender, to, line):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as endpoint:
        endpoint.bind((sender, 0))
        endpoint.sendto(line.encode(), to)


def samples(timeline):
    return sorted((e.node, sorted(e.guests)) for e in timeline.of(NodeSample))


def begin(agents, timeline):
    agents.start()
    wait_for_samples(timeline, 2)


def wait_for_samples(timeline, count):
    noted = lambda: len(timeline.of(NodeSample)) == count  # noqa: E731
    wait_until("it is noted", noted, every=timedelta(milliseconds=10))


def nodes_queried(shell, pattern):
    return sorted(name for name, command in shell.asked if re.search(pattern, command))


def ended(_):
    raise LabError("the lab has ended")
