"""The choice of tests for a change: the project's own, the core, and those that it concerns."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import chain, zip_longest

from quorate.gate.concerns import Concern, Concerns
from quorate.gate.topics import TOPICS
from quorate.site.unchecked import named

OWN, CORE = "the project's own", "core"


@dataclass(frozen=True)
class Candidate:
    """A test that a gate or a nightly run may take."""

    id: str
    seconds: float
    """How long it is likely to take."""
    is_own: bool = False
    is_core: bool = False
    topics: tuple[str, ...] = ()
    """Those of its mark `concerns`, the main one first."""
    guest: str = ""
    node: str = ""
    """With the mark `per_node`, the node of its guest."""
    is_usual: bool = True
    """False if only a gate runs it: it has the mark `one_guest`, and is for another guest."""
    marks: frozenset[str] = frozenset()
    can_run: bool = True
    """False if it will be skipped: the cluster lacks what it needs."""

    @property
    def function(self) -> str:
        """Its id without the parameters."""
        return self.id.partition("[")[0]

    @property
    def fault(self) -> tuple[str, str]:
        """What is the same in the tests that one fault serves."""
        return (self.function, self.node) if self.node else (self.id, "")


Reasons = Iterator[tuple[Candidate, str]]


@dataclass(frozen=True)
class Choice:
    """The tests in their order."""

    chosen: Mapping[Candidate, str]
    """With the reason for each."""
    late: Mapping[Candidate, str]
    """Those that have a reason too, and do not fit into the time."""
    others: Sequence[Candidate]

    @property
    def seconds(self) -> float:
        """How long the chosen ones take."""
        return sum(test.seconds for test in self.chosen)


def choose(tests: Sequence[Candidate], concerns: Concerns, seconds: float) -> Choice:
    """Take the tests by their importance, as long as they fit. The first one always does."""
    chosen: dict[Candidate, str] = {}
    late: dict[Candidate, str] = {}
    faults: set[tuple[str, str]] = set()
    for test, why in by_importance(tests, concerns):
        if test.fault not in faults:
            faults.add(test.fault)
            fits = not chosen or test.seconds <= seconds
            (chosen if fits else late)[test] = why
            seconds -= test.seconds if fits else 0
    return Choice(chosen, late, [one for one in tests if one.is_usual and one.fault not in faults])


def by_importance(tests: Sequence[Candidate], concerns: Concerns) -> Reasons:
    """Yield tests with reasons. The best one of each topic comes before most of the core."""
    guests = [guest for concern in concerns.topics for guest in concern.guests][:1]
    own = [test for test in tests if test.is_own]
    yield from ((test, OWN) for test in own if test.is_usual and not test.topics)
    yield from _in_turn(_concerned(own, concern) for concern in concerns.topics)
    yield from ((test, OWN) for test in own if test.is_usual and concerns.blind)
    core = [test for test in tests if test.is_core]
    yield from ((test, CORE) for test in core if test.node)
    topics = [_concerned(tests, concern) for concern in concerns.topics]
    yield from [first for topic in topics if (first := next(topic, None))]
    yield from ((test, CORE) for test in core if _is_for(test, guests))
    yield from _in_turn(topics)
    unknown = (Concern(topic, ["a blind choice"]) for topic in TOPICS if concerns.blind)
    yield from _in_turn(iter([*_concerned(tests, concern)][:1]) for concern in unknown)


def _concerned(tests: Sequence[Candidate], concern: Concern) -> Reasons:
    """Yield the tests of a topic. A function gets its second turn after the first of each other."""
    own = [one for one in tests if concern.topic in one.topics and _is_for(one, concern.guests)]
    turns, seen = {}, Counter[str]()
    for test in own:
        turns[test] = seen[test.function]
        seen[test.function] += 1
    own.sort(key=lambda test: (test.topics.index(concern.topic), turns[test], test.seconds))
    return ((test, f"{concern.topic}: {named(concern.what, 2)}") for test in own)


def _is_for(test: Candidate, guests: Sequence[str]) -> bool:
    return test.guest in guests if guests and test.guest else test.is_usual


def _in_turn(topics: Iterable[Reasons]) -> Reasons:
    return filter(None, chain.from_iterable(zip_longest(*topics)))
