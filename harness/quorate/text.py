"""Lists and numbers as they stand in a sentence."""

from collections.abc import Sequence


def named(names: Sequence[str], most: int = 5) -> str:
    """Return the first `most` of `names`, and count the others: "alpha, bravo and 2 more"."""
    listed = ", ".join(names[:most])
    return f"{listed} and {len(names) - most} more" if len(names) > most else listed


def counted(number: int, noun: str) -> str:
    """Return `number` with its `noun`: "1 test", "1,200 tests"."""
    return f"{number:,} {noun}" if number == 1 else f"{number:,} {noun}s"
