"""The manual, the help and the promises use the words that an administrator searches for."""

import ast
import re

import pytest
from quorate.paths import CHECKOUT
from quorate.pytest_plugin.options import OPTIONS
from quorate.report.entry import title_of

from suites.checks.selftest.manual import PAGES, name_of

INSTEAD = {
    "living cluster": "running cluster",
    "a person": "the administrator",
    "text for crm": "crmsh configuration",
    "mend(s|ed)?": "fix",
    "bites?": "take effect",
    "(?<!fault )lift(s|ed)?": "revert",
    "(stands?|stood) still": "hang",
    "kernel end(s|ed)": "the OOM killer kills",
    "(gives?|gave) way": "affected",
    "replica sets?": "DRBD resource",
    "processors?": "CPU",
    "time-outs?": "timeout",
    "echoes": "pings",
    r"\d further of": "other outages",
}
NAMES = re.compile(r'`[^`]+`|"\w+"|^(- [A-Z_]+|stack): .*|^  lift  ', re.MULTILINE)
"""Names of the API stay: code, the values of a fault or a key, and a command in a list."""


def advice(text):
    prose = " ".join(NAMES.sub("", text.replace("```", "")).lower().split())
    found = re.findall(rf"\b({'|'.join(INSTEAD)})\b", prose)
    return [
        f"{words}: write {better}"
        for words, *_ in found
        for pattern, better in INSTEAD.items()
        if re.fullmatch(pattern, words)
    ]


def manual():
    return {name_of(p): p.read_text("utf-8") for p in PAGES if p.name != "CHANGELOG.md"}


def help_of_options():
    return {name: option["help"] for name, option in OPTIONS.items()}


def titles_and_promises():
    return {
        one.name: f"{title_of(one.name)}. {ast.get_docstring(one)}"
        for file in CHECKOUT.glob("suites/*/test_*.py")
        for one in ast.parse(file.read_bytes()).body
        if isinstance(one, ast.FunctionDef) and one.name.startswith("test_")
    }


@pytest.mark.parametrize("texts", [manual, help_of_options, titles_and_promises])
def test_users_read_the_usual_words(texts):
    assert {name: found for name, text in texts().items() if (found := advice(text))} == {}


def test_words_are_found_across_lines_but_not_in_names():
    text = "A\nperson types quorate fault lift, and `bites` is false."
    assert advice(text) == ["a person: write the administrator"]
