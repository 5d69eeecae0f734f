"""What `quorate night --collect-only` prints."""

from collections import Counter
from collections.abc import Iterator
from math import ceil

from quorate.gate.words import minutes
from quorate.night.order import IN_TURN
from quorate.night.plan import NightPlan


def listing(plan: NightPlan) -> Iterator[str]:
    """Yield the tests and the minutes for each reason, and those of the whole night."""
    tests = plan.first()
    counts, took_s = Counter[str](), Counter[str]()
    for test in tests:
        counts[why := plan.order[test].partition(":")[0]] += 1
        took_s[why] += round(test.seconds)
    for why, count in counts.items():
        yield f"{why}: {count} test{'s' * (count > 1)}, {minutes(took_s[why])} min"
    whole = minutes(plan.start_s + took_s.total())
    yield f"{len(tests)} of {len(plan.order)} tests, about {whole} minutes"
    in_turn_s = sum(test.seconds for test, why in plan.order.items() if why == IN_TURN)
    if len(tests) < len(plan.order) and took_s[IN_TURN]:
        yield f"each test has its turn within about {ceil(in_turn_s / took_s[IN_TURN])} nights"
