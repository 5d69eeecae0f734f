"""An invalid test runs again after all others, because a machine may be slow for some minutes.

The plugin pytest-rerunfailures would run it again at once, in the same minutes.
"""

from collections.abc import Generator
from pathlib import Path

import pytest

from quorate.errors import Invalid, LabError
from quorate.pytest_plugin.stash import CONFIRMS, RUN, RUNS_AGAIN, folder_of, forget, is_invalid

RUNS = 3
"""How often a test that stays invalid runs."""
RERUN = "rerun"
"""pytest's category for an invalid test that runs again."""
LAST_FAILED = "cache/lastfailed"
"""Where pytest's cache has the tests for `--lf`."""
BEGUN = pytest.StashKey[int]()
"""How often the test has begun."""


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    """Count the runs of a test. Before a further one, clear what the last one left in the item."""
    begun = item.stash.get(BEGUN, 0)
    if begun:
        forget(item)
        _set_aside(folder_of(item), f"invalid-{begun}")
    item.stash[BEGUN] = begun + 1
    return (yield)


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Add an invalid test to the end of the run. Until then, it counts as skipped."""
    report = yield
    invalid = report.failed and is_invalid(report) and call.when != "teardown"
    if invalid and _may_rerun(item) and not _has_own_error(call):
        item.session.items.append(item)
        item.stash[RUNS_AGAIN] = call.when
        report.outcome = "skipped"
        path, line, _ = item.location
        report.longrepr = (path, line or 0, str(report.longrepr))
    return report


@pytest.hookimpl(tryfirst=True)
def pytest_report_teststatus(report: pytest.TestReport) -> tuple[str, str, str] | None:
    """Count an invalid test that runs again in a category of its own."""
    if report.skipped and is_invalid(report):
        return RERUN, "i", "INVALID, runs again"
    return None


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Print why tests ran again."""
    for report in terminalreporter.stats.get(RERUN, []):
        _, _, reason = report.longrepr
        terminalreporter.write_line(f"RERUN {report.nodeid}: {reason}")


@pytest.hookimpl(trylast=True)
def pytest_sessionfinish(session: pytest.Session) -> None:
    """Let `--lf` run the tests that were to run again and did not: it forgets skipped tests."""
    terminal = session.config.pluginmanager.get_plugin("terminalreporter")
    cache = getattr(session.config, "cache", None)
    if terminal is None or cache is None:
        return
    invalid = {report.nodeid for report in terminal.stats.get(RERUN, [])}
    if left := invalid - tests_ended(terminal):
        cache.set(LAST_FAILED, cache.get(LAST_FAILED, {}) | dict.fromkeys(left, True))


def tests_ended(terminal: pytest.TerminalReporter) -> set[str | None]:
    """Return the tests that have a result, and will not run again."""
    ended: set[str | None] = set()
    for kind, reports in terminal.stats.items():
        if kind not in ("", RERUN):
            ended.update(getattr(report, "nodeid", None) for report in reports)
    return ended


def _may_rerun(item: pytest.Item) -> bool:
    """Return whether the item tests a cluster and has runs left.

    A worker of pytest-xdist runs only the items that it got at the beginning.
    """
    if CONFIRMS in item.stash or item.get_closest_marker("allowed_as"):
        return False
    is_worker = hasattr(item.config, "workerinput")
    return RUN in item.config.stash and item.stash[BEGUN] < RUNS and not is_worker


def _has_own_error(call: pytest.CallInfo[None]) -> bool:
    """Return whether the test ended with an error in its own code, which would only happen again.

    `Invalid` is raised while the error that ended the test is handled, so that is its context.
    """
    error = call.excinfo.value if call.excinfo else None
    while isinstance(error, Invalid):
        error = error.__context__
    return not isinstance(error, AssertionError | LabError | pytest.fail.Exception | None)


def _set_aside(folder: Path, name: str) -> None:
    """Move the files in `folder`, which an earlier run has left, into its subfolder `name`."""
    files = [file for file in folder.iterdir() if file.is_file()]
    (folder / name).mkdir()
    for file in files:
        file.rename(folder / name / file.name)
