"""The export for Allure: each test with its steps, figures and evidence, and the files of a run."""

import json
import os
import re
import shutil
from collections.abc import Callable, Iterable, Iterator, Mapping
from pathlib import Path

from allure_commons import model2

from quorate.judge.judgement import Verdict
from quorate.outputs import ALLURE_SETTINGS
from quorate.record.timeline import Damaged, Record, read
from quorate.report.allure_counts import RUN, outdated
from quorate.report.ending import figures, remarks
from quorate.report.entry import Entry
from quorate.report.overview import Overview
from quorate.report.rendering import render
from quorate.report.steps import steps
from quorate.report.verdicts import first_reason, tolerance
from quorate.runs.results import Result, by_name
from quorate.runs.store import TIMELINE, NoVerdict, read_verdict
from quorate.text import counted

CATEGORIES = [
    {"name": "Failed: the cluster broke a promise", "matchedStatuses": ["failed"]},
    {"name": "Invalid: says nothing about the cluster", "matchedStatuses": ["broken"]},
    {"name": "Limit: no setting of the stack keeps the promise", "messageRegex": "LIMIT: .*"},
    {"name": "Accepted: the cluster's owner bears the risk", "messageRegex": "ACCEPTED: .*"},
    {"name": "Not run: the run ended before", "messageRegex": "NOT RUN: .*"},
]
LABELS = {
    "began": "From",
    "ended": "Until",
    "quorate": "Quorate",
    "machine": "Machine",
    "user": "Started by",
    "release": "Debian",
    "profile": "Acceleration",
}
"""By the key of run.json. Other facts keep their keys."""
HIDDEN = ["host", "thread", "framework", "language", "package", "parentSuite", "suite", RUN]
"""Labels that would push the figures off the first screen."""
SETTINGS = "allurerc.json"
"""For Allure 3."""
SETTING_NAMES = (SETTINGS, "categories.json", "environment.properties", "executor.json")
RESULT_NAME = re.compile(r".+-(result\.json|container\.json|attachment\.\w+)")
LARGEST = 2 * 2**20
"""Bytes of an attachment. A longer log is cut at its beginning."""
EpochMs = Callable[[Record, float], int]
Attach = Callable[[str, str, str], model2.Attachment]
"""Stores a text with a name and a type of media."""


def enrich(result: model2.TestResult, folder: Path, epoch_ms: EpochMs, attach: Attach) -> None:
    """Add the verdict, steps and logs in a test's `folder` to its Allure `result`.

    `epoch_ms` converts a time of its record.
    """
    try:
        judged, record = read_verdict(folder), read(folder / TIMELINE)
    except NoVerdict, Damaged:
        result.attachments += _log_attachments(folder, attach)
        return
    entry = Entry(0, Result("", record.opened.test, folder, judged, None))
    is_valid = judged.verdict is not Verdict.INVALID
    passed = "; ".join([", ".join(figures(judged)), *remarks(judged)])
    first = passed if is_valid else f"this test is invalid. {entry.remedy}"
    values = {"entry": entry, "figures": f"{first[0].upper()}{first[1:].rstrip('.')}."}
    result.description, result.descriptionHtml = None, render("allure.html", values)
    result.steps += _steps(record, epoch_ms)
    if message := _message(entry):
        trace = result.statusDetails.trace if result.statusDetails else None
        result.statusDetails = model2.StatusDetails(message=message, trace=trace)
    if lanes := entry.recorded.lanes:
        drawing = render("timeline.svg", {"lanes": lanes})
        result.attachments.insert(0, attach(drawing, "timeline", "image/svg+xml"))
    result.attachments += _log_attachments(folder, attach)


def _steps(record: Record, epoch_ms: EpochMs) -> Iterator[model2.TestStepResult]:
    """Yield the steps of a test as Allure's steps.

    Allure shows real durations, so each name has the time of the lab since the first fault.
    """
    zero_s = record.faults[0].at_s if record.faults else record.settled_s
    for step in steps(record):
        blame = step.failure.blame if step.failure else None
        yield model2.TestStepResult(
            name=f"{step.name} (until {step.until_s - zero_s:+.1f} s)",
            status={"cluster": "failed", "lab": "broken", None: "passed"}[blame],
            start=epoch_ms(record, step.from_s),
            stop=epoch_ms(record, step.until_s),
        )


def _message(entry: Entry) -> str:
    """Return why a test did not pass."""
    if entry.judged.verdict is Verdict.INVALID:
        return first_reason(entry.judged)
    if entry.statement:
        return "\n".join(entry.statement.lines)
    return tolerance(entry.judged)


def _log_attachments(folder: Path, attach: Attach) -> Iterator[model2.Attachment]:
    """Yield the texts among the evidence. They hold no secret of the lab."""
    for file in sorted(path for path in folder.glob("*") if path.suffix in (".txt", ".log")):
        if content := file.read_bytes()[-LARGEST:]:
            yield attach(content.decode(errors="replace"), file.name, "text/plain")


def complete(folder: Path, facts: Mapping[str, str], runs: Overview | None = None) -> None:
    """Write Allure's categories, settings and the run's `facts` into the results `folder`."""
    _write_unless_foreign(folder / "categories.json", json.dumps(CATEGORIES, indent=1) + "\n")
    _write_settings(folder, runs)
    by_label = {LABELS.get(key, key.replace("_", " ").capitalize()): facts[key] for key in facts}
    lines = (
        f"{name.replace(' ', '_')}={_as_property_value(str(by_label[name]))}\n" for name in by_label
    )
    _write_unless_foreign(folder / "environment.properties", "".join(lines))
    executor = {"name": "Quorate", "buildName": folder.resolve().parent.name}
    _write_unless_foreign(folder / "executor.json", json.dumps(executor, indent=1) + "\n")


def join(folders: Iterable[Path], joined: Path) -> None:
    """Link the results in the `folders` of several runs into `joined`, in place of earlier ones.

    Other files stay there, such as the history that Allure's trends need.
    """
    folders = [*folders]
    for file in filter(_is_replaceable, [*joined.glob("*")]):
        file.unlink()
    results = [file for folder in folders for file in folder.glob("*") if file.is_file()]
    left_out = outdated(results)
    for file in (file for file in results if file not in left_out):
        joined.mkdir(exist_ok=True)
        link = joined / file.name
        if os.path.lexists(link) and not _is_replaceable(link):
            continue
        link.unlink(missing_ok=True)
        try:
            os.link(file, link)
        except OSError:
            shutil.copy(file, link)
    if results:
        _write_settings(joined, Overview(by_name(folder.parent for folder in folders)))


def _is_replaceable(file: Path) -> bool:
    """Return whether `file` is a result of Allure's plugin, or settings that Quorate wrote."""
    if RESULT_NAME.fullmatch(file.name):
        return True
    return file.name in SETTING_NAMES and ALLURE_SETTINGS.may_replace(file)


def _write_unless_foreign(file: Path, text: str) -> None:
    """Write settings for Allure. In the folder of `--alluredir`, the user may have their own."""
    if ALLURE_SETTINGS.may_replace(file):
        ALLURE_SETTINGS.write(file, text)


def _write_settings(folder: Path, runs: Overview | None) -> None:
    """Write the settings of Allure 3, with the counts of `runs` as their heading."""
    name = " ".join(_heading(runs)) if runs else "Quorate"
    settings = {"name": name, "categories": {"rules": CATEGORIES}, "hideLabels": HIDDEN}
    _write_unless_foreign(folder / SETTINGS, json.dumps(settings, indent=1) + "\n")


def _heading(runs: Overview) -> Iterator[str]:
    """Yield the sentences of the Allure report's heading: how many tests ran, and how.

    They must stand beside Allure's "100%", which counts only the selected tests.
    """
    if any(run.selection.shard for run in runs.runs):  # Allure shows one heading for all shards
        yield "Quorate: report.html says how many tests ran."
    else:
        yield f"Quorate: {runs.counts.sentence}."
        if runs.counts.left_out:
            yield f"Not selected: {counted(len(runs.counts.left_out), 'other test')}."
    if runs.is_emulated:
        yield "The nodes were emulated: their outages do not carry over to hardware."


def _as_property_value(text: str) -> str:
    """Return `text` as the value in one line of a properties file."""
    return " ".join(text.replace("\\", "\\\\").split())
