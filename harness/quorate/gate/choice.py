"""The choice of tests for a change: those that decide, the project's own, and what else fits."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain, islice, zip_longest

from quorate.compare.one_test import for_any_guest, unknown
from quorate.gate.concerns import Concern, Concerns
from quorate.gate.topics import FAULTS, INSIDE, MOVE, TOPICS
from quorate.runs.rows import Row, Standing, row_name
from quorate.text import named

OWN, CORE = "the project's own", "core"
CUT = "a power cut of each node"
ANYTHING = "the change may concern anything"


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
    includes: tuple[str, ...] = ()
    """The tests whose fault and promises it has too, so that its pass is theirs."""

    @property
    def is_cut(self) -> bool:
        """Whether this test is the plain power cut of a node."""
        return self.is_core and "power" in self.marks and bool(self.node or not self.guest)

    @property
    def function(self) -> str:
        """The test's id without its parameters."""
        return self.id.partition("[")[0]

    @property
    def fault(self) -> tuple[str, str]:
        """The key of the injected fault. Tests with equal keys share one."""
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
    moves: Sequence[str] = ()
    """The tests that move a VM as the change does. They must pass, whatever they did before."""
    is_named: bool = False
    """Whether the user has named the tests."""

    def without_change(self, test: str) -> str:
        """Return the test that stands for `test` on the unchanged cluster."""
        new = max((vm for vm in self.peers if for_any_guest(test, [vm]) != test), default="")
        return test.replace(f"[{new}", f"[{self.peers.get(new, new)}", 1)

    def running(self, test: Candidate) -> Candidate:
        """Return the chosen test that injects the fault of `test`, or else `test` itself."""
        for chosen in self.chosen:
            if chosen.fault == test.fault or test.id in chosen.includes:
                return chosen
        return test


def choose(
    tests: Sequence[Candidate],
    concerns: Concerns,
    seconds: float,
    proofs: Mapping[Candidate, str] = frozendict(),
) -> Choice:
    """Return the tests that decide, the project's own, and others as long as they fit `seconds`.

    The `proofs` of fixes decide too, and come first.
    """
    if concerns.only_moves:
        tests = [test for test in tests if MOVE in test.topics and test.guest in concerns.guests]
    runnable = [test for test in tests if test.can_run]
    required = dict(proofs)
    for test, why in deciding(runnable, concerns).items():
        required.setdefault(test, why)
    chosen: dict[Candidate, str] = {}
    late: dict[Candidate, str] = {}
    faults: set[tuple[str, str]] = set()
    for test, why in (*required.items(), *by_importance(runnable, concerns)):
        if test.fault in faults:
            continue
        faults.add(test.fault)
        runs_in_any_case = test in required or test.is_own or not chosen
        if runs_in_any_case or test.seconds <= seconds:
            chosen[test] = why
            seconds -= test.seconds
        else:
            late[test] = why
    moved = {vm for concern in concerns.topics if concern.topic == MOVE for vm in concern.guests}
    choice = Choice(
        _without_included(chosen),
        late,
        others=[test for test in runnable if test.is_usual and test.fault not in faults],
        untestable=[*untestable(tests, concerns)],
        peers=concerns.peers,
        moves=[test.id for test in chosen if MOVE in test.topics and test.guest in moved],
    )
    return replace(choice, deciding=[*dict.fromkeys(map(choice.running, required))])


def _without_included(chosen: Mapping[Candidate, str]) -> dict[Candidate, str]:
    """Return `chosen` with each included test replaced by the chosen one that includes it."""
    including = {included: test for test in chosen for included in test.includes}
    reasons: dict[Candidate, list[str]] = {}
    for test, why in chosen.items():
        reasons.setdefault(including.get(test.id, test), []).append(why)
    return {test: "; ".join(dict.fromkeys(whys)) for test, whys in reasons.items()}


def deciding(tests: Sequence[Candidate], concerns: Concerns) -> dict[Candidate, str]:
    """Return the tests on which the gate's answer rests, each with the reason for it.

    They are the best test of each topic and VM, a power cut of each node, and tests of exhaustion.
    In that order they are likely to fail.
    """
    shipped = [test for test in tests if not test.is_own]
    best: dict[tuple[str, str, bool], tuple[Candidate, str]] = {}
    for concern in sorted(concerns.topics, key=lambda concern: concern.topic != MOVE):
        for test, why in tests_of_concern(shipped, concern):
            exhausts = "exhaustion" in test.marks and concern.topic in TOPICS
            if exhausts and test.topics[0] != concern.topic:
                continue
            guests = [test.guest] if test.guest in concern.guests else concern.guests
            for guest in guests or [""]:
                best.setdefault((concern.topic, guest, exhausts), (test, why))
    cuts = [test for test in tests if test.is_cut]
    cuts.sort(key=lambda test: test.guest not in concerns.guests)
    by_fault: dict[tuple[str, str], tuple[Candidate, str]] = {}
    for test, why in (*best.values(), *((cut, CUT) for cut in cuts)):
        by_fault.setdefault(test.fault, (test, why))
    return dict(sorted(by_fault.values(), key=lambda entry: "exhaustion" in entry[0].marks))


def untestable(tests: Sequence[Candidate], concerns: Concerns) -> Iterator[Row]:
    """Yield a row for each topic without a test, and each main test that the change rules out.

    The change may bring another test for the same topic, as live migration does for a move.
    """
    old = [test for test in tests if test.could_run]
    gained_topics = {
        test.topics[:1] for test in tests if test.is_core and test.can_run and not test.could_run
    }
    main = [*deciding(old, concerns), *(test for test in old if test.is_core and test.is_usual)]
    lost = [
        test
        for test in main
        if not (test.can_run or test.is_cut or test.topics[:1] in gained_topics)
    ]
    first_for_any_vm = {for_any_guest(test.id, [test.guest]): test for test in reversed(lost)}
    for test in first_for_any_vm.values():
        yield unknown(test.id, "the change takes away what this test needs, so it cannot run")
    covered = {topic for test in tests if test.can_run or test in lost for topic in test.topics}
    for concern in concerns.topics:
        if concern.needed_by and concern.topic not in covered:
            yield _row_of_untested_topic(concern)


def _row_of_untested_topic(concern: Concern) -> Row:
    """Return the unknown row of a `concern` that no test of this cluster meets."""
    kind = f"that {FAULTS[concern.topic]}" if concern.topic in FAULTS else f"of {concern.topic}"
    why, fix = f"no test {kind} fits this cluster", ""
    if concern.topic == INSIDE:
        why = f"not tested inside {named(concern.guests) or 'your VM'}"
        fix = "write `login` and `key` into its entry of the plan"
    text = f"{why}: {named(concern.needed_by, 2)}"
    return Row(row_name("topic", concern.broad.topic), Standing.UNKNOWN, text, fix=fix)


def by_importance(tests: Sequence[Candidate], concerns: Concerns) -> Reasons:
    """Yield the `tests` that follow the deciding ones, the most important first, with reasons."""
    of_project = [test for test in tests if test.is_own]
    yield from ((test, OWN) for test in of_project if test.is_usual and not test.topics)
    broad = [*concerns.topics, *(concern.broad for concern in concerns.topics)]
    yield from _in_turn(tests_of_concern(of_project, concern) for concern in broad)
    yield from ((test, OWN) for test in of_project if test.is_usual and concerns.blind)
    core = [test for test in tests if test.is_core]
    yield from ((test, CORE) for test in core if test.node or test.is_cut)
    yield from ((test, CORE) for test in core if _is_for_guests(test, concerns.guests[:1]))
    yield from _in_turn(tests_of_concern(tests, concern.broad) for concern in concerns.topics)
    if concerns.blind:
        for topic in TOPICS:
            yield from islice(tests_of_concern(tests, Concern(topic, [ANYTHING])), 1)


def tests_of_concern(tests: Sequence[Candidate], concern: Concern) -> Reasons:
    """Yield the `tests` for `concern`, the best first, each with its reason.

    A function gets its second turn after the first of each other one.
    """
    of_topic = [
        test
        for test in tests
        if concern.topic in test.topics and _is_for_guests(test, concern.guests)
    ]
    turns, seen = {}, Counter[tuple[str, str]]()
    for test in of_topic:
        kind = test.function, test.guest if concern.guests else ""
        turns[test] = seen[kind]
        seen[kind] += 1

    def rank(test: Candidate) -> tuple[int, int, bool, float]:
        """Return the sort key of `test` for this concern. The best test has the lowest key."""
        place_of_topic = 0 if concern.topic in FAULTS else test.topics.index(concern.topic)
        return place_of_topic, turns[test], not test.is_core, test.seconds

    why = f"{concern.topic}: {named(concern.what, 2)}"
    return ((test, why) for test in sorted(of_topic, key=rank))


def _is_for_guests(test: Candidate, guests: Sequence[str]) -> bool:
    """Return whether `test` is for one of `guests`. If either has none, any usual test is."""
    return test.guest in guests if guests and test.guest else test.is_usual


def _in_turn(topics: Iterable[Reasons]) -> Reasons:
    """Yield the first test of each of `topics`, then the second of each, and so on."""
    return filter(None, chain.from_iterable(zip_longest(*topics)))
