"""Ends a test at the first violation of some invariants: it has shown what it was made to show."""

import signal
import threading
from collections.abc import Collection
from datetime import timedelta

from quorate.errors import ClusterError
from quorate.judge.invariants.catalogue import violations
from quorate.record.finding import Finding
from quorate.record.timeline import Timeline
from quorate.report.sentences import sentence
from quorate.runs.moments import counted_from

PERIOD = timedelta(seconds=3)


class ViolationWatch:
    """Judges the record of a running test, again and again, by some of the invariants.

    A thread judges, and a signal raises the error in the main thread, which runs the test.
    """

    def __init__(
        self, timeline: Timeline, numbers: Collection[str], *, period: timedelta = PERIOD
    ) -> None:
        """`numbers` are those of the invariants, for example `I5`."""
        self._timeline = timeline
        self._numbers = numbers
        self._period = period
        self._ended = threading.Event()
        self._finding: Finding | None = None
        self._thread = threading.Thread(target=self._watch, name="violation watch", daemon=True)

    def start(self) -> None:
        """Begin to check the record for violations. Must be called in the main thread.

        From then on until `stop`, the main thread may raise ClusterError at any line.
        """
        signal.signal(signal.SIGUSR1, lambda *_: self._end_test())
        self._thread.start()

    def stop(self) -> None:
        """End the watch. May be called again, and before `start`."""
        self._ended.set()

    def _watch(self) -> None:
        """Judge the record in each period, and signal the main thread at the first violation."""
        main = threading.main_thread().ident
        assert main is not None
        while not self._ended.wait(self._period.total_seconds()):
            self._finding = self._first_violation()
            if self._finding:
                signal.pthread_kill(main, signal.SIGUSR1)
                return

    def _first_violation(self) -> Finding | None:
        """Return the first violation of a watched invariant in the record so far, or None."""
        record = self._timeline.record()
        findings = (finding for finding in violations(record) if finding.is_of(*self._numbers))
        fault_s = record.faults[0].at_s if record.faults else record.settled_s
        return next((counted_from(fault_s, finding) for finding in findings), None)

    def _end_test(self) -> None:
        """Raise the violation in the main thread, once. This handles the watch's signal."""
        if self._finding and not self._ended.is_set():
            self._ended.set()
            raise ClusterError(f"ended early: {sentence(self._finding)}")
