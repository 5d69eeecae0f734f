"""What each healthy failover logs. It is never the cause of a failed test."""

import re
from collections.abc import Iterator

from quorate.incident.chain import Chain, Link
from quorate.incident.evidence import Evidence
from quorate.incident.line import Line
from quorate.incident.messages import Kind
from quorate.incident.ranking.weights import boot_chatter_test, is_notable
from quorate.record.timeline import Record

OF_HARNESS = ("quorate", "sshd", "sudo", "systemd-logind")
"""These log the test's own commands."""
OF_A_LOST_NODE = re.compile(
    r"PingAck did not arrive|meta connection shut down by peer|sock was shut down by peer"
    r"|-> (NetworkFailure|BrokenPipe)"
    r"|Token has not been received|A processor failed|Failed to receive the leave message"
    r"|link: \d+ is down|has no active links|state is now lost|Our peer on the DC"
    r"|waiting for reply from controller API|Command failed: Resource temporarily unavailable"
    r"|st_notify_fence notification|Support for the Master role|context switch within RCU"
)
"""What the others log about a node that is gone."""


def without_usual(cause: Chain, evidence: Evidence) -> Chain:
    """Return `cause` without the last links that only tell of a node which a fault has taken."""
    links = [*cause.links]
    while links and evidence.all(Kind.FAULT) and _tells_of_lost_node(links[-1]):
        links.pop()
    return cause if len(links) == len(cause.links) else Chain(tuple(links))


def _tells_of_lost_node(link: Link) -> bool:
    """Return whether `link` states the loss of a node, or quotes a log line about one."""
    return link.topic == "loss" or bool(OF_A_LOST_NODE.search(link.text))


def unusual_lines(record: Record, evidence: Evidence) -> Iterator[Line]:
    """Yield the lines of all nodes but those of a boot, of the harness, and of a lost node."""
    has_lost = bool(evidence.all(Kind.FAULT))
    for node in record.topology.nodes:
        lines, boot = evidence.lines(node), evidence.first(Kind.BOOTED, record.settled_s, node=node)
        is_early = boot_chatter_test(lines)
        for line in lines:
            is_later = boot and line.at_s >= boot.at_s
            is_of_boot = is_early(line) or (is_later and not is_notable(line))
            is_usual = is_of_boot or (has_lost and OF_A_LOST_NODE.search(line.text))
            if not (is_usual or line.program.startswith(OF_HARNESS)):
                yield line
