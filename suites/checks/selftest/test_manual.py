"""The manual and the broken clusters name only what exists, and its commands are accepted."""

import re
import shlex
import subprocess
import sys

import pytest
import typer
from quorate.cli.options import app
from quorate.cli.run import load
from quorate.paths import CHECKOUT

PAGES = sorted([*CHECKOUT.glob("*.md"), *CHECKOUT.glob("docs/*.md")])
BROKEN = sorted(CHECKOUT.glob("fixtures/changes/broken/*"))
LINK = re.compile(r"\]\((?!https?:)([^)#]*)#?([^)]*)\)")
HEADING = re.compile(r"^#+ (.*)", re.MULTILINE)
PATH = re.compile(r"(?<![\w/.])(?:harness|fixtures|suites|examples|docs)/[\w/.-]*\w")
TARGET = re.compile(r"(?:`|^    )make ([a-z-]+)", re.MULTILINE)


def calls_of(program):
    """Return the arguments of each call of a program in the examples of the manual."""
    example = re.compile(rf"^    (?:\.venv/bin/)?{program} (.*?)(?: +#.*)?$", re.MULTILINE)
    return sorted({call for page in PAGES for call in example.findall(page.read_text("utf-8"))})


def anchors(page):
    headings = HEADING.findall(page.read_text("utf-8"))
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


@pytest.mark.parametrize("page", [*PAGES, *BROKEN], ids=lambda page: page.name)
def test_each_link_path_and_target_of_make_exists(page):
    text, makefile = page.read_text(encoding="utf-8"), (CHECKOUT / "Makefile").read_text()
    for link, anchor in LINK.findall(text):
        linked = page.parent / (link or page.name)
        assert linked.exists()
        assert not anchor or anchor in anchors(linked)
    assert [path for path in PATH.findall(text) if not (CHECKOUT / path).exists()] == []
    assert [name for name in TARGET.findall(text) if f"\n{name}:" not in makefile] == []


@pytest.mark.parametrize("call", calls_of("quorate"))
def test_quorate_knows_the_command_and_its_options(call):
    load()
    name, *words = shlex.split(call)
    command = typer.main.get_command(app).commands[name]
    if hasattr(command, "commands"):
        command = command.commands[words.pop(0)]
    command.make_context(name, words)


COLLECT = """
import shlex, sys, pytest

for call in sys.argv[1:]:
    if pytest.main(["--collect-only", "-qq", "--ignore=suites/checks", *shlex.split(call)]):
        sys.exit(f"refused: pytest {call}")
"""


def test_pytest_accepts_the_options_and_finds_tests(tmp_path):
    """One process for all calls: its imports take longer than a call."""
    # These name a file or a run that the reader has made.
    calls = [call for call in calls_of("pytest") if not re.search("site-inventory|/RUN", call)]
    assert calls
    twin = [sys.executable, "-m", "quorate.cli", "twin", "examples/cluster", f"--into={tmp_path}"]
    subprocess.run(twin, cwd=CHECKOUT, capture_output=True, check=True)
    calls = [call.replace("--plan twin", f"--plan={tmp_path}") for call in calls]
    command = [sys.executable, "-c", COLLECT, *calls]
    done = subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
