"""What `corosync-quorumtool -s` and `corosync-cfgtool -s` print."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any, NamedTuple

COUNT = re.compile(r"(?i)(Expected votes|Total votes|Quorum): +(\d{1,9})")
MEMBER = re.compile(r"(0x[\da-fA-F]{1,8}|\d{1,10}) +(\d{1,9}) +(?:(NR|N?A,N?V,N?MW) +)?(\S+)")


@dataclass
class Tally:
    """One node's count of the votes."""

    place: Any
    expected: int
    total: int = 0
    quorum: int = 0
    flags: list[str] = field(default_factory=list)
    members: dict[str, int] = field(default_factory=dict)
    """The votes of each member, by its id."""
    ids: dict[str, str] = field(default_factory=dict)
    """The id of each member, by its name."""
    unbacked: set[str] = field(default_factory=set)
    """The ids for which the quorum device does not vote."""
    device_votes: int = 0
    """What the quorum device casts now."""
    device_place: Any = None
    """The line of the quorum device, if one is registered."""


def tallies(lines: Iterable[tuple[Any, str]]) -> list[Tally]:
    """Return each count of votes in `lines`, in their order. Each line comes with its place."""
    counts: list[Tally] = []
    for place, text in lines:
        line = text.strip()
        figure = COUNT.match(line)
        if figure and figure[1].lower() == "expected votes":
            counts.append(Tally(place, int(figure[2])))
        elif counts:
            _note_tally_line(counts[-1], place, line)
    return [tally for tally in counts if tally.total]


def _note_tally_line(tally: Tally, place: Any, line: str) -> None:
    """Add to `tally` what a line after "Expected votes" says."""
    figure = COUNT.match(line)
    if figure and figure[1].lower() == "quorum":
        tally.quorum = int(figure[2])
    elif figure:
        tally.total = int(figure[2])
    elif line.startswith("Flags:"):
        tally.flags = line.split()[1:]
    elif member := MEMBER.match(line):
        _note_member(tally, place, member)


def _note_member(tally: Tally, place: Any, line: re.Match[str]) -> None:
    """Add a line of the membership to `tally`. The quorum device has the id 0."""
    node_id, votes = str(int(line[1], 16 if "x" in line[1] else 10)), int(line[2])
    if node_id == "0":
        tally.device_votes, tally.device_place = votes, place
        return
    tally.members[node_id], tally.ids[line[4]] = votes, node_id
    if line[3] and not line[3].startswith("A,V,"):
        tally.unbacked.add(node_id)


def tally_in(answer: str) -> Tally | None:
    """Return the first vote count in `answer`, an output of corosync-quorumtool; or None."""
    return next(iter(tallies(enumerate(answer.splitlines(), start=1))), None)


class LinkEnd(NamedTuple):
    """A node's end of a link."""

    address: str
    down: list[str]
    """The ids that it does not reach. Corosync 2 names none, which is "?" here."""


def links_in(answer: str) -> dict[str, LinkEnd]:
    """Return the state of each link in `answer`, an output of corosync-cfgtool, by its number."""
    links = {}
    for text in re.split(r"(?:LINK|RING) ID (?=\d+\s)", answer)[1:]:
        address = re.search(r"(?:addr|id)\s*= ([\w.:]+)", text)
        down = re.findall(r"nodeid:?\s+(\d+):\s+(?:disconnected|.*connected: *0)", text)
        if not down and re.search(r"disconnected|FAULTY|connected: *0", text):
            down = ["?"]
        links[text.split()[0]] = LinkEnd(address[1] if address else "", down)
    return links
