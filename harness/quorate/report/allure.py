"""The export for Allure's own tools: promises as titles, and a category for invalid tests."""

import json
from collections.abc import Mapping
from pathlib import Path

from quorate.files import write_text
from quorate.report.entry import parts, promise_of
from quorate.runs.test_file import About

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
