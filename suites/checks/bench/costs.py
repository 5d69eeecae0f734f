"""The tests and the kinds of wait that cost stored runs the most wall time."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from quorate.judge.measures.clock import real_s
from quorate.record.timeline import Damaged, Record, read
from quorate.report.steps import steps
from quorate.runs.store import TIMELINE, judged_tests


class Cost(NamedTuple):
    """Seconds of this machine that a test or a kind of wait took."""

    name: str
    wall_s: float


class CostOfTest(NamedTuple):
    """A test, from its first observation to its last."""

    name: str
    wall_s: float
    waits: dict[str, float]
    """Seconds by the kind of wait."""

    @property
    def longest(self) -> Cost:
        """Its costliest kind of wait."""
        return Cost(*max(self.waits.items(), key=lambda pair: pair[1]))


def of_tests(runs: Iterable[Path]) -> list[CostOfTest]:
    """Return each test that has a whole record, the costliest first."""
    found = []
    for run in runs:
        for test, folder in judged_tests(run).items():
            try:
                record = read(folder / TIMELINE)
            except Damaged:  # the test was interrupted
                continue
            if waits := _summed(_waits(record)):
                found.append(CostOfTest(test, sum(waits.values()), waits))
    return sorted(found, key=lambda test: -test.wall_s)


def of_waits(tests: Sequence[CostOfTest]) -> list[Cost]:
    """Return each kind of wait of these tests, the costliest first."""
    waits = _summed(Cost(*pair) for test in tests for pair in test.waits.items())
    return sorted((Cost(*pair) for pair in waits.items()), key=lambda wait: -wait.wall_s)


def _summed(costs: Iterable[Cost]) -> dict[str, float]:
    sums: dict[str, float] = defaultdict(float)
    for name, wall_s in costs:
        sums[name] += wall_s
    return dict(sums)


def _waits(record: Record) -> Iterator[Cost]:
    """A kind is the name of a step without its fault, and with a word for each node and guest."""
    opened = record.opened
    words = dict.fromkeys(opened.nodes, "NODE") | dict.fromkeys(opened.guests, "VM")
    for step in steps(record):
        kind = re.sub(r"[\w-]+", lambda m: words.get(m[0], m[0]), step.name.partition(":")[0])
        yield Cost(kind, real_s(record, step.from_s, step.until_s))
