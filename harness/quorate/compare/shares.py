"""Whether a promise breaks in more runs after a change than chance explains."""

from math import comb
from typing import NamedTuple

SURE, SUSPECT = 0.05, 0.2
"""Chances. 1 of 10 against 10 of 10 is sure, and 1 of 3 against 3 of 3 is suspect."""


class Share(NamedTuple):
    """In how many of a side's runs a promise is broken."""

    broken: int
    runs: int

    def __str__(self) -> str:
        return f"{self.broken} of {self.runs}"


def chance_of_growth(before: Share, after: Share) -> float:
    """Return how likely so many of the broken runs lie `after` a change that has no effect.

    That is Fisher's exact test, one-sided. For 1 of 4 and then 4 of 4, it gives 0.07.
    """
    broken, runs = before.broken + after.broken, before.runs + after.runs
    ways = sum(
        comb(broken, count) * comb(runs - broken, after.runs - count)
        for count in range(after.broken, after.runs + 1)
    )
    return ways / comb(runs, after.runs)
