"""Three data nodes: the plan, its conditions, and what Pacemaker's scheduler does with it."""

import pytest
import quorate as q
from quorate.errors import InputError
from quorate.faults.consequences import consequences
from quorate.plan.load import load
from quorate.site.forecast import simulation

from suites.checks.selftest.site.test_plan_as_files import site_of
from suites.checks.selftest.views import changed, healthy


def test_it_is_settled_when_each_volume_is_on_its_two_nodes():
    plan = load(profiles=["three-hosts"])
    assert q.settled(plan).holds(healthy(plan))
    assert q.settled(plan).lacking(changed(healthy(plan), "charlie", replicas={}))[:2] == [
        "the replicas of shop are up to date",
        "the replicas of wiki are up to date",
    ]


@pytest.mark.parametrize("more", [[], ["shared-disk"]], ids=["drbd", "shared disk"])
def test_the_scheduler_agrees_with_what_must_follow_a_power_cut(lab, tmp_path, more):
    lab.plan = load(profiles=["three-hosts", *more])
    site, hosts = site_of(lab, tmp_path / "site"), {g.name: g.prefers for g in lab.plan.vms}
    now = simulation.present(site)
    assert {guest: now.running[guest][0] for guest in hosts} == hosts
    for node in lab.topology.data_nodes:
        after = simulation.state_after_event(site, now, lost=[node.name], standby=[], quorum=True)
        for guest, fate in consequences(lab.topology, hosts, q.PowerOff(node)).guests.items():
            assert after.running[guest][0] in fate.nodes


@pytest.mark.parametrize(
    ("setting", "words"),
    [
        ("volumes.web.nodes=[alpha, bravo, charlie]", "DRBD has two replicas"),
        ("volumes.web.nodes=[alpha, delta]", "two or more of alpha, bravo, charlie"),
        ("volumes.web.nodes=[alpha, alpha]", "each once"),
        (
            "guests.web.nodes=[alpha, charlie]",
            "guests.web.nodes: write two or more of alpha, bravo,",
        ),
        ("corosync.two_node=true", "three data nodes have a majority"),
        ("packages={data: {}, arbitrator: {}}", "packages: empty"),
    ],
)
def test_a_mistake_is_refused(setting, words):
    with pytest.raises(InputError, match=words):
        load(profiles=["three-hosts"], settings=[setting])
