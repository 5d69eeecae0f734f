"""Runs of pytest in processes of their own."""

import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

import psutil

from quorate.errors import Exit
from quorate.runs.repeats import plain_name
from quorate.runs.request import RunRequest
from quorate.runs.results import skipped, verdicts
from quorate.signals import raise_if_received, received, signals_interrupt

PYTEST = (sys.executable, "-m", "pytest")
WITH_PARENT = ("setpriv", "--pdeathsig", "KILL")
"""A kill of the process group does not reach another session."""
CLEANING_S = 45
"""An interrupted run has this long to take its lab down and write its page."""
LISTS = {"--collect-only", "--collectonly", "--co", "--setup-plan", "--fixtures", "--markers"}
NO_TESTS = 5
"""Pytest's exit status."""
JUDGED = (Exit.OK, Exit.FAILED, Exit.INVALID)
"""Exit statuses of a run that has verdicts."""
ORDINARY = (Exit.OK, Exit.FAILED, Exit.INVALID, NO_TESTS)
"""Exit statuses of a run that came to its end."""


class Ended(Exception):
    """Pytest ended without verdicts. It has printed why, or `unprinted` says so."""

    def __init__(self, status: int, unprinted: str = "") -> None:
        super().__init__(f"pytest ended with {status}")
        self.status, self.unprinted = status, unprinted


def only_lists(arguments: Sequence[str]) -> bool:
    """Return whether pytest lists the tests with these arguments, and runs none."""
    return not LISTS.isdisjoint(arguments)


def selects_none(arguments: Sequence[str], request: RunRequest) -> bool:
    """Return whether pytest finds no test with these arguments. It prints nothing."""
    with request.passed() as words:
        command = [*PYTEST, *arguments, *words, "--collect-only"]
        return subprocess.run(command, capture_output=True, check=False).returncode == NO_TESTS


def not_run(tests: Sequence[str], runs: Sequence[Path]) -> list[str]:
    """Return those of `tests` that have no verdict in `runs`, and were not skipped."""
    ended = {plain_name(test) for run in runs for test in (*verdicts(run), *skipped([run]))}
    return [test for test in tests if plain_name(test) not in ended]


def run_pytest(arguments: Sequence[str], *, cwd: Path | None = None) -> int:
    """Run pytest, and return its exit status.

    Raises:
        KeyboardInterrupt: the user interrupted it. Pytest has cleaned up before.
    """
    return run_module("pytest", arguments, cwd=cwd)


def run_module(
    module: str, arguments: Sequence[str], *, cwd: Path | None = None, within_s: float | None = None
) -> int:
    """Run `python -m module`, and return its exit status. After `within_s`, interrupt it."""
    with signals_interrupt():
        child = Child(module, arguments, cwd=cwd)
        try:
            status = child.wait(within_s)
        except KeyboardInterrupt:
            child.pass_interrupt_on()
            child.wait()
            raise
        if status is None:
            child.stop()
    return Exit.OUT_OF_TIME if status is None else status


class Child:
    """A module of Python that runs in a process of its own, and is killed with this one.

    Without a terminal it leads a session, so that it can take the same CPU priority as its lab.
    """

    def __init__(self, module: str, arguments: Sequence[str], *, cwd: Path | None = None) -> None:
        """Start `module` with `arguments`, unless this process was interrupted."""
        with_parent = WITH_PARENT if shutil.which(WITH_PARENT[0]) else ()
        self._leads_session = psutil.Process().terminal() is None and bool(with_parent)
        command = [*with_parent, sys.executable, "-m", module, *arguments]
        raise_if_received()
        self._process = subprocess.Popen(command, cwd=cwd, start_new_session=self._leads_session)

    def wait(self, within_s: float | None = None) -> int | None:
        """Return the child's exit status, or None if it still runs after `within_s`."""
        try:
            return self._process.wait(within_s)
        except subprocess.TimeoutExpired:
            return None

    def pass_interrupt_on(self) -> None:
        """Pass this process's interrupt on to the child, unless the terminal has done that."""
        if self._leads_session or received() in (signal.SIGTERM, signal.SIGHUP):
            _signal_tree(self._process.pid, _interrupting_signal())
        elif (
            _interrupting_signal() == signal.SIGTERM
        ):  # harmless if Ctrl-C has reached the child too
            self._process.terminate()

    def stop(self) -> None:
        """Interrupt the child, and kill it if it has not cleaned up within `CLEANING_S`."""
        _signal_tree(self._process.pid, _interrupting_signal())
        if self.wait(CLEANING_S) is None:
            _signal_tree(self._process.pid, signal.SIGKILL)
            self.wait()


def _interrupting_signal() -> signal.Signals:
    """Return the signal that interrupts a child, which ignores what this process ignores.

    A shell lets a command that it starts with `&` ignore SIGINT.
    """
    return signal.SIGINT if signal.getsignal(signal.SIGTERM) is signal.SIG_IGN else signal.SIGTERM


def _signal_tree(pid: int, number: signal.Signals) -> None:
    """Send a signal to `pid` and its descendants, but not to a lab: that has its own session."""
    processes = []
    with suppress(ProcessLookupError, psutil.NoSuchProcess):  # it has just ended
        first, session = psutil.Process(pid), os.getsid(pid)
        processes = [first, *first.children(recursive=True)]
    for process in processes:
        with suppress(ProcessLookupError, psutil.NoSuchProcess):
            if os.getsid(process.pid) == session:
                process.send_signal(number)
