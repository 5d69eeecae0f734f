"""A test with the mark `includes` asks of the cluster all that the included test asks."""

import subprocess
import sys

from quorate.paths import CHECKOUT

COMPARE = """
import inspect, sys
from unittest.mock import Mock
import pytest
from quorate.pytest_plugin.includes import included_tests
from quorate.pytest_plugin.settings import plan_of

def calls_of(item):
    world = Mock()
    world.cluster.host_of = lambda guest: plan_of(item.config).nodes[guest.prefers]
    names = inspect.signature(item.function).parameters
    item.function(**{name: item.callspec.params.get(name, getattr(world, name)) for name in names})
    return world.mock_calls

class Compare:
    def pytest_collection_finish(self, session):
        items = {item.nodeid: item for item in session.items}
        for including, ids in included_tests(session.items).items():
            for included in ids:
                calls = calls_of(items[including])
                assert calls and calls == calls_of(items[included]), (including, included)
                print("includes:", items[including].name, "=", items[included].name)

sys.exit(pytest.main(["--collect-only", "-qq", "--assert=plain", *sys.argv[1:]], [Compare()]))
"""


def test_each_return_injects_the_fault_of_its_included_test_with_the_same_limits():
    suites = ["suites/rejoin", "suites/failover", "suites/storage"]
    command = [sys.executable, "-c", COMPARE, *suites]
    printed = subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=True)
    pairs = [line for line in printed.stdout.splitlines() if line.startswith("includes:")]
    returns = "includes: test_node_returns_after_a"
    assert pairs == [
        f"{returns}[web-power cut] = test_guest_moves_when_its_node_loses_power[web]",
        f"{returns}[web-crash] = test_guest_moves_when_the_kernel_of_its_node_crashes[web-panic]",
        (
            f"{returns}[web-freeze] = "
            "test_guest_moves_when_its_node_freezes_for_longer_than_the_token[web]"
        ),
        f"{returns}[web-shutdown] = test_guest_moves_first_when_its_node_is_shut_down[web]",
        f"{returns}[web-failed disk] = test_guest_moves_when_the_disk_of_its_primary_fails[web]",
    ]
