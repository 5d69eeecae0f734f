"""Fixtures of the migrations. Tests name them before `probe`, so no client sees a preparation."""

import pytest
from quorate import PowerOff, fenced, runs_on, settled
from quorate.record.events import OutageObjective
from quorate.suites.migration.steps import Migration


class FromNow:
    """An objective whose limits for outages hold from now until the next stage of the test."""

    def __init__(self, objective):
        self._objective = objective

    def events_for(self, guest):
        for event in self._objective.events_for(guest):
            staged = isinstance(event, OutageObjective)
            yield event.model_copy(update={"from_now": True}) if staged else event


@pytest.fixture
def migration(cluster, guest):
    """Runs the steps of docs/migration.md for the guest."""
    cluster.needs("drbd")
    if not cluster.target.baseline.restores:
        pytest.skip("this test erases a guest's disk, so it needs a lab with a checkpoint")
    migration = Migration(cluster, guest)
    migration.prepare()
    return migration


@pytest.fixture
def source(migration, request):
    """The guest's disk on the old host. The parameter is a class of sources.py."""
    source = request.param(migration)
    source.prepare()
    return source


@pytest.fixture
def stage(trial, probe, bystander):
    """Begins a part of the test with limits of its own, once the guest serves."""

    def begin(limits):
        trial.wait_until_served()
        probe.require(FromNow(limits.hit))
        bystander.require(FromNow(limits.bystander))

    return begin


@pytest.fixture
def fail_over(migration, cluster, guest, probe, stage, inject):
    """Cuts the power of the guest's new node, and waits until the other one serves it."""

    def cut(limits):
        cluster.wait_until(settled(cluster.target.plan))
        stage(limits)
        with inject(PowerOff(migration.node)):
            cluster.wait_until(fenced(migration.node) & runs_on(guest, migration.old_host))
            probe.wait_until_answered()

    return cut
