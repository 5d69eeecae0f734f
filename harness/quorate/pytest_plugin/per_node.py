"""One fault serves all guests of a node.

A test with the mark `per_node` judges every guest. So it runs for one guest of each node, and the
tests for that node's other guests get its result.
"""

from collections.abc import Generator
from typing import NamedTuple

import pytest

from quorate.cluster.cluster import Cluster
from quorate.pytest_plugin.parameters import guest_of
from quorate.pytest_plugin.stash import RUN, TRIAL, about, folder_of, is_lab_failure
from quorate.runs import test_file

Key = tuple[str, str]
"""A test's function with its other parameters, and a guest."""


class Served(NamedTuple):
    """The test in which a guest was judged."""

    name: str
    has_failed: bool
    tolerance: str


RESULTS = pytest.StashKey[dict[Key, Served]]()
SERVED = pytest.StashKey[Served]()
NEIGHBOURS = pytest.StashKey[list[str]]()
"""The other guests that ran on the node of a test's guest."""


def _result_key(item: pytest.Item, guest: str) -> Key:
    """Return the key under which the result of `item` is kept for `guest`."""
    params = getattr(getattr(item, "callspec", None), "params", {})
    others = {name: value for name, value in params.items() if name != "guest"}
    return f"{item.nodeid.partition('[')[0]} {others!r}", guest


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> Generator[None]:
    """Set up no fixture for `item` if a test for another guest of its node has judged it."""
    guest, results = guest_of(item), item.config.stash.get(RESULTS, {})
    if guest and isinstance(item, pytest.Function) and _result_key(item, guest.name) in results:
        item.stash[SERVED] = served = results[_result_key(item, guest.name)]
        item.user_properties.append(("judged_in", served.name))
        item.fixturenames = []
        if RUN in item.config.stash:
            test_file.write(folder_of(item), about(item))
    yield


@pytest.hookimpl(tryfirst=True)
def pytest_pyfunc_call(pyfuncitem: pytest.Function) -> bool | None:
    """Give a test the result of the test that has judged its guest, or else note its neighbours."""
    if served := pyfuncitem.stash.get(SERVED, None):
        if served.has_failed:
            pytest.fail(f"the same fault failed in {served.name}", pytrace=False)
        if served.tolerance:
            pytest.xfail(served.tolerance)
        return True
    guest, cluster = guest_of(pyfuncitem), pyfuncitem.funcargs.get("cluster")
    if guest and pyfuncitem.get_closest_marker("per_node") and isinstance(cluster, Cluster):
        hosts, others = cluster.last_seen.running, cluster.topology.guests.keys() - {guest.name}
        pyfuncitem.stash[NEIGHBOURS] = [
            other for other in others if hosts(other) == hosts(guest.name)
        ]
    return None


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Keep the result of `item` for the other guests of its node, unless the test is invalid."""
    report = yield
    tolerance = getattr(report, "wasxfail", "")
    if call.when == "call" and TRIAL in item.stash and (tolerance or not report.skipped):
        results = item.config.stash.setdefault(RESULTS, {})
        if not is_lab_failure(report):
            for guest in item.stash.get(NEIGHBOURS, []):
                results[_result_key(item, guest)] = Served(item.name, report.failed, tolerance)
    return report
