"""DRBD's state as people paste it: `drbdadm status`, `events2`, /proc/drbd or `drbd-overview`."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from quorate.site.read.source import Place, Source
from quorate.survival.drbd_events import WORKING

PROMPT = re.compile(r"\[?(?:[\w.-]{1,40}@|(?=[\w.-]{1,80}:[~/]))([\w.-]{1,80})[^#$%]{0,80}[#$%]")
HEADING = re.compile(r"[#=* -]{0,9}(?:(?i:on|node|from) )?([\w.-]{1,80})(?::| [=-]+)")
ONE_LINE = re.compile(
    r"(?P<minor>\d+):(?P<name>[\w.-]*)(?:/\d+)? +(?:cs:)?(?P<link>\w+) +"
    r"(?:ro:|st:)?(?P<role>\w+)/(?P<peer_role>\w+) +(?:ds:)?(?P<disk>\w+)/(?P<peer>\w+)"
)
RESOURCE = re.compile(r"(?:exists resource name:)?([\w.-]+) (?:node-id:\d+ )?role:(\w+)")
PEER = re.compile(r"([\w.-]+) (?:node-id:\d+ )?(?:role|connection):")
FACT = re.compile(r"(?<!\S)([a-z-]+):(\S+)")
GOOD = "UpToDate"
IDLE = ("Established", "Connected")


@dataclass
class Side:
    """A replica. Of several volumes, the first that is not up to date counts."""

    place: Place
    disk: str = ""
    connection: str = ""
    role: str = ""
    is_client: bool = False
    unequal_kib: int = 0
    """What is out of sync, though no resynchronisation runs: a verification has found it."""
    replication: str = ""

    def note_disk(self, place: Place, disk: str, client: str = "") -> None:
        """Record the disk state `disk` of a volume, unless an earlier volume is not up to date."""
        self.is_client |= client == "yes"
        if disk and self.disk in ("", GOOD):
            self.place, self.disk = place, disk


@dataclass
class View:
    """A DRBD resource as one host sees it."""

    host: str
    """By the prompt or the heading above it; "" without one."""
    resource: str
    """Its name, or else the path of its device."""
    role: str
    local: Side
    peers: dict[str, Side] = field(default_factory=dict)
    """DRBD 8 calls its peer `peer`."""
    minor: str = ""
    """Some forms have a line for each volume."""
    held: list[str] = field(default_factory=list)
    """The states by which it holds or refuses its writes, as `suspended:quorum`."""


def views(source: Source) -> list[View]:
    """Return each state of a DRBD resource that `source` shows, in their order."""
    states: list[View] = []
    margin, peer = -1, ""
    for place, host, indent, line in _lines_with_host(source):
        is_indented = 0 <= margin < indent
        if short := ONE_LINE.match(line):
            name = short["name"] or f"/dev/drbd{short['minor']}"
            peers = {"peer": Side(place, short["peer"], short["link"], short["peer_role"])}
            states.append(
                View(host, name, short["role"], Side(place, short["disk"]), peers, short["minor"])
            )
            if re.search(r" [ABC] s[-a-z]{3,}", line):
                states[-1].held.append("suspended")
        elif states and (unequal := re.fullmatch(r"ns:\d+ .* oos:(\d{1,18})", line)):
            _note_facts(states[-1], place, "peer", {"oos": unequal[1]})
        elif (top := RESOURCE.match(line)) and top[1] != "peer" and not is_indented:
            states.append(View(host, top[1], top[2], Side(place)))
            margin = indent
            _note_held(states[-1], dict(FACT.findall(line)))
        elif margin >= 0 and (facts := dict(FACT.findall(line))) and not line.startswith("change"):
            named = PEER.match(line)
            peer = facts.get("conn-name") or (named[1] if named else peer) or "peer"
            _note_facts(states[-1], place, peer, facts)
        else:
            margin = -1
    return [view for view in states if view.local.disk]


def _lines_with_host(source: Source) -> Iterator[tuple[Place, str, int, str]]:
    """Yield each line of `source` as its place, the last prompt's host, its indent and its text."""
    host = ""
    for number, text in enumerate(source.text.split("\n"), start=1):
        line = text.strip()
        if named := PROMPT.match(line) or HEADING.fullmatch(line):
            remote = re.search(r"\bssh (?:\S+@)?(\S+)", line)
            host = (remote or named)[1]
        yield Place(source.name, number), host, len(text) - len(text.lstrip()), line


def _note_held(view: View, facts: dict[str, str]) -> None:
    """Add to `view.held` each of `facts` by which DRBD holds or refuses writes."""
    for key, working in WORKING.items():
        if facts.get(key, working) != working:
            view.held.append(f"{key}:{facts[key]}")


def _note_facts(view: View, place: Place, peer: str, facts: dict[str, str]) -> None:
    """Add the `facts` of one line, such as `disk:UpToDate`, to `view` and to its side `peer`."""
    _note_held(view, facts)
    view.local.note_disk(place, facts.get("disk", ""), facts.get("client", ""))
    if facts.keys() & {"connection", "peer-disk", "role"}:
        side = view.peers.setdefault(peer, Side(place))
        side.connection = facts.get("connection", side.connection)
        side.role = facts.get("role", side.role)
        side.note_disk(place, facts.get("peer-disk", ""), facts.get("peer-client", ""))
        side.replication = facts.get("replication", side.replication)
    amount = facts.get("out-of-sync") or facts.get("oos", "")
    if amount.isdecimal() and peer in view.peers:
        side = view.peers[peer]
        if (side.replication or side.connection) in IDLE:
            side.unequal_kib += int(amount)
