"""The stored runs of earlier nights. Each is read once, and a damaged one has no results."""

import os
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property, lru_cache
from pathlib import Path
from typing import NamedTuple

from quorate.errors import InputError
from quorate.judge.judgement import Judgement
from quorate.runs import night as nights
from quorate.runs.junit import Outline, junit_name, outline
from quorate.runs.result_store import served
from quorate.runs.results import skipped, verdicts
from quorate.runs.run_folder import FACTS, PLAN, read_values
from quorate.runs.store import TIMELINE, VERDICT

TEST_FILES = (VERDICT, TIMELINE)
"""A folder with one of these is a test's."""


class _Results(NamedTuple):
    verdicts: Mapping[str, Judgement] = frozendict()
    skipped: Mapping[str, str] = frozendict()
    served: Mapping[str, str] = frozendict()
    damaged: str = ""


class StoredRun:
    """What the history takes from a run, by the ids of its tests. It is read at the first use."""

    def __init__(self, run: Path) -> None:
        self._run = run

    @property
    def verdicts(self) -> Mapping[str, Judgement]:
        """The result of each test that has one."""
        return self._results.verdicts

    @property
    def skipped(self) -> Mapping[str, str]:
        """Why each skipped test was skipped."""
        return self._results.skipped

    @property
    def served(self) -> Mapping[str, str]:
        """Map each test that shared another test's fault to the id of that other test."""
        return self._results.served

    @property
    def damaged(self) -> str:
        """The path of this run's file that cannot be read, or "" if all can."""
        return self._results.damaged

    def may_have_result_beyond(self, tests: Iterable[str]) -> bool:
        """Return whether a test that is none of `tests` may have a result. It reads no verdict."""
        known = set(map(junit_name, tests))
        if self._outline.with_result - known:
            return True
        others = (name for name in os.listdir(self._run) if junit_name(name) not in known)  # noqa: PTH208
        return any((self._run / name / file).exists() for name in others for file in TEST_FILES)

    def may_have_skip_beyond(self, tests: Iterable[str]) -> bool:
        """Return whether a test that is none of `tests` may be skipped. It reads no verdict."""
        return not self._outline.skipped.issubset(map(junit_name, tests))

    @cached_property
    def _outline(self) -> Outline:
        """The names of the tests in this run's junit.xml, read without their verdicts."""
        return outline(self._run)

    @cached_property
    def _results(self) -> _Results:
        """This run's verdicts, skips and shared faults, or else the file that is damaged."""
        run = self._run
        try:
            for name in (FACTS, PLAN):
                read_values(run / name)
            return _Results(verdicts(run), skipped([run]), served(run))
        except InputError as error:
            return _Results(damaged=str(error).partition(": damaged")[0])


def read_run(run: Path) -> StoredRun:
    """Return the results of `run`. Its files are read again only after one has been replaced."""
    with os.scandir(run) as entries:
        of_results = (
            entry for entry in entries if entry.name not in (nights.NIGHT, nights.ACCEPTED)
        )
        return _read_run(run.absolute(), hash((*map(_stamp, of_results),)))


def _stamp(entry: os.DirEntry[str]) -> tuple[str, int, int]:
    """Return the name, time and size of `entry`, which change when it is replaced."""
    status = entry.stat(follow_symlinks=False)
    return entry.name, status.st_mtime_ns, status.st_size


@lru_cache(maxsize=4096)
def _read_run(run: Path, _stamps: int) -> StoredRun:
    """Return the same `StoredRun` for `run` as long as its `_stamps` stay the same."""
    return StoredRun(run)


def damaged_files(reports: Path) -> Iterator[str]:
    """Yield each file in `reports` for which a run is left out of the history."""
    yield from map(str, nights.damaged(reports))
    runs = dict.fromkeys((*nights.all_runs(reports), *nights.accepted(reports)))
    yield from filter(None, (read_run(run).damaged for run in runs))
