"""The end of an interrupted run: it says what it waits for, and begins no further test."""

import os
import sys
import sysconfig
import threading
import traceback
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest

from quorate import progress, signals
from quorate.errors import Exit
from quorate.progress import reporter

LOOK_S = 0.5
FIRST_S = 10.0
"""Real seconds after which a run that has not ended says what it waits for."""
LIBRARIES = tuple(sysconfig.get_path(name) for name in ("stdlib", "purelib", "platlib"))
QUORATE_FOLDER = str(Path(signals.__file__).parent)


@contextmanager
def interruptible(config: pytest.Config) -> Iterator[None]:
    """Let signals interrupt the body, and afterwards print what the run still waits for."""
    ended = threading.Event()
    with signals.signals_interrupt():
        threading.Thread(
            target=_report_waits_after_signal, args=(ended,), name="interrupt", daemon=True
        ).start()
        try:
            yield
        finally:
            ended.set()
            if signals.received() and sys.argv[1:] == [*config.invocation_params.args]:
                _exit_if_threads_wait()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_logstart() -> None:
    """End the run if the last test has caught its interrupt, or replaced it with an error."""
    signals.raise_if_received()


def _report_waits_after_signal(ended: threading.Event) -> None:
    """After a signal, print from time to time what the run waits for, until `ended` is set.

    It polls for the signal, because the signal's handler may take no lock.
    """
    while not signals.received():
        if ended.wait(LOOK_S):
            return
    pause_s = FIRST_S
    while not ended.wait(pause_s):
        with suppress(OSError, ValueError):  # the run has just closed its terminal
            reporter.say(
                f"interrupted, but not ended yet: {reporter.doing or _main_thread_location()}"
            )
        pause_s = progress.BEAT_S


def _main_thread_location() -> str:
    """Return the function of Quorate or of a suite in which the main thread is."""
    stack = traceback.extract_stack(sys._current_frames()[threading.main_thread().ident or 0])
    ours = [
        call
        for call in stack
        if call.filename.startswith(QUORATE_FOLDER)
        or not call.filename.startswith((*LIBRARIES, "<"))
    ]
    last = (ours or stack)[-1]
    return f"waiting in {last.name} ({Path(last.filename).name}:{last.lineno})"


def _exit_if_threads_wait() -> None:
    """Exit at once if a thread is left that Python would wait for, as one that asks a lost node."""
    others = set(threading.enumerate()) - {threading.main_thread()}
    if not all(thread.daemon for thread in others):
        for stream in (sys.stdout, sys.stderr):
            with suppress(OSError, ValueError):
                stream.flush()
        os._exit(Exit.INTERRUPTED)
