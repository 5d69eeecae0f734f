"""Lists and numbers as they stand in a sentence."""

from collections.abc import Sequence


def named(names: Sequence[str], most: int = 5) -> str:
    """Return the first names, and how many others there are."""
    return ", ".join(names[:most]) + (f" and {len(names) - most} more" if names[most:] else "")


def counted(number: int, noun: str) -> str:
    """Return a number with its noun."""
    return f"{number:,} {noun}{'s' * (number != 1)}"
