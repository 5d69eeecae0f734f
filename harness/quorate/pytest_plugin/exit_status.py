"""The exit status of a run, by the cause of its failures. See `quorate.errors.Exit`."""

import pytest

from quorate.errors import Exit
from quorate.pytest_plugin.options import destination
from quorate.pytest_plugin.reruns import tests_ended
from quorate.pytest_plugin.stash import RUN, is_invalid, is_lab_failure


@pytest.hookimpl(trylast=True)
def pytest_sessionfinish(session: pytest.Session, exitstatus: int) -> None:
    """Exit with FAILED if the cluster failed a test, else with INVALID, LAB or OUT_OF_TIME.

    A lab that fails after that, for instance when it is taken down, does not hide the failed test.
    """
    terminal = session.config.pluginmanager.get_plugin("terminalreporter")
    if exitstatus == Exit.OK and terminal and _has_only_skipped(session, terminal):
        terminal.write_line("\nIncomplete: each test was skipped; `-rs` shows why")
        session.exitstatus = Exit.INVALID
    if exitstatus not in {Exit.FAILED, Exit.LAB} or terminal is None:
        return
    left = _name_tests_left(session, terminal)
    failures = [*terminal.stats.get("failed", []), *terminal.stats.get("error", [])]
    if not all(map(is_lab_failure, failures)):
        session.exitstatus = Exit.FAILED
    elif failures and exitstatus == Exit.FAILED:
        session.exitstatus = Exit.INVALID if all(map(is_invalid, failures)) else Exit.LAB
    elif _out_of_time(session) and exitstatus == Exit.FAILED:
        session.exitstatus = Exit.OUT_OF_TIME if left else Exit.OK


def _has_only_skipped(session: pytest.Session, terminal: pytest.TerminalReporter) -> bool:
    """Return whether a run for a cluster has no result. A part of a larger run may have none."""
    option = session.config.getoption
    is_part = option(destination("shard"), None) or option("quorate_name_run", None)
    kinds = {kind for kind, found in terminal.stats.items() if found} - {
        "",
        "deselected",
        "warnings",
    }
    return RUN in session.config.stash and kinds == {"skipped"} and not is_part


def _out_of_time(session: pytest.Session) -> bool:
    """Return whether pytest-timeout ended the run. `-x` and `--maxfail` set the same attribute."""
    return str(session.shouldfail).startswith("session-timeout")


def _name_tests_left(session: pytest.Session, terminal: pytest.TerminalReporter) -> bool:
    """Print the tests for which no time was left. Return whether there are any."""
    if not _out_of_time(session):
        return False
    ran = tests_ended(terminal)
    left = [name for name in dict.fromkeys(i.nodeid for i in session.items) if name not in ran]
    terminal.ensure_newline()
    for name in left:
        terminal.write_line(f"NOT RUN {name}: the run's time was over")
    return bool(left)
