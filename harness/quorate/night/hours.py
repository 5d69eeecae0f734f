"""The end of a night: `--until` cuts it off, and `--minutes` is the time into which it fits."""

import time
from math import inf
from typing import NamedTuple

LAST_TEST_S, ENDING_S = 600, 60
"""Before `--until`: no further test begins, and one that still runs is interrupted."""


class Hours(NamedTuple):
    """When `--until` and `--minutes` end the night, in seconds since the epoch."""

    end_s: float | None = None
    fit_s: float = inf

    @property
    def left_s(self) -> float:
        """The seconds that are left of `--minutes`."""
        return self.fit_s - time.time()

    def timeout(self, last_s: float) -> tuple[list[str], bool]:
        """Return pytest's `--session-timeout` option, and whether `--minutes` has set its value.

        No test begins after that timeout. `last_s` is how long the last test is likely to take.
        """
        until_s = self.end_s - time.time() if self.end_s else inf
        until_s = max(until_s - LAST_TEST_S, until_s / 2)
        fits_s = max(self.left_s - last_s, self.left_s / 2, 1)
        seconds = min(until_s, fits_s)
        options = [] if seconds == inf else [f"--session-timeout={seconds:.0f}"]
        return options, fits_s < until_s
