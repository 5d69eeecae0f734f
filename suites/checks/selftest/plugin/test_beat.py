"""A run says in real time where it is, also while a test is held up."""

import pytest
from quorate.pytest_plugin.beat import left_s

from suites.checks.selftest.plugin.inner_run import run

pytest_plugins = ["pytester"]

CODE = """
import threading
from datetime import timedelta

import pytest
from quorate.progress import reporter
from quorate.waiting import awaiting

@pytest.fixture
def cluster(timeline): pass

@pytest.mark.parametrize("what", ["alpha is fenced", "nobody is fenced and " * 30])
def test_it(cluster, monkeypatch, what):
    lines, say = threading.Semaphore(0), reporter.say
    with awaiting("waiting until", what, timedelta(minutes=3)):
        monkeypatch.setattr(reporter, "say", lambda text: (say(text), lines.release()))
        assert lines.acquire(timeout=60)
"""


@pytest.fixture(autouse=True)
def _quick_beat(monkeypatch):
    monkeypatch.setattr("quorate.progress.BEAT_S", 0.05)


def test_a_short_line_has_the_number_the_minutes_and_what_is_awaited(suite):
    done = run(suite, CODE)
    done.assert_outcomes(passed=2)
    done.stdout.re_match_lines(
        [
            r"test 1 of 2, about \d+ min left: waiting until alpha is fenced \(timeout in 3 min\)$",
            r"test 2 of 2, about \d+ min left: waiting until nobody .{40,55}… \(timeout in 3 m",
        ]
    )


def test_a_test_that_outlasts_its_estimate_still_has_one_figure(suite, monkeypatch):
    monkeypatch.setattr("quorate.build.estimate.Estimate.test_s", lambda *_, **__: 0.0)
    run(suite, CODE).stdout.fnmatch_lines(
        ["test 1 of 2, about 1 min left: *", "test 2 of 2, about 1 min left: *"]
    )


@pytest.mark.parametrize(
    ("taken_s", "seconds"),
    [
        ([0], 480),
        ([120, 120, 20], 220),
        ([300, 300, 0], 480),
        ([30, 30, 0], 120),
        ([120, 120, 120, 600], 150),
    ],
    ids=["at first", "on time", "a slow machine", "a quick one", "the last one is late"],
)
def test_the_time_left_follows_the_tests_that_have_run(taken_s, seconds):
    assert left_s([120] * 4, taken_s) == pytest.approx(seconds)
