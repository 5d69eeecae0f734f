"""The record of one test: typed events in order of time, stored as JSON lines."""

import threading
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import cached_property, wraps
from operator import attrgetter
from pathlib import Path
from typing import Any, BinaryIO, Concatenate, cast

from pydantic import ValidationError

from quorate.errors import Invalid, LabError, one_line
from quorate.files import write_bytes
from quorate.plan.topology import Topology
from quorate.record.earlier_topology import earlier_topology
from quorate.record.events import (
    EVENT,
    FORMATS,
    Closed,
    Event,
    Failure,
    FaultInjecting,
    FaultStep,
    JournalLine,
    Kept,
    ObservationEnds,
    Opened,
    Recovered,
    Settled,
)

OVER = ("lifted", "ended")
"""Steps after which a fault is no longer in place."""
KERNEL_JITTER_S = 0.5
"""How much earlier than the line above it a line of the kernel may be dated. Its time is calculated
from three rounded stamps, of two clocks."""


class Damaged(Invalid):
    """A stored record is empty, cut short, damaged, or of an unknown version.

    The message names the file and the line.
    """


class Record:
    """The events of a test in order of time. A record never changes.

    Example:
        failed = [read for read in record.of(Read) if read.problem]
    """

    def __init__(self, events: Iterable[Event]) -> None:
        self.events: Sequence[Event] = sorted(_with_kernel_order(events), key=attrgetter("at_s"))
        self.measures: dict[Any, Any] = {}
        """Results of functions with `once`."""
        self._by_type: dict[type[Event], list[Event]] = {}
        for event in self.events:
            self._by_type.setdefault(type(event), []).append(event)

    def of[E: Event](self, kind: type[E]) -> Sequence[E]:
        """Return all events of the type `kind`, in order of time."""
        return cast(Sequence[E], self._by_type.get(kind, []))

    def without(self, kind: type[Event]) -> Record:
        """Return the record without the events of one type."""
        rest = Record(())  # the events are sorted and indexed already
        rest.events = [event for event in self.events if type(event) is not kind]
        rest._by_type = self._by_type | {kind: []}
        return rest

    @cached_property
    def opened(self) -> Opened:
        """The event that opened the record.

        Raises:
            Damaged: there is none.
        """
        if events := self.of(Opened):
            return events[0]
        raise Damaged("the record has no `opened` event")

    @cached_property
    def topology(self) -> Topology:
        """The topology of the tested cluster: its nodes, votes, fencing and guests."""
        return self.opened.topology or earlier_topology(self.opened)

    def has_observers(self, *observers: str) -> bool:
        """Return whether the target could offer all `observers`."""
        return not any(name in self.opened.unoffered for name in observers)

    @cached_property
    def settled_s(self) -> float:
        """When observation became complete: the `Settled` event, else the record's beginning."""
        return next((event.at_s for event in self.of(Settled)), self.opened.at_s)

    @cached_property
    def end_s(self) -> float:
        """When the record was closed, or its last event if it was not."""
        closed = self.of(Closed)
        return closed[-1].at_s if closed else self.events[-1].at_s

    @cached_property
    def observed_until_s(self) -> float:
        """When observation ended: the `ObservationEnds` event, else the record's end."""
        return next((event.at_s for event in self.of(ObservationEnds)), self.end_s)

    @cached_property
    def ended_well(self) -> bool:
        """Whether the body of the test passed, or the cluster recovered."""
        return bool(self.of(Kept) or self.of(Recovered))

    @cached_property
    def return_awaited(self) -> bool:
        """Whether the test waited until the cluster was as before. Until format 3, each one did."""
        return not self.of(Kept) or bool(self.of(Recovered) or self.of(Failure))

    @cached_property
    def faults(self) -> Sequence[FaultInjecting]:
        """All injected faults, in order of time."""
        return self.of(FaultInjecting)

    @cached_property
    def lifts_s(self) -> Sequence[float]:
        """When each fault was lifted or had ended by itself, in order of time."""
        return [step.at_s for step in self.of(FaultStep) if step.step in OVER]

    def lifted_s(self, fault: FaultInjecting) -> float | None:
        """Return when the fault was lifted or had ended by itself, or None if it was not."""
        steps = (step for step in self.of(FaultStep) if step.fault == fault.fault)
        lifts = (step for step in steps if step.step in OVER)
        return next((lift.at_s for lift in lifts if lift.at_s >= fault.at_s), None)


def _with_kernel_order(events: Iterable[Event]) -> Iterator[Event]:
    """Yield `events`, and date no line of a kernel before the line that it wrote earlier.

    A trace is recognized by the order of its lines.
    """
    latest_s: dict[tuple[str, str], float] = {}
    for event in events:
        if type(event) is JournalLine and event.who == "kernel":
            above_s = latest_s.get((event.node, event.boot), 0.0)
            if 0 < above_s - event.at_s <= KERNEL_JITTER_S:
                yield event.model_copy(update={"at_s": above_s})
                continue
            latest_s[event.node, event.boot] = event.at_s
        yield event


def once[**P, T](
    measure: Callable[Concatenate[Record, P], T],
) -> Callable[Concatenate[Record, P], T]:
    """Decorate `measure` so that its result is cached for each record and arguments.

    Example:
        @once
        def first_writes(record: Record, store: str) -> Sequence[Write]: ...
    """

    @wraps(measure)
    def cached(record: Record, /, *args: P.args, **kwargs: P.kwargs) -> T:
        """Return the result that `record` has stored for these arguments, or calculate it."""
        key = (measure, args, *kwargs.items())
        if key not in record.measures:
            record.measures[key] = measure(record, *args, **kwargs)
        return cast(T, record.measures[key])

    return cached


class Timeline:
    """Collects the events of a running test in memory, and in a file if one is given.

    Example:
        timeline.note(ConditionMet(sentence="alpha is fenced"))
    """

    def __init__(self, file: Path | None = None) -> None:
        self._events: list[Event] = []
        self._by_type: dict[type[Event], list[Event]] = {}
        self._hearers: list[Callable[[Event], None]] = []
        self._lock = threading.Lock()
        self._path = file
        self._file: BinaryIO | None = file.open("wb") if file else None

    def note[E: Event](self, event: E) -> E:
        """Add an event and return it. Thread-safe."""
        line = line_of(event)
        with self._lock:
            self._events.append(event)
            self._by_type.setdefault(type(event), []).append(event)
            if self._file:
                self._append(self._file, line)
            hearers = tuple(self._hearers)
        for hear in hearers:
            hear(event)
        return event

    def _append(self, file: BinaryIO, line: bytes) -> None:
        """Write `line` to `file` at once. Raise LabError if that fails.

        After an error, nothing more is written: the record is then cut off, and has no hole.
        """
        try:
            file.write(line)
            file.flush()
        except OSError as error:
            self._file = None
            with suppress(OSError):
                file.close()
            raise LabError(f"{self._path}: cannot be written ({error.strerror})") from None

    @contextmanager
    def subscribed(self, hear: Callable[[Event], None]) -> Iterator[None]:
        """Call `hear` with each event, in the thread that notes it, for the body of a `with`."""
        with self._lock:
            self._hearers.append(hear)
        try:
            yield
        finally:
            with self._lock:
                self._hearers.remove(hear)

    def of[E: Event](self, kind: type[E]) -> list[E]:
        """Return all events of the type `kind` so far, in order of time.

        Events of other types add nothing to the time that this takes.
        """
        with self._lock:
            kinds = [known for known in self._by_type if kind in known.__mro__]
            chosen = [event for known in kinds for event in self._by_type[known]]
        return cast(list[E], sorted(chosen, key=attrgetter("at_s")))

    def knows(self, kind: type[Event]) -> bool:
        """Return whether an event of the type `kind` was noted. Takes constant time."""
        return kind in self._by_type

    def record(self) -> Record:
        """Return a record of all events so far."""
        with self._lock:
            return Record(self._events)

    def close(self) -> None:
        """Note `Closed` and close the file. May be called again."""
        if not self.knows(Closed):
            self.note(Closed())
        with self._lock:
            if self._file:
                self._file.close()
                self._file = None

    def amend(self, event: Event) -> None:
        """Add an event to a closed record, and close it again."""
        self.close()
        with self._lock:
            self._events = [earlier for earlier in self._events if not isinstance(earlier, Closed)]
            del self._by_type[Closed]
            if self._path:
                write_bytes(self._path, b"".join(map(line_of, self._events)))
                self._file = self._path.open("ab")
        self.note(event)
        self.close()


def line_of(event: Event) -> bytes:
    """Return an event as a line of a stored record."""
    return EVENT.dump_json(event, by_alias=True) + b"\n"


def read(file: Path) -> Record:
    """Read a stored record.

    Raises:
        Damaged: the file is not a complete record; names the first bad line.
    """
    try:
        lines = file.read_bytes().split(b"\n")
    except OSError as error:
        raise Damaged(f"{file.name}: cannot be read ({error.strerror})") from None
    if lines == [b""]:
        raise Damaged(f"{file.name}: empty")
    events = [_parse_event(file, number, line) for number, line in enumerate(lines[:-1], start=1)]
    if lines[-1]:
        raise Damaged(f"{file.name}, line {len(lines)}: cut short")
    if not _begins_with_opened(events):
        raise Damaged(f"{file.name}, line 1: not an `opened` event")
    if sum(isinstance(event, Opened) for event in events) > 1:
        raise Damaged(f"{file.name}: two records in one file")
    if any(isinstance(event, Closed) for event in events[:-1]):
        raise Damaged(f"{file.name}: closed before its last line")
    if not isinstance(events[-1], Closed):
        raise Damaged(f"{file.name}, line {len(events)}: cut short, the record was not closed")
    return Record(events)


def _begins_with_opened(events: Sequence[Event]) -> bool:
    """Return whether `Opened` comes first, but for what a fixture saw of the cluster earlier."""
    for number, event in enumerate(events):
        if isinstance(event, Opened):
            return all(before.at_s < event.at_s for before in events[:number])
    return False


def _parse_event(file: Path, number: int, line: bytes) -> Event:
    """Return the event in `line`, which is line `number` of `file`. Raise Damaged if it is bad."""
    try:
        event = EVENT.validate_json(line)
    except ValidationError as error:
        errors = error.errors(include_url=False, include_context=False)
        first = min(errors, key=lambda problem: "format" not in problem["loc"])
        if "format" in first["loc"]:
            known = f"{FORMATS[0]} to {FORMATS[-1]}"
            why = f"of format {first['input']!r}, this reader knows {known}"
        else:
            key = ".".join(map(str, first["loc"][1:]))
            why = f"damaged ({key}: {first['msg']})" if key else f"damaged ({first['msg']})"
        raise Damaged(f"{file.name}, line {number}: {one_line(why)}") from None
    required_keys = ("at_s", "format") if isinstance(event, Opened) else ("at_s",)
    for key in required_keys:
        if key not in event.model_fields_set:
            raise Damaged(f"{file.name}, line {number}: damaged ({key}: missing)")
    return event
