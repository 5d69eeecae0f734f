"""The observer of this machine's processors: how much time the lab missed.

Corosync declares a node dead that does not run for the token time-out (3 s). So the longest stall
of a node's processor counts: a period in which it was ready to run and did not run at all. Nodes
that wait for each other in small slices do not falsify a verdict: with nothing else on two
processors, a node waited for 60 to 62 % of 5 s in a good failover. Time taken by other processes,
or by a hypervisor under this machine, does: the cluster's time-outs do not allow for it.
"""

import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta

import psutil

from quorate import lab_time
from quorate.clock.page import Totals, adaptive_page
from quorate.errors import LabError
from quorate.observe.observer import Observer, observer_thread, wait_while_observed
from quorate.observe.processor_time import Neighbours, QemuTime, Strangers, qemus_below
from quorate.record import events
from quorate.record.events.machine import Pacing
from quorate.record.observers import HOST_LOAD
from quorate.record.timeline import Timeline
from quorate.target.target import Capability, Needs, Target
from quorate.waiting import Timeout

SAMPLE = timedelta(seconds=0.2)
PERIOD = timedelta(seconds=1)
NAMED = 0.1
"""Share of strangers from which on the busiest one is looked for, at a cost."""


Process = tuple[str, int]
"""A node, and the id of its QEMU process, which changes with a power cut."""


@dataclass(frozen=True)
class Reading:
    """The values of all counters at one moment, in seconds of this machine."""

    at_s: float
    """By the lab's clock."""
    real_s: float
    busy_s: float
    """Processor time of all processes of this machine."""
    own_s: float
    """Processor time of the lab's QEMU processes and of the harness."""
    stolen_s: float
    waited_s: dict[Process, float]
    stalled_s: dict[Process, float]
    """Longest stall since the previous reading, by the lab's clock."""
    neighbours_s: float = 0.0
    """Processor time of other labs."""
    totals: Totals | None = None
    """Those of a clock that follows the lab's work."""


class HostLoad(Observer):
    """Samples the scheduler's counters five times a second, and notes a summary each second."""

    name, watching = HOST_LOAD.name, HOST_LOAD.limits
    needs = Needs({Capability.HOST})

    def __init__(self, target: Target, timeline: Timeline) -> None:
        self._target = target
        self._timeline = timeline
        self._qemus: list[QemuTime] = []
        self._strangers = Strangers()
        self._neighbours = Neighbours()
        self._lab_s = 0.0
        self._sampled_s = time.monotonic(), lab_time.now_s()
        self._end = threading.Event()
        self._thread = observer_thread(self.name, self._note_load_repeatedly, timeline)

    def start(self) -> None:
        """Begin to measure the load of this machine."""
        try:
            self._find_qemus()
        except OSError as error:
            raise LabError(f"the lab's processes cannot be seen: {error}") from None
        self._lab_s = 0.0
        self._thread.start()
        try:
            wait_while_observed(
                "the load of this machine is known",
                lambda: self._timeline.knows(events.HostLoad),
                bool,
                timeline=self._timeline,
                within=self._target.timings.patience,
                every=SAMPLE,
            )
        except Timeout as error:  # the cluster has no part in it
            raise LabError(str(error)) from None

    def stop(self) -> None:
        """Stop measuring the load. May be called again."""
        self._end.set()
        if self._thread.is_alive():
            self._thread.join()
        while self._qemus:
            self._qemus.pop().close()

    def _note_load_repeatedly(self) -> None:
        """Sample the QEMU processes, and note the load once in each `PERIOD`, until stopped."""
        last = self._reading()
        while not lab_time.wait(self._end.wait, SAMPLE):
            self._sample_qemus()
            if lab_time.now_s() - last.at_s >= PERIOD.total_seconds():
                with suppress(OSError):  # a process ended meanwhile; the next pass skips it
                    self._find_qemus()
                now = self._reading()
                load = load_between(last, now, processors=psutil.cpu_count() or 1)
                self._timeline.note(load.model_copy(update={"busiest": self._busiest(load)}))
                last = now

    def _busiest(self, load: events.HostLoad) -> str:
        """Return the name of the busiest process outside the labs if `load` is high; else "".

        A name comes only from the second high load in a row.
        """
        if load.strangers >= NAMED:
            qemus = {qemu.pid for qemu in self._qemus}
            return self._strangers.busiest(qemus.union(self._target.host.neighbours()))
        self._strangers.forget()
        return ""

    def _sample_qemus(self) -> None:
        """Read the CPU times of each QEMU process, and drop those that have ended."""
        (real_s, lab_s), at_s = self._sampled_s, time.monotonic()
        self._sampled_s = at_s, lab_time.now_s()
        rate = (self._sampled_s[1] - lab_s) / (at_s - real_s)
        for qemu in list(self._qemus):
            used_s = qemu.used_s
            if qemu.sample(at_s, rate):
                self._lab_s += qemu.used_s - used_s
            else:
                self._qemus.remove(qemu)
                qemu.close()

    def _find_qemus(self) -> None:
        """Find the QEMU process of each node without one. Its time since its start counts."""
        pid = self._target.host.pid
        missing = set(self._target.topology.machines) - {
            qemu.node for qemu in self._qemus if qemu.serving
        }
        if pid is None or not missing:
            return
        for node, process in qemus_below(pid):
            if node in missing:
                self._add_qemu(QemuTime(node, process))

    def _add_qemu(self, qemu: QemuTime) -> None:
        """Watch `qemu` from now on if it is new and has virtual CPUs; else close it."""
        at_s, known = time.monotonic(), {of.pid for of in self._qemus}
        if qemu.ready and qemu.pid not in known and qemu.sample(at_s):
            self._lab_s += qemu.used_s
            self._qemus.append(qemu)
        else:
            qemu.close()

    def _reading(self) -> Reading:
        """Return the present CPU times of this machine, of the lab, and of each node."""
        cpu, serving = psutil.cpu_times(), [qemu for qemu in self._qemus if qemu.serving]
        page = adaptive_page()
        return Reading(
            at_s=lab_time.now_s(),
            real_s=time.monotonic(),
            # `user` includes the time of virtual machines.
            busy_s=cpu.user + cpu.nice + cpu.system + cpu.irq + cpu.softirq,
            own_s=self._lab_s + time.process_time(),
            neighbours_s=self._neighbours.used_s(self._target.host.neighbours()),
            stolen_s=cpu.steal,
            waited_s={(of.node, of.pid): of.waited_s for of in serving},
            stalled_s={(of.node, of.pid): of.take_longest_stall_s() for of in serving},
            totals=page.totals if page else None,
        )


def load_between(last: Reading, now: Reading, *, processors: int) -> events.HostLoad:
    """Return the load between two readings, of nodes that had power at both."""
    seconds = now.real_s - last.real_s
    neighbours_s = now.neighbours_s - last.neighbours_s
    strangers_s = (now.busy_s - last.busy_s) - (now.own_s - last.own_s) - neighbours_s
    stolen_s = now.stolen_s - last.stolen_s
    both = now.waited_s.keys() & last.waited_s.keys()
    waited = {of[0]: (now.waited_s[of] - last.waited_s[of]) / seconds for of in both}
    # Where CPUs are free, or other programs yield, no node waits and the lab misses nothing.
    strangers = min(strangers_s / seconds / processors, max(waited.values(), default=1.0))
    return events.HostLoad(
        at_s=now.at_s,
        seconds=round(now.at_s - last.at_s, 3),
        waited={node: round(max(0.0, share), 3) for node, share in waited.items()},
        stalled_s={of[0]: round(now.stalled_s[of], 3) for of in both},
        strangers=round(max(0.0, strangers), 3),
        stolen=round(stolen_s / seconds / processors, 3),
        neighbours=round(neighbours_s / seconds / processors, 3),
        clock=_pacing(last, now),
    )


def _pacing(last: Reading, now: Reading) -> Pacing | None:
    """Return how the lab's clock ran between two readings; None if its rate is fixed."""
    if not (last.totals and now.totals):
        return None
    lab_s = now.at_s - last.at_s
    return Pacing(
        rate=max(1e-4, round(lab_s / (now.real_s - last.real_s), 4)),
        working_rate=round((now.totals.working_s - last.totals.working_s) / lab_s, 4),
        missed=min(1.0, round((now.totals.missed_s - last.totals.missed_s) / lab_s, 3)),
    )
