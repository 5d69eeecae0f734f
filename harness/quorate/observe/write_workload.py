"""The write workload: numbered entries that are sent to each guest's stores.

An acknowledged entry is on the disks of both nodes: the guest's stores sync before they answer. The
outage of writes is measured from the acknowledgements, so a retry follows a failed write soon.
"""

import threading
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import timedelta
from math import inf

from quorate import lab_time
from quorate.errors import LabError, first_line
from quorate.observe.burst import Burst
from quorate.observe.observer import Observer, observer_thread, wait_while_observed
from quorate.observe.pace import PROBE_PERIOD, REST, next_due_s
from quorate.plan.elements import Guest
from quorate.record.events import Blind, FaultInjecting, StoreRead, StoreUnread, Write
from quorate.record.events.client import entry
from quorate.record.observers import WRITES
from quorate.record.timeline import Timeline
from quorate.services.catalogue import Writer, stores_of
from quorate.services.client import ServiceClient
from quorate.services.connection import RefusedError, refused
from quorate.text import counted

PERIOD_BEFORE_FAULT = 4 * PROBE_PERIOD
"""Longest period while the first fault is prepared, so that some writes are in flight then."""
RECENT = timedelta(seconds=3)
"""Older writes do not show that a store accepts writes now."""
RETRY = timedelta(seconds=0.5)
"""Longest time from a failed write to the next one."""
SHORTEST_PERIOD = timedelta(seconds=0.1)
LONGEST_REST = timedelta(seconds=2)
"""However slow a store is, its next write follows at the first period after this time."""
IN_A_ROW = 2
"""Consecutive acknowledged writes to each store before a fault is injected. The judge requires as
many."""
FIRST_WRITES = timedelta(seconds=60)
ATTEMPTS = 5
"""Attempts to read a store at the end. On a busy machine an answer may exceed its time-out."""
LAST_CHANCE_S = 15.0
"""If a store's last writes have failed, no further attempt begins after this time. Each attempt to
read a frozen VM takes its whole timeout."""


class WriteWorkload(Observer):
    """Runs one writer for each store, in its own thread, from `start` until `stop`."""

    name, watching = WRITES.name, WRITES.limits

    def __init__(
        self, guests: Iterable[Guest], timeline: Timeline, *, run: str, period: timedelta
    ) -> None:
        """`run` names this trial in each entry. `period` is that of the built-in stores."""
        self._timeline = timeline
        self._run = run
        self._period = period
        self._prepared = False
        self._end = threading.Event()
        self._stores = [store for guest in guests for store in stores_of(guest)]
        self._latest: dict[str, tuple[Write, ...]] = {store.name: () for store in self._stores}
        self._services = {s.name: s.service for s in self._stores if isinstance(s, ServiceClient)}
        self._burst = Burst(self._latest, timeline)
        self._wakers = {store.name: threading.Event() for store in self._stores}
        self._threads = [self._writer_thread(store) for store in self._stores]

    def start(self) -> None:
        """Begin to write to the stores, and return when each has acknowledged an entry.

        Raises:
            Timeout: a store acknowledged nothing.
        """
        for thread in self._threads:
            thread.start()
        self._await_writes(1, within_last=FIRST_WRITES)

    def before_fault(self) -> None:
        """Prepare the writers for a fault that is about to be injected.

        Begins the burst. Returns when enough is at stake, and each store has just acknowledged two
        consecutive writes. A later fault waits for nothing: its moment is part of the test, and a
        store may be down by then.

        Raises:
            Timeout: a store acknowledged too few writes.
        """
        if not self._timeline.knows(FaultInjecting):
            self._prepared = True
            self._burst.begin()
            self._wake_writers()
            patience = max(
                (service.terms().patience for service in self._services.values()), default=1
            )
            self._await_writes(IN_A_ROW, within_last=RECENT * patience)
            self._burst.fault_comes()

    def stop(self) -> None:
        """Stop the writers, within the timeout of one write."""
        self._end.set()
        self._wake_writers()
        for thread in filter(threading.Thread.is_alive, self._threads):
            thread.join()

    def collect(self) -> None:
        """Read each store, and note its content at the end of the test."""
        with ThreadPoolExecutor(max(1, len(self._stores))) as readers:
            for event in readers.map(self._content, self._stores):
                self._timeline.note(event)

    def _content(self, store: Writer) -> StoreRead | StoreUnread | Blind:
        """Read a store. One with a queue gets the time to deliver what it has acknowledged."""
        service = self._services.get(store.name)
        accepted = (w for w in self._timeline.of(Write) if w.store == store.name and not w.problem)
        owed = {entry(self._run, store.name, write.number) for write in accepted}
        end_s = lab_time.now_s() + (service.delivery.total_seconds() if service else 0.0)
        is_down = sum(not write.acknowledged_s for write in self._latest[store.name]) == IN_A_ROW
        within_s = LAST_CHANCE_S if is_down else inf
        with closing(store):
            while True:
                is_last = lab_time.now_s() >= end_s
                content = _read_store(store, self._run, within_s)
                if is_last or not isinstance(content, StoreRead) or owed <= {*content.found}:
                    return content
                lab_time.sleep(RETRY.total_seconds())

    def _wake_writers(self) -> None:
        """End the pause of each writer."""
        for waker in self._wakers.values():
            waker.set()

    def _writer_thread(self, store: Writer) -> threading.Thread:
        """Return the thread that writes to `store`."""
        name = f"{self.name} of {store.name}"
        return observer_thread(name, lambda: self._write(store), self._timeline)

    def _write(self, store: Writer) -> None:
        """Send entries until `stop`. A number that was not acknowledged is never sent again."""
        number, waker = 0, self._wakers[store.name]
        try:
            while not self._end.is_set():
                number += 1
                write = self._timeline.note(_push(store, self._run, number))
                self._latest[store.name] = (*self._latest[store.name], write)[-IN_A_ROW:]
                self._burst.count(write)
                lab_time.wait(waker.wait, self._pause_s(write))
                waker.clear()
        finally:
            store.close()

    def _pause_s(self, write: Write) -> float:
        """Return how long to wait after a write that has just ended."""
        now_s, period, since_s = lab_time.now_s(), self._period, write.at_s
        if service := self._services.get(write.store):
            period = service.period
        if not self._timeline.knows(FaultInjecting):
            period = min(period, PERIOD_BEFORE_FAULT) if self._prepared else period
        elif not write.problem:
            rested_s = write.ended_s + REST * (write.ended_s - write.at_s)
            since_s = min(rested_s, write.at_s + LONGEST_REST.total_seconds())
        due_s = next_due_s(since_s, period)
        if write.problem:
            due_s = min(due_s, now_s + RETRY.total_seconds())
        due_s = max(due_s, write.at_s + SHORTEST_PERIOD.total_seconds())
        return min(due_s, self._burst.due_s(write)) - now_s

    def _await_writes(self, count: int, *, within_last: timedelta) -> None:
        """Wait until that many of the latest writes to each store are acknowledged."""
        wait_while_observed(
            f"each VM has accepted {counted(count, 'test write')} without an error",
            self._state,
            lambda _: (
                self._burst.is_enough
                and all(_are_acknowledged(of, count, within_last) for of in self._latest.values())
            ),
            timeline=self._timeline,
            within=FIRST_WRITES,
            every=SHORTEST_PERIOD,
        )

    def _state(self) -> str:
        """Return the result of the latest write to each store."""
        latest = {store: of[-1] for store, of in self._latest.items() if of}
        ends = (f"{store}: {of.problem or 'acknowledged'}" for store, of in latest.items())
        return ", ".join(ends) or "no write has ended"


def _are_acknowledged(latest: tuple[Write, ...], count: int, within_last: timedelta) -> bool:
    """Return whether the last `count` writes of `latest` are recent, and had no problem."""
    last, since_s = latest[-count:], lab_time.now_s() - within_last.total_seconds()
    sent = len(last) == count and last[0].at_s >= since_s
    return sent and not any(write.problem for write in last)


def _push(store: Writer, run: str, number: int) -> Write:
    """Send an entry and return the result."""
    sent_s, held, problem = lab_time.now_s(), None, None
    try:
        held = store.write(entry(run, store.name, number))
    except RefusedError as error:
        problem = str(refused(store.guest, str(error)))
    ended_s = lab_time.now_s()
    return Write(
        at_s=sent_s,
        store=store.name,
        number=number,
        ended_s=ended_s,
        acknowledged_s=None if problem else ended_s,
        held=None if store.guest.image else held,
        problem=problem,
    )


def _read_store(store: Writer, run: str, within_s: float = inf) -> StoreRead | StoreUnread | Blind:
    """Read a store. Return its content, or why it is not known and whose failure that is.

    Of the user's own VM, only the entries of this run are taken: the others may be secret.
    """
    problem, end_s = "", lab_time.now_s() + within_s
    for _ in range(ATTEMPTS):
        if lab_time.now_s() > end_s:
            break
        try:
            entries = (
                e for e in store.read_all() if not store.guest.image or str(e).startswith(run)
            )
            return StoreRead(store=store.name, found=tuple(entries))
        except RefusedError as error:
            problem = str(error)
        except LabError as error:
            return Blind(observer=WriteWorkload.name, part=store.name, reason=first_line(error))
    return StoreUnread(store=store.name, problem=problem)
