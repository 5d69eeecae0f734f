"""What a fault can cause, and until when."""

from math import inf

import pytest
from quorate.faults.fault import as_json
from quorate.judge.measures.effects import active, intended_power_losses
from quorate.record.effects import effects_of
from quorate.record.events import FencingAllowed

from suites.checks.selftest.faults.examples import ALL, PLAN
from suites.checks.selftest.node_events import line, power
from suites.checks.selftest.records import fault, record, step

FAULT = fault(10, "alpha")
LIFTED = record(FAULT, step(20, "lifted"))


@pytest.mark.parametrize(
    ("moment_s", "expected"), [(9.9, []), (10, [FAULT]), (80, [FAULT]), (80.1, [])]
)
def test_effects_begin_until_a_minute_after_the_lift(moment_s, expected):
    assert active(LIFTED, moment_s) == expected


@pytest.mark.parametrize(
    ("form", "times"),
    [
        ({"networks": ["backplane", "lan"]}, 1),
        ({"networks": ["backplane", "lan", "management"]}, 1),
        ({"networks": ["lan"]}, 0),
        ({"delay_ms": 1500}, 1),
        ({"delay_ms": 1499}, 0),
        ({"delay_ms": 1, "rate_kbit": 8}, 1),
    ],
)
def test_a_fault_of_the_network_can_cost_a_node_its_power_if_it_costs_the_token(form, times):
    assert (
        len(intended_power_losses(record(FAULT.model_copy(update={"form": form})), "alpha"))
        == times
    )


@pytest.mark.parametrize(
    ("form", "times"), [({}, 1), ({"kind": "fencing"}, 1), ({"kind": "cut"}, 0)]
)
def test_only_a_person_fences_by_hand(form, times):
    """Records of the first release do not name the kind of a fault."""
    begun = record(FAULT.model_copy(update={"form": form}))
    assert len(intended_power_losses(begun, "alpha", by_hand=True)) == times


@pytest.mark.parametrize("name", ALL)
def test_a_fault_states_no_more_effects_than_its_stored_form_of_an_earlier_release_has(name):
    one = ALL[name]
    old = fault(10, *map(str, one.victims), disturbs_guests=one.disturbs_guests).model_copy(
        update={"form": as_json(one), "may_be_fenced": tuple(map(str, one.may_be_fenced))}
    )
    stated, read = one.effects(PLAN), effects_of(record(), old)
    assert {*stated.leave} <= {*read.leave}
    assert stated.fencing == read.fencing
    assert stated.lingers == read.lingers
    assert read.power in (stated.power, "may be cut")
    assert stated.guest == read.guest or not one.disturbs_guests


@pytest.mark.parametrize(
    ("events", "from_s"), [([], 20), ([power(60, "bravo")], 20), ([power(15, "bravo")], inf)]
)
def test_a_stop_that_hangs_allows_a_fencing_whether_or_not_one_follows(events, from_s):
    allows = FencingAllowed(at_s=1, node="bravo", why="so", when="a stop fails")
    text = " notice: Requesting local execution of stop operation for web on bravo"
    hung = record(allows, line(20, "bravo", "pacemaker-controld", text), events)
    assert intended_power_losses(hung, "bravo", by_journals=True) == [(from_s, inf)]


@pytest.mark.parametrize(
    ("victims", "may_be_lost"),
    [(("alpha",), ["alpha"]), (("alpha", "bravo"), ["alpha", "bravo"])],
    ids=["a split", "both are hit"],
)
def test_a_split_may_cost_only_the_node_that_is_lost_first(victims, may_be_lost):
    sides = ("alpha", "bravo")
    split = fault(10, *victims).model_copy(update={"may_be_fenced": sides})
    both_lost = record(split, power(15, "alpha"), power(18, "bravo"))
    assert [node for node in sides if intended_power_losses(both_lost, node)] == may_be_lost


def test_a_fencing_that_the_test_allows_needs_its_occasion_only_by_the_journals():
    allows = FencingAllowed(at_s=1, node="bravo", why="so", when="a stop fails")
    assert intended_power_losses(record(allows), "bravo") == [(1, inf)]
    always = FencingAllowed(at_s=1, node="bravo", why="so")
    assert intended_power_losses(record(always), "bravo", by_journals=True) == [(1, inf)]
