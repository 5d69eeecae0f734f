"""On a cluster without agents or journals, the snapshots tell what happened, where and when."""

from dataclasses import replace

import pytest
from quorate.judge.doubts.evidence import state_unasked
from quorate.judge.invariants.by_snapshots import (
    guest_on_secondary,
    guest_twice,
    member_lost,
    two_primaries,
    unfenced_takeover,
)
from quorate.judge.invariants.partitions import one_quorum
from quorate.plan.load import load
from quorate.record.events import NodeSurvey
from quorate.record.status import Fencing, Member, NodeStatus, Pacemaker, Replica, Resource

from suites.checks.selftest.node_events import fenced, line, members, power, view
from suites.checks.selftest.records import NODES, cut, fault, record
from suites.checks.selftest.sentences import sentences

LIVE = load(profiles=["live-migration"]).topology
ONLINE = Member(online=True, unclean=False, pending=False, standby=False, maintenance=False)
BLIND = ("node_agent", "journals")


def surveys(node, *moments, runs=True, role="Primary"):
    status = NodeStatus("1", {"web": Replica(role=role)}, ("web",) * runs)
    return [NodeSurvey(at_s=at_s, node=node, status=status) for at_s in moments]


def idle(node, *moments):
    return surveys(node, *moments, runs=False, role="Secondary")


def status(at_s, *offline, dc="arbiter", **more):
    members = {node: replace(ONLINE, online=node not in offline) for node in NODES}
    return view(at_s, Pacemaker(dc=dc, members=members, **more))


def found(check, *events, unoffered=BLIND, **opened):
    return sentences(check(record(*events, unoffered=unoffered, **opened)))


TWICE = [*surveys("bravo", 0, 4, 8, 12, 16, 20), *surveys("alpha", 5, 9, 13), *idle("alpha", 17)]


@pytest.mark.parametrize(("check", "did"), [(guest_twice, "ran"), (two_primaries, "was primary")])
def test_two_copies_are_reported_from_the_first_snapshot_of_both_to_the_last(check, did):
    assert found(check, TWICE) == [f"web {did} on alpha and bravo at 5.0 s, for 8.0 s"]


@pytest.mark.parametrize("check", [guest_twice, two_primaries])
def test_a_single_snapshot_of_both_may_be_a_handover(check):
    old = [*surveys("alpha", 0, 4, 8), *idle("alpha", 12)]
    assert found(check, old, idle("bravo", 3), surveys("bravo", 7, 11, 15)) == []
    assert found(check, surveys("alpha", 0, 4, 8, 12), surveys("bravo", 5), idle("bravo", 9)) == []


def test_where_agents_look_it_is_they_who_count_the_copies():
    assert found(guest_twice, TWICE, unoffered=()) == []


@pytest.mark.parametrize(
    ("topology", "pending", "count"),
    [(LIVE, "Migrating", 0), (LIVE, "", 1), (None, "Migrating", 1)],
)
def test_only_a_live_migration_may_have_two_processes(topology, pending, count):
    web = Resource("web", "Started", ("bravo",), failed=False, managed=True, pending=pending)
    shop = replace(web, name="shop", pending="Starting")
    views = [status(1, resources=(replace(web, pending="Starting"),))]
    views += [status(10, resources=(web, shop))]
    assert len(found(guest_twice, TWICE, views, topology=topology)) == count


def test_a_live_migration_may_end_before_pacemaker_is_asked():
    assert found(guest_twice, TWICE, topology=LIVE) == []


def test_a_vm_on_a_secondary_needs_two_snapshots_in_a_row():
    assert found(guest_on_secondary, surveys("alpha", 0, 4)) == []
    once = [*surveys("alpha", 0), *surveys("alpha", 4, role="Secondary")]
    assert found(guest_on_secondary, once) == []
    [one] = guest_on_secondary(record(once, surveys("alpha", 8, role="Secondary")))
    assert (one.subject, one.from_s, one.facts) == ("web", 4, {"node": "alpha"})


TAKEOVER = [*surveys("alpha", 0, 4, 8), power(10, "alpha"), *idle("bravo", 0, 16)]
TAKEOVER += [*surveys("bravo", 20, 24), status(1)]


def test_a_takeover_without_a_fencing_names_both_nodes_and_the_start():
    assert found(unfenced_takeover, TAKEOVER, cut(9.9, "alpha"), status(30, "alpha")) == [
        "web was started on bravo at 20.0 s, the fencing of alpha was never confirmed"
    ]


@pytest.mark.parametrize(
    ("target", "result", "count"),
    [("alpha", "success", 0), ("alpha", "failed", 1), ("arbiter", "success", 1)],
)
def test_only_a_successful_fencing_of_the_lost_node_allows_a_takeover(target, result, count):
    history = status(30, fencings=(Fencing(target, "reboot", result, "2026-01-01 00:00:00Z"),))
    assert len(found(unfenced_takeover, TAKEOVER, cut(9.9, "alpha"), history)) == count


@pytest.mark.parametrize(("target", "count"), [("alpha", 0), ("arbiter", 1)])
def test_a_journal_may_confirm_the_fencing_that_the_history_lacks(target, count):
    events = [*TAKEOVER, cut(9.9, "alpha"), fenced(15, target), status(30)]
    assert len(found(unfenced_takeover, events, unoffered=("node_agent",))) == count


def test_a_history_that_was_read_too_early_blames_nobody():
    assert found(unfenced_takeover, TAKEOVER, cut(9.9, "alpha"), status(22)) == []


def test_a_move_needs_no_fencing_unless_the_host_lost_its_power_under_the_vm():
    assert found(unfenced_takeover, TAKEOVER, cut(9.9, "arbiter"), status(30)) == []
    assert found(unfenced_takeover, TAKEOVER, cut(26, "alpha"), status(30)) == []
    assert found(unfenced_takeover, TAKEOVER, fault(9.9, "alpha"), status(30)) == []


LEFT = [status(1), status(10, "bravo"), status(14, "bravo"), status(18)]


def test_a_lost_member_is_reported_once_with_the_first_view_that_lacks_it():
    [one] = member_lost(record(LEFT, unoffered=BLIND))
    assert (one.rule, one.subject, one.from_s) == ("I13.left", "bravo", 10)


def test_a_member_may_leave_for_its_own_fault_or_without_power():
    assert found(member_lost, LEFT, cut(5, "bravo")) == []
    assert found(member_lost, LEFT, power(5, "bravo")) == []
    assert len(found(member_lost, LEFT, cut(5, "alpha"))) == 1


def test_with_journals_a_new_dc_or_an_orderly_restart_explains_an_offline_member():
    def restart(node):
        return line(8, node, "pacemakerd", "notice: Shutting down Pacemaker")

    assert found(member_lost, LEFT, status(20, dc="alpha"), unoffered=()) == []
    assert found(member_lost, LEFT, cut(5, "arbiter"), unoffered=()) == []
    assert found(member_lost, LEFT, restart("bravo"), unoffered=()) == []
    assert len(found(member_lost, LEFT, restart("alpha"), unoffered=())) == 1


def test_each_lost_member_is_reported():
    both = record(status(1), status(10, "alpha", "bravo"), unoffered=BLIND)
    assert [one.subject for one in member_lost(both)] == ["alpha", "bravo"]


def test_a_fault_after_which_no_node_was_asked_is_a_doubt():
    assert found(state_unasked, cut(5, "alpha"), status(10)) == [
        "not observed: the state after the fault of any node"
    ]
    assert found(state_unasked, cut(5, "alpha"), status(10), idle("bravo", 10)) == []


@pytest.mark.parametrize(("frozen", "is_found"), [("alpha", False), ("arbiter", True)])
def test_a_frozen_node_is_no_second_partition_with_quorum(frozen, is_found):
    before = members(1, "alpha", "1 2 3"), members(2, "alpha", "1 3")
    events = before, power(5, frozen, "suspended"), members(10, "bravo", "2"), status(30)
    assert bool(found(one_quorum, *events, unoffered=())) is is_found


def test_two_partitions_are_of_the_whole_cluster_and_rest_on_journals_and_clocks():
    before = members(1, "alpha", "1 2 3"), members(2, "alpha", "1 3")
    events = before, members(10, "bravo", "2"), status(30)
    [both] = one_quorum(record(*events))
    assert both.subject == ""
    assert {"journals alpha", "clock alpha", "clock bravo"} <= {*both.witnesses[0]}
