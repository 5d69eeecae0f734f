"""Journal lines that the judge understands: of Corosync 3, and of Pacemaker 2.0 to 3.0."""

import re
from collections.abc import Iterator

from quorate.record.events import JournalLine
from quorate.record.timeline import Record, once

STARTING = re.compile(r"Corosync Cluster Engine \S+ starting up")
MEMBERS = re.compile(r"\[QUORUM\] Members\[(?P<count>\d+)\](:(?P<ids>(?: \d+)*))?")
QUORUM = re.compile(r"\[QUORUM\] This node is within the (non-)?primary component")
LINK = re.compile(
    r"\[KNET +\] (?:\w+: host: (?P<host>\d+) link: (?P<link>\d+) is (?P<state>up|down)"
    r"|link: Resetting MTU for link (?P<new_link>\d+) because host (?P<new_host>\d+) joined)"
)
"""For a link that comes up, knet logs two lines. The first one was seen missing."""
NOT_SCHEDULED = re.compile(r"main process was not scheduled .*for (?P<ms>[\d.]+) ms")
FENCING = r"Operation '?(?P<action>reboot|off)'? (?:targeting|of) (?P<node>\S+) "
"""Up to 2.0.2, Pacemaker logs `reboot of alpha by bravo`; up to 2.0.5, `targeting alpha on`."""
CONFIRMED = re.compile(rf"{FENCING}(?:by|on) (?P<by>\S+) .*: OK")
REQUESTED = re.compile(r"Requesting peer fencing \((?:reboot|off)\) (?:targeting|of) (?P<node>\S+)")
STARTS = re.compile(r"Requesting local execution of start operation for (?P<resource>\S+) on ")
STOPS = re.compile(
    r"(?:(?:Requesting local execution of|Result of) stop operation for "
    r"|Initiating stop operation )(?P<resource>\S+?)(?::\d+)?(?:_stop_0)? (?:locally )?"
    r"on (?P<node>[^\s:]+)(?P<done>: (?i:ok|0 \(ok))?"
)
TOKEN_LOST = re.compile(r"\[TOTEM \] A processor failed, forming new configuration")
REQUESTER = re.compile(r" for (?P<program>[^\s@]+?)(\.\d+)?@\S+: ")
JOINED = re.compile(r"State transition S_PENDING -> ")
"""The controller has joined the cluster: it is the DC, or the DC has accepted it."""
REFUSED = re.compile(rf"{FENCING}.*: (?!OK|Result arrived too late)(?P<why>.+)")
"""A late answer says nothing: the fencing may have succeeded."""


def corosync_starts(record: Record) -> Iterator[JournalLine]:
    """Yield lines in which Corosync reports that it starts: first line of its life."""
    return (line for line, _ in _matching(record, "corosync", STARTING))


def memberships(record: Record) -> Iterator[JournalLine]:
    """Yield lines in which Corosync reports a new membership."""
    return (line for line, _ in _matching(record, "corosync", MEMBERS))


def members_of(record: Record, line: JournalLine) -> frozenset[str]:
    """Return the nodes of the membership that a line reports; all if the line was cut short."""
    nodes, match = record.opened.nodes, MEMBERS.search(line.text)
    if match is None or match["ids"] is None:
        return frozenset(nodes)
    by_id = record.topology.by_id
    ids = match["ids"].split()
    if ids and by_id.keys() >= {*ids}:
        return frozenset(by_id[one] for one in ids)
    return frozenset(nodes if int(match["count"]) >= len(nodes) else ())


def joins(record: Record) -> Iterator[JournalLine]:
    """Yield lines in which Pacemaker's controller reports that it has joined the cluster."""
    return (line for line, _ in _matching(record, "pacemaker-controld", JOINED))


def quorum_changes(record: Record) -> Iterator[tuple[JournalLine, bool]]:
    """Yield lines in which a node reports that it gained (True) or lost (False) quorum."""
    for line, match in _matching(record, "corosync", QUORUM):
        yield line, match[1] is None


def link_changes(record: Record) -> Iterator[tuple[JournalLine, str, str, str]]:
    """Yield lines in which Corosync loses or regains a link: the peer's id, the link, the state."""
    for line, match in _matching(record, "corosync", LINK):
        host, link = match["host"] or match["new_host"], match["link"] or match["new_link"]
        yield line, host, link, match["state"] or "up"


def not_scheduled(record: Record) -> Iterator[tuple[JournalLine, float]]:
    """Yield lines in which Corosync reports that it was not scheduled, and for how many seconds."""
    for line, match in _matching(record, "corosync", NOT_SCHEDULED):
        yield line, float(match["ms"]) / 1000


def confirmations(record: Record) -> Iterator[tuple[JournalLine, str]]:
    """Yield lines in which Pacemaker confirms a fencing, each with the fenced node."""
    for line, match in _matching(record, "pacemaker-fenced", CONFIRMED):
        yield line, match["node"]


def requests(record: Record) -> Iterator[tuple[JournalLine, str]]:
    """Yield lines in which Pacemaker requests a fencing, each with the target."""
    for line, match in _matching(record, "pacemaker-fenced", REQUESTED):
        yield line, match["node"]


def starts(record: Record) -> Iterator[tuple[JournalLine, str]]:
    """Yield lines in which Pacemaker begins to start a resource on their node, with its name."""
    for line, match in _matching(record, "pacemaker-controld", STARTS):
        yield line, match["resource"]


def stops(record: Record, node: str) -> Iterator[tuple[JournalLine, str, bool]]:
    """Yield lines about a stop on that node, with the resource and whether it has succeeded."""
    for line, match in _matching(record, "pacemaker-controld", STOPS):
        if match["node"] == node:
            yield line, match["resource"], bool(match["done"])


def lost_tokens(record: Record) -> Iterator[JournalLine]:
    """Yield lines in which Corosync reports that the token has timed out."""
    return (line for line, _ in _matching(record, "corosync", TOKEN_LOST))


def requester(line: JournalLine) -> str:
    """Return the program that requested the fencing that a line confirms; "" if it is not named."""
    match = REQUESTER.search(line.text)
    return match["program"] if match else ""


def refusals(record: Record) -> Iterator[tuple[JournalLine, str, str]]:
    """Yield lines in which Pacemaker reports a failed fencing, with its target and the reason."""
    for line, match in _matching(record, "pacemaker-fenced", REFUSED):
        yield line, match["node"], match["why"]


@once
def _matching(
    record: Record, who: str, pattern: re.Pattern[str]
) -> list[tuple[JournalLine, re.Match[str]]]:
    own = _lines_of(record, who)
    return [(line, match) for line in own if (match := pattern.search(line.text))]


@once
def _lines_of(record: Record, who: str) -> list[JournalLine]:
    return [line for line in record.of(JournalLine) if line.who == who]
