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
    """Keep the chosen tests, in their order."""
    if chosen := request_of(config).chosen:
        places = {folder_name(test): place for place, test in enumerate(chosen)}
        names = ((item, name(item.nodeid)) for item in items for name in (plain_name, folder_name))
        own = {item: places[name] for item, name in names if name in places}
        others = [item for item in items if item not in own]
        items[:] = sorted(own, key=own.__getitem__)
        config.hook.pytest_deselected(items=others)
        config.stash[LEFT_OUT] = [one for one in config.stash.get(LEFT_OUT, []) if is_usual(one)]
