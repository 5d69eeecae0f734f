"""Clusters that are not like the lab's: DRBD 9, groups, one link, files of their own."""

from datetime import timedelta

import pytest
from quorate.cluster.node_state import NodeState
from quorate.errors import InputError
from quorate.existing import faults
from quorate.existing.observers import without_local_state
from quorate.existing.scenarios import fault_aimed_at
from quorate.judge.verdict import judge
from quorate.plan.settings import Timings
from quorate.record.rules.catalogue import sentence
from quorate.waiting import Timeout

from suites.checks.selftest.existing.test_guard import fault_of, guard_of, rewrite
from suites.checks.selftest.judge.test_topologies import of_plan

pytestmark = pytest.mark.programs


def test_drbd_9_is_awaited_after_a_fault_and_observed(connect, nodes, monkeypatch):
    nodes.edit("drbd-version", "8.4.11", "9.2.12")
    target = connect()
    guard_of(target).wait_until_healed()
    nodes.edit("drbdsetup", "peer-disk:UpToDate", "peer-disk:Inconsistent")
    monkeypatch.setattr(Timings, "rejoin_patience", timedelta())
    with pytest.raises(Timeout, match="peer-disk:Inconsistent"):
        guard_of(target).wait_until_healed()

    assert (target.topology.storage, target.topology.unseen_storage) == ("drbd", "")


def test_a_storage_that_was_not_observed_is_not_tested():
    whole, storage = of_plan().topology, {"storage": "none", "unseen_storage": "DRBD 9"}
    judged = judge(
        of_plan(topology=whole.model_copy(update=storage), unoffered=("icmp_probe", "consoles"))
    )
    assert judged.invariants["I2"] == "not tested"
    assert {judged.invariants[one] for one in ("I3", "I7", "I9", "I10")} == {"held in part"}
    assert "DRBD 9" in str([*map(sentence, judged.untested)])
    assert judged.echoes == judged.connections == {}


def test_a_group_moves_as_a_whole_and_a_clone_is_refused(connect, nodes, allowing):
    probe = allowing["services"]["web"]
    group = r'<group id="g.web">\g<0></group>'
    rewrite(nodes, "collected", r'<primitive id="web".*?</primitive>', group)
    target = connect(services={"g.web": probe})
    commands = fault_aimed_at("move", target, target.topology.guests["g_web"]).commands(target)
    assert commands.inject == "crm_resource --resource g.web --move --node bravo"
    assert commands.revert == "crm_resource --resource g.web --clear"
    with pytest.raises(InputError, match="a clone does not fail over"):
        connect(services={"drbd-web": probe})


def test_volumes_are_those_in_use_with_the_kernels_minor_numbers(connect, nodes):
    stop = '<meta_attributes><nvpair name="target-role" value="Stopped"/></meta_attributes>'
    rewrite(nodes, "collected", r'<primitive id="drbd-web".*?>', rf"\g<0>{stop}")
    nodes.edit("drbdsetup", "minor:2", "minor:1000")
    assert {name: one.minor for name, one in connect().topology.volumes.items()} == {"shop": 1000}


def test_only_the_cut_of_the_only_link_may_fence(connect, nodes):
    target = connect()
    assert fault_of("cut-link", target).may_be_fenced == ()
    rewrite(nodes, "corosync-cfgtool", "LINK ID 1.*", "")
    target.refresh()
    assert fault_of("cut-link", target).may_be_fenced == (target.topology.nodes["alpha"],)


def test_a_nodes_own_files_and_rules_are_no_findings():
    files = ("/etc/drbd.d/r0.res", "/etc/drbd.d/r0.res.bak", "/etc/libvirt/libvirtd.conf")
    ours = (f"nft: table {faults.TABLE} {{", "fail-count-web on alpha: 1", "file /core")
    others = ('nft: iifname "vnet3" accept', "dm vg-pool: thin-pool", "tc: htb 1: dev vnet3")
    found = without_local_state(NodeState({}, dict.fromkeys(files, ""), ours + others))
    assert ([*found.files], found.traces) == ([files[0]], ours)
