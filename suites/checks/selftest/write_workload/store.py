"""A fake store, and the events of its writes."""

from quorate.plan.elements import Guest
from quorate.record.events import FaultInjecting, Write

RUN = "3f2a"
STRUCK = FaultInjecting(fault="off", victims=("alpha",), may_be_fenced=("alpha",))


class FakeStore:
    """A store that stores entries in memory, unless it has a problem."""

    def __init__(self, name):
        self.name = name
        self.guest = Guest(address="127.0.0.1")
        self.entries: list[str] = []
        self.problem: Exception | None = None
        self.problems: list[Exception] = []
        """Problems of the first calls, one for each."""
        self.reads = 0
        self.closed = False

    def write(self, entry):
        self._fail()
        self.entries.append(entry)
        return len(self.entries)

    def read_all(self):
        self.reads += 1
        self._fail()
        return self.entries

    def close(self):
        self.closed = True

    def _fail(self):
        if self.problems:
            raise self.problems.pop(0)
        if self.problem:
            raise self.problem


def writes(timeline, store):
    return [write for write in timeline.of(Write) if write.store == store.name]
