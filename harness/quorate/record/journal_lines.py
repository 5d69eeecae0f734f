"""The journal lines that the judge asks for. `messages.py` has their wordings."""

import re
from collections.abc import Iterator
from functools import cache, lru_cache

from quorate.record.events import JournalLine
from quorate.record.message_kinds import Kind
from quorate.record.messages import STACK, rows
from quorate.record.timeline import Record, once


@once
def lines_of(record: Record, who: str) -> list[JournalLine]:
    """Return the journal lines of the program `who`."""
    return [line for line in record.of(JournalLine) if line.who == who]


def corosync_starts(record: Record) -> Iterator[JournalLine]:
    """Yield lines in which Corosync reports that it starts: first line of its life."""
    return (line for line, _ in _matching_lines(record, "corosync", Kind.STARTING))


def controller_starts(record: Record) -> Iterator[JournalLine]:
    """Yield lines in which Pacemaker's controller reports that it starts."""
    lines = lines_of(record, "pacemaker-controld")
    return (line for line in lines if line.text.endswith("Starting Pacemaker controller"))


def memberships(record: Record) -> Iterator[JournalLine]:
    """Yield lines in which Corosync reports a new membership."""
    return (line for line, _ in _matching_lines(record, "corosync", Kind.MEMBERS))


def members_of(record: Record, line: JournalLine) -> frozenset[str]:
    """Return the nodes of the membership that `line` reports; all if it was cut short."""
    nodes, match = record.opened.nodes, _match_line(line, Kind.MEMBERS)
    if match is None or match["ids"] is None:
        return frozenset(nodes)
    by_id = record.topology.by_id
    ids = match["ids"].split()
    if ids and by_id.keys() >= {*ids}:
        return frozenset(by_id[node_id] for node_id in ids)
    return frozenset(nodes if int(match["count"]) >= len(nodes) else ())


def joins(record: Record) -> Iterator[JournalLine]:
    """Yield lines in which Pacemaker's controller reports that it has joined the cluster."""
    return (line for line, _ in _matching_lines(record, "pacemaker-controld", Kind.ACCEPTED))


def quorum_changes(record: Record) -> Iterator[tuple[JournalLine, bool]]:
    """Yield lines in which a node reports that it gained (True) or lost (False) quorum."""
    for line, _ in _matching_lines(record, "corosync", Kind.QUORUM, Kind.NO_QUORUM):
        yield line, bool(_match_line(line, Kind.QUORUM))


def link_changes(record: Record) -> Iterator[tuple[JournalLine, str, str, str]]:
    """Yield lines in which Corosync loses or regains a link: the peer's id, the link, the state."""
    for line, match in _matching_lines(record, "corosync", Kind.LINK_DOWN, Kind.LINK_UP):
        if host := match.groupdict().get("target"):  # Corosync 2 names none
            yield line, host, match["detail"], "up" if _match_line(line, Kind.LINK_UP) else "down"


def not_scheduled(record: Record) -> Iterator[tuple[JournalLine, float]]:
    """Yield lines in which Corosync reports that it was not scheduled, and for how many seconds."""
    for line, match in _matching_lines(record, "corosync", Kind.PAUSED):
        if "not scheduled" in match[0]:  # Totem's own word for it would count the pause twice
            yield line, float(match["detail"]) / 1000


def confirmations(record: Record) -> Iterator[tuple[JournalLine, str]]:
    """Yield lines in which Pacemaker confirms a fencing, each with the fenced node."""
    for line, match in _matching_lines(record, "pacemaker-fenced", Kind.FENCED):
        yield line, match["node"]


def requests(record: Record) -> Iterator[tuple[JournalLine, str]]:
    """Yield lines in which Pacemaker requests a fencing, each with the target."""
    for line, match in _matching_lines(record, "pacemaker-fenced", Kind.FENCE_RELAYED):
        yield line, match["node"]


def starts(record: Record) -> Iterator[tuple[JournalLine, str]]:
    """Yield lines in which Pacemaker begins to start a resource on their node, with its name."""
    return requested(record, "start")


def requested(record: Record, action: str) -> Iterator[tuple[JournalLine, str]]:
    """Yield lines in which Pacemaker begins `action` on their node, each with the resource."""
    for line, match in _matching_lines(record, "pacemaker-controld", Kind.BEGUN):
        if match["action"] == action and match.groupdict().get("detail") == "local":
            yield line, match["resource"]


def results(record: Record) -> Iterator[tuple[JournalLine, str, str, bool]]:
    """Yield each result of an action on the line's node: the resource, the action, its success."""
    for line, match in _matching_lines(record, "pacemaker-controld", Kind.SUCCEEDED, Kind.FAILED):
        if match.groupdict().get("node") == line.node and match[0].startswith("Result of"):
            yield line, match["resource"], match["action"], bool(_match_line(line, Kind.SUCCEEDED))


def operations(record: Record) -> Iterator[tuple[str, str, JournalLine, JournalLine]]:
    """Yield each action that has a result: its resource, its name, its first line and its last."""
    begun: dict[tuple[str, str, str], JournalLine] = {}
    ends = {id(line) for line, *_ in results(record)}
    kinds = Kind.BEGUN, Kind.SUCCEEDED, Kind.FAILED
    for line, match in _matching_lines(record, "pacemaker-controld", *kinds):
        key = match["resource"], match["action"], line.node
        if _match_line(line, Kind.BEGUN) and match.groupdict().get("node") == line.node:
            begun[key] = line
        elif id(line) in ends and key in begun:
            yield *key[:2], begun.pop(key), line


def stops(record: Record, node: str) -> Iterator[tuple[JournalLine, str, bool]]:
    """Yield lines about a stop on `node`, with the resource and whether it has succeeded."""
    kinds = Kind.BEGUN, Kind.SUCCEEDED, Kind.FAILED
    for line, match in _matching_lines(record, "pacemaker-controld", *kinds):
        is_repeated = match[0].startswith(("Transition", "Action", "Updating"))  # by the DC
        if (match["action"], match.groupdict().get("node")) == ("stop", node) and not is_repeated:
            yield line, match["resource"], bool(_match_line(line, Kind.SUCCEEDED))


def lost_tokens(record: Record) -> Iterator[JournalLine]:
    """Yield lines in which Corosync reports that the token has timed out."""
    return (line for line, _ in _matching_lines(record, "corosync", Kind.TOKEN_LOST))


def requester(line: JournalLine) -> str:
    """Return the program that requested the fencing that a line confirms.

    It is "" if none is named, or if its request was merged into another one.
    """
    match = _match_line(line, Kind.FENCED)
    if not match or " (merged)" in line.text:
        return ""
    return match["detail"] or ""


def refusals(record: Record) -> Iterator[tuple[JournalLine, str, str]]:
    """Yield lines in which Pacemaker reports a failed fencing, with its target and the reason."""
    for line, match in _matching_lines(record, "pacemaker-fenced", Kind.NOT_FENCED):
        yield line, match["node"], match["detail"]


def device_results(record: Record) -> Iterator[tuple[JournalLine, str, str, bool]]:
    """Yield lines with the result of one fence device: its target, itself, and its success."""
    kinds = Kind.DEVICE_SUCCEEDED, Kind.DEVICE_FAILED
    for line, match in _matching_lines(record, "pacemaker-fenced", *kinds):
        yield line, match["node"], match["resource"], "detail" not in match.groupdict()


def _match_line(line: JournalLine, *kinds: Kind) -> re.Match[str] | None:
    """Return the match of `line` with a message of one of `kinds`, or None."""
    return _first_match(line.text, kinds)


@lru_cache(maxsize=2**14)
def _first_match(text: str, kinds: tuple[Kind, ...]) -> re.Match[str] | None:
    """Return the match of `text` with the first pattern of `kinds` that fits, or None.

    Most lines are the same on each node, and in each test of a run.
    """
    return next(filter(None, (row.search(text) for row in _patterns(kinds))), None)


@cache
def _patterns(kinds: tuple[Kind, ...]) -> list[re.Pattern[str]]:
    """Return the patterns of the stack's messages of `kinds`."""
    return [pattern for kind, pattern in rows(STACK) if kind in kinds]


@once
def _matching_lines(
    record: Record, who: str, *kinds: Kind
) -> list[tuple[JournalLine, re.Match[str]]]:
    """Return each line of the program `who` that states one of `kinds`, with its match."""
    return [(line, match) for line in lines_of(record, who) if (match := _match_line(line, *kinds))]
