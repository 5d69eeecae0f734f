"""Bad news never improves an answer."""

from hypothesis import given, settings, strategies as st
from quorate.errors import Exit
from quorate.runs.outcome import outcome_of, pooled_rows
from quorate.runs.rows import Row, Standing, answer, to_repeat

from suites.checks.selftest.gate.stand_in import (
    INVALID,
    LOGGED,
    PASSED,
    STUCK,
    VMS,
    gap,
    judged,
    lost,
    outage,
    resync,
)

BEST_FIRST = [Exit.OK, Exit.INVALID, Exit.FAILED]
SECONDS = st.integers(30, 130)
RUN = st.tuples(SECONDS, SECONDS, SECONDS, st.sampled_from([0, 0, 0, 1, 4, 5]))
"""The outage of each VM, and the lost writes."""
SIDE = st.lists(RUN, min_size=1, max_size=3)
quick = settings(max_examples=150, derandomize=True, deadline=None, database=None)


def runs(side):
    return [judged(*map(outage, run[:3], VMS), *[lost(run[3])] * bool(run[3])) for run in side]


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
    [row, _] = outcome_of("a", [judged(resync(69))], [judged(resync(71))]).rows
    assert (row.standing, row.may_be_chance) == (Standing.UNKNOWN, True)


def test_a_fix_is_not_blamed_for_a_gap_that_the_broken_cluster_never_reached():
    assert not rank([STUCK], [gap(resync(96))])
    assert rank([judged()], [gap(resync(96))])


def test_an_error_that_is_new_in_three_tests_needs_no_repeat():
    def repeats(tests, served=""):
        outcomes = [outcome_of(test, [PASSED], [LOGGED]) for test in tests]
        return to_repeat([*pooled_rows(outcomes, [*served])])

    assert repeats("ab") == ["a", "b"]
    assert repeats("abc") == []
    assert repeats("abc", served="c") == ["a", "b", "c"]


def test_only_tests_with_a_valid_run_on_both_sides_count_for_an_error():
    befores = {"a": [PASSED, INVALID], "b": [PASSED], "c": [INVALID]}
    outcomes = [outcome_of(test, before, [LOGGED] * 2) for test, before in befores.items()]
    assert to_repeat([*pooled_rows(outcomes)]) == ["a", "b"]
