import pytest
from quorate.build.settle import verify
from quorate.pytest_plugin.settings import settings
from quorate.target.inventory import load_inventory


def pytest_collection_modifyitems(config, items):
    """Keep the tests for a lab, or those for an existing cluster."""
    options = settings(config)
    if not options.inventory:
        others = ["allowed_as"]
    elif not load_inventory(options.inventory).is_of(options.read_plan()):
        others = ["lab_only", "as_planned"]
    else:  # an inventory of 0.2.0
        others = ["lab_only"]
    items[:] = [item for item in items if not any(map(item.get_closest_marker, others))]


@pytest.fixture(scope="module")
def as_installed(living_cluster, pytestconfig):
    """The cluster. A lab's is restored: an earlier test may have moved guests or fenced a node."""
    if not settings(pytestconfig).inventory:
        living_cluster.baseline.begin_test()
        verify(living_cluster)
    return living_cluster
