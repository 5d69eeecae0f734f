"""Where the wall time of stored tests went."""

import time
from collections.abc import Iterable, Iterator
from itertools import pairwise
from math import inf
from pathlib import Path

from quorate.judge.measures.clock import mean_rate
from quorate.judge.verdict import judge
from quorate.record.events import (
    ClusterView,
    ConditionMet,
    Event,
    Failure,
    FaultStep,
    Kept,
    ObservationEnds,
    Read,
    Recovered,
)
from quorate.record.timeline import Damaged, Record, read
from quorate.runs.junit import cases
from quorate.runs.store import TIMELINE, judged_tests

PARTS = {
    "restore": "the checkpoint, and pytest's setup and teardown",
    "baseline": "observers start, and the cluster is verified",
    "burst": "the writes that are at stake in the first fault",
    "injection": "faults are injected, proved and reverted",
    "recovery": "the cluster's own work",
    "polling": "until a snapshot shows it; taken as half the time since the one before",
    "holding": "the test watches that nothing else happens",
    "evidence": "stores, journals and the final state are read",
    "judging": "measured again now",
}


def of_runs(runs: Iterable[Path]) -> Iterator[dict[str, float]]:
    """Yield the seconds of each part for each test that has a whole record with a fault.

    A run's first test has no `restore`, because its time may include building the lab.
    """
    for run in runs:
        whole_s = {case.test: case.whole_s for case in cases(run)[1:]}
        for test, folder in judged_tests(run).items():
            try:
                record = read(folder / TIMELINE)
            except Damaged:  # the test was interrupted
                continue
            if record.faults:
                parts = of_record(record)
                if test in whole_s:
                    parts["restore"] = max(0.0, whole_s[test] - sum(parts.values()))
                yield parts


def of_record(record: Record) -> dict[str, float]:
    """Return the seconds of this machine for each part but the restore."""
    parts = {part: 0.0 for part in PARTS if part != "restore"}
    for part, lab_s in _stretches(record):
        parts[part] += lab_s / (mean_rate(record) or record.opened.clock_rate or 1.0)
    began_s = time.process_time()
    judge(record)
    return parts | {"judging": time.process_time() - began_s}


def _stretches(record: Record) -> Iterator[tuple[str, float]]:
    first_s, last_s = record.faults[0].at_s, record.observed_until_s
    yield "baseline", record.settled_s - record.opened.at_s
    yield "burst", first_s - record.settled_s
    kinds = (FaultStep, ConditionMet, Failure, Kept, Recovered, ObservationEnds)
    steps = [*record.faults, *(event for kind in kinds for event in record.of(kind))]
    for before, step in pairwise(Record(e for e in steps if first_s <= e.at_s <= last_s).events):
        yield from _until(record, before.at_s, step)
    yield "evidence", record.end_s - last_s


def _until(record: Record, since_s: float, step: Event) -> Iterator[tuple[str, float]]:
    """Yield what the time up to a step of the test was spent on."""
    length_s = step.at_s - since_s
    failed = (read.at_s for read in record.of(Read) if read.problem and read.at_s < step.at_s)
    down_s = max(0.0, max(failed, default=-inf) - since_s)
    if isinstance(step, FaultStep) and step.step in ("bites", "lifted", "gone"):
        yield "injection", length_s
    elif isinstance(step, ConditionMet | Failure):
        views_s = [view.at_s for view in record.of(ClusterView) if since_s < view.at_s <= step.at_s]
        late_s = (step.at_s - views_s[-2]) / 2 if views_s[1:] else length_s * len(views_s)
        late_s = min(late_s, length_s - down_s)  # no test goes on while a guest is still down
        yield from (("polling", late_s), ("recovery", length_s - late_s))
    else:
        rest = "evidence" if isinstance(step, Recovered | ObservationEnds) else "holding"
        yield from (("recovery", down_s), (rest, length_s - down_s))
