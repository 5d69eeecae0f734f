"""The stored runs of earlier nights. Each is read once, and a damaged one has no results."""

import os
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import lru_cache
from pathlib import Path

from quorate.errors import InputError
from quorate.judge.judgement import Judgement
from quorate.runs import night as nights
from quorate.runs.result_store import served
from quorate.runs.results import skipped, verdicts
from quorate.runs.run_folder import FACTS, PLAN, read_values


@dataclass(frozen=True)
class StoredRun:
    """What the history takes from a run, by the ids of its tests."""

    verdicts: Mapping[str, Judgement] = field(default_factory=dict)
    skipped: Mapping[str, str] = field(default_factory=dict)
    served: Mapping[str, str] = field(default_factory=dict)
    damaged: str = ""
    """The file that cannot be read."""


def read_run(run: Path) -> StoredRun:
    """Return the results of `run`. Its files are read again only after one has been replaced."""
    with os.scandir(run) as entries:
        kept = (one for one in entries if one.name not in (nights.NIGHT, nights.ACCEPTED))
        return _read_run(run.absolute(), hash((*map(_stamp, kept),)))


def _stamp(entry: os.DirEntry[str]) -> tuple[str, int, int]:
    status = entry.stat(follow_symlinks=False)
    return entry.name, status.st_mtime_ns, status.st_size


@lru_cache(maxsize=4096)
def _read_run(run: Path, _stamps: int) -> StoredRun:
    try:
        for name in (FACTS, PLAN):
            read_values(run / name)
        return StoredRun(verdicts(run), skipped([run]), served(run))
    except InputError as error:
        return StoredRun(damaged=str(error).partition(": damaged")[0])


def damaged_files(reports: Path) -> Iterator[str]:
    """Yield each file in `reports` for which a run is left out of the history."""
    yield from map(str, nights.damaged(reports))
    runs = dict.fromkeys((*nights.all_runs(reports), *nights.accepted(reports)))
    yield from filter(None, (read_run(run).damaged for run in runs))
