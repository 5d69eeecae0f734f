"""The tests that a run could have named and did not, so that its page can count them."""

from collections.abc import Iterator, Sequence

import pytest

from quorate.paths import CHECKOUT, SUITES
from quorate.project.folder import shipped_name, shipped_suites
from quorate.pytest_plugin.parameters import for_other_clusters
from quorate.pytest_plugin.settings import settings
from quorate.pytest_plugin.use import COLLECTED, RECORDED, our_fixtures


def unnamed(named: Sequence[pytest.Item]) -> list[pytest.Item]:
    """Return the related tests that a run of the `named` ones has not collected.

    They are the other tests of the same files, and of all suites if one suite was named.
    """
    session, config = named[0].session, named[0].config
    modules = {module.nodeid: module for item in named if (module := item.getparent(pytest.Module))}
    names_single_tests = any("::" in test for test in config.args)
    whole_modules = set() if names_single_tests else set(modules)
    suites = ["smoke"] if settings(config).inventory else shipped_suites()
    files = [module.path for module in modules.values()]
    if any(shipped_name(file) and file.parent.name in suites for file in files):
        top = CHECKOUT / "suites" if config.rootpath == CHECKOUT else SUITES
        for file in sorted(file for suite in suites for file in top.glob(f"{suite}/test_*.py")):
            module = pytest.Module.from_parent(session, path=file, nodeid=shipped_name(file))
            modules.setdefault(module.nodeid, module)
    tests: list[pytest.Item] = []
    for name, module in modules.items():
        if name not in whole_modules:
            tests += _collect_silently(module)
    others = [test for test in tests if test.nodeid not in config.stash[COLLECTED]]
    unfit = for_other_clusters(config, {*others})
    return [test for test in others if test not in unfit and our_fixtures(test) & RECORDED]


def _collect_silently(collector: pytest.Collector) -> Iterator[pytest.Item]:
    """Yield the tests below `collector`, without the reports that count them as selected."""
    for node in collector.collect():
        if isinstance(node, pytest.Item):
            yield node
        else:
            yield from _collect_silently(node)
