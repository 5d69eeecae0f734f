"""Fixtures for a lab that is down and has a checkpoint."""

import pytest
from quorate.build import living as module, settle
from quorate.host import speed

from suites.checks.selftest.restored.recording_lab import RecordingLab


@pytest.fixture
def living_cluster(plan, state, shell, hypervisor):
    speed.remember_slowness(state, 0.8)
    return RecordingLab(plan, state, shell, hypervisor)


@pytest.fixture
def verified(living_cluster, monkeypatch):
    """Set whether the verification of the cluster succeeds, or the error that it raises."""

    def set_health(error):
        def verify(_, *, within=None):
            living_cluster.done.append("verify" if within is None else f"verify {within}")
            if error:
                raise error

        def verify_serving(_, __):
            living_cluster.done.append("serving")
            if error:
                raise error

        monkeypatch.setattr(module, "verify", verify)
        monkeypatch.setattr(settle, "verify", verify)
        monkeypatch.setattr(module, "verify_serving", verify_serving)

    return set_health
