"""The guard asks what would follow each fault. Pacemaker's scheduler answers, from a CIB file."""

from datetime import timedelta

import pytest
from quorate.errors import Invalid, Unsupported
from quorate.existing import faults, question
from quorate.existing.guard import Refused
from quorate.programs.safe import forecast

from suites.checks.selftest.existing.test_guard import fault_of, guard_of
from suites.checks.selftest.runbook import outputs
from suites.checks.selftest.runbook.paper import (
    Paper,
    colocation,
    location,
    pairs,
    primitive,
    promotable,
)

pytestmark = pytest.mark.programs
HANDLER = (
    '<config><common><section name="handlers"><option name="fence-peer" value="by-stonith"/>'
    "</section></common></config>"
)


@pytest.fixture
def paper(nodes, tmp_path, monkeypatch):
    """The cluster's files say that all is well. Its kernel and its scheduler know better."""
    del nodes  # its stand-in for the answer is replaced
    found = Paper(tmp_path / "paper")
    monkeypatch.setattr(question.safe, "forecast", lambda _, *step: forecast(found.ask, *step))
    monkeypatch.setattr(question, "monitors_s", lambda _: 0)
    return found


def with_two_links(paper, **drbd):
    paper.start().drbd(**drbd)
    for node in paper.nodes:
        paper.prints(node, "corosync-cfgtool", outputs.links(node, paper.nodes, count=2))


def cut(target, link):
    return faults.CutLink(target.topology.nodes["alpha"], link, ())


def test_no_fault_without_an_answer(connect, nodes, monkeypatch):
    monkeypatch.setattr("quorate.programs.safe.forecast", forecast)
    target = connect()
    with pytest.raises(Invalid, match=r"no standby of alpha, since its effect is not known: \w+"):
        guard_of(target).arm(target, fault_of("standby", target))
    assert nodes.changes == []


def test_no_standby_if_the_peer_is_too_small(connect, paper):
    sizes = {"alpha": 8, "bravo": 2}
    room = {node: pairs("utilization", node, memory=size) for node, size in sizes.items()}
    web = primitive("web", pairs("utilization", "web", memory=4))
    paper.start(web, of_nodes=room, placement_strategy="utilization")
    target = connect()
    with pytest.raises(Refused, match="web needs memory=4, and bravo has 2 left"):
        guard_of(target).arm(target, fault_of("standby", target))


def test_only_the_services_of_the_inventory_must_go_on(connect, paper):
    paper.start(primitive("web") + primitive("shop"), location("shop", "bravo"))
    target = connect()
    guard_of(target).require_survivable(fault_of("standby", target))

    paper.start(constraints=location("web", "bravo"))
    with pytest.raises(Refused, match="the constraint web-bravo keeps web from bravo"):
        guard_of(target).require_survivable(fault_of("standby", target))


def test_a_restart_on_the_way_is_measured_and_not_refused(connect, paper):
    order = '<rsc_order id="after" first="shop" then="web"/>'
    places = location("shop", "alpha", 50) + location("web", "alpha")
    paper.start(primitive("web") + primitive("shop"), places + order)
    assert paper.forecast("standby alpha").restarts == ("web",)
    target = connect()
    guard_of(target).require_survivable(fault_of("standby", target))


def test_a_move_is_left_out_if_only_a_tie_prevents_it(connect, paper):
    paper.start(primitive("web"), location("web", "alpha", "INFINITY"))
    target = connect()
    with pytest.raises(Unsupported, match=r"is left out: web would not move to bravo: .*INFINITY"):
        guard_of(target).require_survivable(fault_of("move", target))

    paper.start(constraints=location("web", "bravo"))
    with pytest.raises(Refused, match="web would not move to bravo: the constraint web-bravo"):
        guard_of(target).require_survivable(fault_of("move", target))


def test_no_fault_takes_the_node_that_breaks_a_tie(connect, paper):
    paper.start().corosync(flags="AutoTieBreaker")
    target = connect()
    with pytest.raises(Refused, match="bravo would have no quorum"):
        guard_of(target).require_survivable(fault_of("kill-corosync", target))


def test_a_promotion_score_gets_one_monitor_to_rise(connect, paper, monkeypatch):
    def start(score):
        scores = {"alpha": 1001, "bravo": score}
        of = {n: pairs("instance_attributes", n, **{"master-drbd-web": scores[n]}) for n in scores}
        tie = colocation("web", "drbd-web-clone", more='with-rsc-role="Promoted"')
        paper.start(primitive("web") + promotable("drbd-web"), tie, of_nodes=of)

    start(-1000)
    target = connect()
    fault = fault_of("standby", target)
    with pytest.raises(Refused, match="bravo has the promotion score -1000"):
        guard_of(target).require_survivable(fault)

    guard = guard_of(target)
    guard.require_harmless(fault)
    start(1000)
    monkeypatch.setattr(question, "monitors_s", lambda _: 15)
    monkeypatch.setattr(question, "EVERY", timedelta())
    guard.require_survivable(fault)


def test_the_link_of_drbd_is_the_one_that_the_kernel_uses(connect, paper):
    with_two_links(paper, link=1, fencing="")
    target = connect(allow=["cut-link", "double-fencing"])
    guard_of(target).require_survivable(cut(target, 0))
    with pytest.raises(Unsupported, match=r"split brain\. The replicas of DRBD web can diverge"):
        guard_of(target).arm(target, cut(target, 1))
    guard_of(connect(allow=["cut-link", "split-brain"])).require_survivable(cut(target, 1))


def test_no_cut_between_two_primaries(connect, paper):
    with_two_links(paper, link=1, roles=dict.fromkeys(paper.nodes, "Primary"), fencing="")
    target = connect()
    with pytest.raises(Unsupported, match="between two primaries"):
        guard_of(target).arm(target, cut(target, 1))


def test_no_cut_on_which_the_handler_of_drbd_fences(connect, paper):
    with_two_links(paper)
    paper.prints("", "drbdadm", HANDLER)
    paper.program("", "by-stonith", "stonith_admin --fence $DRBD_PEER")
    target = connect()
    with pytest.raises(Unsupported, match="bravo can be fenced by by-stonith"):
        guard_of(target).arm(target, cut(target, 0))
