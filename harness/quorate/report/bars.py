"""What the timeline of a page draws: bars in lanes, on one clock."""

from dataclasses import dataclass
from itertools import count
from typing import NamedTuple

MOST_TICKS = 5
"""As many fit on a phone."""


class Bar(NamedTuple):
    """A period in a lane."""

    from_s: float
    until_s: float
    text: str
    kind: str
    """Its class in the style sheet."""


@dataclass(frozen=True)
class Lanes:
    """What happened, in seconds since a test's first fault or an incident's beginning."""

    from_s: float
    until_s: float
    bars: dict[str, list[Bar]]
    """By the name of the lane."""

    def percent(self, at_s: float) -> float:
        """Return the position of `at_s` on the time axis, in percent of the drawing's width."""
        return round(100 * (at_s - self.from_s) / (self.until_s - self.from_s), 2)

    @property
    def ticks_s(self) -> range:
        """The round numbers of seconds at which the time axis has a tick."""
        steps = (digit * 10**power for power in count() for digit in (1, 2, 5))
        step = next(step_s for step_s in steps if step_s * MOST_TICKS >= self.until_s - self.from_s)
        return range(0, int(self.until_s) + 1, step)
