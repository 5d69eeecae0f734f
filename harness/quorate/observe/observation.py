"""All observers of one trial. They start in groups; the harness stops and reads them together."""

import gc
import time
from collections.abc import Callable, Collection, Iterable, Sequence
from datetime import datetime, timedelta
from threading import Thread
from typing import cast

from quorate import lab_time, signals
from quorate.clock.page import adaptive_page
from quorate.errors import Invalid, first_line
from quorate.observe.agents import NodeAgents
from quorate.observe.consoles import Consoles
from quorate.observe.final_state import FinalState
from quorate.observe.guest_client import GuestClient
from quorate.observe.host_load import HostLoad
from quorate.observe.icmp_probe import IcmpProbe
from quorate.observe.journals import Journals
from quorate.observe.observer import Observer
from quorate.observe.pace import PROBE_PERIOD
from quorate.observe.power_log import PowerLog
from quorate.observe.read_probe import ReadProbe
from quorate.observe.write_workload import WriteWorkload
from quorate.plan.elements import Node, Role
from quorate.plan.probed import probed_by
from quorate.plan.topology import Topology
from quorate.record.events import Failure, ObservationEnds, Opened, Watching, Write
from quorate.record.events.client import Terms
from quorate.record.observers import COPIES, FINAL_STATE, OBSERVERS, POWER_LOG, READS, WRITES
from quorate.record.timeline import Timeline
from quorate.risks.risk import Risk
from quorate.services.catalogue import stores_of
from quorate.target.target import Capability, Target
from quorate.waiting import wait_until

Observers = Callable[[Target, Timeline, str], Iterable[Observer]]
"""Makes the observers for the trial of that name. A `ReadProbe` must be among them."""
USUAL_GC = gc.get_threshold()
YOUNG_GC = (*USUAL_GC[:2], 2**30)
"""A full garbage collection stops all observers, for seconds if busy nodes come first."""
STOPPING_S = 2.0
"""Real seconds for which an interrupted run waits for the observers of a lab."""


def all_observers(target: Target, timeline: Timeline, run: str) -> list[Observer]:
    """Return all observers. To add one, write its module and add it here."""
    guests, timings = target.topology.guests.values(), target.timings
    echoes = timedelta(milliseconds=timings.echo_period_ms)
    writes = timedelta(milliseconds=timings.write_period_ms)
    return [
        NodeAgents(target, timeline),
        Journals(target, timeline, run=run),
        Consoles(target, timeline),
        HostLoad(target, timeline),
        FinalState(target, timeline),
        ReadProbe(guests, timeline, patience=timings.patience, own_vm=target.plan.own_vm),
        IcmpProbe([guest for guest in guests if not guest.image], timeline, usual=echoes),
        WriteWorkload(guests, timeline, run=run, period=writes),
        PowerLog(target, timeline),
    ]


class Observation:
    """The observers that a target can offer."""

    def __init__(
        self, target: Target, timeline: Timeline, *, run: str, observers: Observers = all_observers
    ) -> None:
        """`run` names the trial."""
        self._target, self._timeline, self._run = target, timeline, run
        self._stopped = False
        offered = {
            o.name: o for o in observers(target, timeline, run) if o.needs <= target.capabilities
        }
        absent = [scope.name for scope in OBSERVERS if scope.name not in offered]
        self.unoffered = tuple(
            absent if Capability.HOST in target.capabilities else [*absent, COPIES]
        )
        self._reads = cast(ReadProbe, offered[READS.name])
        self._power = [observer for name, observer in offered.items() if name == POWER_LOG.name]
        self._observers = [observer for observer in offered.values() if observer not in self._power]
        clients = {scope.name for scope in OBSERVERS if scope.access}
        self._of_guests = [observer for observer in self._observers if observer.name in clients]
        self._of_nodes = [observer for observer in self._observers if observer.name not in clients]
        guests = () if WRITES.name in self.unoffered else target.topology.guests.values()
        self._stores = tuple(store.name for guest in guests for store in stores_of(guest))

    @property
    def clients(self) -> dict[str, GuestClient]:
        """The client of each guest."""
        return self._reads.of

    @property
    def services(self) -> dict[str, Terms]:
        """What the judge must know of each service that has a reader of its own, by name."""
        return {reader.name: reader.terms for reader in self._reads.readers}

    @property
    def watching(self) -> dict[str, Watching]:
        """The longest allowed gap and the lowest rate of each observer, by its name."""
        return {observer.name: observer.watching for observer in (*self._observers, *self._power)}

    def opened(self, test: str, *, fail_on_new_lines: bool, risks: Sequence[Risk] = ()) -> Opened:
        """Return the first event of a record: what is observed, and how."""
        target, page = self._target, adaptive_page()
        return Opened(
            test=test,
            run=self._run,
            acceleration=target.accel,
            nodes={
                n.name: "data" if n.role is Role.DATA else "arbitrator"
                for n in target.topology.nodes.values()
            },
            guests=tuple(target.topology.guests),
            stores=self._stores,
            observers=self.watching,
            token_s=target.topology.token_ms / 1000,
            quorum_stop_s=target.timings.quorum_stop_s,
            calculation_ms=target.timings.calculation_ms,
            restored=Capability.BASELINE in target.capabilities and target.baseline.restores,
            clock_rate=round(page.working_rate, 3) if page else target.plan.clock_rate,
            adaptive_clock=bool(page),
            fail_on_new_lines=fail_on_new_lines,
            services=self.services,
            topology=Topology(**target.topology.model_dump()),  # without the sizes of a lab
            unoffered=self.unoffered,
            probed_by=probed_by(target.topology.guests.values()),
            twin=bool(target.plan.twin),
            risks=tuple(risks),
            day=datetime.now().astimezone().date(),
        )

    def begin(self, verify: Callable[[], None]) -> None:
        """Start all observers. `verify` the cluster while the observers of the nodes start.

        Those of the guests start when the cluster is verified: emulated nodes that were just
        restored are slow to accept logins while they serve clients.

        Raises:
            LabError: a part cannot be observed.
            ClusterError: the cluster accepts no writes, or does not answer.
        """

        def verify_then_ask() -> None:
            """Verify the cluster, and then start the observers of the guests."""
            verify()
            _side_by_side(observer.start for observer in self._of_guests)

        gc.set_threshold(*YOUNG_GC)
        for power in self._power:
            power.start()
        _side_by_side([*(observer.start for observer in self._of_nodes), verify_then_ask])

    def before_fault(self) -> None:
        """Prepare all observers for a fault that is about to be injected.

        Raises:
            ClusterError: the guests accept no writes.
        """
        for observer in self._observers:
            observer.before_fault()

    def before_erasing(self, node: Node) -> None:
        """Let each observer note now what it would read from the disks of `node`."""
        for observer in self._observers:
            observer.before_erasing(node)

    def wait_until_served(
        self, *, after_s: float = 0.0, guests: Collection[str] | None = None
    ) -> None:
        """Wait until each guest answers, and each store takes a write sent `after_s` from now.

        With `guests`, only these count.
        """
        since_s, within = lab_time.now_s() + after_s, self._target.timings.patience
        names = {*(self.clients if guests is None else guests)}
        for client in (client for name, client in self.clients.items() if name in names):
            client.wait_until_answered()
        stores = {
            store for store in self._stores if guests is None or store.partition(".")[0] in names
        }
        served = "each VM has accepted a test write"
        wait_until(
            served,
            lambda: stores <= self._stores_written_since(since_s),
            within=within,
            every=PROBE_PERIOD,
        )

    def _stores_written_since(self, since_s: float) -> set[str]:
        """Return the stores that have acknowledged a write that was sent since `since_s`."""
        if gone := self._target.gone:
            raise Invalid(gone)
        return {
            write.store
            for write in self._timeline.of(Write)
            if write.at_s >= since_s and write.acknowledged_s
        }

    def stop(self) -> None:
        """Stop all observers except the power log. May be called again."""
        if not self._stopped:
            self._stopped = True
            self._timeline.note(ObservationEnds())
            hurries = signals.received() and Capability.HOST in self._target.capabilities
            stops = [observer.stop for observer in self._observers]
            self._call_noting_errors(
                lambda: _side_by_side(stops, within_s=STOPPING_S if hurries else None)
            )
            gc.set_threshold(*USUAL_GC)

    def read(self) -> None:
        """Stop the observers and note what they hold. The power log observes until that ends.

        The final state comes last. Its observer suspends the nodes to compare their disks, and
        others would read their clocks before and after it: libvirt was seen to report a suspension
        0.3 s late, so that a clock seemed to have been set.
        """
        self.stop()
        last = [observer for observer in self._observers if observer.name == FINAL_STATE.name]
        others = [observer for observer in self._observers if observer not in last]
        self._call_noting_errors(lambda: _side_by_side(observer.collect for observer in others))
        for observer in (*last, *self._power):
            self._call_noting_errors(observer.collect)
        self.close()

    def close(self) -> None:
        """Stop all observers without reading what they hold. May be called again."""
        self.stop()
        for power in self._power:
            self._call_noting_errors(power.stop)

    def _call_noting_errors(self, act: Callable[[], None]) -> None:
        """Call `act`. Note its error as the lab's failure, so that the verdict is still stored."""
        try:
            act()
        except Exception as error:  # noqa: BLE001  the record names any error
            reason = f"{type(error).__name__}: {first_line(error)}"
            self._timeline.note(Failure(reason=reason, blame="lab"))


def _side_by_side(acts: Iterable[Callable[[], None]], *, within_s: float | None = None) -> None:
    """Call all functions, each in a thread. Raise the first error when all have ended.

    It leaves those that take longer than `within_s` real seconds.
    Python would wait at its exit for the threads of a pool, also after Ctrl-C.
    """
    errors: dict[int, BaseException] = {}

    def call(number: int, act: Callable[[], None]) -> None:
        """Call `act`, and keep its error under `number`."""
        try:
            act()
        except BaseException as error:  # noqa: BLE001  it is raised below
            errors[number] = error

    threads = [
        Thread(target=call, args=(number, act), name="observers", daemon=True)
        for number, act in enumerate(acts)
    ]
    for thread in threads:
        thread.start()
    began_s = time.monotonic()
    for thread in threads:
        thread.join(within_s and max(0, began_s + within_s - time.monotonic()))
    if errors:
        raise errors[min(errors)]
