"""A run of `quorate night`, which loads this plugin."""

import argparse
from collections.abc import Generator

import pytest

from quorate.pytest_plugin.stash import RUN
from quorate.pytest_plugin.use import home
from quorate.runs.history import last_judged
from quorate.runs.night import night_of


def pytest_addoption(parser: pytest.Parser) -> None:
    """Let `quorate night` say that it has no --tests. `named_tests.py` reads it."""
    parser.addoption("--quorate-beside-suites", action="store_true", help=argparse.SUPPRESS)


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_collection_modifyitems(
    config: pytest.Config, items: list[pytest.Item]
) -> Generator[None, None, None]:
    """Begin with the tests that have waited longest, so that short nights reach all in turn.

    A night that continues leaves out those that it has judged. It does so after a shard was cut.
    """
    yield
    reports = home(config) / "reports"
    if (night := night_of(reports)) and not night.proves:
        last = {test: began.timestamp() for test, began in last_judged(reports).items()}
        left = (item for item in items if last.get(item.nodeid) != night.began.timestamp())
        items[:] = sorted(left, key=lambda item: last.get(item.nodeid, 0.0))


@pytest.hookimpl(trylast=True)
def pytest_collection_finish(session: pytest.Session) -> None:
    """Mark the run as the night's before its first test, because it may be killed."""
    run = session.config.stash.get(RUN, None)
    if run and (night := night_of(run.parent)):
        night.write(run)
