"""What a person sees of a page: on a desk, on a phone, and on paper."""

import shutil
import subprocess
from typing import NamedTuple

import pytest

DESK = {"width": 1280, "height": 800}
PHONE = {"width": 390, "height": 844}
A4 = {"width": 673, "height": 1000}
"""Without the margins of the sheet."""
VISIBLE_TEXT = """() => {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const range = document.createRange(), texts = [];
  while (walker.nextNode()) {
    range.selectNode(walker.currentNode);
    const box = range.getBoundingClientRect();
    if (box.height && box.bottom <= innerHeight) texts.push(walker.currentNode.data);
  }
  return texts.join(" ");
}"""
CUT_OFF = """all => all
  .filter(one => one.scrollWidth > one.clientWidth + 1 && one.clientWidth
    || one.getBoundingClientRect().right > innerWidth + 1)
  .map(one => one.textContent.slice(0, 80))"""


class Seen(NamedTuple):
    """The texts of a page, each with single spaces."""

    first_screen: str
    """At 1280 by 800 pixels."""
    whole: str
    sheets: list[str]

    @property
    def signed_sheet(self):
        """The sheet with the lines for the signatures."""
        [sheet] = (sheet for sheet in self.sheets if "Tested by: name" in sheet)
        return sheet


def read(browser, file):
    """Return what `file` shows, after a check that it fits a phone and that A4 cuts nothing off.

    Its screenshots and its PDF stay beside it.
    """
    with browser.new_page(viewport=DESK, offline=True) as page:
        page.goto(file.resolve().as_uri())
        texts = page.evaluate(VISIBLE_TEXT), page.inner_text("body")
        for size in (DESK, PHONE):
            page.set_viewport_size(size)
            page.screenshot(path=file.with_suffix(f".{size['width']}.png"))
            assert page.evaluate("document.documentElement.scrollWidth") <= size["width"]
        assert cut_off_on_paper(page) == []
        page.pdf(path=file.with_suffix(".pdf"), prefer_css_page_size=True)
    return Seen(*map(_plain, texts), _sheets(file.with_suffix(".pdf")))


def cut_off_on_paper(page):
    """Return the beginning of each block of commands and each table that is wider than A4."""
    page.set_viewport_size(A4)
    page.emulate_media(media="print")
    return page.eval_on_selector_all("pre, pre code, table, .wide", CUT_OFF)


def _sheets(pdf):
    if not shutil.which("pdftotext"):
        pytest.exit("no reader of PDF: apt-get install poppler-utils", 2)
    text = subprocess.check_output(["pdftotext", "-raw", pdf, "-"], text=True)
    return [*map(_plain, text.split("\f")[:-1])]


def _plain(text):
    return " ".join(text.split())
