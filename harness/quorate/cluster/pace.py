"""When a wait takes its next snapshot."""

from datetime import timedelta
from math import inf

from quorate import lab_time
from quorate.record.events import DomainChange, Event, PowerChange, Read, ReplicaChange
from quorate.waiting import observations

SHORTEST = timedelta(seconds=1)


class Pace:
    """Shortens the pauses after an observer has seen a change: to 1, 2 and 4 seconds.

    Not during an outage: snapshots take CPU time from an emulated node, and would lengthen it.
    """

    def __init__(self) -> None:
        self._changed_s = -inf
        self._down: set[str] = set()

    def hear(self, event: Event) -> None:
        """Note the time of `event` if it shows a change in the cluster."""
        if isinstance(event, Read) and event.problem:
            self._down.add(event.guest)
        elif isinstance(event, Read) and event.guest in self._down:
            self._down.discard(event.guest)
            self._changed_s = lab_time.now_s()
        elif isinstance(event, ReplicaChange | DomainChange | PowerChange):
            self._changed_s = lab_time.now_s()

    def pause(self, longest_s: float) -> None:
        """Wait for as long as the cluster had been quiet before, and at most `longest_s`."""
        began_s, within = lab_time.now_s(), timedelta(seconds=longest_s)
        for now_s in observations(lab_time.now_s, within=within, every=SHORTEST):
            due_s = began_s + max(began_s - self._changed_s, SHORTEST.total_seconds())
            if now_s >= due_s and not self._down:
                return
