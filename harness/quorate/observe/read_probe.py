"""The probe of reads: each guest's page at 10 Hz, or less if it is slow, and its other services."""

import asyncio
import threading
from collections.abc import Callable, Iterable
from contextlib import AsyncExitStack, aclosing
from datetime import timedelta
from functools import partial

from quorate import deadlines, lab_time
from quorate.observe.guest_client import GuestClient
from quorate.observe.observer import Observer, observer_thread
from quorate.observe.pace import PROBE_PERIOD, Backoff, next_due_s
from quorate.observe.service_reader import ServiceReader
from quorate.plan.elements import Guest
from quorate.plan.lab_elements import GuestPlan
from quorate.record.events import Read, ReadHeld
from quorate.record.observers import READS
from quorate.record.timeline import Timeline
from quorate.services.catalogue import READ, packaged_of
from quorate.services.connection import RefusedError
from quorate.services.probes import Probes
from quorate.services.service import Readable

FIRST_ANSWER = timedelta(seconds=60)
OWN_VM_TICKS = 4
"""A real page costs far more than that of the small guest, so it is read at every fourth tick."""


class ReadProbe(Observer):
    """Reads from all guests, in its own threads. `of` has each guest's client by name."""

    name, watching = READS.name, READS.limits

    def __init__(
        self,
        guests: Iterable[Guest],
        timeline: Timeline,
        *,
        patience: timedelta,
        reader: Callable[[], Readable] = READ,
        own_vm: GuestPlan | None = None,
    ) -> None:
        self._reader, self._own_vm = reader, own_vm
        self.of = {guest.name: GuestClient(guest, timeline, patience=patience) for guest in guests}
        self._timeline = timeline
        self._backoffs = {name: Backoff() for name in self.of}
        if own_vm:
            self.of[own_vm.name].probed = "its probe"
            self._backoffs[own_vm.name] = Backoff(OWN_VM_TICKS)
        self._end = threading.Event()
        self.readers = [
            ServiceReader(service, client)
            for client in self.of.values()
            for service in packaged_of(client.guest)
        ]
        runs: dict[str, Callable[[], None]] = {self.name: self._run_event_loop}
        runs |= {f"reader of {r.name}": partial(r.read_until, self._end) for r in self.readers}
        self._threads = [observer_thread(name, run, timeline) for name, run in runs.items()]

    def start(self) -> None:
        """Begin to read from the guests, and return when each has answered once."""
        for thread in self._threads:
            thread.start()
        for client in self.of.values():
            client.wait_until_answered(within=FIRST_ANSWER)
        for reader in self.readers:
            reader.keep_open()

    def stop(self) -> None:
        """Stop reading from the guests. May be called again."""
        self._end.set()
        for thread in filter(threading.Thread.is_alive, self._threads):
            thread.join()

    def collect(self) -> None:
        """Note what became of the things that each service's second client kept open."""
        for reader in self.readers:
            if remark := reader.remark():
                self._timeline.note(remark)

    def _run_event_loop(self) -> None:
        """Run the requests until the probe is stopped, and raise the first error of any."""
        try:
            asyncio.run(self._ask_repeatedly())
        except BaseExceptionGroup as group:  # the first exception of a task has the reason
            raise group.exceptions[0] from None

    async def _ask_repeatedly(self) -> None:
        async with AsyncExitStack() as stack, asyncio.TaskGroup() as questions:
            readers = dict.fromkeys(
                self.of, await stack.enter_async_context(aclosing(self._reader()))
            )
            if vm := self._own_vm:
                readers[vm.name] = await stack.enter_async_context(aclosing(Probes.of(vm)))
            due_s = lab_time.now_s()
            while not self._end.is_set():
                for name, client in self.of.items():
                    if self._backoffs[name].due():
                        questions.create_task(_ask(readers[name], client, self._backoffs[name]))
                    else:
                        self._timeline.note(ReadHeld(guest=name))
                due_s = next_due_s(due_s, PROBE_PERIOD)
                await deadlines.pause(due_s - lab_time.now_s())


async def _ask(service: Readable, client: GuestClient, backoff: Backoff) -> None:
    """Read from a guest and note the result. Reads overlap, so a silent guest does not slow it."""
    sent_s, boot, problem = lab_time.now_s(), "", None
    connected_s: list[float] = []
    try:
        with backoff.request():
            boot = await service.read(client.guest, lambda: connected_s.append(lab_time.now_s()))
    except RefusedError as error:
        problem = str(error)
    sample = Read(
        at_s=sent_s,
        guest=client.guest.name,
        connected_s=connected_s[0] if connected_s else None,
        answered_s=None if problem else lab_time.now_s(),
        boot=boot,
        problem=problem,
    )
    client.note(sample)
