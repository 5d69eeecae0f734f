import pytest
from quorate.build.settle import verify
from quorate.pytest_plugin.settings import settings


def pytest_collection_modifyitems(config, items):
    """Keep the tests for a lab, or those for an existing cluster."""
    other = "lab_only" if settings(config).inventory else "allowed_as"
    items[:] = [item for item in items if not item.get_closest_marker(other)]


@pytest.fixture(scope="module")
def as_installed(living_cluster, pytestconfig):
    """The cluster. A lab's is restored: an earlier test may have moved guests or fenced a node."""
    if not settings(pytestconfig).inventory:
        living_cluster.baseline.begin_test()
        verify(living_cluster)
    return living_cluster
