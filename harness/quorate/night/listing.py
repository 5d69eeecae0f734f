"""What `quorate night --collect-only` prints: tonight's tests, and how long a turn takes."""

from collections.abc import Iterator, Sequence
from itertools import count
from math import inf

from quorate.compare.one_test import short_name
from quorate.gate.choice import CORE, OWN, Candidate
from quorate.gate.words import minutes
from quorate.night.order import DECIDES, FIRST_SHARE, IN_TURN, RED, SKIPPED, SMOKE, fitting
from quorate.night.plan import NightPlan
from quorate.text import counted

LISTED, WEEK = 16, 7
IN_WORDS = {
    DECIDES: "needed for a pass",
    CORE: "runs each night",
    IN_TURN: "has waited longest",
    RED: "failed when it last ran",
    OWN: "your own test",
}
"""The reasons to run a test that are not plain as they are."""


def listing(plan: NightPlan) -> Iterator[str]:
    """Yield the lines that list tonight's tests. Smoke tests and skipped ones are only counted."""
    tonight, why = plan.first(), plan.order
    tests = [test for test in tonight if test.seconds and why[test] not in (SMOKE, SKIPPED)]
    whole = minutes(plan.start_s + sum(test.seconds for test in tonight) / plan.labs.count)
    yield f"Tonight: {counted(len(tests), 'test')} in about {counted(whole, 'minute')}"
    for test in tests[:LISTED]:
        reason = IN_WORDS.get(why[test], why[test])
        yield f"{minutes(test.seconds):4} min  {short_name(test.id)} ({reason})"
    if tests[LISTED:]:
        yield f"  and {len(tests) - LISTED} more; -q lists all"
    smoke, skipped = ([why[test] for test in tonight].count(kind) for kind in (SMOKE, SKIPPED))
    yield (
        f"Also {counted(smoke, 'quick check')} of the installation. "
        f"Skipped, because this cluster lacks what they need: {counted(skipped, 'test')}."
    )
    yield from _lines_about_turns(plan)
    if plan.labs.reason:
        yield plan.labs.reason


def _lines_about_turns(plan: NightPlan) -> Iterator[str]:
    """Yield how many nights it takes to run each test function once."""
    tests = {test: why for test, why in plan.order.items() if why not in (SMOKE, SKIPPED)}
    first_of_function = {test.function: test for test in reversed(tests) if test.seconds}
    always = [test for test, why in tests.items() if test.is_cut or why == OWN]
    in_turn = [test for test in reversed(first_of_function.values()) if test not in always]
    fixed_s = plan.start_s + sum(test.seconds for test in plan.order if test not in tests)

    def nights_with(seconds: float) -> float:
        """Return how many nights of `seconds` it takes until each test has had its turn."""
        tests_s = plan.labs.count * (seconds - fixed_s)
        always_s = sum(test.seconds for test in fitting(always, FIRST_SHARE * tests_s))
        return _count_nights(in_turn, tests_s - always_s)

    if in_turn:
        weekly = next(length for length in count(10, 10) if nights_with(60 * length) <= WEEK)
        needed = nights_with(plan.request.hours.left_s)
        all_tests = f"all {counted(len(first_of_function), 'kind')} of test"
        if needed == inf:
            yield f"With so few minutes, the nights never get through {all_tests}."
        else:
            yield f"It takes {counted(int(needed), 'night')} to run {all_tests} once."
        yield f"To run each kind once a week, allow --minutes {weekly}."


def _count_nights(tests: Sequence[Candidate], seconds: float) -> float:
    """Return how many nights of `seconds` the `tests` need; inf if one of them never fits."""
    nights = 0
    while tests and (taken := {*fitting(tests, seconds)}):
        tests, nights = [test for test in tests if test not in taken], nights + 1
    return inf if tests else nights
