"""Which lines of a large log are worth reading. To find words is far quicker than to parse."""

from quorate.incident.line import INFO, STACK, WARNING, Line
from quorate.incident.messages import Fact, Kind, facts_of
from quorate.incident.replicas import is_bad
from quorate.incident.troubles import is_error, trouble_of
from quorate.site.site import short

SIGNS = (
    *(b"is now lost", b"be fenced", b"is unclean", b"terminated ", b"peration '", b"ration reb"),
    *(b"ration off", b"Result of ", b"but got '", b"Unexpected result", b"Processing failed"),
    *(b"Setting fail-count", b"Actions: ", b" * Stop ", b" * Move ", b" * Recover ", b"uorum lost"),
    *(b"lack of quorum", b"Split-Brain", b"processor failed", b"leave message", b"timed out after"),
    *(b"ain process ", b" error: ", b" error : ", b"ERROR", b"crit: ", b"emerg: ", b"WARN: "),
    *(b"Kernel panic", b"lockup", b"BUG", b"Hardware Error", b"blocked for more", b"fs error"),
    *(b" stall", b"Oops", b"LOCKUP", b"general protection", b"double fault", b"NMI received"),
    *(b"achine check", b"achine Check", b"ncorrect", b"ritical temperature", b"not responding"),
    *(b" -> Failed", b"conn( ", b"quorum( ", b"is down", b"FAULTY", b"all cluster members"),
    *(b"monitor: ", b"qemu monitor", b"=crashed", b"internal error", b"inquisitor_", b"paused"),
    *(b"unable to form", b"exiting with", b"MTU misconf", b"Linux version"),
    *(b"FAILED", b"local disk", b"Local IO"),
    *(
        b"Failed to start",
        b"ependency failed",
        b"orcing ",
        b"wait for fencing",
        b"error in device",
        b"ut of sync",
        b"disk( UpToDate",
        b"disk( Attaching",
    ),
)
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
    """Return whether an incident may be near a line."""
    facts = [*facts_of(line)]
    return any(map(_is_unusual, facts)) if facts else is_error(line)


def _is_unusual(fact: Fact) -> bool:
    return is_bad(fact) if fact.kind is Kind.REPLICA else fact.kind not in USUAL


def may_tell(line: Line) -> bool:
    """Return whether the search for a cause can use a line that is no fact."""
    if line.level <= WARNING or "(" in line.program or " [ " in line.text:
        return True
    is_of_drbd = "drbd" in line.text[:12] or "fence-peer" in line.program
    if line.program.startswith("corosync") or is_of_drbd or line.starts_unit:
        return True
    is_detail = line.level >= INFO and line.program.startswith(STACK)
    return not is_detail and (line.is_complaint or bool(trouble_of(line)))
