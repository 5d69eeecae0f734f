"""A file of objectives states only what differs."""

from copy import deepcopy

import pytest
from quorate.judge.limits import COMPLETE, Objectives, load, warnings_of
from quorate.plan.plan import Acceleration

from suites.checks.selftest.judge.limits.limits_file import SHIPPED, refusal
from suites.checks.selftest.plans import as_yaml

KVM, TCG = Acceleration


def test_one_limit_is_enough(file):
    file.write_text("tcg: {power_cut: {hit: {reads: {longest_s: 33}}}}")
    own, shipped = load(TCG, file), load(TCG)
    expected = shipped.power_cut.hit.limits.model_dump()
    expected["reads"]["longest_s"] = 33
    assert own.power_cut.hit.limits.model_dump() == expected
    assert own.power_cut.bystander == shipped.power_cut.bystander
    assert load(KVM, file) == load(KVM)


def test_a_new_limit_for_a_bystander_lies_over_those_of_an_unaffected_guest(file):
    file.write_text("tcg: {planned_move: {bystander: {writes: {longest_s: 9}}}}")
    own = load(TCG, file)
    assert own.planned_move.bystander.limits.writes.longest_s == 9
    assert own.planned_move.bystander.limits.reads == own.unaffected.limits.reads


def test_a_complete_file_of_an_earlier_release_gets_only_the_new_classes(file):
    assert len(COMPLETE) == 16  # as in 0.1.0 and 0.2.0
    raw = {accel: {key: deepcopy(of[key]) for key in COMPLETE} for accel, of in SHIPPED.items()}
    del raw["kvm"]["power_cut"]["hit"]["phases"], raw["kvm"]["power_cut"]["bystander"]
    file.write_text(as_yaml(raw))
    own = load(KVM, file)
    assert own.power_cut.hit.limits.phases is None
    assert own.power_cut.bystander == own.unaffected
    assert own.live_migration == load(KVM).live_migration


def test_a_user_adds_a_class(file):
    file.write_text(as_yaml({"tcg": {"own": {"backup": SHIPPED["tcg"]["guest_crash"]}}}))
    own = load(TCG, file)
    assert own.own["backup"].hit.name == "backup.hit"
    assert own.own["backup"].hit.limits == own.guest_crash.hit.limits


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("tcg: {power_cot: {}}", "tcg.power_cot: unknown key, write power_cut"),
        ("tcg: {unaffected: 3}", "tcg.unaffected: found 3"),
        ("tcg: {own: {backup: {}}}", "tcg.own.backup.hit: missing"),
        ("power_cot: {}", "power_cot: unknown key, write power_cut"),
        ("{}", "empty, write a class"),
        ("tcg:", "tcg: found no value"),
    ],
)
def test_a_mistake_in_a_short_file_is_named(file, text, expected):
    assert refusal(file, text).startswith(expected)


def test_a_class_at_the_top_holds_for_both_accelerations_unless_one_states_it(file):
    file.write_text("unaffected: {lost_writes: 1}\ntcg: {unaffected: {lost_writes: 2}}")
    assert [load(accel, file).unaffected.limits.lost_writes for accel in (KVM, TCG)] == [1, 2]


def test_a_file_for_the_other_acceleration_is_named(file, plan):
    file.write_text("kvm: {unaffected: {lost_writes: 1}}")
    assert not [*warnings_of(file, KVM, plan.topology.timers)]
    assert "has no effect" in next(warnings_of(file, TCG, plan.topology.timers))


def test_the_classes_of_the_first_release_make_objectives():
    shipped = load(KVM)
    assert Objectives(**{name: getattr(shipped, name) for name in COMPLETE}) == shipped


@pytest.mark.parametrize(
    ("text", "stated"),
    [
        ("tcg: {power_cut: {hit: {redundant_again_s: 70}}}", True),
        ("kvm: {power_cut: {hit: {redundant_again_s: 70}}}", False),
        ("tcg: {isolation: {hit: {redundant_again_s: 70}}}", False),
        ("tcg: {power_cut: {hit: {lost_writes: 1}}}", False),
        ("tcg: {power_cut: {bystander: {lost_writes: 1}}}", False),
    ],
)
def test_a_time_until_redundancy_is_stated_only_where_it_is_written(file, text, stated):
    file.write_text(text)
    *_, redundancy = load(TCG, file).power_cut.hit.events_for("web")
    assert redundancy.stated is stated


@pytest.mark.parametrize(("derived_s", "stated"), [(70, False), (60, True)])
def test_a_limit_of_a_twin_is_stated_only_if_it_was_edited(file, derived_s, stated):
    file.write_text("tcg: {power_cut: {hit: {reads: {longest_s: 70}}}}")
    hit = load(TCG, file, is_derived=lambda _, value: value == derived_s).power_cut.hit
    assert ("reads.longest_s" in hit.stated) is stated
