"""What `quorate night --collect-only` prints: tonight's tests, and how long a turn takes."""

from collections.abc import Iterator, Sequence
from itertools import count
from math import inf

from quorate.compare.one_test import short_name
from quorate.gate.choice import OWN, Candidate
from quorate.gate.words import minutes
from quorate.night.order import FIRST_SHARE, SKIPPED, SMOKE, fitting
from quorate.night.plan import NightPlan
from quorate.text import counted

LISTED, WEEK = 16, 7


def listing(plan: NightPlan) -> Iterator[str]:
    """Yield one screen. Smoke tests and skipped tests are only counted."""
    tonight, why = plan.first(), plan.order
    tests = [test for test in tonight if test.seconds and why[test] not in (SMOKE, SKIPPED)]
    whole = minutes(plan.start_s + sum(test.seconds for test in tonight) / plan.labs.count)
    yield f"Tonight: {counted(len(tests), 'test')} in about {counted(whole, 'minute')}"
    for test in tests[:LISTED]:
        yield f"{minutes(test.seconds):4} min  {short_name(test.id)} ({why[test]})"
    if tests[LISTED:]:
        yield f"  and {len(tests) - LISTED} more; -q lists all"
    smoke, skipped = ([why[test] for test in tonight].count(kind) for kind in (SMOKE, SKIPPED))
    yield f"Smoke tests: {smoke}. Skipped on this cluster: {skipped}."
    yield from _turn(plan)
    if plan.labs.reason:
        yield plan.labs.reason


def _turn(plan: NightPlan) -> Iterator[str]:
    """Yield how many nights it takes to run each test function once."""
    tests = {test: why for test, why in plan.order.items() if why not in (SMOKE, SKIPPED)}
    first = {test.function: test for test in reversed(tests) if test.seconds}
    always = [test for test, why in tests.items() if test.is_cut or why == OWN]
    turn = [test for test in reversed(first.values()) if test not in always]
    fixed_s = plan.start_s + sum(test.seconds for test in plan.order if test not in tests)

    def nights(seconds: float) -> float:
        tests_s = plan.labs.count * (seconds - fixed_s)
        always_s = sum(test.seconds for test in fitting(always, FIRST_SHARE * tests_s))
        return _nights(turn, tests_s - always_s)

    if turn:
        weekly = next(length for length in count(10, 10) if nights(60 * length) <= WEEK)
        needed = nights(plan.request.hours.left_s)
        when = "not in so few minutes" if needed == inf else f"in {counted(int(needed), 'night')}"
        yield f"Each of {counted(len(first), 'test function')} has its turn: {when}."
        yield f"For a turn each week, allow --minutes {weekly}."


def _nights(tests: Sequence[Candidate], seconds: float) -> float:
    nights = 0
    while tests and (taken := {*fitting(tests, seconds)}):
        tests, nights = [test for test in tests if test not in taken], nights + 1
    return inf if tests else nights
