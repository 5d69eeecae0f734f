"""A line in each real minute of a run: the test's number, the time left, and what is awaited."""

import threading
import time
from collections.abc import Generator
from contextlib import suppress

import pytest

from quorate import progress
from quorate.build.estimate import Estimate
from quorate.plan.features import FEATURES, has
from quorate.progress import minutes, reporter
from quorate.pytest_plugin.request import request_of
from quorate.pytest_plugin.settings import settings, sides
from quorate.pytest_plugin.use import home

TRUST_S = 120.0
"""The estimate counts as much as tests of this length that were on time."""
OVERDUE = 0.25
"""A test that still runs is expected to need at least this share of its time once more."""


class Beat:
    """A plugin that prints a line of progress each minute.

    Its lines come from a thread, because a single command may take minutes.
    """

    def __init__(self) -> None:
        self._items: list[pytest.Item] = []
        """The session's tests, with each rerun. Empty in a worker, which does not know its own."""
        self._number = 0
        self._began_s = 0.0
        self._expected_s: dict[str, float] = {}
        self._taken_s: list[float] = []
        """Of each test that has ended since the estimate."""
        self._later_s = 0.0
        """What a gate needs after this run."""
        self._phase = ""

    @pytest.hookimpl(wrapper=True)
    def pytest_runtestloop(self, session: pytest.Session) -> Generator[None, object, object]:
        """Run the thread that prints the progress for as long as the tests run."""
        self._items = [] if hasattr(session.config, "workerinput") else session.items
        ended = threading.Event()
        had_beat = reporter.has_beat
        reporter.has_beat = True
        threading.Thread(
            target=self._print_until, args=(ended,), name="progress", daemon=True
        ).start()
        try:
            return (yield)
        finally:
            ended.set()
            reporter.has_beat = had_beat

    def pytest_runtest_logstart(self) -> None:
        """Count the test that begins, and note how long the one before it took."""
        if self._expected_s:
            self._taken_s.append(time.monotonic() - self._began_s)
        self._number += 1
        self._began_s, self._phase = time.monotonic(), "preparing the cluster"

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Note the phase that follows the part of a test that `report` is about."""
        self._phase = "running the test" if report.when == "setup" else "cleaning up"

    @pytest.hookimpl(tryfirst=True)
    def pytest_fixture_setup(self, request: pytest.FixtureRequest) -> None:
        """Estimate each test's duration when the fixture `cluster` is first set up.

        By then the lab has its clock rate, and no observer can be held up yet.
        """
        is_first = request.fixturename == "cluster" and not self._expected_s
        if is_first and not settings(request.config).inventory:
            run_request = request_of(request.config)
            self._expected_s = dict(run_request.seconds) or _expected_s(request.config, self._items)
            self._later_s = run_request.later_s
            self._began_s = time.monotonic()

    def line(self) -> str:
        """Return the line of progress, as "test 2 of 9, about 12 min left: cleaning up"."""
        total = f" of {len(self._items)}" if self._number <= len(self._items) else ""
        return (
            f"test {self._number}{total}{self._time_left_text()}: {reporter.doing or self._phase}"
        )

    def _time_left_text(self) -> str:
        """Return ", about ... left", or "" while there is no estimate."""
        if not (self._expected_s and self._number <= len(self._items)):
            return ""
        expected_s = [self._expected_s.get(item.nodeid, 0.0) for item in self._items]
        taken_s = [*self._taken_s, time.monotonic() - self._began_s]
        tests_s = left_s(expected_s[self._number - len(taken_s) :], taken_s)
        return f", about {minutes(tests_s + self._later_s)} left"

    def _print_until(self, ended: threading.Event) -> None:
        """Print a line of progress in each period, until `ended` is set."""
        while not ended.wait(progress.BEAT_S):
            with suppress(OSError, ValueError):  # the run has just closed its terminal
                reporter.say(self.line())


def left_s(expected_s: list[float], taken_s: list[float]) -> float:
    """Return the seconds until all tests have run, at the pace of those that have ended.

    `taken_s` has the seconds of the first tests of `expected_s`, and last of the one that runs.
    """
    *ended_s, running_s = taken_s
    current_s, *later_s = expected_s[len(ended_s) :]
    pace = (sum(ended_s) + TRUST_S) / (sum(expected_s[: len(ended_s)]) + TRUST_S)
    return max(pace * current_s - running_s, OVERDUE * running_s) + pace * sum(later_s)


def _expected_s(config: pytest.Config, items: list[pytest.Item]) -> dict[str, float]:
    """Return the real seconds of each test, as the gate estimates them."""
    options, plan = settings(config), sides(config).changed
    estimate = Estimate(plan, options.state, options.accel, home(config) / "reports")
    topology = plan.topology

    def seconds(item: pytest.Item) -> float:
        """Return the expected seconds of `item`; 0 if it is skipped for lack of a feature."""
        features = (feature for mark in item.iter_markers("needs") for feature in mark.args)
        if not all(feature in FEATURES and has(topology, feature) for feature in features):
            return 0.0
        marks = [mark.name for mark in item.iter_markers()]
        if options.returns:
            marks.append("returns")
        has_fault = "cluster" in getattr(item, "fixturenames", ())
        topics = [topic for mark in item.iter_markers("concerns") for topic in mark.args]
        return estimate.test_s(item.nodeid, marks, topics, has_fault=has_fault)

    return {item.nodeid: seconds(item) for item in items}
