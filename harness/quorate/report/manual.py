"""The findings of the manual, for pages that are read far from it."""

import re
from functools import cache
from pathlib import Path
from typing import NamedTuple

from markupsafe import Markup
lazy from markdown_it import MarkdownIt

FILE = Path(__file__).with_name("findings.md")
"""In a checkout, it is a link to docs/findings.md."""


class Section(NamedTuple):
    """A finding about the stack, and what mends it."""

    title: str
    text: str

    @property
    def anchor(self) -> str:
        """The name of the section in a link, as code hosts make it."""
        return re.sub(r"[^\w -]", "", self.title.lower()).replace(" ", "-")

    @property
    def html(self) -> Markup:
        """The text of the section as HTML."""
        markdown = MarkdownIt("commonmark", {"html": False}).enable("table")
        return Markup(markdown.render(self.text).replace("<th></th>", "<td></td>"))


@cache
def sections() -> list[Section]:
    """Return each finding of the manual."""
    parts = FILE.read_text(encoding="utf-8").split("\n## ")[1:]
    return [Section(*part.split("\n", 1)) for part in parts]


def about_test(test: str) -> list[Section]:
    """Return the findings that name the file of a test. Its id may begin below `suites/`."""
    name = "." + test.replace("/", ".")

    def names_test_file(section: Section) -> bool:
        """Return whether the text of `section` names the file of the test."""
        files = re.findall(r"`suites(/\S+\.py)`", section.text)
        return any(file.replace("/", ".") in name for file in files)

    return [*filter(names_test_file, sections())]
