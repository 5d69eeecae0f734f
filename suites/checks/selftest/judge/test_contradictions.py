"""A witness is in doubt if it has missed what another one saw, unless it could not see it."""

from dataclasses import replace

import pytest
from quorate.judge.doubts.contradictions import contradictions
from quorate.record.boots import Life
from quorate.record.events import DomainChange
from quorate.record.status import Pacemaker
from quorate.storage import drbd

from suites.checks.selftest.node_events import (
    fenced,
    journal,
    line,
    members,
    node_sample,
    node_samples,
    power,
    quorum,
    view,
)
from suites.checks.selftest.records import NODES, cut, fault, record, step
from suites.checks.selftest.views import IN_ORDER


@pytest.mark.parametrize(("cut_s", "doubts"), [(21, 0), (40, 1)])
def test_a_replica_may_go_down_unlogged_only_just_before_the_power(cut_s, doubts):
    down = drbd.read_change("change device name:web disk:Failed", Life("alpha", "a"), 20)
    off = power(cut_s, "alpha")
    assert len([*contradictions(record(journal("alpha", 0, 100), down, off))]) == doubts


@pytest.mark.parametrize(("read_s", "doubts"), [(20.5, 0), (21.5, 1)])
def test_the_last_second_of_a_journal_may_lack_its_lines(read_s, doubts):
    down = drbd.read_change("change device name:web disk:Failed", Life("alpha", "a"), 20)
    seen = journal("alpha", 0, read_s), down, power(40, "alpha")
    assert len([*contradictions(record(*seen))]) == doubts


def missed_by(witness, *events):
    read = journal("arbiter", 0, 100), line(1, "arbiter", "quorate", "the test begins")
    return [
        one.facts["what"] for one in contradictions(record(read, *events)) if witness in one.blinds
    ]


def state(*, quorate=True, unclean=False):
    nodes = dict.fromkeys(NODES, IN_ORDER) | {"arbiter": replace(IN_ORDER, unclean=unclean)}
    return view(50, Pacemaker(dc="bravo", quorate=quorate, members=nodes))


@pytest.mark.parametrize(
    ("seen", "what"),
    [(state(quorate=False), "it had no quorum"), (state(unclean=True), "it was unclean")],
)
@pytest.mark.parametrize(
    ("event", "is_missed"),
    [
        (quorum(49, "arbiter", lost=True), False),
        (quorum(49, "arbiter"), True),
        (quorum(49, "bravo", lost=True), True),
        (fault(40, "arbiter"), False),
    ],
    ids=["it logs the loss", "it logs a gain", "another node logs a loss", "a fault hits it"],
)
def test_a_node_that_pacemaker_saw_outside_the_cluster_has_logged_it(seen, what, event, is_missed):
    assert missed_by("journals arbiter", seen, event) == [what] * is_missed
    assert missed_by("journals arbiter", state(), event) == []


@pytest.mark.parametrize(
    ("back_s", "logged", "is_missed"),
    [
        (60, [], True),
        (60, [members(17, "arbiter")], False),
        (60, [members(17, "bravo")], True),
        (12, [], False),
    ],
)
def test_a_node_logs_a_new_membership_if_another_is_off_for_long(back_s, logged, is_missed):
    off = power(10, "alpha"), power(back_s, "alpha", "started")
    assert missed_by("journals arbiter", off, logged) == ["alpha was gone"] * is_missed


def test_a_witness_that_has_missed_several_things_is_one_doubt():
    missed = missed_by("journals arbiter", state(unclean=True), power(10, "alpha"))
    assert missed == ["alpha was gone"]


def bites(at_s):
    return step(at_s, "bites", name="power cut of alpha")


OFF = power(10.2, "alpha"), power(30, "alpha", "started")
REBOOTED = node_sample(5, "alpha"), fenced(18, "alpha"), node_sample(50, "alpha", boot="2")


@pytest.mark.parametrize(
    ("events", "missed"),
    [
        ([cut(10, "alpha")], ["it lost its power"]),
        ([cut(10, "alpha"), OFF], []),
        ([cut(5, "alpha"), bites(6), OFF], ["it lost its power"]),
        ([cut(5, "alpha"), bites(11), OFF], []),
        ([REBOOTED], ["it was fenced and booted again"]),
        ([REBOOTED, OFF], []),
        ([OFF, node_sample(20, "alpha")], ["it had power"]),
        ([OFF, node_sample(11, "alpha"), node_sample(20, "bravo")], []),
    ],
)
def test_the_power_log_agrees_with_the_fault_the_journals_and_the_agent(events, missed):
    assert missed_by("power_log alpha", *events) == missed


def libvirt(node, detail):
    return DomainChange(at_s=20, node=node, boot="1", guest="web", event="lifecycle", detail=detail)


def done(node, action, resource):
    text = f" notice: Result of {action} operation for {resource} on {node}: ok"
    return line(20, node, "pacemaker-controld", text)


@pytest.mark.parametrize(
    ("event", "missed"),
    [
        (libvirt("alpha", "Stopped Shutdown"), [("it stopped on alpha", "libvirt")]),
        (libvirt("alpha", "Stopped From snapshot"), [("it stopped on alpha", "libvirt")]),
        (libvirt("bravo", "Stopped Failed"), []),
        (done("bravo", "start", "web"), [("it ran on bravo", "Pacemaker")]),
        (done("bravo", "promote", "drbd-web"), [("it was primary on bravo", "Pacemaker")]),
        (done("alpha", "start", "web"), []),
    ],
)
def test_a_doubt_says_what_the_agents_have_missed_and_who_saw_it(event, missed):
    seen = node_samples(0, 40, "alpha", runs="web"), node_samples(0, 40, "bravo")
    doubts = [one.facts for one in contradictions(record(*seen, event)) if one.subject == "web"]
    assert [(one["what"], one["seen_by"]) for one in doubts] == missed


@pytest.mark.parametrize(("last_s", "missed"), [(20, []), (40, ["it stopped on alpha"])])
def test_a_guest_is_gone_soon_after_pacemaker_has_stopped_it(last_s, missed):
    seen = node_samples(0, last_s, "alpha", runs="web"), node_samples(last_s + 1, 45, "alpha")
    doubts = contradictions(record(*seen, done("alpha", "stop", "web")))
    assert [one.facts["what"] for one in doubts if one.subject == "web"] == missed
