"""Hooks of MkDocs: add the pages at the top of the checkout, and write what the search reads."""

import json
import re
from collections.abc import Iterator
from pathlib import Path

from lxml import html
from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from quorate.paths import CHECKOUT

TOP = ("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md")
GLOSSARY = "reference/glossary.html"


def on_files(files: Files, config: MkDocsConfig) -> Files:
    """Add the pages that are not in docs/."""
    for name in TOP:
        text = (CHECKOUT / name).read_text(encoding="utf-8")
        text = re.sub(r"\]\((?!https?:|#)", "](../", text).replace("](../docs/", "](")
        files.append(File.generated(config, name, content=text))
    return files


def on_page_markdown(markdown: str, **_: object) -> str:
    """Rewrite the links that leave docs/. A dead one stays, so that MkDocs reports it."""

    def rewritten(link: re.Match[str]) -> str:
        text, path, anchor = link.groups()
        if path in TOP:
            return f"[{text}]({path}{anchor})"
        if (CHECKOUT / path).exists():
            return text if path in text else f"{text} (`{path}`)"
        return link[0]

    return re.sub(r"\[([^]]*)\]\(\.\./([^)#]*)([^)]*)\)", rewritten, markdown)


def on_post_build(config: MkDocsConfig) -> None:
    """Write the sections of MkDocs's index and the definitions as a script for search/main.js."""
    site = Path(config.site_dir)
    entries = json.loads((site / "search/search_index.json").read_bytes())["docs"]
    sections = [entry for entry in entries if "#" in entry["location"]]  # a page repeats them
    for page in dict.fromkeys(section["location"].partition("#")[0] for section in sections):
        sections += _definitions(site, page)
    script = f"startSearch({json.dumps(sections)});\n"
    (site / "search/sections.js").write_text(script, encoding="utf-8")


def _definitions(site: Path, page: str) -> Iterator[dict[str, object]]:
    """Yield each row of `page` that defines words: one of the glossary, or with a bold head."""
    document = html.fromstring((site / page).read_text(encoding="utf-8"))
    for row in document.xpath("//tr[td[2]]" if page == GLOSSARY else "//tr[td[1]/strong][td[2]]"):
        words, meaning, *_ = (cell.text_content() for cell in row)
        anchor = row.xpath("string(preceding::*[self::h1 or self::h2 or self::h3][1]/@id)")
        yield {
            "location": f"{page}#{anchor}",
            "title": words,
            "text": meaning,
            "defines": words.split(", "),
        }
