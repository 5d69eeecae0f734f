"""A node that has returned is safe only when a VM can fail over to it."""

import pytest
from quorate.programs.safe.attributes import unset_attributes
from quorate.programs.safe.health import health
from quorate.programs.safe.members import Members

from suites.checks.selftest.runbook.paper import DRBD, pairs, primitive, promotable

pytestmark = pytest.mark.programs
NO_SCORE = "drbd has no promotion score on bravo yet"


def attribute_on(name, *nodes):
    return {node: pairs("instance_attributes", node, **{f"{name}_": 1000}) for node in nodes}


def unset(paper):
    return [*unset_attributes(Members(paper.ask))]


def test_the_cluster_is_busy_until_the_secondary_has_its_promotion_score(two):
    two.start(DRBD, of_nodes=attribute_on("master-drbd", "alpha")).drbd()
    assert [*health(Members(two.ask), is_last=True)] == [f"Pacemaker is busy: {NO_SCORE}"]
    two.start(DRBD, of_nodes=attribute_on("master-drbd", "alpha", "bravo"))
    assert [*health(Members(two.ask), is_last=True)] == []


def test_a_resync_is_named_instead_of_the_score(two):
    two.start(DRBD, of_nodes=attribute_on("master-drbd", "alpha")).drbd()
    two.change("bravo", "states", " disk:UpToDate", " disk:Inconsistent")
    assert [*health(Members(two.ask), is_last=True)] == ["bravo: DRBD web has disk:Inconsistent"]


def test_a_tiebreaker_needs_no_score(three):
    on_all = DRBD.replace('name="clone-max" value="2"', 'name="clone-max" value="3"')
    assert unset(three.start(on_all, of_nodes=attribute_on("master-drbd", "alpha", "bravo"))) == []
    assert unset(three.start(on_all, of_nodes=attribute_on("master-drbd", "alpha"))) == [
        "drbd has no promotion score on bravo or charlie yet"
    ]


@pytest.mark.parametrize(("removes", "reasons"), [("true", []), ("False", [NO_SCORE])])
def test_the_agent_may_be_told_to_remove_the_score(two, removes, reasons):
    option = pairs("instance_attributes", "drbd", remove_master_score_if_peer_primary_=removes)
    two.start(promotable("drbd", option), of_nodes=attribute_on("master-drbd", "alpha"))
    assert unset(two) == reasons


@pytest.mark.parametrize(("name", "given"), [("pingd", {}), ("gateway", {"name": "gateway"})])
def test_each_node_that_pings_needs_its_attribute(two, name, given):
    ping = primitive("ping", pairs("instance_attributes", "ping", **given), "ocf:pacemaker:ping")
    clone = f'<clone id="ping-clone">{ping}</clone>'
    assert unset(two.start(clone, of_nodes=attribute_on(name, "alpha", "bravo"))) == []
    assert unset(two.start(clone, of_nodes=attribute_on(name, "alpha"))) == [
        f"ping has not set {name} on bravo yet"
    ]
