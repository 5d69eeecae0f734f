"""`--confirm N`: a failed test runs N more times at once. pytest gets only its first result."""

from collections.abc import Generator

import allure
import pytest
from _pytest.runner import runtestprotocol

from quorate.progress import reporter
from quorate.pytest_plugin.request import request_of
from quorate.pytest_plugin.settings import settings
from quorate.pytest_plugin.stash import CONFIRMS, RUNS_AGAIN, TRIAL, forget, is_lab_failure


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Note that a failed test will run again, so that the lab stays up."""
    report = yield
    failed = call.when == "call" and report.failed and not is_lab_failure(report)
    runs_only_once = item.nodeid in request_of(item.config).once
    if CONFIRMS in item.stash:
        allure.dynamic.parameter("confirmation", item.stash[CONFIRMS])
    elif failed and TRIAL in item.stash and settings(item.config).confirm and not runs_only_once:
        item.stash[RUNS_AGAIN] = "failed"
    return report


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_protocol(
    item: pytest.Item, nextitem: pytest.Item | None
) -> Generator[None, object, object]:
    """Repeat a failed test. This wrapper is the outermost, so each run has its own timeout."""
    result = yield
    failed = item.stash.get(RUNS_AGAIN, "") == "failed"
    times = settings(item.config).confirm if failed else 0
    for number in range(1, times + 1):
        if str(item.session.shouldfail).startswith("session-timeout") or item.session.shouldstop:
            break
        forget(item)
        item.stash[CONFIRMS] = number
        following = item.parent if number < times else nextitem  # its fixtures go on
        with reporter.step(f"confirming the failure, run {number + 1} of {times + 1}"):
            item.ihook.pytest_runtest_protocol(item=item, nextitem=following)
    return result


@pytest.hookimpl(specname="pytest_runtest_protocol", tryfirst=True)
def pytest_run_unreported(item: pytest.Item, nextitem: pytest.Item | None) -> bool | None:
    """Run a confirmation of `item` without a report to pytest. Its verdict is in its folder."""
    if CONFIRMS not in item.stash:
        return None
    runtestprotocol(item, log=False, nextitem=nextitem)
    return True
