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
    """Its lines come from a thread, because a single command may take minutes."""

    def __init__(self) -> None:
        self._items: list[pytest.Item] = []
        """Those of the session; a test that runs again is added. A worker does not know its own."""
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
        """Print the lines while tests run."""
        self._items = [] if hasattr(session.config, "workerinput") else session.items
        ended, before, reporter.has_beat = threading.Event(), reporter.has_beat, True
        threading.Thread(target=self._beat, args=(ended,), name="progress", daemon=True).start()
        try:
            return (yield)
        finally:
            ended.set()
            reporter.has_beat = before

    def pytest_runtest_logstart(self) -> None:
        """Count a test."""
        if self._expected_s:
            self._taken_s.append(time.monotonic() - self._began_s)
        self._number += 1
        self._began_s, self._phase = time.monotonic(), "preparing the cluster"

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Note what follows this part of a test."""
        self._phase = "running the test" if report.when == "setup" else "cleaning up"

    @pytest.hookimpl(tryfirst=True)
    def pytest_fixture_setup(self, request: pytest.FixtureRequest) -> None:
        """Estimate when the lab has its clock rate, and before an observer can be held up."""
        is_first = request.fixturename == "cluster" and not self._expected_s
        if is_first and not settings(request.config).inventory:
            asked = request_of(request.config)
            self._expected_s = dict(asked.seconds) or _expected_s(request.config, self._items)
            self._later_s = asked.later_s
            self._began_s = time.monotonic()

    def line(self) -> str:
        """Return the line for this moment."""
        total = f" of {len(self._items)}" if self._number <= len(self._items) else ""
        return f"test {self._number}{total}{self._left()}: {reporter.doing or self._phase}"

    def _left(self) -> str:
        if not (self._expected_s and self._number <= len(self._items)):
            return ""
        expected_s = [self._expected_s.get(item.nodeid, 0.0) for item in self._items]
        taken_s = [*self._taken_s, time.monotonic() - self._began_s]
        tests_s = left_s(expected_s[self._number - len(taken_s) :], taken_s)
        return f", about {minutes(tests_s + self._later_s)} left"

    def _beat(self, ended: threading.Event) -> None:
        while not ended.wait(progress.BEAT_S):
            with suppress(OSError, ValueError):  # the run has just closed its terminal
                reporter.say(self.line())


def left_s(expected_s: list[float], taken_s: list[float]) -> float:
    """Return the seconds until all tests have run, at the pace of those that have ended.

    `taken_s` has the seconds of the first tests of `expected_s`, and last of the one that runs.
    """
    *ended_s, running_s = taken_s
    own_s, *later_s = expected_s[len(ended_s) :]
    pace = (sum(ended_s) + TRUST_S) / (sum(expected_s[: len(ended_s)]) + TRUST_S)
    return max(pace * own_s - running_s, OVERDUE * running_s) + pace * sum(later_s)


def _expected_s(config: pytest.Config, items: list[pytest.Item]) -> dict[str, float]:
    """Return the real seconds of each test, as the gate estimates them."""
    options, plan = settings(config), sides(config).changed
    estimate, topology = (
        Estimate(plan, options.state, options.accel, home(config) / "reports"),
        plan.topology,
    )

    def seconds(item: pytest.Item) -> float:
        needs = (one for mark in item.iter_markers("needs") for one in mark.args)
        if not all(one in FEATURES and has(topology, one) for one in needs):
            return 0.0
        marks = [mark.name for mark in item.iter_markers()] + ["returns"] * options.returns
        has_fault = "cluster" in getattr(item, "fixturenames", ())
        topics = [one for mark in item.iter_markers("concerns") for one in mark.args]
        return estimate.test_s(item.nodeid, marks, topics, has_fault=has_fault)

    return {item.nodeid: seconds(item) for item in items}
