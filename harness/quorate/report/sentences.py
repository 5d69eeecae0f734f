"""Findings in words. Each rule has its own sentence, in `record/rules/`."""

from quorate.record.finding import Finding
from quorate.record.rules.catalogue import sentence
from quorate.record.rules.safety import not_kept as losses

__all__ = ["limit", "losses", "sentence"]


def limit(objective: Finding, *, met: bool | None) -> str:
    """Return an objective with its measured value, and whether it was met."""
    return sentence(objective) + {True: "", False: ": missed", None: ": not measured"}[met]
