"""The export for Allure's own tools: promises as titles, and a category for invalid tests."""

import json
import warnings
from collections.abc import Mapping
from pathlib import Path

from quorate.errors import LabError, OldName
from quorate.files import write_text
from quorate.report.entry import parts, promise_of
from quorate.report.page import write_report
from quorate.runs.test_file import About

ReportError = LabError
"""Its name in version 0.1.0."""
CATEGORIES = [
    {"name": "Failed: the cluster broke a promise", "matchedStatuses": ["failed"]},
    {"name": "Invalid: says nothing about the cluster", "matchedStatuses": ["broken"]},
]


def title(about: About) -> str:
    """Return the promise of a test, with its case."""
    case = parts(about.id)[1]
    return f"{promise_of(about)} [{case}]" if case else promise_of(about)


def complete(folder: Path, facts: Mapping[str, str]) -> None:
    """Add the categories and the facts of the run to a folder of results."""
    write_text(folder / "categories.json", json.dumps(CATEGORIES, indent=1) + "\n")
    lines = (f"{name}={value}\n" for name, value in facts.items())
    write_text(folder / "environment.properties", "".join(lines))


def write_html(results: Path, target: Path) -> None:
    """Write the page of the run that has these results, for scripts of version 0.1.0."""
    warnings.warn("`write_html` is now `quorate.report.page.write_report`", OldName, stacklevel=2)
    if not any(results.glob("*.json")):
        raise ReportError(f"no Allure results in {results}: name the folder `allure` of a run")
    run = results.resolve().parent
    target.parent.mkdir(parents=True, exist_ok=True)
    write_report({run.name: run}, target)
