"""The order of a night's tests: first what must run each night, then what has never run."""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from math import inf

from quorate.gate.choice import CORE, CUT, OWN, Candidate, Reasons, by_importance
from quorate.gate.concerns import Concerns
from quorate.runs.night import WEEK

SMOKE, SKIPPED = "smoke", "skipped on this cluster"
RED, OLD_RED, DECIDES = "red in its last night", "red, and accepted", "decides"
NEW, DUE, IN_TURN = "never run", "not run for a week", "in turn"
ALWAYS = (DECIDES, SMOKE, SKIPPED, RED, IN_TURN)
FIRST_SHARE = 2 / 3
"""Of a night's time, for what would run each night. The other tests would never get their turn on
a cluster whose power cuts alone fill the night."""


@dataclass(frozen=True)
class Past:
    """What the history knows of the tests."""

    age_s: Mapping[str, float] = field(default_factory=dict)
    """Since the last turn of each."""
    reds: Collection[str] = ()
    accepted: Collection[str] = ()
    """The reds that a person has accepted."""
    on_cluster: Collection[str] = ()
    """The tests that have a result on tonight's cluster."""


def in_order(
    tests: Sequence[Candidate],
    concerns: Concerns,
    past: Past,
    deciding: Sequence[Candidate] = (),
    seconds: float = inf,
) -> dict[Candidate, str]:
    """Return all tests of a night, each with its reason.

    A test that the fault of another one serves follows that one, and takes no time.
    """
    by_age = sorted(tests, key=lambda test: -past.age_s.get(test.id, inf))
    faults: dict[tuple[str, str], tuple[Candidate, str]] = {}
    functions, left_s = set[str](), FIRST_SHARE * seconds
    for test, why in _by_urgency(by_age, concerns, past, deciding):
        is_first = test.function not in functions or why in (CUT, OLD_RED)
        fits = why in (NEW, DUE) or test.seconds <= left_s
        if test.fault not in faults and (why in ALWAYS or (is_first and fits)):
            faults[test.fault] = test, why
            functions.add(test.function)
            left_s -= test.seconds
    served: dict[tuple[str, str], list[Candidate]] = {}
    for test in (test for test in tests if test.is_usual and test.node):
        served.setdefault(test.fault, []).append(replace(test, seconds=0))
    order: dict[Candidate, str] = {}
    for first, why in faults.values():
        followers = [test for test in served.get(first.fault, ()) if test.id != first.id]
        order |= dict.fromkeys([first, *followers], why)
    return order


def _by_urgency(
    tests: Sequence[Candidate], concerns: Concerns, past: Past, deciding: Sequence[Candidate]
) -> Reasons:
    """Yield `tests` with each reason to run one, the most urgent first. A test may come twice."""
    usual = [test for test in tests if test.is_usual]
    quick = (test for test in usual if "slow" not in test.marks)
    yield from ((test, SMOKE) for test in quick if test.id.startswith("suites/smoke/"))
    yield from ((test, SKIPPED) for test in usual if not test.can_run)  # or they would wait
    yield from ((test, RED) for test in tests if test.id in {*past.reds} - {*past.accepted})
    yield from ((test, DECIDES) for test in deciding)
    yield from ((test, CUT) for test in usual if test.is_cut)
    yield from ((test, OWN) for test in usual if test.is_own and not test.topics)
    if concerns.topics or concerns.blind:
        concerned = by_importance([test for test in tests if test.can_run], concerns)
        yield from ((test, why) for test, why in concerned if test.id not in past.on_cluster)
    yield from _overdue_tests(usual, past)
    yield from ((test, CORE) for test in usual if test.is_core)
    yield from ((test, OLD_RED) for test in tests if test.id in past.accepted)
    yield from ((test, CORE) for test in usual if "nightly" in test.marks)
    turns, seen = {}, Counter[str]()
    for test in usual:
        seen[test.function] += 1
        turns[test] = -past.age_s.get(test.id, inf), seen[test.function]
    yield from ((test, IN_TURN) for test in sorted(usual, key=turns.__getitem__))


def _overdue_tests(tests: Sequence[Candidate], past: Past) -> Reasons:
    """Yield the tests of the functions without a result of this week, the longest wait first."""
    by_age = sorted(past.age_s.items(), key=lambda pair: -pair[1])
    last_s = {test.partition("[")[0]: age_s for test, age_s in by_age}
    ages_s = {test: last_s.get(test.function, inf) for test in tests}

    def rank(test: Candidate) -> tuple[float, bool, bool]:
        """Return the sort key of `test`: the longest wait first, then core and nightly tests."""
        return -ages_s[test], not test.is_core, "nightly" not in test.marks

    for test in sorted(tests, key=rank):
        if ages_s[test] > WEEK.total_seconds():
            yield test, NEW if ages_s[test] == inf else DUE


def fitting(tests: Sequence[Candidate], seconds: float) -> Iterator[Candidate]:
    """Yield those of `tests`, in their order, that together fit into `seconds`."""
    taken: set[tuple[str, str]] = set()
    for test in tests:
        if test.fault in taken or 0 < test.seconds <= seconds:
            taken.add(test.fault)
            seconds -= test.seconds
            yield test
