"""The choice of tests for a change: those that decide, the project's own, and what else fits."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import chain, zip_longest
from math import ceil

from quorate.compare.one_test import for_any_guest, unknown
from quorate.gate.concerns import Concern, Concerns
from quorate.gate.topics import FAULTS, INSIDE, MOVE, TOPICS
from quorate.runs.rows import Row, Standing, row_name
from quorate.text import named

OWN, CORE = "the project's own", "core"
CUT = "a power cut of each node"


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
    could_run: bool = True
    """The same for the cluster before the change."""

    @property
    def is_cut(self) -> bool:
        """Whether it is the plain power cut of a node."""
        return self.is_core and "power" in self.marks and bool(self.node or not self.guest)

    @property
    def function(self) -> str:
        """Its id without the parameters."""
        return self.id.partition("[")[0]

    @property
    def fault(self) -> tuple[str, str]:
        """Tests with equal values share one injected fault."""
        return (self.function, self.node) if self.node else (self.id, "")


Reasons = Iterator[tuple[Candidate, str]]


@dataclass(frozen=True)
class Choice:
    """The tests in their order."""

    chosen: Mapping[Candidate, str] = field(default_factory=dict)
    """With the reason for each."""
    late: Mapping[Candidate, str] = field(default_factory=dict)
    """Those that have a reason too, and do not fit into the time."""
    others: Sequence[Candidate] = ()
    deciding: Sequence[Candidate] = ()
    """Without a result of each, there is no pass."""
    untestable: Sequence[Row] = ()
    peers: Mapping[str, str] = field(default_factory=dict)
    """For each new VM, an old one to compare it with."""

    @property
    def seconds(self) -> float:
        """How long the chosen ones take."""
        return sum(test.seconds for test in self.chosen)

    def without_change(self, test: str) -> str:
        """Return the test that stands for this one on the unchanged cluster."""
        new = max((vm for vm in self.peers if for_any_guest(test, [vm]) != test), default="")
        return test.replace(f"[{new}", f"[{self.peers.get(new, new)}", 1)

    def is_the_change(self, test: str) -> bool:
        """Return whether a test does what the change does, so that it must pass."""
        return any(one.id == test and why.startswith(MOVE) for one, why in self.chosen.items())

    def rows(self, beside_s: float, runs: int) -> Iterator[Row]:
        """Yield the deciding tests that will not run."""
        yield from self.untestable
        needed = minutes_for(self.deciding, beside_s, runs)
        for test in (test for test in self.deciding if test in self.late):
            way_out = f"leave out --minutes, or allow {needed}"
            yield unknown(test.id, f"no time for it ({self.late[test]})", way_out)


def minutes_for(tests: Iterable[Candidate], beside_s: float, runs: int) -> int:
    """Return the `--minutes` into which `tests` fit. `beside_s` are builds and the old twin."""
    return ceil((beside_s + runs * sum(test.seconds for test in tests)) / 60)


def choose(
    tests: Sequence[Candidate],
    concerns: Concerns,
    seconds: float,
    proofs: Mapping[Candidate, str] | None = None,
    *,
    grows: bool = False,
) -> Choice:
    """Take the tests by their importance, as long as they fit. The first one always does.

    If the time `grows`, so do those that decide, and the project's own. The `proofs` of fixes
    decide too.
    """
    chosen: dict[Candidate, str] = {}
    late: dict[Candidate, str] = {}
    faults: set[tuple[str, str]] = set()
    if concerns.only_moves:
        tests = [test for test in tests if MOVE in test.topics and test.guest in concerns.guests]
    able = [test for test in tests if test.can_run]
    must = dict(proofs or {})
    must |= {t: why for t, why in deciding(able, concerns).items() if t not in must}
    for test, why in (*must.items(), *by_importance(able, concerns)):
        if test.fault not in faults:
            faults.add(test.fault)
            fits = (
                not chosen or test.seconds <= seconds or (grows and (test in must or test.is_own))
            )
            (chosen if fits else late)[test] = why
            seconds -= test.seconds if fits else 0
    others = [one for one in able if one.is_usual and one.fault not in faults]
    rows = [*untestable(tests, concerns)]
    return Choice(chosen, late, others, [*must], rows, concerns.peers)


def deciding(tests: Sequence[Candidate], concerns: Concerns) -> dict[Candidate, str]:
    """Return the best test of each topic and VM, a cut of each node, and tests of exhaustion.

    In that order they are likely to fail.
    """
    best: dict[tuple[str, str, bool], tuple[Candidate, str]] = {}
    for concern in sorted(concerns.topics, key=lambda one: one.topic != MOVE):
        for test, why in concerned([test for test in tests if not test.is_own], concern):
            exhausts = "exhaustion" in test.marks and concern.topic in TOPICS
            if not exhausts or test.topics[0] == concern.topic:
                for guest in (
                    [test.guest] if test.guest in concern.guests else concern.guests or [""]
                ):
                    best.setdefault((concern.topic, guest, exhausts), (test, why))
    cuts = sorted(
        (one for one in tests if one.is_cut), key=lambda t: t.guest not in concerns.guests
    )
    faults: dict[tuple[str, str], tuple[Candidate, str]] = {}
    for test, why in (*best.values(), *((test, CUT) for test in cuts)):
        faults.setdefault(test.fault, (test, why))
    return dict(sorted(faults.values(), key=lambda one: "exhaustion" in one[0].marks))


def untestable(tests: Sequence[Candidate], concerns: Concerns) -> Iterator[Row]:
    """Yield each setting without a test, and each main test that the change itself rules out.

    It may bring another one for the same topic, as live migration does for a move.
    """
    old = [test for test in tests if test.could_run]
    gained = {t.topics[:1] for t in tests if t.is_core and t.can_run and not t.could_run}
    core = (test for test in old if test.is_core and test.is_usual)
    lost = [t for t in (*deciding(old, concerns), *core) if not (t.can_run or t.is_cut)]
    lost = [test for test in lost if test.topics[:1] not in gained]
    for test in {for_any_guest(one.id, [one.guest]): one for one in reversed(lost)}.values():
        yield unknown(test.id, "the change takes away what this test needs, so it cannot run")
    topics = {topic for test in tests if test.can_run for topic in test.topics}
    told = {topic for test in lost for topic in test.topics}
    for concern in concerns.topics:
        if concern.needed_by and concern.topic not in topics | told:
            yield _without_test(concern)


def _without_test(concern: Concern) -> Row:
    kind = f"that {FAULTS[concern.topic]}" if concern.topic in FAULTS else f"of {concern.topic}"
    why, fix = f"no test {kind} fits this cluster", ""
    if concern.topic == INSIDE:
        why = f"not tested inside {named(concern.guests) or 'your VM'}"
        fix = "write `login` and `key` into its entry of the plan"
    text = f"{why}: {named(concern.needed_by, 2)}"
    return Row(row_name("topic", concern.broad.topic), Standing.UNKNOWN, text, fix=fix)


def by_importance(tests: Sequence[Candidate], concerns: Concerns) -> Reasons:
    """Yield the tests that follow those that decide, with their reasons."""
    own = [test for test in tests if test.is_own]
    yield from ((test, OWN) for test in own if test.is_usual and not test.topics)
    broad = [*concerns.topics, *(concern.broad for concern in concerns.topics)]
    yield from _in_turn(concerned(own, concern) for concern in broad)
    yield from ((test, OWN) for test in own if test.is_usual and concerns.blind)
    core = [test for test in tests if test.is_core]
    yield from ((test, CORE) for test in core if test.node or test.is_cut)
    yield from ((test, CORE) for test in core if _is_for(test, concerns.guests[:1]))
    yield from _in_turn(concerned(tests, concern.broad) for concern in concerns.topics)
    blind = (Concern(topic, ["a blind choice"]) for topic in TOPICS if concerns.blind)
    yield from _in_turn(iter([*concerned(tests, concern)][:1]) for concern in blind)


def concerned(tests: Sequence[Candidate], concern: Concern) -> Reasons:
    """Yield the tests of a topic. A function gets its second turn after the first of each other."""
    own = [one for one in tests if concern.topic in one.topics and _is_for(one, concern.guests)]
    turns, seen = {}, Counter[tuple[str, str]]()
    for test in own:
        turns[test] = seen[kind := (test.function, test.guest if concern.guests else "")]
        seen[kind] += 1
    places = {t: 0 if concern.topic in FAULTS else t.topics.index(concern.topic) for t in own}
    own.sort(key=lambda t: (places[t], turns[t], not t.is_core, t.seconds))
    return ((test, f"{concern.topic}: {named(concern.what, 2)}") for test in own)


def _is_for(test: Candidate, guests: Sequence[str]) -> bool:
    return test.guest in guests if guests and test.guest else test.is_usual


def _in_turn(topics: Iterable[Reasons]) -> Reasons:
    return filter(None, chain.from_iterable(zip_longest(*topics)))
