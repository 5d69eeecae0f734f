"""The manual and the broken clusters name only what exists."""

import re
from functools import cache
from importlib import import_module

import pytest
import typer
from quorate.changes.change import load_change
from quorate.cli.options import app
from quorate.cli.run import load
from quorate.judge import limits
from quorate.paths import CHECKOUT
from quorate.pytest_plugin.options import OPTIONS
from quorate.report.manual import sections

from suites.checks.selftest.manual import PAGES, name_of, sample, samples

CHECKS = CHECKOUT / "suites/checks/README.md"
BROKEN = sorted(CHECKOUT.glob("fixtures/changes/broken/*"))
LINK = re.compile(r"\]\((?!https?:)([^)#]*)#?([^)]*)\)")
HEADING = re.compile(r"^#+ (.*)", re.MULTILINE)
PATH = re.compile(r"(?<![\w/.])(?:harness|fixtures|suites|examples|docs)/[\w/.-]*\w")
TARGET = re.compile(r"(?:`|^    )make ([a-z-]+)", re.MULTILINE)


@cache
def commands():
    load()
    return typer.main.get_command(app).commands


def anchors(page):
    headings = HEADING.findall(page.read_text("utf-8"))
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


@pytest.mark.parametrize("page", [*PAGES, *CHECKS.parent.glob("**/*.md"), *BROKEN], ids=name_of)
def test_each_link_path_and_target_of_make_exists(page):
    text, makefile = page.read_text(encoding="utf-8"), (CHECKOUT / "Makefile").read_text()
    for link, anchor in LINK.findall(text):
        linked = page.parent / (link or page.name)
        assert linked.exists()
        assert not anchor or anchor in anchors(linked)
    assert [path for path in PATH.findall(text) if not (CHECKOUT / path).exists()] == []
    assert [name for name in TARGET.findall(text) if f"\n{name}:" not in makefile] == []


@pytest.mark.parametrize("page", PAGES, ids=name_of)
def test_a_command_in_a_sentence_has_the_options_that_it_names(page):
    for name, rest in re.findall(r"`quorate ([a-z][\w-]*)([^`]*)`", page.read_text("utf-8")):
        command = commands()[name]
        parts = [command, *getattr(command, "commands", {}).values()]
        known = {w for part in parts for p in part.params for w in (*p.opts, *p.secondary_opts)}
        if name in ("test", "gate", "night"):
            known |= {f"--{option}" for option in (*OPTIONS, "collect-only")}
        assert {*re.findall(r"--\w[\w-]*", rest)} <= {*known, "--help"}


def test_each_page_that_the_program_or_its_files_name_exists():
    folders = (CHECKOUT / name for name in ("harness", "fixtures", "examples", ".github"))
    files = [*(f for folder in folders for f in folder.rglob("*")), *CHECKOUT.glob("suites/*/*.py")]
    texts = (f.read_text("utf-8", "replace") for f in files if f.is_file() and f.suffix != ".pyc")
    named = {one for text in texts for one in re.findall(r"(docs/[\w/-]+\.md)#?([\w-]*)", text)}
    assert ("docs/findings.md", "") in named  # stored reports name it too
    assert [(p, anchor) for p, anchor in named if anchor not in {"", *anchors(CHECKOUT / p)}] == []


def test_a_known_problem_has_no_link_that_would_be_dead_in_a_report():
    assert [one.title for one in sections() if LINK.search(one.text)] == []


def test_each_marked_sample_has_a_test():
    files = CHECKS.parent.rglob("test_*.py")
    read = {
        name for file in files for name in re.findall(r'sample\("(.*?)"', file.read_text("utf-8"))
    }
    assert [name for name, _ in samples() if name not in read] == []


def test_the_reference_is_current_and_gives_each_key_a_meaning(monkeypatch):
    monkeypatch.syspath_prepend(CHECKOUT / "docs/site")
    reference = import_module("reference")
    pages = reference.pages()
    stale = [p for p in pages if (CHECKOUT / "docs" / p).read_text("utf-8") != pages[p]]
    assert stale == [], "run `python docs/site/reference.py`"
    text = "".join(pages.values())
    assert "| `token_ms` | Time without" in text
    assert re.findall(r"(?m)^\| `(\w+)` \|  \|", text) == []


def test_the_handwritten_pages_can_be_read_in_an_evening(monkeypatch):
    monkeypatch.syspath_prepend(CHECKOUT / "docs/site")
    generated = {f"docs/{name}" for name in import_module("reference").pages()}
    generated.add("docs/reference/results.md")
    pages = (p for p in PAGES if name_of(p) not in {*generated, "CHANGELOG.md", "CONTRIBUTING.md"})
    assert sum(len(page.read_text("utf-8").split()) for page in pages) <= 25_800


def test_limits_as_the_manual_shows_them_have_an_effect(tmp_path):
    (tmp_path / "limits.yml").write_text(sample("own-limits"))
    found = limits.load(tmp_path / "limits.yml")
    assert (found.power_cut.hit.limits.reads.longest_s, [*found.own]) == (60, ["backup"])


def test_the_script_in_the_place_of_a_role_is_a_change(tmp_path):
    (tmp_path / "role.yml").write_text(sample("role"))
    assert "sysctl -p" in load_change(str(tmp_path / "role.yml")).nodes
