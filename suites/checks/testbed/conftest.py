"""`make testbed`: each test gets a new copy of a cluster that pcs has set up."""

import os

import pytest

from suites.checks.testbed import clusters
from suites.checks.testbed.bed import Bed


@pytest.fixture
def bed(request, tmp_path):
    """The cluster `two`, or that of an indirect parameter."""
    rack = clusters.rack_named(f"test-{os.getpid()}")
    try:
        clusters.start(rack, getattr(request, "param", "two"))
        yield Bed(rack, tmp_path)
    finally:
        rack.remove()
