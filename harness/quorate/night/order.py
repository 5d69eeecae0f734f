"""The order of a night's tests: first what must run each night, then what has waited longest."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from math import inf

from quorate.gate.choice import CORE, Candidate, Reasons, by_importance
from quorate.gate.concerns import Concerns

SMOKE, RED, IN_TURN = "smoke", "red in its last night", "in turn"
OLD_RED, SKIPPED = "red, and accepted", "skipped on this cluster"
DECIDES = "decides"
ALWAYS = (DECIDES, SMOKE, SKIPPED, RED, IN_TURN)
FIRST_SHARE = 2 / 3
"""Of a night's time, for the core and for what has changed. The other tests would never get their
turn on a cluster whose core alone fills the night."""


def in_order(
    tests: Sequence[Candidate],
    concerns: Concerns,
    *,
    judged_s: Mapping[str, float],
    reds: Collection[str],
    accepted: Collection[str] = (),
    deciding: Sequence[Candidate] = (),
    seconds: float = inf,
) -> dict[Candidate, str]:
    """Return all tests of a night, each with its reason. `judged_s` is when each last ran.

    A test that the fault of another one serves follows that one, and takes no time. The reds
    that a person has `accepted` are no news, so they must fit into the first share.
    """
    by_age = sorted(tests, key=lambda test: judged_s.get(test.id, 0.0))
    faults: dict[tuple[str, str], tuple[Candidate, str]] = {}
    left_s = FIRST_SHARE * seconds
    for test, why in _by_urgency(by_age, concerns, reds, accepted, deciding):
        if test.fault not in faults and (why in ALWAYS or test.seconds <= left_s):
            faults[test.fault] = test, why
            left_s -= test.seconds
    served: dict[tuple[str, str], list[Candidate]] = {}
    for test in (test for test in tests if test.is_usual and test.node):
        served.setdefault(test.fault, []).append(replace(test, seconds=0))
    return {
        test: why
        for first, why in faults.values()
        for test in (first, *(one for one in served.get(first.fault, ()) if one.id != first.id))
    }


def _by_urgency(
    tests: Sequence[Candidate],
    concerns: Concerns,
    reds: Collection[str],
    accepted: Collection[str],
    deciding: Sequence[Candidate],
) -> Reasons:
    usual = [test for test in tests if test.is_usual]
    quick = (test for test in usual if "slow" not in test.marks)
    yield from ((test, SMOKE) for test in quick if test.id.startswith("suites/smoke/"))
    yield from ((test, SKIPPED) for test in usual if not test.can_run)  # or they would wait
    yield from ((test, RED) for test in tests if test.id in reds and test.id not in accepted)
    yield from ((test, DECIDES) for test in deciding)
    yield from by_importance([test for test in tests if test.can_run], concerns)
    yield from ((test, OLD_RED) for test in tests if test.id in accepted)
    nightly = {test.function: test for test in reversed(usual) if "nightly" in test.marks}
    yield from ((test, CORE) for test in usual if nightly.get(test.function) is test)
    yield from ((test, IN_TURN) for test in usual)


def fitting(tests: Sequence[Candidate], seconds: float) -> Iterator[Candidate]:
    """Yield the tests in their order, without those for which the time does not suffice."""
    taken: set[tuple[str, str]] = set()
    for test in tests:
        if test.fault in taken or 0 < test.seconds <= seconds:
            taken.add(test.fault)
            seconds -= test.seconds
            yield test
