"""Which lines of a large log are worth reading. To find words is far quicker than to parse."""

from quorate.incident.line import INFO, STACK, WARNING, Line
from quorate.incident.messages import Fact, Kind, facts_of
from quorate.incident.replicas import is_bad
from quorate.incident.troubles import ALARMING, is_error, trouble_of
from quorate.record.messages import signs
from quorate.site.site import short

SIGNS = (*signs(), *ALARMING)
"""Each incident has a line with one of these."""
BOOTS = (b"System Initialization", b"Multi-User", b"System is ", b"Journal stopped", b"signal 15")
"""A boot, and the shutdown before it."""
ENDS = (
    *(Kind.HALTED, Kind.SHUTDOWN, Kind.STOPPED),
    *(Kind.FENCE_ASKED, Kind.FENCED, Kind.LOST, Kind.CRASHED),
)
"""Each of these accounts for the next boot of its node, unless that is back or logs for longer."""
ENDING_S = 300.0
USUAL = (
    *(Kind.SUCCEEDED, Kind.ABSENT, Kind.TRANSITION, Kind.MERGED, Kind.BEGUN, Kind.ATTRIBUTE),
    *(Kind.MEMBERS, Kind.LINK_UP, Kind.HALTED, Kind.REPAIRED),
    *(Kind.CARD_GONE, Kind.LIBVIRT_STOPPED, Kind.LIBVIRT_STARTED),
)


def is_back(fact: Fact) -> bool:
    """Return whether a node says of itself that it, or its cluster stack, has started."""
    is_own = short(fact.node) == short(fact.line.node)
    return is_own and fact.kind in (Kind.BOOTED, Kind.STARTING, Kind.JOINED)


def is_sign(line: Line) -> bool:
    """Return whether `line` is an error or an unusual fact, so that an incident may be near."""
    facts = [*facts_of(line)]
    return any(map(_is_unusual, facts)) if facts else is_error(line)


def _is_unusual(fact: Fact) -> bool:
    """Return whether `fact` is no part of a healthy cluster's routine."""
    is_usual = fact.kind in USUAL or fact.is_of_stranger
    return is_bad(fact) if fact.kind is Kind.REPLICA else not is_usual


def may_tell(line: Line) -> bool:
    """Return whether `line`, though no known message, can help in the search for a cause."""
    if line.level <= WARNING or "(" in line.program or " [ " in line.text:
        return True
    is_of_drbd = "drbd" in line.text[:12] or "fence-peer" in line.program
    if line.program.startswith("corosync") or is_of_drbd:
        return True
    is_detail = line.level >= INFO and line.program.startswith(STACK)
    return not is_detail and (line.is_complaint or bool(trouble_of(line)))
