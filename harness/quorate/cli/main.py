"""The entry point of `quorate`."""

import atexit
import gc
import signal
import sys
from typing import NoReturn


def main() -> NoReturn:
    """Import the commands, run one, and exit with its status.

    The imports take about a second. An interrupt ends the process silently meanwhile.
    """
    handler = signal.signal(signal.SIGINT, signal.SIG_DFL)
    gc.set_threshold(200_000, 50, 100)  # a command leaves little garbage, and the search is slow
    atexit.register(gc.freeze)  # Python would search once more
    from quorate.cli.run import hand_over_to_tree, load_installed, run

    status = hand_over_to_tree() or load_installed()
    signal.signal(signal.SIGINT, handler or signal.default_int_handler)
    sys.exit(status or run())
