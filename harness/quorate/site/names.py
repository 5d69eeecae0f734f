"""Names as people write them, also with a typo."""

from collections.abc import Iterable
from difflib import get_close_matches

from quorate.survival.names import QUOTES, node_named, quotable

__all__ = ["QUOTES", "nearest", "node_named", "quotable"]


def nearest(name: str, known: Iterable[str]) -> str:
    """Return the one of `known` of which `name` may be a misspelling, or ""."""
    close = get_close_matches(name[:80], [*known], cutoff=0.7)
    swapped = [candidate for candidate in close if sorted(candidate) == sorted(name)]
    return next(iter(swapped or close), "")
