"""The search: draw a schedule, run it, and shorten it if it fails."""

import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import chain
from pathlib import Path
from random import Random

from quorate.explore.choices import pairs_of
from quorate.explore.draw import draw, shortened
from quorate.explore.source import source_of
from quorate.explore.step import Schedule, in_words
from quorate.explore.store import Entry, Result, Store
from quorate.files import write_text
from quorate.judge.judgement import Verdict
from quorate.progress import reporter

RUNS = 3
"""How often the shortest failing schedule runs."""


class _OutOfTime(Exception):
    """No further run may begin."""


class Search:
    """Explores one cluster. Each result is stored, so another search goes on where this ends."""

    def __init__(self, store: Store, run_file: Callable[[Path], Result], end_s: float) -> None:
        """No run begins after `end_s` on the monotonic clock."""
        self._store, self._run_file, self._end_s = store, run_file, end_s
        self._topology = store.plan.topology
        self.verdicts: Counter[Verdict] = Counter()
        """Those of the drawn schedules."""
        self.failures: dict[Path, list[str]] = {}
        """By the file of its test: what to say about a failure."""

    def run(self, seed: int) -> None:
        """Run the unfinished schedules, and then random ones from `seed`, until time is up."""
        unfinished = [entry for entry in self._store.entries.values() if entry.unfinished]
        with suppress(_OutOfTime):
            for entry in chain(unfinished, self._draw_entries(seed)):
                first = self._run_until(self._store.schedule_of(entry), 1, "schedule")[0]
                self.verdicts[first.verdict] += 1
                if first.verdict is Verdict.FAIL:
                    self._shorten_failure(entry, first)
                entry.unfinished = False
                self._store.save(entry)

    def _draw_entries(self, seed: int) -> Iterator[Entry]:
        """Yield the entries of new random schedules from `seed`, until the time is over."""
        random = Random(seed)
        while time.monotonic() < self._end_s:
            entry = self._store.entry_of(draw(self._topology, self._store.covered(), random))
            if not entry.results:
                entry.seed, entry.unfinished = seed, True
                yield entry

    def _shorten_failure(self, entry: Entry, first: Result) -> None:
        """Replay the failed `entry`, shorten it, and count how often it fails.

        A test file for it exists all the time.
        """

        def fails(schedule: Schedule, runs: int = 1, why: str = "shorter") -> bool:
            """Return whether run number `runs` of `schedule` fails as the first run did."""
            return _fails_alike(first, self._run_until(schedule, runs, why)[runs - 1])

        whole = shortest = self._store.schedule_of(entry)
        self._write_test(entry, whole, "It is not shortened yet.")
        reached = whole[: max(1, first.injected)]
        if fails(reached, 2 if reached == whole else 1, "replay"):
            for shortest in chain([reached], shortened(self._topology, reached, fails)):
                self._write_test(entry, shortest, "It may be possible with fewer steps.")
            remark = "Without any one of its steps it did not fail so." if len(shortest) > 1 else ""
        else:
            remark = "Its replay did not fail so, therefore it was not shortened."
        for runs in range(1, RUNS + 1):
            self._run_until(shortest, runs, "once more")
            self._write_test(entry, shortest, remark)

    def _run_until(self, schedule: Schedule, runs: int, why: str) -> list[Result]:
        """Run `schedule` until it has `runs` results, and return all. `why` labels the progress."""
        entry = self._store.entry_of(schedule)
        while len(entry.results) < runs:
            if time.monotonic() >= self._end_s:
                raise _OutOfTime
            entry.pairs = pairs_of(self._topology, schedule)
            self._store.save(entry)
            file = self._store.folder / f"schedule_{entry.name}.py"
            write_text(file, source_of(schedule, entry.name, ["Written by `quorate explore`."]))
            reporter.say(f"\n{why} {entry.name}: {in_words(schedule)}")
            entry.results.append(self._run_file(file))
            self._store.save(entry)
        return entry.results

    def _write_test(self, drawn: Entry, schedule: Schedule, remark: str) -> None:
        """Write the test file for the failure of `drawn`, with `schedule` as its shortest form."""
        entry = self._store.entry_of(schedule)
        valid = [result for result in entry.results if result.verdict is not Verdict.INVALID]
        failed = [result for result in valid if _fails_alike(drawn.results[0], result)]
        often = f"It failed in {len(failed)} of {len(valid)} valid runs. {remark}".strip()
        lines = [*failed[-1].statement, often]
        file = self._store.folder / f"failure_{drawn.name}.py"
        origin = f"Found by `quorate explore --seed {drawn.seed}`."
        write_text(file, source_of(schedule, entry.name, [origin, *lines]))
        self.failures[file] = [in_words(schedule), *lines]


def _fails_alike(first: Result, other: Result) -> bool:
    """Return whether `other` broke a promise that `first` broke. Invariants count first."""
    promises = {name for name in first.broken if name.startswith("I")} or {*first.broken}
    return other.verdict is Verdict.FAIL and not promises.isdisjoint(other.broken)
