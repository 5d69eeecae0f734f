"""What a run keeps of its tests: name, promise and marks.

Each test's folder has a file `test.json`. The file `selection.json` of a run lists the tests that
were to run, and those that were left out.
"""

import re
from collections.abc import Collection, Iterable, Mapping
from pathlib import Path

from pydantic import BaseModel, ConfigDict, ValidationError

from quorate.files import write_text

FILE = "test.json"
SELECTION = "selection.json"


class About(BaseModel):
    """A test of a run."""

    model_config = ConfigDict(frozen=True)

    id: str
    """Pytest's node id, as `suites/failover/test_move.py::test_guest_moves[web]`."""
    promise: str = ""
    """The docstring."""
    marks: tuple[str, ...] = ()
    """The names of its marks, as `quick` or `power`."""


def write(folder: Path, about: About) -> None:
    """Write `about` as test.json into the `folder` of a test that begins.

    Raises:
        LabError: it cannot be written.
    """
    write_text(folder / FILE, about.model_dump_json(indent=1) + "\n")


def read(folder: Path) -> About:
    """Read the test.json in `folder`. Without one, as in old runs, the folder names the test."""
    try:
        return About.model_validate_json((folder / FILE).read_bytes())
    except OSError, ValidationError:
        return About(id=folder.name)


def suite_of(test: str) -> str:
    """Return the suite of the id `test`: the folder of its file, or else the file's name."""
    file = Path(test.partition("::")[0])
    return file.parent.name or file.name


def folder_name(test: str) -> str:
    """Return the name of a test's folder. It stands for the test in a run without the file."""
    return test.replace("/", ".").replace("::", ".")


class Selection(BaseModel):
    """The tests in the files and folders that were named."""

    model_config = ConfigDict(frozen=True)

    keyword: str = ""
    """The expression after `-k`."""
    mark: str = ""
    """The expression after `-m`."""
    shard: str = ""
    """As `1/4`."""
    selected: tuple[About, ...] = ()
    """A run that was interrupted, or out of time, has no result of some of them."""
    left_out: tuple[About, ...] = ()
    unnamed: tuple[About, ...] = ()
    """The other tests of those files, and of the shipped suites."""


def write_selection(run: Path, selection: Selection) -> None:
    """Write `selection` as selection.json into the folder `run`.

    Raises:
        LabError: it cannot be written.
    """
    write_text(run / SELECTION, selection.model_dump_json(indent=1) + "\n")


def read_selection(run: Path) -> Selection | None:
    """Read the selection.json of `run`. Return None for a run of an earlier release."""
    try:
        return Selection.model_validate_json((run / SELECTION).read_bytes())
    except OSError, ValidationError:
        return None


def missing_shards(runs: Iterable[Path]) -> list[str]:
    """Return the shards, as `shard 2/3`, that are missing from the sharded `runs`."""
    given = {selection.shard for run in runs if (selection := read_selection(run))}
    counts = sorted({int(count) for count in re.findall(r"/(\d{1,3})\b", " ".join(given))})
    shards = (f"{number + 1}/{count}" for count in counts for number in range(count))
    return [f"shard {shard}" for shard in shards if shard not in given]


def by_current_ids[Value](
    results: Mapping[str, Value], current: Collection[str]
) -> dict[str, Value]:
    """Return the results of an earlier run under the ids that their tests have in a later one.

    Outside a checkout, 0.3.0 named a shipped test by its installed path, or by the end of it.
    """
    current_by_suffix = {}
    for test in current:
        if test.startswith("suites/") and test not in results:
            for cut in re.finditer(r"/|(?=::)", test.partition("[")[0]):
                current_by_suffix[test[cut.end() :]] = test

    renamed = {}
    for test, result in results.items():
        if test in current:
            renamed[test] = result
        else:
            suffix = test.split("quorate/suites/")[-1]
            renamed[current_by_suffix.get(suffix, test)] = result
    return renamed
