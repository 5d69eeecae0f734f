"""The rows of a test before and after a change. Bad news never improves an answer."""

import pytest
from hypothesis import given, settings, strategies as st
from quorate.compare.outcome import outcome_of, pooled_rows
from quorate.errors import Exit
from quorate.judge.judgement import Outage, Service
from quorate.record.finding import Finding
from quorate.record.rules import promises, safety
from quorate.runs.rows import Row, Standing, accepted_risks, accepting, answer, to_repeat

from suites.checks.selftest.gate.stand_in import (
    INVALID,
    LOGGED,
    PASSED,
    STUCK,
    VMS,
    judged,
    limit,
    lost,
    outage,
    refused,
    resync,
    thrashing,
)

BEST_FIRST = [Exit.OK, Exit.INVALID, Exit.FAILED]
SECONDS = st.integers(30, 130)
RUN = st.tuples(SECONDS, SECONDS, SECONDS, st.sampled_from([0, 0, 0, 1, 4, 5]))
"""The outage of each VM, and the lost writes."""
SIDE = st.lists(RUN, min_size=1, max_size=3)
quick = settings(max_examples=150, derandomize=True, deadline=None, database=None)


def runs(side):
    return [
        judged(*map(outage, run[:3], VMS, strict=False), *[lost(run[3])] * bool(run[3]))
        for run in side
    ]


def rank(before, after, *more, once=False):
    return BEST_FIRST.index(answer([*outcome_of("a", before, after, once=once).rows, *more]))


@quick
@given(SIDE, SIDE, st.integers(0, 3), st.integers(1, 60))
def test_a_worse_value(before, after, place, more):
    worse = [[value + more * (at == place) for at, value in enumerate(after[0])], *after[1:]]
    assert rank(runs(before), runs(worse)) >= rank(runs(before), runs(after))


@quick
@given(SIDE, SIDE, st.sampled_from([[], [INVALID]]), st.booleans())
def test_a_missing_result(before, after, nothing, once):
    old, new = runs(before), runs(after)
    assert rank(old, nothing, once=once)
    assert bool(rank(nothing, new, once=once)) >= bool(rank(old, new, once=once))
    assert rank(old + nothing, new + nothing) == rank(old, new)


@quick
@given(SIDE, SIDE)
def test_an_untested_part(before, after):
    old, new = runs(before), runs(after)
    assert rank(old, new, Row("part:a", Standing.UNKNOWN, "")) == max(1, rank(old, new))


@quick
@given(SIDE)
def test_other_vms_in_the_same_roles_are_no_news(side):
    assert not rank(runs(side), runs([(c, a, b, writes) for a, b, c, writes in side]))


def test_one_close_miss_is_unknown_and_runs_again():
    [row] = outcome_of("a", [judged(resync(69))], [judged(resync(71))]).rows
    assert (row.standing, row.may_be_chance) == (Standing.UNKNOWN, True)


def test_a_fix_is_not_blamed_for_a_limit_that_the_broken_cluster_never_reached():
    assert not rank([STUCK], [limit(resync(96))])
    assert rank([judged()], [limit(resync(96))])


@pytest.mark.parametrize("after", [judged(resync(71)), judged(outage(99)), STUCK])
def test_a_test_that_passed_before_and_fails_now_has_no_row_that_is_not_worse(after):
    before = judged(resync(69))
    assert all(row.is_open for row in pooled_rows([outcome_of("a", [before], [after])]))
    assert [row.is_open for row in pooled_rows([outcome_of("a", [before], [before])])] == [False]


def test_an_error_that_is_new_in_three_tests_needs_no_repeat():
    def repeats(tests, served=""):
        outcomes = [outcome_of(test, [PASSED], [LOGGED]) for test in tests]
        return to_repeat([*pooled_rows(outcomes, [*served])])

    assert repeats("ab") == ["a", "b"]
    assert repeats("abc") == []
    assert repeats("abc", served="c") == ["a", "b", "c"]


def test_such_an_error_is_no_chance_in_the_rows_of_any_of_them():
    pooled = pooled_rows([outcome_of(test, [PASSED], [LOGGED]) for test in "abc"])
    assert [row.may_be_chance for row in pooled if row.is_open] == [False] * 3


def test_only_tests_with_a_valid_run_on_both_sides_count_for_an_error():
    befores = {"a": [PASSED, INVALID], "b": [PASSED], "c": [INVALID]}
    outcomes = [outcome_of(test, before, [LOGGED] * 2) for test, before in befores.items()]
    assert to_repeat([*pooled_rows(outcomes)]) == ["a", "b"]


def rows(before, after, test="failover/test_power.py::test_cut[shop-hard]"):
    """Return the rows but for that about the evidence."""
    return [row for row in outcome_of(test, before, after).rows if not row.name.startswith("test:")]


def phase(seconds):
    return promises.in_phase("shop", None, seconds, 8, objective="power_cut.hit", phase="fenced")


def lost_of(writes):
    return promises.lost_writes("shop", None, writes, 2, objective="power_cut.hit")


def twice(subject, seconds=0):
    return safety.ran_on_two(subject, (5, 5 + seconds), seconds, nodes=["east", "west"])


def off(node):
    return Finding(rule="I6.power", subject=node, from_s=5)


def still_out(run):
    unended = Outage(after_s=0.0, length_s=50.0, resolution_s=0.1, over=False)
    return run.model_copy(update={"reads": run.reads | {"shop": Service(outages=(unended,))}})


@pytest.mark.parametrize(
    ("broken", "name"),
    [
        (outage(99), "limit.reads:hit"),
        (phase(20), "limit.phase:hit:fenced"),
        (lost(1), "I5:hit"),
        (twice("dns"), "I1:bystander"),
        (off("east"), "I6:east"),
    ],
)
def test_a_row_is_named_by_promise_role_and_fault_but_by_no_vm(broken, name):
    [row] = rows([judged(resync(9))], [judged(resync(9), broken)])
    assert (row.name, row.standing) == (f"{name}:cut-hard", Standing.WORSE)


def test_the_worse_rows_of_one_test_are_accepted_by_one_name():
    sides = [judged(resync(69))], [judged(outage(99), lost(1), resync(71))]
    both = accepting(
        [*rows(*sides, "test_cut"), *rows(*sides, "test_hang")], accepted_risks(["worse:cut"])
    )
    assert {row.name for row in both if row.accepted_by} == {"limit.reads:hit:cut"}
    assert [row.harm for row in both if row.name == "I5:hit:cut"] == ["a lost write"]


@pytest.mark.parametrize(
    ("before", "after", "needed"),
    [
        (PASSED, judged(lost(1)), 1),
        (judged(outage(20)), judged(outage(99)), 1),
        (judged(outage(50)), judged(outage(70)), 2),
        (judged(outage(44)), judged(outage(46)), 2),
        (PASSED, judged(refused("shop")), 3),
        (PASSED, LOGGED, 3),
        (PASSED, limit(resync(96)), 3),
    ],
    ids=["a loss", "far longer", "longer", "a close miss", "an alarm", "an error", "a limit"],
)
def test_how_many_runs_on_each_side_rule_out_chance(before, after, needed):
    for old, new in ((1, 1), (1, 3), (3, 1), (2, 2), (3, 3)):
        [row] = rows([before] * old, [after] * new)
        assert (row.is_open, row.may_be_chance) == (True, min(old, new) < needed)


@pytest.mark.parametrize(
    ("before", "after", "label", "was", "now"),
    [
        ([20, 30], [99], "newly broken", 30, 99),
        ([20, 50], [70, 70], "broken further", 50, 70),
        ([50], [60], "broken as before", 50, 60),
        ([44], [46], "close, in 1 of 1 runs", 44, 46),
        ([44, 44], [46, 44], "close, in 1 of 2 runs", 44, 46),
    ],
)
def test_the_row_of_an_outage_has_the_longest_before_the_change(before, after, label, was, now):
    [row] = rows(*([judged(outage(s)) for s in side] for side in (before, after)))
    assert row.text == f"{label}: outage of the reads of shop: {was}.0 -> {now}.0 s (limit 45 s)"


def test_another_row_ends_with_the_earlier_value_if_it_has_one():
    assert rows([judged(resync(41.26))], [judged(resync(99))])[0].text.endswith("; before: 41.3")
    assert "; before:" not in rows([STUCK], [STUCK])[0].text


@pytest.mark.parametrize(
    ("before", "after", "standing"),
    [
        (twice("shop", 10), twice("shop", 12), Standing.NOT_WORSE),
        (twice("shop", 10), twice("shop", 13), Standing.WORSE),
        (twice("shop", 0.1), twice("shop", 0.9), Standing.NOT_WORSE),
        (off("east"), off("west"), Standing.WORSE),
        (lost(4), lost(5), Standing.NOT_WORSE),
        (lost(4), lost(6), Standing.WORSE),
    ],
)
def test_an_old_harm_is_worse_if_it_grows_by_over_a_quarter_or_hits_another_node(
    before, after, standing
):
    assert rows([judged(before)], [judged(after)])[0].standing is standing


def test_further_outages_add_to_the_longest():
    more = outage(50).model_copy(update={"facts": outage(50).facts | {"further_s": 20.0}})
    assert rows([judged(outage(50))], [judged(more)])[0].standing is Standing.WORSE


def test_an_outage_without_an_end_is_worse_than_any_but_adds_no_lost_writes():
    run = judged(outage(50), lost_of(3))
    found = {row.name: row.is_open for row in rows([run], [still_out(run)], "test_cut")}
    assert found == {"limit.reads:hit:cut": True, "limit.lost_writes:hit:cut": False}


@pytest.mark.parametrize(
    ("seconds", "is_worse"),
    [((200, 200, 80), False), ((200, 200, 200), True), ((200, 80, 20), False), ((300, 9, 9), True)],
)
def test_a_further_vm_may_be_as_slow_as_the_slowest_but_no_other_may(seconds, is_worse):
    before = judged(*map(resync, (200, 80), VMS, strict=False), vms=VMS[:2])
    assert (
        outcome_of("a", [before], [judged(*map(resync, seconds, VMS, strict=False))]).worse
        is is_worse
    )


@pytest.mark.parametrize(("vms", "is_worse"), [(VMS, True), (VMS[:2], False)])
def test_a_second_vm_with_an_old_harm_is_worse_unless_the_change_adds_a_vm(vms, is_worse):
    before = judged(resync(9, "dns"), twice("shop"), vms=vms)
    after = judged(resync(9, "dns"), twice("shop"), twice("mail"))
    assert outcome_of("a", [before], [after]).worse is is_worse


def test_a_stall_says_nothing_only_if_the_node_stalled_in_each_earlier_run():
    stalled, after = thrashing(outage(46)), [judged(outage(200))]
    [row] = rows([stalled], after)
    assert (row.standing, row.may_be_chance) == (Standing.UNKNOWN, False)
    assert row.text.endswith("`quorate rules node-hangs-without-memory`")
    assert rows([stalled, judged(outage(46))], after)[0].standing is Standing.WORSE


def test_at_another_clock_rate_a_loss_counts_but_no_time():
    before, after = judged(clock_rate=1.0), judged(outage(99), lost(1), clock_rate=0.4)
    found = outcome_of("test_cut", [before], [after])
    assert [row.name for row in found.rows if row.is_open] == ["I5:hit:cut", "test:cut"]
    assert ([one.rule for one in found.broken], found.comparable) == ([lost(1).rule], False)
    assert "--set clock_rate=RATE" in found.rows[-1].fix


def test_a_cluster_that_recovers_on_neither_side_gives_no_answer():
    last = outcome_of("test_cut", [STUCK], [STUCK]).rows[-1]
    assert (last.standing, last.fix) == (Standing.UNKNOWN, "fix that failure first")
    assert not rank([STUCK], [PASSED])


@pytest.mark.parametrize("after", [outage(46), outage(99), lost(1)])
def test_no_row_calls_a_test_not_worse_that_passed_before_and_fails_now(after):
    before = [judged(outage(44))]
    assert Standing.NOT_WORSE not in {
        row.standing for row in outcome_of("test_cut", before, [judged(after)]).rows
    }
    assert {row.standing for row in outcome_of("test_cut", before, before).rows} == {"not worse"}
