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
    has_unrun_tests = _name_tests_left(session, terminal)
    failures = [*terminal.stats.get("failed", []), *terminal.stats.get("error", [])]
    if not all(map(is_lab_failure, failures)):
        session.exitstatus = Exit.FAILED
    elif failures and exitstatus == Exit.FAILED:
        session.exitstatus = Exit.INVALID if all(map(is_invalid, failures)) else Exit.LAB
    elif _out_of_time(session) and exitstatus == Exit.FAILED:
        session.exitstatus = Exit.OUT_OF_TIME if has_unrun_tests else Exit.OK


def _has_only_skipped(session: pytest.Session, terminal: pytest.TerminalReporter) -> bool:
    """Return whether a whole run for a cluster has skipped each test.

    A shard, or another part of a larger run, may rightly have no result.
    """
    option = session.config.getoption
    is_part = option(destination("shard"), None) or option("quorate_name_run", None)
    kinds = {kind for kind, reports in terminal.stats.items() if reports}
    kinds -= {"", "deselected", "warnings"}
    return RUN in session.config.stash and kinds == {"skipped"} and not is_part


def _out_of_time(session: pytest.Session) -> bool:
    """Return whether pytest-timeout ended the run. `-x` and `--maxfail` set the same attribute."""
    return str(session.shouldfail).startswith("session-timeout")


def _name_tests_left(session: pytest.Session, terminal: pytest.TerminalReporter) -> bool:
    """Print the tests for which no time was left. Return whether there are any."""
    if not _out_of_time(session):
        return False
    ran = tests_ended(terminal)
    test_ids = dict.fromkeys(item.nodeid for item in session.items)
    left = [name for name in test_ids if name not in ran]
    terminal.ensure_newline()
    for name in left:
        terminal.write_line(f"NOT RUN {name}: the run's time was over")
    return bool(left)
