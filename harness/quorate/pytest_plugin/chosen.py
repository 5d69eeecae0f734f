"""A run of the tests that `quorate gate` has chosen. It loads this plugin.

Any test can be chosen for any guest, also one with the mark `one_guest`.
"""

import pytest

from quorate.pytest_plugin.parameters import is_usual
from quorate.pytest_plugin.plugin import LEFT_OUT
from quorate.pytest_plugin.request import request_of
from quorate.runs.repeats import plain_name
from quorate.runs.test_file import folder_name


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Keep only the `items` that the gate has chosen, in the gate's order."""
    chosen = request_of(config).chosen
    if not chosen:
        return
    position_by_name = {folder_name(test): position for position, test in enumerate(chosen)}
    positions = {}
    for item in items:
        for name in (plain_name(item.nodeid), folder_name(item.nodeid)):
            if name in position_by_name:
                positions[item] = position_by_name[name]
    others = [item for item in items if item not in positions]
    items[:] = sorted(positions, key=lambda item: positions[item])
    config.hook.pytest_deselected(items=others)
    config.stash[LEFT_OUT] = [item for item in config.stash.get(LEFT_OUT, []) if is_usual(item)]
