"""A run of `quorate night`, which loads this plugin."""

from collections.abc import Generator
from typing import Any

import pytest

from quorate.night.history import last_judged
from quorate.pytest_plugin.request import request_of
from quorate.pytest_plugin.stash import RUN
from quorate.pytest_plugin.use import home
from quorate.runs.night import night_of

Progress = tuple[float, dict[str, float]] | None
"""When this night began, and the last night of each test."""
PROGRESS = "quorate_night"
"""Its key in `workerinput`."""
AT_START = pytest.StashKey[Progress]()
JUDGED = pytest.StashKey[int]()
"""How many of the chosen tests this night has judged before."""


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_collection_modifyitems(
    config: pytest.Config, items: list[pytest.Item]
) -> Generator[None]:
    """Leave out the tests that a night has judged before it continues.

    That happens after a shard was cut. Nobody has put the tests of a shard in order, so those that
    have waited longest come first.
    """
    yield
    given = getattr(config, "workerinput", {})
    if progress := given[PROGRESS] if PROGRESS in given else _read_progress(config):
        began, last = progress
        left = [item for item in items if last.get(item.nodeid) != began]
        config.stash[JUDGED] = len(items) - len(left)
        is_in_order = request_of(config).chosen
        items[:] = left if is_in_order else sorted(left, key=lambda item: last.get(item.nodeid, 0))


def pytest_report_collectionfinish(config: pytest.Config, items: list[pytest.Item]) -> list[str]:
    """Say why fewer tests run than were collected."""
    judged = config.stash.get(JUDGED, 0)
    return [f"the night continues: {judged} judged, {len(items)} left"] if judged else []


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node: Any) -> None:
    """Give each worker the same history: only this machine has it, and it grows meanwhile."""
    node.workerinput[PROGRESS] = node.config.stash.setdefault(AT_START, _read_progress(node.config))


def _read_progress(config: pytest.Config) -> Progress:
    """Return when this night began, and each test's last night; None outside of the history."""
    reports = home(config) / "reports"
    if (night := night_of(reports)) is None or night.proves:
        return None
    since = night.began if request_of(config).chosen else None  # they have an order
    last = {test: began.timestamp() for test, began in last_judged(reports, since).items()}
    return night.began.timestamp(), last


@pytest.hookimpl(trylast=True)
def pytest_collection_finish(session: pytest.Session) -> None:
    """Mark the run as the night's before its first test, because it may be killed."""
    _mark_run_as_nightly(session.config)


@pytest.hookimpl(optionalhook=True, trylast=True)
def pytest_xdist_node_collection_finished(node: Any) -> None:
    """Mark a run with xdist workers as the night's, once a worker has collected its tests."""
    _mark_run_as_nightly(node.config)


def _mark_run_as_nightly(config: pytest.Config) -> None:
    """Store the present night in the folder of pytest's run, if there are both."""
    run = config.stash.get(RUN, None)
    if run and (night := night_of(run.parent)):
        night.write(run)
