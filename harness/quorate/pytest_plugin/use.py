"""Whether a run of pytest, or one of its tests, uses Quorate."""

import pytest

RECORDED = {"living_cluster", "timeline"}
"""Fixtures of a test that leaves something in the folder of its run."""


def our_fixtures(item: pytest.Item) -> set[str]:
    """Return the fixtures that a test gets from Quorate, and not from its own project."""
    info = getattr(item, "_fixtureinfo", None)
    found = info.name2fixturedefs.items() if info else ()
    return {name for name, known in found if known[-1].func.__module__.startswith("quorate.")}
