"""How long crmsh's `crash_test` takes on the lab. `crash_test.py` puts our tests beside it."""

import time
from datetime import timedelta

import pytest
from quorate.build.settle import verify, verify_serving
from quorate.cluster.cluster import Cluster
from quorate.cluster.conditions import settled
from quorate.record.timeline import Timeline
from quorate.runs.run_folder import milestones

from suites.checks.bench.crash_test import PAIRS
from suites.checks.peers.tools import crash_test

RETURN = timedelta(minutes=10)


@pytest.mark.parametrize("option", PAIRS)
def test_crash_test(restored, option):
    """Time from a healthy cluster to the tool's verdict, and until the cluster is healthy again."""
    verify(restored)
    began_s = time.monotonic()
    errors = crash_test(restored, restored.plan.nodes["alpha"], option)
    milestones.measure(f"{option} verdict", time.monotonic() - began_s)
    Cluster(restored, Timeline()).wait_until(settled(restored.plan), within=RETURN)
    verify_serving(restored, RETURN)
    milestones.measure(f"{option} next", time.monotonic() - began_s)
    assert not errors, errors[0]
