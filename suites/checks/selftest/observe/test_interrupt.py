"""Ctrl-C while the observers start."""

import signal
import subprocess
import sys

WAITS_FOR_EVER = """
import os, signal, threading
from quorate.observe.observation import _side_by_side
signal.signal(signal.SIGINT, signal.default_int_handler)
_side_by_side([lambda: (os.kill(os.getpid(), signal.SIGINT), threading.Event().wait())])
"""


def test_the_run_does_not_wait_for_an_observer_that_starts():
    command = [sys.executable, "-c", WAITS_FOR_EVER]
    done = subprocess.run(command, capture_output=True, timeout=60, check=False)
    assert done.returncode == -signal.SIGINT, done.stderr
