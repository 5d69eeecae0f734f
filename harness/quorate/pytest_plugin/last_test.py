"""The lab stays up if the last test of a run runs again: it is invalid, or has failed.

pytest decides before a test whether another one follows, and ends all fixtures after the last one.
"""

from collections.abc import Sequence

import pytest

from quorate.pytest_plugin.stash import RUN, RUNS_AGAIN


def pytest_runtest_protocol(item: pytest.Item, nextitem: pytest.Item | None) -> bool | None:
    """Run the last test as pytest does, but decide after its body whether another one follows."""
    if nextitem is not None or RUN not in item.config.stash:
        return None
    runner = item.config.pluginmanager.get_plugin("runner")
    assert runner, "pytest always has it"
    return bool(runner.pytest_runtest_protocol(item, _PossibleRerun(item)))


class _PossibleRerun:
    """Stands in for the test after the last one: the same test again, or nothing."""

    def __init__(self, item: pytest.Item) -> None:
        self._item = item

    def listchain(self) -> Sequence[object]:
        """Return the nodes whose fixtures go on. pytest calls this when it ends a test's fixtures.

        A fixture that failed must be made anew, so none goes on after a failed setup.
        """
        again = self._item.stash.get(RUNS_AGAIN, None) in ("call", "failed")
        return self._item.listchain()[:-1] if again else []
