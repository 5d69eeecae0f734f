"""The tests that a run could have named and did not, so that its page can count them."""

from collections.abc import Iterator, Sequence

import pytest

from quorate.paths import CHECKOUT, SUITES
from quorate.project.folder import shipped_name, shipped_suites
from quorate.pytest_plugin.parameters import for_other_clusters
from quorate.pytest_plugin.settings import settings
from quorate.pytest_plugin.use import COLLECTED, RECORDED, our_fixtures


def unnamed(named: Sequence[pytest.Item]) -> list[pytest.Item]:
    """Return the other tests of the same files, and of all suites if one of them was named."""
    session, config = named[0].session, named[0].config
    modules = {module.nodeid: module for item in named if (module := item.getparent(pytest.Module))}
    whole = set() if any("::" in test for test in config.args) else {*modules}
    suites = ["smoke"] if settings(config).inventory else shipped_suites()
    if any(shipped_name(m.path) and m.path.parent.name in suites for m in modules.values()):
        top = CHECKOUT / "suites" if config.rootpath == CHECKOUT else SUITES
        for file in sorted(file for suite in suites for file in top.glob(f"{suite}/test_*.py")):
            module = pytest.Module.from_parent(session, path=file, nodeid=shipped_name(file))
            modules.setdefault(module.nodeid, module)
    tests = (test for name in modules if name not in whole for test in _tests(modules[name]))
    others = [test for test in tests if test.nodeid not in config.stash[COLLECTED]]
    unfit = for_other_clusters(config, {*others})
    return [test for test in others if test not in unfit and our_fixtures(test) & RECORDED]


def _tests(collector: pytest.Collector) -> Iterator[pytest.Item]:
    """Collect without pytest's reports, which would count the tests as selected."""
    for node in collector.collect():
        yield from [node] if isinstance(node, pytest.Item) else _tests(node)
