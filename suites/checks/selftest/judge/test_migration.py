"""A migration breaks no invariant, and excuses nothing else."""

import pytest
from quorate.judge.doubts.contradictions import contradictions
from quorate.judge.invariants.fencing import nothing_before_fencing
from quorate.judge.invariants.placement import only_on_its_primary
from quorate.judge.invariants.relocation import bystanders_undisturbed
from quorate.judge.invariants.single_copy import guest_never_twice
from quorate.judge.objectives import measured
from quorate.record.events import DomainChange, MigrationStep, OutageObjective

from suites.checks.selftest.client_events import sample
from suites.checks.selftest.node_events import node_samples, survey
from suites.checks.selftest.records import record

CHECKS = (guest_never_twice, nothing_before_fencing, only_on_its_primary, bystanders_undisturbed)


def libvirt(at_s, node, detail):
    return DomainChange(
        at_s=at_s, node=node, boot="1", guest="web", event="lifecycle", detail=detail
    )


def step(at_s, old_host="bravo", guest="web"):
    return MigrationStep(at_s=at_s, guest=guest, step="step", old_host=old_host)


LEAVES_LIVE = {
    "step": step(2),
    "old": [*node_samples(0, 20, "alpha", runs="web"), *node_samples(21, 30, "alpha")],
    "new": node_samples(5, 30, "bravo", runs="web", primary="", born_s=4),
    "started": libvirt(6, "bravo", "Started Migrated"),
    "paused": libvirt(17, "alpha", "Suspended Migrated"),
    "resumed": libvirt(18, "bravo", "Resumed Migrated"),
}


@pytest.mark.parametrize(
    ("change", "broken"),
    [
        ({}, ""),
        ({"resumed": [], "paused": []}, ""),
        ({"old": node_samples(0, 18, "alpha", runs="web")}, ""),
        ({"old": node_samples(0, 12, "alpha", runs="web"), "paused": []}, "I3"),
        ({"paused": []}, "I1 I3"),
        ({"resumed": libvirt(12, "bravo", "Resumed Unpaused")}, "I1 I3"),
        ({"started": libvirt(6, "bravo", "Started Booted")}, "I1 I3"),
        ({"again": libvirt(19, "alpha", "Resumed Migrated")}, "I1 I3"),
        ({"step": step(2, guest="shop")}, "I10 I11"),
        ({"step": step(2, old_host="alpha")}, "I10"),
        ({"handed over": step(10, old_host=None)}, "I10 I11"),
    ],
)
def test_only_a_true_migration_breaks_nothing(change, broken):
    seen = record(*(LEAVES_LIVE | change).values())
    assert {one.rule.split(".")[0] for check in CHECKS for one in check(seen)} == {*broken.split()}


@pytest.mark.parametrize(("at_s", "broken"), [(25, ["I1.survey"]), (35, []), (70, ["I1.survey"])])
def test_a_survey_may_list_an_incoming_guest(at_s, broken):
    seen = record(
        node_samples(0, 80, "alpha", runs="web"),
        node_samples(30, 40, "bravo", runs="web", born_s=30),
        libvirt(31, "bravo", "Started Migrated"),
        survey(at_s, "bravo", "web"),
    )
    assert [one.rule for one in guest_never_twice(seen)] == broken


def test_each_stage_is_held_to_its_own_limit():
    limits = {"guest": "web", "service": "reads", "further": 0, "further_s": 0, "from_now": True}
    stages = [
        OutageObjective(at_s=20, name="migration", longest_s=2, **limits),
        OutageObjective(at_s=30, name="power cut", longest_s=9, **limits),
    ]
    silent = {*range(2, 15), 24, 25, *range(31, 38)}
    reads = [sample(at_s, good=at_s not in silent) for at_s in range(45)]
    results = measured(record(stages, reads))
    assert [(round(one.value), one.met) for one in results] == [(3, False), (8, True)]


@pytest.mark.parametrize(
    ("steps", "is_missed"),
    [
        ([], True),
        ([step(2)], False),
        ([step(2, guest="shop")], True),
        ([step(2), step(4, None)], True),
    ],
    ids=["no migration", "its own", "that of another guest", "one that is over"],
)
def test_a_guest_may_answer_unseen_by_the_agents_only_while_it_is_migrated(steps, is_missed):
    found = contradictions(record(steps, sample(10), node_samples(0, 20, "alpha")))
    assert [(one.subject, one.facts["what"]) for one in found] == [("web", "it ran")] * is_missed


@pytest.mark.parametrize(("steps", "is_early"), [([step(2)], False), ([], True)])
def test_a_start_on_the_old_host_needs_no_fencing_of_the_primary(steps, is_early):
    left = node_samples(0, 4, "alpha", runs="web"), node_samples(5, 30, "alpha", primary="web")
    outside = node_samples(9, 30, "bravo", runs="web", primary="", born_s=8)
    assert bool([*nothing_before_fencing(record(*left, outside, steps))]) is is_early


def test_a_start_on_the_old_host_needs_the_fencing_of_a_node_that_fell_silent():
    silent = node_samples(0, 4, "alpha", runs="web")
    outside = node_samples(9, 30, "bravo", runs="web", primary="", born_s=8)
    [found] = nothing_before_fencing(record(silent, outside, step(2)))
    assert found.rule == "I3.unconfirmed"
