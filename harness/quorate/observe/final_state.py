"""The observer of the final state: configurations, traces and disks, as at the beginning or not."""

from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta
from functools import partial
from itertools import pairwise
from operator import not_

from quorate.cluster.node_state import (
    QUERY,
    VERSIONS,
    NodeState,
    Unreadable,
    parse_node_state,
)
from quorate.errors import LabError, first_line
from quorate.observe import beginning
from quorate.observe.observer import Observer
from quorate.plan.elements import Node
from quorate.record.events import (
    Blind,
    Configuration,
    CopiesCompared,
    Failure,
    Moment,
    Recovered,
    TopologyChanged,
    Traces,
    Versions,
)
from quorate.record.events.state import OneSided
from quorate.record.observers import FINAL_STATE
from quorate.record.status import FAIL_COUNT
from quorate.record.timeline import Timeline
from quorate.storage.catalogue import replicated
from quorate.target.shell import ShellError, Unreachable
from quorate.target.target import Capability, Target
from quorate.waiting import Timeout, wait_for

DEADLINE = timedelta(seconds=60)
"""Time-out of one query. It takes an emulated node 3 s, and took over 20 s on a busy machine."""
PATIENCE, PAUSE = timedelta(seconds=20), timedelta(seconds=2)
"""How long to repeat the query. A change may still be on its way when the nodes are first asked."""


@dataclass(frozen=True)
class Unknown:
    """The reason why a state is not known."""

    reason: str


Answer = NodeState | Unknown


class FinalState(Observer):
    """Notes each node's state at the beginning and the end, and compares the copies of disks."""

    name, watching = FINAL_STATE.name, FINAL_STATE.limits

    def __init__(
        self,
        target: Target,
        timeline: Timeline,
        relevant: Callable[[NodeState], NodeState] = lambda state: state,
    ) -> None:
        """`relevant` returns the part of a node's state that counts."""
        self._relevant = relevant
        self._target = target
        self._timeline = timeline
        self._beginning: Mapping[str, Answer] = {}
        self._of_checkpoint = beginning.is_of_checkpoint(target)
        """Asked here, because the other observers give commands as soon as they start."""

    def start(self) -> None:
        """Note every node's state. The nodes are queried once for each checkpoint.

        Raises:
            LabError: the lab has ended.
        """
        stored = beginning.load(self._target) if self._of_checkpoint else None
        self._beginning = stored or self._ask_all(VERSIONS + QUERY)
        states = _known_states(self._beginning)
        if self._of_checkpoint and not stored and states.keys() == self._beginning.keys():
            beginning.store(self._target, states)
        self._note_states("beginning", self._beginning)
        for node, state in states.items():
            self._timeline.note(Versions(node=node, found=state.versions))

    def collect(self) -> None:
        """Note the final state if the cluster recovered. Never raises: gaps are put on record."""
        if not self._timeline.knows(Recovered):
            return
        try:
            with ThreadPoolExecutor(1, thread_name_prefix=self.name) as beside:
                copies = beside.submit(self._compare_copies)
                sentence = "every node is as it was at the beginning"
                self._note_states("end", _last_answer(sentence, self._ask_all, self._is_as_before))
                copies.result()
        except (LabError, OSError) as error:
            reason = f"the final state cannot be seen: {first_line(error)}"
            self._timeline.note(Failure(reason=reason, blame="lab"))

    def _ask_all(self, query: str = QUERY) -> dict[str, Answer]:
        """Run `query` on all nodes at once, and return the state of each by its name."""
        ask = partial(self._ask_node, query=query)
        return self._target.shell.each(self._target.topology.nodes.values(), ask)

    def _ask_node(self, node: Node, query: str) -> Answer:
        """Run `query` on `node`, and return its state, or why that is unknown."""
        try:
            if self._target.is_off(node):
                raise Unreachable(f"{node}: no power")
            answer = self._target.shell.check(node, query, deadline=DEADLINE)
            return self._relevant(parse_node_state(node.name, answer))
        except (ShellError, Unreadable) as error:
            return Unknown(first_line(error))

    def _note_states(self, moment: Moment, answers: Mapping[str, Answer]) -> None:
        """Note each node's configuration and traces in `answers`, or a gap if they are unknown."""
        for node, answer in answers.items():
            if isinstance(answer, Unknown):
                self._note_blind(node, answer.reason)
                continue
            self._timeline.note(
                Configuration(
                    moment=moment, node=node, elements=answer.elements, files=answer.files
                )
            )
            self._timeline.note(Traces(moment=moment, node=node, found=answer.traces))

    def _note_blind(self, part: str, reason: str) -> None:
        """Note that `part`, a node or a guest, was not observed, and why."""
        self._timeline.note(Blind(observer=self.name, part=part, reason=reason))

    def _is_as_before(self, answers: Mapping[str, Answer]) -> bool:
        """Return whether every node answers, all CIBs are equal, and nothing is new."""
        states, before = _known_states(answers), _known_states(self._beginning)
        return (
            states.keys() == answers.keys()
            and all(
                first.elements == second.elements for first, second in pairwise(states.values())
            )
            and all(_is_restored(before[node], states[node]) for node in before)
        )

    def _compare_copies(self) -> None:
        """Compare both replicas of each guest's disk, and note where they differ."""
        topology = self._target.topology
        if Capability.HOST not in self._target.capabilities or not replicated(topology):
            return
        differ = _last_answer(
            "both copies of each disk are equal", self._first_differing_offsets, _none_differs
        )
        if isinstance(differ, Unknown):
            for guest in topology.disks:
                self._note_blind(guest, differ.reason)
            return
        differ = {name: differ[v.name] for name, v in topology.disks.items() if v.name in differ}
        missed = {
            guest: self._missed_pages(guest)
            for guest, offset in differ.items()
            if topology.guests[guest].image and offset is not None
        }
        one_sided = {guest: pages for guest in missed if (pages := _one_sided(missed[guest]))}
        harmless = tuple(guest for guest in missed if not missed[guest])
        self._timeline.note(CopiesCompared(differ=differ, one_sided=one_sided, harmless=harmless))
        for guest in topology.disks.keys() - differ.keys():
            self._note_blind(guest, "it has no linear or thin volume on both data nodes")

    def _first_differing_offsets(self) -> dict[str, int | None] | Unknown:
        """Return by volume the first offset at which its replicas differ; None if they do not."""
        try:
            return self._target.host.compare_copies(*self._sizes())
        except ShellError as error:
            return Unknown(first_line(error))

    def _missed_pages(self, guest: str) -> set[tuple[int, str]]:
        """Return the pages that stay missed. One that is on its way to the peer is so only once.

        Raises:
            LabError: a node does not tell where the volume is.
        """
        volume, rounds = self._target.topology.disks[guest].name, []

        def still_missed() -> set[tuple[int, str]]:
            """Compare the replicas once more, and return the pages missed in every round so far."""
            rounds.append({*self._target.host.missed_writes(volume, *self._sizes()).items()})
            return set.intersection(*rounds)

        try:
            return _last_answer("no copy lacks a write", still_missed, not_)
        except ShellError as error:
            raise LabError(first_line(error)) from None

    def _sizes(self) -> list[Mapping[str, int]]:
        """Return the sizes of the volumes as one argument if the test has changed them."""
        return [change.topology.sizes_mib for change in self._timeline.of(TopologyChanged)[-1:]]


def _known_states(answers: Mapping[str, Answer]) -> dict[str, NodeState]:
    """Return `answers` without the nodes whose state is unknown."""
    return {node: answer for node, answer in answers.items() if isinstance(answer, NodeState)}


def _is_restored(before: NodeState, after: NodeState) -> bool:
    """Return whether a node has its configuration of `before`, and no new trace of a fault.

    A fail count is noted, but not waited for: in a settled cluster, it stays for minutes.
    """
    same = (before.elements, before.files) == (after.elements, after.files)
    return same and all(
        trace.startswith(FAIL_COUNT) for trace in {*after.traces} - {*before.traces}
    )


def _none_differs(offsets: Mapping[str, int | None] | Unknown) -> bool:
    """Return whether `offsets` are known, and show equal replicas for each volume."""
    if isinstance(offsets, Unknown):
        return False
    return all(offset is None for offset in offsets.values())


def _one_sided(missed: set[tuple[int, str]]) -> OneSided | None:
    """Return a summary of the `missed` pages that a known node lacks."""
    if not (known := sorted(page for page in missed if page[1])):
        return None
    return OneSided(pages=len(known), first=known[0][0], unchanged_on=known[0][1])


def _last_answer[T](sentence: str, ask: Callable[[], T], wanted: Callable[[T], bool]) -> T:
    """Repeat `ask` until `wanted` accepts the answer, or for `PATIENCE`. Return the last answer."""
    answers: list[T] = []

    def again() -> T:
        """Call `ask` once more, and keep and return its answer."""
        answers.append(ask())
        return answers[-1]

    with suppress(Timeout):
        wait_for(sentence, again, wanted, within=PATIENCE, every=PAUSE)
    return answers[-1]
