"""Runs of pytest in processes of their own."""

import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from tempfile import NamedTemporaryFile

import psutil

from quorate.errors import Exit, InputError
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
    """Return the tests that have no verdict in these runs, and were not skipped."""
    ended = {plain_name(test) for run in runs for test in (*verdicts(run), *skipped([run]))}
    return [test for test in tests if plain_name(test) not in ended]


def own_run(arguments: Sequence[str], request: RunRequest) -> Path:
    """Run pytest, and return the folder of that run. `reports/latest` may be another one's.

    Raises:
        Ended: pytest ended without verdicts.
        InputError: the tests leave no run.
    """
    with (
        NamedTemporaryFile("rb", prefix="quorate-run-") as note,
        replace(request, note=note.name).passed() as words,
    ):
        if (status := run_pytest([*arguments, *words])) not in JUDGED:
            raise Ended(status)
        if not Path(folder := os.fsdecode(note.read())).is_dir() or not folder:
            raise InputError("no test gave a verdict: none uses the cluster; name other tests")
    return Path(folder)


def run_pytest(arguments: Sequence[str], *, cwd: Path | None = None) -> int:
    """Run pytest, and return its exit status.

    Raises:
        KeyboardInterrupt: the user interrupted it. Pytest has cleaned up before.
    """
    return run_module("pytest", arguments, cwd=cwd)


def run_module(
    module: str, arguments: Sequence[str], *, cwd: Path | None = None, within_s: float | None = None
) -> int:
    """Run a module as `run_pytest` does. When its time is over, interrupt it.

    Without a terminal it leads a session, so that it can take the same CPU priority as its lab.
    """
    apart = psutil.Process().terminal() is None and bool(shutil.which(WITH_PARENT[0]))
    command = [*(WITH_PARENT if apart else ()), sys.executable, "-m", module, *arguments]
    raise_if_received()
    with (
        signals_interrupt(),
        subprocess.Popen(command, cwd=cwd, start_new_session=apart) as process,
    ):
        try:
            return process.wait(within_s)
        except KeyboardInterrupt:
            if apart or received() in (signal.SIGTERM, signal.SIGHUP):
                _signal(process.pid, _ending())
            elif _ending() == signal.SIGTERM:  # harmless if Ctrl-C has reached the child too
                process.terminate()
            process.wait()
            raise
        except subprocess.TimeoutExpired:
            _signal(process.pid, _ending())
        try:
            process.wait(CLEANING_S)
        except subprocess.TimeoutExpired:
            _signal(process.pid, signal.SIGKILL)
    return Exit.OUT_OF_TIME


def _ending() -> signal.Signals:
    """Return the signal that interrupts a child, which ignores what this process ignores.

    A shell lets a command that it starts with `&` ignore SIGINT.
    """
    return signal.SIGINT if signal.getsignal(signal.SIGTERM) is signal.SIG_IGN else signal.SIGTERM


def _signal(pid: int, number: signal.Signals) -> None:
    """Signal a process and its descendants, but not a lab: that has a session of its own."""
    processes = []
    with suppress(ProcessLookupError, psutil.NoSuchProcess):  # it has just ended
        first, session = psutil.Process(pid), os.getsid(pid)
        processes = [first, *first.children(recursive=True)]
    for process in processes:
        with suppress(ProcessLookupError, psutil.NoSuchProcess):
            if os.getsid(process.pid) == session:
                process.send_signal(number)
