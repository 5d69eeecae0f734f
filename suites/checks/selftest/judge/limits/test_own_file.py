"""A file of objectives states only what differs."""

from copy import deepcopy

import pytest
from quorate.judge.limits import load, warnings_of

from suites.checks.selftest.judge.limits.limits_file import SHIPPED, refusal
from suites.checks.selftest.plans import as_yaml


def test_one_limit_is_enough(file):
    file.write_text("power_cut: {hit: {reads: {longest_s: 33}}}")
    own, shipped = load(file), load()
    expected = shipped.power_cut.hit.limits.model_dump()
    expected["reads"]["longest_s"] = 33
    assert own.power_cut.hit.limits.model_dump() == expected
    assert own.power_cut.bystander == shipped.power_cut.bystander


def test_a_new_limit_for_a_bystander_lies_over_those_of_an_unaffected_guest(file):
    file.write_text("planned_move: {bystander: {writes: {longest_s: 9}}}")
    own = load(file)
    assert own.planned_move.bystander.limits.writes.longest_s == 9
    assert own.planned_move.bystander.limits.reads == own.unaffected.limits.reads


def test_a_user_adds_a_class(file):
    file.write_text(as_yaml({"own": {"backup": SHIPPED["guest_crash"]}}))
    own = load(file)
    assert own.own["backup"].hit.name == "backup.hit"
    assert own.own["backup"].hit.limits == own.guest_crash.hit.limits


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("power_cot: {}", "power_cot: unknown key, write power_cut"),
        ("unaffected: 3", "unaffected: found 3"),
        ("own: {backup: {}}", "own.backup.hit: missing"),
        ("{}", "empty, write a class"),
        ("kvm:", "kvm: write a class of fault"),
        ("tcg: {unaffected: {lost_writes: 2}}", "tcg: emulation has no limits of its own"),
    ],
)
def test_a_mistake_in_a_short_file_is_named(file, text, expected):
    assert refusal(file, text).startswith(expected)


@pytest.mark.parametrize(
    ("text", "stated"),
    [
        ("power_cut: {hit: {redundant_again_s: 70}}", True),
        ("kvm: {power_cut: {hit: {redundant_again_s: 70}}}", True),
        ("isolation: {hit: {redundant_again_s: 70}}", False),
        ("power_cut: {hit: {lost_writes: 1}}", False),
        ("power_cut: {bystander: {lost_writes: 1}}", False),
    ],
)
def test_a_time_until_redundancy_is_stated_only_where_it_is_written(file, text, stated):
    file.write_text(text)
    *_, redundancy = load(file).power_cut.hit.events_for("web")
    assert redundancy.stated is stated


@pytest.mark.parametrize(("derived_s", "stated"), [(70, False), (60, True)])
def test_a_limit_of_a_twin_is_stated_only_if_it_was_edited(file, derived_s, stated):
    file.write_text("power_cut: {hit: {reads: {longest_s: 70}}}")
    hit = load(file, is_derived=lambda _, value: value == derived_s).power_cut.hit
    assert ("reads.longest_s" in hit.stated) is stated


def test_a_file_with_all_classes_stands_as_written(file):
    raw = deepcopy(SHIPPED)
    del raw["power_cut"]["hit"]["phases"]
    file.write_text(as_yaml(raw))
    assert load(file).power_cut.hit.limits.phases is None
    del raw["full_thin_pool"]
    file.write_text(as_yaml(raw))
    assert load(file).power_cut.hit.limits.phases


def test_limits_below_kvm_hold_everywhere_and_those_below_tcg_are_named(file, plan):
    file.write_text("kvm: {unaffected: {lost_writes: 1}}")
    assert not [*warnings_of(file, plan.topology.timers)]
    file.write_text("kvm: {unaffected: {lost_writes: 1}}\ntcg: {unaffected: {lost_writes: 2}}")
    assert load(file).unaffected.limits.lost_writes == 1
    assert "tcg has no effect" in next(warnings_of(file, plan.topology.timers))
