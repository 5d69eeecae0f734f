"""Names that are nearly those that a program knows."""

from collections.abc import Iterable
from difflib import get_close_matches


def nearly(word: str, known: Iterable[str]) -> str:
    """Return the one of `known` that is nearly the same as `word`, or ""."""
    close = get_close_matches(word[:80].lower(), list(known), n=1, cutoff=0.85)
    return close[0] if close else ""


def question(meant: str) -> str:
    """Return "; did you mean MEANT?" for the end of a message, or "" if `meant` is empty."""
    return f"; did you mean {meant}?" if meant else ""
