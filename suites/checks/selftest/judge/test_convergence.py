"""I7: whatever is not as it was at the beginning turns a record red, once all should be well."""

from dataclasses import replace

import pytest
from quorate.judge.invariants.convergence import (
    configuration_restored,
    links_restored,
    replicas_healthy,
    view_restored,
)
from quorate.judge.invariants.copies import copies_equal
from quorate.record.boots import Life
from quorate.record.events import Configuration, NodeSurvey, TopologyChanged
from quorate.record.status import Fencing, Member, NodeStatus, Pacemaker, Replica, Resource
from quorate.storage import drbd

from suites.checks.selftest.node_events import configuration, copies, line, view
from suites.checks.selftest.records import NODES, cut, fault, record, recovered, step
from suites.checks.selftest.sentences import sentences

WELL = Member(online=True, unclean=False, pending=False, standby=False, maintenance=False)


def instance(name, role, *nodes, failed=False, managed=True, blocked=False):
    return Resource(name, role, nodes, failed=failed, managed=managed, blocked=blocked)


RESOURCES = (
    instance("web", "Started", "alpha"),
    instance("ping", "Started", "alpha"),
    instance("ping", "Started", "bravo"),
    instance("ping", "Stopped"),
    instance("drbd-web", "Promoted", "alpha"),
    instance("drbd-web", "Unpromoted", "bravo"),
)
GOOD = Pacemaker(dc="alpha", quorate=True, members=dict.fromkeys(NODES, WELL), resources=RESOURCES)
ELSEWHERE = replace(
    GOOD,
    dc="arbiter",
    resources=(
        instance("web", "Started", "bravo"),
        *RESOURCES[1:3],
        instance("drbd-web", "Promoted", "bravo"),
        instance("drbd-web", "Unpromoted", "alpha"),
    ),
)


def seen(begin, end):
    return sentences(view_restored(record(view(1, begin), recovered(200), view(201, end))))


def configured(*events):
    return sentences(configuration_restored(record(recovered(200), *events)))


def everywhere(at_s, moment, **elements):
    return [configuration(at_s, node, moment, **elements) for node in NODES]


def test_a_cluster_that_runs_the_same_elsewhere_has_converged():
    assert seen(GOOD, ELSEWHERE) == []


@pytest.mark.parametrize(
    ("change", "text"),
    [
        ({"online": False}, "bravo is offline"),
        ({"unclean": True}, "bravo is unclean"),
        ({"pending": True}, "bravo is pending"),
        ({"standby": True}, "bravo is in standby"),
        ({"maintenance": True}, "bravo is in maintenance"),
    ],
)
def test_each_member_must_be_in_good_standing(change, text):
    ill = replace(GOOD, members=GOOD.members | {"bravo": replace(WELL, **change)})
    assert seen(GOOD, ill) == [text]


def test_only_a_quorum_node_may_be_in_standby_throughout():
    standby = replace(GOOD, members=dict.fromkeys(NODES, replace(WELL, standby=True)))
    assert seen(standby, standby) == ["alpha is in standby", "bravo is in standby"]
    assert "arbiter is in standby" in seen(GOOD, standby)


def test_a_member_that_is_gone_is_missed():
    others = {node: WELL for node in NODES if node != "arbiter"}
    assert seen(GOOD, replace(GOOD, members=others)) == ["arbiter is no member"]


@pytest.mark.parametrize(("status", "count"), [("success", 0), ("failed", 0), ("pending", 1)])
def test_no_fencing_may_be_under_way(status, count):
    fencings = (Fencing("alpha", "reboot", status, ""),)
    found = seen(GOOD, replace(GOOD, fencings=fencings))
    assert len(found) == count
    assert all("alpha" in text for text in found)


def test_a_cluster_needs_a_dc_and_may_not_be_left_in_maintenance():
    assert seen(GOOD, replace(GOOD, dc=None)) == ["no node is DC"]
    assert seen(GOOD, replace(GOOD, maintenance=True)) == ["the cluster is in maintenance mode"]


@pytest.mark.parametrize(
    ("resources", "text"),
    [
        (RESOURCES[1:], "resource web is gone"),
        ((*RESOURCES, instance("shop", "Started", "bravo")), "resource shop is new"),
        ((*RESOURCES[:2], *RESOURCES[3:]), "ping is 1 Started, it was 2 Started"),
        ((instance("web", "Stopped"), *RESOURCES[1:]), "web is Stopped, it was 1 Started"),
        (
            (*RESOURCES[:4], instance("drbd-web", "Unpromoted", "alpha"), RESOURCES[5]),
            "drbd-web is 2 Unpromoted, it was 1 Promoted and 1 Unpromoted",
        ),
        (
            (instance("web", "Started", "alpha", managed=False), *RESOURCES[1:]),
            "web on alpha is unmanaged",
        ),
        (
            (instance("web", "Started", "alpha", blocked=True), *RESOURCES[1:]),
            "web on alpha is blocked",
        ),
        ((*RESOURCES, instance("ping", "Stopped", failed=True)), "ping is failed"),
    ],
    ids=[
        *("gone", "new", "an instance less", "stopped", "not promoted"),
        *("unmanaged", "blocked", "failed"),
    ],
)
def test_each_resource_is_in_the_roles_of_the_beginning(resources, text):
    assert seen(GOOD, replace(GOOD, resources=resources)) == [text]


def test_what_was_stopped_at_the_beginning_may_be_stopped_in_the_end():
    idle = replace(GOOD, resources=(instance("web", "Stopped"),))
    assert seen(idle, idle) == []


def test_the_beginning_is_the_first_view_of_the_settled_cluster_before_the_fault():
    during = replace(GOOD, resources=())
    later = [view(1, GOOD), view(2, during), cut(10, "alpha"), view(12, during)]
    assert sentences(view_restored(record(later, recovered(200), view(201, GOOD)))) == []
    only_during = [cut(10, "alpha"), view(12, GOOD), view(13, during)]
    assert sentences(view_restored(record(only_during, recovered(200), view(201, GOOD)))) == []


def test_of_what_nobody_saw_nothing_is_said():
    silent = record(view(1, GOOD), recovered(200))
    empty = record(view(1, GOOD), recovered(200), view(201, Pacemaker()))
    assert sentences(view_restored(silent)) == sentences(view_restored(empty)) == []
    nothing = record(recovered(200))
    for check in (view_restored, configuration_restored, replicas_healthy, copies_equal):
        assert sentences(check(nothing)) == []


def test_before_the_cluster_recovered_nothing_is_promised_of_it():
    ill = record(
        view(1, GOOD),
        view(201, replace(GOOD, dc=None)),
        everywhere(1, "beginning", web="1"),
        everywhere(201, "end", web="2"),
        NodeSurvey(at_s=201, node="alpha", status=NodeStatus("1", {}, ())),
    )
    for check in (view_restored, configuration_restored, replicas_healthy):
        assert sentences(check(ill)) == []


BEGIN = {"options": "1", "fence-bravo": "1", "web": "1"}


def test_a_configuration_that_is_the_same_on_all_nodes_and_at_both_moments_is_restored():
    assert configured(everywhere(1, "beginning", **BEGIN), everywhere(201, "end", **BEGIN)) == []


def test_elements_that_are_gone_new_or_changed_are_named_with_their_nodes():
    end = {"options": "2", "web": "1", "cli-prefer-web": "1"}
    assert configured(everywhere(1, "beginning", **BEGIN), everywhere(201, "end", **end)) == [
        "configuration of alpha, bravo, arbiter: cli-prefer-web is new",
        "configuration of alpha, bravo, arbiter: fence-bravo is gone",
        "configuration of alpha, bravo, arbiter: options changed",
    ]


def test_a_file_that_changed_is_named_by_its_path():
    end = [configuration(201, node, "end", **BEGIN) for node in NODES]
    path = "/etc/corosync/corosync.conf"
    end[1] = end[1].model_copy(update={"files": {path: "3"}})
    assert configured(everywhere(1, "beginning", **BEGIN), end) == [
        f"configuration of bravo: {path} changed"
    ]


def test_the_first_beginning_and_the_last_end_count():
    begin = [*everywhere(1, "beginning", **BEGIN), *everywhere(50, "beginning", web="9")]
    end = [*everywhere(201, "end", web="9"), *everywhere(220, "end", **BEGIN)]
    assert configured(begin, end) == []


def test_nodes_that_differ_are_found_though_no_beginning_was_seen():
    end = [*everywhere(201, "end", **BEGIN)[:2], configuration(201, "arbiter", "end", web="7")]
    assert configured(end) == [
        f"configuration: {name} is not the same on alpha, bravo, arbiter"
        for name in ("fence-bravo", "options", "web")
    ]


def test_the_files_of_both_data_nodes_are_the_same():
    """A replica whose file differs behaves differently after a failover."""

    def own(*of):
        return [
            Configuration(at_s=201, node=node, moment="end", elements=BEGIN, files={"/etc/x": x})
            for node, x in zip(NODES, of, strict=True)
        ]

    assert configured(own("1", "1", "2")) == []
    assert configured(own("1", "2", "2")) == [
        "configuration: /etc/x is not the same on alpha, bravo"
    ]


SIDE = Replica("Secondary", "UpToDate", "Connected", "UpToDate")
BOTH = {"web": SIDE, "shop": SIDE}


def surveyed(at_s, node, **replicas):
    return NodeSurvey(at_s=at_s, node=node, status=NodeStatus("1", replicas, ()))


def test_replicas_are_connected_and_up_to_date_in_the_last_survey():
    behind = replace(SIDE, disk="Inconsistent", connection="SyncTarget")
    alone = replace(SIDE, connection="WFConnection", peer_disk="DUnknown")
    ill = [surveyed(150, "bravo", web=behind, shop=SIDE), surveyed(160, "alpha", **BOTH)]
    well = [surveyed(201, node, **BOTH) for node in ("alpha", "bravo")]
    assert sentences(replicas_healthy(record(ill, recovered(200), well))) == []
    worse = surveyed(202, "alpha", web=alone)
    assert sentences(replicas_healthy(record(ill, recovered(200), worse))) == [
        "the replica of web on alpha is WFConnection UpToDate/DUnknown",
        "alpha has no replica of shop",
        "the replica of web on bravo is SyncTarget Inconsistent/UpToDate",
    ]


def test_what_a_replica_reported_before_the_last_survey_is_over():
    failed = drbd.read_change("change device name:web disk:Failed", Life("alpha", "1"), 170)
    surveys = [surveyed(at_s, "alpha", **BOTH) for at_s in (160, 201)]
    assert sentences(replicas_healthy(record(surveys, failed, recovered(200)))) == []


@pytest.mark.parametrize(("victim", "is_late"), [("bravo", False), ("alpha", True)])
def test_only_a_link_of_a_victim_has_time_after_the_lift(victim, is_late):
    down = line(50, "bravo", "corosync", "  [KNET  ] link: host: 3 link: 1 is down")
    events = fault(10, victim), down, step(195, "lifted"), recovered(200)
    assert bool([*links_restored(record(*events))]) is is_late


def test_the_arbitrator_holds_no_replica():
    assert sentences(replicas_healthy(record(recovered(200), surveyed(201, "arbiter")))) == []


def test_copies_that_differ_are_a_breach_whether_or_not_the_cluster_recovered():
    assert sentences(copies_equal(record(copies(205)))) == []
    assert sentences(copies_equal(record(copies(205, web=0)))) == [
        "web: its disk's copies differ at byte 0"
    ]
    assert sentences(copies_equal(record(copies(200, web=4096), copies(205)))) == []


def test_a_lasting_change_excuses_only_what_it_names_and_only_on_all_nodes(plan):
    change = TopologyChanged(at_s=50, what="upgrade", topology=plan.topology, rewritten=("dc*",))
    begin = everywhere(1, "beginning", dc_version="2", other="1")
    end = everywhere(201, "end", dc_version="3", other="1")
    assert configured(*begin, *end)
    assert configured(*begin, change, *end) == []
    assert configured(*begin, change, *everywhere(201, "end", dc_version="3", other="2"))
    behind = configuration(202, "bravo", "end", dc_version="2", other="1")
    assert configured(*begin, change, *end, behind)


@pytest.mark.parametrize("nodes", [["arbiter"], NODES])
def test_a_lasting_change_of_one_node_excuses_no_other(plan, nodes):
    change = TopologyChanged(at_s=50, what="", topology=plan.topology, rewritten=("arbiter:/*",))
    new = {"files": {"/etc/corosync/corosync.conf": "3"}}
    end = [e.model_copy(update=new) if e.node in nodes else e for e in everywhere(201, "end")]
    assert configured(*everywhere(1, "beginning"), *end)
    assert bool(configured(*everywhere(1, "beginning"), change, *end)) == ("alpha" in nodes)
