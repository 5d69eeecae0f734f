"""Copies a real page into the manual: python docs/site/samples.py PAGE docs/samples/NAME.html

The manual has no records or logs, so each link to such a file becomes plain text.
"""

import sys
from pathlib import Path

from lxml import html


def without_links_to_files(page: str) -> str:
    """Return the HTML `page` with only those links that stay inside it."""
    document = html.document_fromstring(page)
    for link in document.xpath("//a[not(starts-with(@href, '#'))]"):
        link.drop_tag()
    return html.tostring(document, encoding="unicode", doctype="<!doctype html>")


if __name__ == "__main__":
    source, sample = map(Path, sys.argv[1:])
    sample.write_text(without_links_to_files(source.read_text("utf-8")), "utf-8")
