"""The fixture `outcome`, on a cluster that does what must follow, and on ones that do not."""

from contextlib import contextmanager

import pytest
import quorate as q
from quorate.errors import ClusterError
from quorate.judge import limits
from quorate.record.events import FencingAllowed, LossObjective, OutageObjective, PhaseObjective
from quorate.record.timeline import Timeline

from suites.checks.selftest.views import changed, healthy, seen, shot, silent, started

pytestmark = pytest.mark.usefixtures("clock")


class Scripted(q.Cluster):
    """Each fault brings the next snapshot."""

    def __init__(self, lab, *snapshots):
        super().__init__(lab, Timeline())
        self.snapshots, self.answered = [healthy(lab.plan), *snapshots], []
        patience = self.timings.patience
        clients = {g.name: q.GuestClient(g, self.timeline, patience=patience) for g in self.guests}
        self.outcome = q.Outcome(self, clients, self.inject, limits.load())

    def status(self):
        return self.snapshots[0]

    def wait_until_answered(self, client):
        self.answered.append(client.guest.name)

    @contextmanager
    def inject(self, _):
        self.snapshots.pop(0)
        yield


def failed_over(plan, *fenced):
    status = changed(silent(healthy(plan), "alpha"), "bravo", guests=("web", "shop"))
    resources = started("web", "bravo"), started("shop", "bravo")
    return seen(status, resources=resources, fencings=tuple(map(shot, fenced)))


def test_each_guest_gets_the_limits_of_its_part(lab, plan):
    cluster = Scripted(lab, failed_over(plan, "alpha"))
    cluster.outcome.verify(q.PowerOff(plan.nodes["alpha"]))
    required = {event.guest: event.name for event in cluster.timeline.of(LossObjective)}
    assert required == {"web": "power_cut.hit", "shop": "power_cut.bystander"}
    assert cluster.answered == ["web"]


@pytest.mark.parametrize(
    ("fault", "node", "fenced", "missing"),
    [
        (q.PowerOff, "alpha", [], "alpha is fenced"),
        (q.PowerOff, "bravo", ["bravo"], "alpha has a process of shop"),
        (q.Standby, "alpha", ["alpha"], "nobody is fenced"),
        (q.PowerOff, "arbiter", ["arbiter", "alpha"], "nobody is fenced but arbiter"),
    ],
)
def test_a_wrong_reaction_fails(lab, plan, fault, node, fenced, missing):
    with pytest.raises(ClusterError, match=missing):
        Scripted(lab, failed_over(plan, *fenced)).outcome.verify(fault(plan.nodes[node]))


def test_a_failover_without_quorum_fails(lab, plan):
    first = seen(healthy(plan), fencings=(shot("arbiter"),))
    cluster = Scripted(lab, first, failed_over(plan, "arbiter"))
    with (
        cluster.outcome.reached(q.PowerOff(plan.arbitrator)),
        pytest.raises(ClusterError, match="web is stopped on bravo"),
    ):
        cluster.outcome.verify(q.PowerOff(plan.nodes["alpha"]))
    assert [event.node for event in cluster.timeline.of(FencingAllowed)] == ["alpha"]


def test_limits_from_now_are_those_of_outages_and_losses(lab, plan):
    cluster = Scripted(lab, failed_over(plan, "alpha"))
    cluster.outcome.verify(q.PowerOff(plan.nodes["alpha"]), from_now=True)
    assert {event.from_now for event in cluster.timeline.of(OutageObjective)} == {True}
    assert cluster.timeline.knows(LossObjective)
    assert not cluster.timeline.knows(PhaseObjective)
