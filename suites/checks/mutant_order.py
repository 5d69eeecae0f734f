"""A plugin of pytest for `make mutants`: it runs first the tests that are likely to kill a mutant.

Most functions of the judge are reached by 600 tests, which take minutes. mutmut runs them in no
order, and stops at the first failure.
"""

import json
import os
from functools import cache
from pathlib import Path

import pytest

COPY = Path(__file__).parents[2]
"""mutmut's copy of the checkout."""
KILLS = COPY / "kills.txt"
"""A line for each killed mutant: its module, and the test that has killed it."""
STATS = COPY / "mutmut-stats.json"


def mutated_module() -> str:
    """Return the module of the active mutant, or an empty string."""
    return os.environ.get("MUTANT_UNDER_TEST", "").rpartition(".")[0]


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Put first what has killed in this module, then the files about it, and quick tests."""
    if not (module := mutated_module()):
        return
    seconds = json.loads(STATS.read_text())["duration_by_test"]
    kills = (
        [line.split(" ", 1) for line in KILLS.read_text().splitlines()] if KILLS.exists() else []
    )
    killers = {test for of, test in kills if of == module}
    files = {test.partition("::")[0] for test in killers}

    def rank(item: pytest.Item) -> float:
        is_near = item.nodeid.partition("::")[0] in files or _is_about(item.path, module)
        likelihood = 100 if item.nodeid in killers else 20 if is_near else 1
        return (float(seconds.get(item.nodeid, 0)) + 0.01) / likelihood

    items.sort(key=rank)


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    """Note the test that has killed the mutant."""
    if report.failed and (module := mutated_module()):
        with KILLS.open("a") as file:
            file.write(f"{module} {report.nodeid}\n")


@cache
def _is_about(test: Path, module: str) -> bool:
    return f"from {module} import" in test.read_text() or module.rpartition(".")[2] in test.stem
