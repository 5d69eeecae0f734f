"""How far the clocks of the logs differ, by the messages that several of them have."""

import re
from bisect import bisect
from collections import defaultdict
from typing import NamedTuple

from quorate.incident.line import Line

WORDS = (b"A new membership", b"Calculated transition", b"Setting last-failure")
VERSION = re.compile(rb"Diff: \+\+\+ \d+\.\d+\.\d*5 ")
"""These and `SIGNS` find the lines of `SHARED`: each tenth version of the CIB."""
SHARED = re.compile(
    r"A new membership \(\S+\)|Calculated transition .*pe-.*|Peer \S+ was terminated .*\.\d+.*"
    r"|Diff: \+\+\+ \S+ |Setting last-failure.* -> \d+"
)
"""Messages about one moment. A node that joins repeats the last kind, so others are better."""
MOST_SHARED, NEAREST = 5000, 5
LEAST_S = 2.0
"""A smaller difference comes from whole seconds, and from busy nodes."""


class Clock(NamedTuple):
    """Pacemaker writes local time, and journalctl that of whoever calls it."""

    node: str
    style: str


class Clocks:
    """The differences between the clocks of all logs.

    A difference is calculated for a moment: clocks drift, and summer time ends.
    """

    def __init__(self) -> None:
        self._times: dict[Clock, dict[str, float | None]] = defaultdict(dict)
        self._leads: dict[Clock, list[tuple[float, float]]] = {}
        self.reference: Clock | None = None

    def note(self, clock: Clock, line: Line) -> bool:
        """Store the time of `line` on `clock` and return True, if all nodes log that message.

        A message that is repeated is of no use for comparing clocks.
        """
        if shared := SHARED.search(line.text):
            times = self._times[clock]
            earlier_s = times.setdefault(shared[0], line.at_s)
            if earlier_s and abs(earlier_s - line.at_s) > LEAST_S:
                times[shared[0]] = None
            if len(times) > MOST_SHARED:
                self._times[clock] = dict([*times.items()][::2])
        return bool(shared)

    def compare(self) -> None:
        """Work out each clock's lead over the reference clock, from the messages they share."""
        waiting = sorted(self._times, key=lambda clock: (clock.style != "zone", clock))
        self.reference = waiting[0] if waiting else None
        common: dict[str, float | None] = {}
        while waiting:
            clock = next(
                (candidate for candidate in waiting if self._pairs(candidate, common)), waiting[0]
            )
            waiting.remove(clock)
            self._leads[clock] = self._pairs(clock, common)
            times = self._times[clock].items()
            common = {
                text: at_s and at_s - self.lead_s(clock, at_s) for text, at_s in times
            } | common

    def _pairs(self, clock: Clock, common: dict[str, float | None]) -> list[tuple[float, float]]:
        """Return the time and the lead of `clock` at each message that it has in `common`."""
        pairs = {
            text: (at_s, at_s - common_s)
            for text, at_s in self._times[clock].items()
            if at_s and (common_s := common.get(text))
        }
        sure = [pair for text, pair in pairs.items() if not text.startswith("Setting")]
        return sorted(sure or pairs.values())

    def lead_s(self, clock: Clock, near_s: float) -> float:
        """Return how many seconds `clock` is ahead of the reference clock around `near_s`."""
        pairs = self._leads.get(clock, [])
        first = max(0, bisect(pairs, (near_s, 0.0)) - NEAREST)
        nearest = sorted(pairs[first : first + 2 * NEAREST], key=lambda pair: abs(pair[0] - near_s))
        leads_s = sorted((lead_s for _, lead_s in nearest[:NEAREST]), key=abs) or [0.0]
        lead_s = leads_s[(len(leads_s) - 1) // 2]
        zone_s = round(lead_s / 900) * 900
        return zone_s if abs(lead_s - zone_s) < LEAST_S else lead_s

    def is_compared(self, node: str) -> bool:
        """Return whether the clock of `node` is the reference, or was compared with another one."""
        return any(
            clock.node == node and (pairs or clock == self.reference)
            for clock, pairs in self._leads.items()
        )
