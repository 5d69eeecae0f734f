"""Gives Allure one result for each test that `Counts` has. Earlier attempts are its retries."""

import hashlib
import json
import uuid
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Any

from quorate.files import write_text
from quorate.report.entry import function_and_variant, title_of
from quorate.runs.counts import Counts
from quorate.runs.junit import NOT_RUN
from quorate.runs.test_file import suite_of

RUN = "quorate_run"
"""The label with the name of a result's run. `--alluredir` may have the results of others."""
RESULT_SUFFIX = "-result.json"
STATUS = {NOT_RUN: "skipped", "invalid": "broken"}


def title(test: str) -> str:
    """Return the short title of `test`, with its case."""
    case = function_and_variant(test)[1]
    return f"{title_of(test)} [{case}]" if case else title_of(test)


def history_id(test: str, confirmation: int = 0) -> str:
    """Return what joins the attempts of `test`. A confirmation that passes must not replace one."""
    name = hashlib.sha256(f"{test} 0".encode()).hexdigest()[:32]
    return f"{name}-{confirmation}" if confirmation else name


def recount(folder: Path, run: str, counts: Counts) -> None:
    """Make each confirmation in `folder` a step of its test, and add what pytest left out."""
    results = {file: json.loads(file.read_bytes()) for file in folder.glob(f"*{RESULT_SUFFIX}")}
    files_of_run = (
        file for file in results if {"name": RUN, "value": run} in results[file].get("labels", ())
    )
    last, changed = dict[str, Path](), set[Path]()
    for file in sorted(files_of_run, key=lambda file: results[file].get("start", 0)):
        name, _, confirmation = results[file]["historyId"].partition("-")
        if confirmation and (first := last.get(name)):
            results[first].setdefault("steps", []).append(_as_step(results[file]))
            changed.add(first)
            file.unlink()
        else:
            last[name] = file
    for test in counts.without_answer():
        new = _new_result(test.test)
        file = last.get(new["historyId"], folder / f"{new['uuid']}{RESULT_SUFFIX}")
        result, status = results.setdefault(file, new), STATUS[test.outcome]
        if result.get("status") != status:
            result |= {"status": status, "statusDetails": {"message": test.message}}
            changed.add(file)
    for file in changed:
        write_text(file, json.dumps(results[file]))


def outdated(files: Iterable[Path]) -> set[Path]:
    """Return those of `files` that stand in for a test which has a result among the others.

    A night goes on in a new run after an interrupt. Allure 3 knows a test by its parameters, which
    a stand-in lacks, so it would count that test twice.
    """
    results = dict[Path, dict[str, Any]]()
    for file in files:
        if file.name.endswith(RESULT_SUFFIX):
            with suppress(ValueError):  # a run that is killed may leave half a file
                results[file] = json.loads(file.read_bytes())
    stand_ins = {file for file, result in results.items() if "start" not in result}
    begun = {results[file].get("historyId") for file in results.keys() - stand_ins}
    return {file for file in stand_ins if results[file].get("historyId") in begun}


def _as_step(result: dict[str, Any]) -> dict[str, Any]:
    """Return the `result` of a confirmation as a step of its test."""
    step_keys = ("status", "statusDetails", "steps", "attachments", "start", "stop")
    return {"name": "Run again, to confirm"} | {
        key: result[key] for key in step_keys if key in result
    }


def _new_result(test: str) -> dict[str, Any]:
    """Return a stand-in for the missing result of `test`. Unlike a result, it has no time."""
    names = {"name": title(test), "fullName": test, "titlePath": [suite_of(test)]}
    return {"uuid": str(uuid.uuid4()), "historyId": history_id(test), **names}
