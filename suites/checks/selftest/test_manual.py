"""The manual and the broken clusters name only what exists."""

import re

import pytest
from quorate.paths import CHECKOUT

PAGES = sorted([*CHECKOUT.glob("*.md"), *CHECKOUT.glob("docs/*.md")])
BROKEN = sorted(CHECKOUT.glob("fixtures/changes/broken/*"))
LINK = re.compile(r"\]\((?!https?:)([^)#]+)")
PATH = re.compile(r"(?<![\w/.])(?:harness|fixtures|suites|examples|docs)/[\w/.-]*\w")
TARGET = re.compile(r"(?:`|^    )make ([a-z-]+)", re.MULTILINE)


@pytest.mark.parametrize("page", [*PAGES, *BROKEN], ids=lambda page: page.name)
def test_each_link_path_and_target_of_make_exists(page):
    text, makefile = page.read_text(encoding="utf-8"), (CHECKOUT / "Makefile").read_text()
    assert [link for link in LINK.findall(text) if not (page.parent / link).exists()] == []
    assert [path for path in PATH.findall(text) if not (CHECKOUT / path).exists()] == []
    assert [name for name in TARGET.findall(text) if f"\n{name}:" not in makefile] == []
