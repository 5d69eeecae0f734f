"""The lines of syslog, journalctl, pacemaker.log and corosync.log, and their times."""

import json
import re
from calendar import timegm
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from functools import lru_cache
from time import gmtime

from quorate.incident.line import NOTICE, Line, message
from quorate.site.read.source import ESCAPE, Place

NAMES = "jan feb mar|mär|mrz apr may|mai jun jul aug sep oct|okt nov dec|dez"
MONTHS = {name: n for n, names in enumerate(NAMES.split(), 1) for name in names.split("|")}
LINE = re.compile(
    r"[> \t\ufeff]{0,12}(?:[\w/.-]{1,80}:)??(?:\w{3} )??"
    r"(?P<minute>(?:\w{3} +\d\d? |20\d\d-\d\d-\d\d[T ])\d\d:\d\d):(?P<second>\d\d(?:\.\d+)?)"
    r"(?P<zone>Z| UTC|[+-]\d\d:?\d\d)?(?: [A-Z]{2,3}T(?= \S+ \S+:))? +(?P<pid>\[\d+\] +)?"
    r"(?:(?P<node>[\w.-]+) +)?(?P<program>[^\s:\[(]*(?:\([^\s)]*\))?)"
    r"(?: *\[\d+\](?::| +(?P<function>\([^\s)]+\)))|:|(?<=corosync) )(?P<text>.*)"
)
KERNEL_TIME = re.compile(r" *\[ *\d+\.\d+\](?:\[ *\w+\])?")
LONGEST = 2000
"""Characters of a line that are read."""
MOST_WRAPPED = 3
"""So many lines without a time continue a message, as in a mail."""


@dataclass
class Calendar:
    """Turns a time into seconds of the wall clock: their UTC form reads as the logs do."""

    near_s: float
    """A time without a year gets the one that brings it nearest to this."""
    zone_s: int | None = None
    """The offset of the first time that had one. Later ones are converted to it."""

    def seconds(self, found: re.Match[str]) -> float:
        """Return the time of a line.

        Raises:
            ValueError: there is no such date.
        """
        at_s = _minute_s(found["minute"], self.near_s) + float(found["second"])
        return self.converted(at_s, _zone_s(found["zone"])) if found["zone"] else at_s

    def converted(self, at_s: float, zone_s: int) -> float:
        """Return the time of another zone's wall clock in this one."""
        if self.zone_s is None:
            self.zone_s = zone_s
        return at_s - zone_s + self.zone_s


@lru_cache(maxsize=4096)
def _minute_s(text: str, near_s: float) -> float:
    if text[4] == "-":
        return datetime.fromisoformat(f"{text}Z").timestamp()
    month, *numbers = text.replace(":", " ").split()
    rest, year = (MONTHS.get(month.lower(), 0), *map(int, numbers), 0), gmtime(near_s).tm_year
    times_s = (timegm((year + step, *rest)) for step in (-1, 0, 1))
    return min(times_s, key=lambda at_s: abs(at_s - near_s))


def _zone_s(text: str) -> int:
    if text[0] not in "+-":
        return 0
    return int(text[:3]) * 3600 + int(text[0] + text[-2:]) * 60


def parse(text: str, place: Place, calendar: Calendar) -> Line | None:
    """Return a line, or None if it has no known format. An agent's line may name no node."""
    try:
        if text.startswith("{"):
            return _entry(json.loads(text), place, calendar)
        if not (found := LINE.match(text, 0, LONGEST)):
            return None
        at_s = calendar.seconds(found)
    except (ValueError, KeyError, TypeError, RecursionError):
        return None
    node, program, text = found.group("node", "program", "text")
    if program == "kernel" and (uptime := KERNEL_TIME.match(text)):
        text = text[uptime.end() :]
    return Line(at_s, node or "", program, *message(program, text), place)


def _entry(fields: dict[str, str], place: Place, calendar: Calendar) -> Line:
    """Return a line of `journalctl -o json`."""
    at_s = calendar.converted(int(fields["__REALTIME_TIMESTAMP"][:16]) / 1e6, 0)
    program, level = str(fields.get("SYSLOG_IDENTIFIER")), int(fields.get("PRIORITY", NOTICE))
    words = message(program, str(fields["MESSAGE"])[:LONGEST], level)
    return Line(at_s, str(fields["_HOSTNAME"]), program, *words, place)


def decoded(data: bytes) -> str:
    """Return a log's text without colours, and without the zeros that a crash leaves."""
    text = data.replace(b"\0", b"").decode(errors="replace").replace("\xa0", " ")
    return ESCAPE.sub("", text) if "\x1b" in text else text


def lines(data: bytes, first: Place, calendar: Calendar) -> Iterator[Line]:
    """Yield the messages in a part of a log."""
    last = None
    for number, text in enumerate(decoded(data).split("\n"), first.line):
        line = parse(text, Place(first.file, number), calendar) if text else None
        if last and not line and number <= last.place.line + MOST_WRAPPED and _continues(text):
            joined = f"{last.text} {text[:LONGEST].lstrip('> ').strip()}"
            level, joined = message(last.program, joined, last.level)
            last = last._replace(level=level, text=joined)
            continue
        if last:
            yield last
        last = line
    if last:
        yield last


def _continues(text: str) -> bool:
    return bool(text.strip("> \r\t.`")) and not text.startswith(("-- ", "#", "{"))


def style(head: bytes) -> str:
    """Return how a log writes its times. Logs of one node and one style have one clock."""
    found = next(filter(None, map(LINE.match, decoded(head).split("\n"))), None)
    if found is None or found["zone"]:
        return "zone"
    if found["minute"][4] == "-":
        return "year"
    return "daemon" if found["function"] or found["pid"] else "syslog"
