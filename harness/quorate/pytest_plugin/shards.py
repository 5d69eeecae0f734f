"""`--shard 1/4`: a part of the selected tests, for one of several machines.

Each machine cuts the shards by itself. So the cut depends only on the tests and on the runs that
`--shard-by` names, never on what happens to be stored on one machine.
"""

import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from statistics import median

import pytest

from quorate.errors import InputError
from quorate.pytest_plugin.options import destination
from quorate.runs.junit import cases
from quorate.runs.run_folder import advice, check_run
from quorate.runs.test_file import folder_name

LOOK_S, FAULT_S, MINUTES_S = 1.0, 70.0, 180.0
"""Guesses for a test without a stored duration: it only looks, injects a fault, or has the mark."""


class Shard:
    """The plugin that keeps only the tests of the shard that `--shard` names.

    Raises:
        InputError: an option has a mistake.
    """

    def __init__(self, config: pytest.Config) -> None:
        text = config.getoption(destination("shard")) or ""
        numbers = re.fullmatch(r"([1-9][0-9]{0,2})/([1-9][0-9]{0,2})", text)
        if not numbers or int(numbers[1]) > int(numbers[2]):
            raise InputError(f"--shard {text}: write the part and the number of parts, as 1/4")
        self._number, self._count = map(int, numbers.groups())
        self._stored_s = durations_s(map(Path, config.getoption(destination("shard-by")) or ()))

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(
        self, config: pytest.Config, items: list[pytest.Item]
    ) -> None:
        """Keep this shard of what the other options have selected."""
        lengths_s = {item.nodeid: self._length_s(item) for item in items}
        shard = cut(lengths_s, self._count)[self._number - 1]
        config.hook.pytest_deselected(items=[item for item in items if item.nodeid not in shard])
        items[:] = [item for item in items if item.nodeid in shard]

    def _length_s(self, item: pytest.Item) -> float:
        """Return the stored duration of `item` in seconds, or else a guess."""
        if item.get_closest_marker("minutes"):
            guess_s = MINUTES_S
        elif "inject" in getattr(item, "fixturenames", ()):
            guess_s = FAULT_S
        else:
            guess_s = LOOK_S
        return max(LOOK_S, self._stored_s.get(folder_name(item.nodeid), guess_s))


def cut(lengths_s: Mapping[str, float], count: int) -> list[set[str]]:
    """Deal the tests of `lengths_s` into `count` shards of about equal length.

    The longest test that is left goes to the shortest shard.
    """
    shards: list[set[str]] = [set() for _ in range(count)]
    sums_s = [0.0] * count
    for test in sorted(lengths_s, key=lambda test: (-lengths_s[test], test)):
        shortest = sums_s.index(min(sums_s))
        shards[shortest].add(test)
        sums_s[shortest] += lengths_s[test]
    return shards


def durations_s(runs: Iterable[Path]) -> dict[str, float]:
    """Return the median duration of each test in `runs`, by the name of the test's folder.

    The first test of a run is left out, since its duration includes the build.
    """
    samples_s: dict[str, list[float]] = {}
    for run in runs:
        check_run(run)
        if not (ran := [case for case in cases(run) if case.result]):
            raise InputError(f"--shard-by {run}: no durations in it; {advice(run)}")
        for case in ran[1:]:
            samples_s.setdefault(folder_name(case.test), []).append(case.whole_s)
    return {test: median(lengths) for test, lengths in samples_s.items()}
