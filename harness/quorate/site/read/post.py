"""A mail, notes or a terminal's log: its configurations, each with the gaps that it has."""

import re
from bisect import bisect
from collections.abc import Iterator
from dataclasses import replace
from functools import lru_cache

from quorate.site.read import gaps, paste, prose, wraps
from quorate.site.read.kinds import OMISSION
from quorate.site.read.source import PACEMAKER, Gap, Source, is_installed

EXCERPT = re.compile(
    r"(?:excerpt|snippet|extract|(?:relevant|interesting) (?:parts?|bits?|sections?)|a part) "
    r"(?:of|from) (?:\w+ ){0,3}(?:config|cib|crm)|relevant (?:cluster |crm |cib )?config"
    r"|(?:crm conf\w* show|pcs config|cibadmin -Q\w*)[^|]{0,20}\| *(?:e?grep|head|tail)\b",
    re.IGNORECASE,
)
"""How a writer says that only a part of Pacemaker's configuration follows."""
HEADER = re.compile(
    r"^[ \t]*<!--(?:(?!-->|quorate:).){1,2000}-->(?=\s*<domain\b)", re.MULTILINE | re.DOTALL
)
"""A comment above a definition, as libvirt writes one into each file that it saves."""


def split(name: str, text: str, *, is_quoted: bool = False) -> paste.Split:
    """Return a source for each kind of text. Only a file that no program gets may be a post."""
    folder = "handlers" if paste.HANDLER.search(name) else ""
    found = _split(f"{folder}/{name.rpartition('/')[2]}", text, is_quoted=is_quoted)
    return found._replace(sources=[replace(one, name=name) for one in found.sources])


@lru_cache(256)  # each node has a copy of most files
def _split(name: str, text: str, *, is_quoted: bool) -> paste.Split:
    text = HEADER.sub(lambda comment: "\n" * comment[0].count("\n"), text)
    is_long_xml = paste.only_xml(text) and not re.search(r"\.\.\.|\u2026|snip|x\.x|=\"<", text)
    if is_installed(name, text) or is_long_xml:
        return paste.split(name, text)
    whole, wrapped = wraps.joined(prose.unwrapped(text))
    lines = whole.split("\n")
    marks = [Gap(number, "wrap") for number in wrapped] + [*_taken_omissions(lines)]
    plain, sentences = prose.blanked("\n".join(lines))
    found = paste.split(name, plain)
    others = sentences + found.others
    is_post = bool(is_quoted or others or found.is_framed or found.has_status)
    filled = [number for number, line in enumerate(lines, start=1) if line.strip()]
    said = [Gap(n, "excerpt") for n in filled if _announces_part(lines[n - 1])][:1]
    sources = [
        _with_gaps(one, _near(one, marks, filled) + said * (one.kind in PACEMAKER), is_post=is_post)
        for one in found.sources
    ]
    return found._replace(sources=sources, others=others)


def _announces_part(line: str) -> bool:
    return bool(EXCERPT.search(line)) and not re.match(r"\s*#(?!.*\|)", line)


def _taken_omissions(lines: list[str]) -> Iterator[Gap]:
    """Empty each line that stands for others. A statement that it was the end of ends before it."""
    for at, line in enumerate(lines):
        if OMISSION.match(line):
            is_inside = at and lines[at - 1].rstrip().endswith("\\")
            lines[at] = "\\" if is_inside and line.rstrip().endswith("\\") else ""
            if is_inside and not lines[at]:
                lines[at - 1] = lines[at - 1].rstrip().removesuffix("\\")
            yield Gap(at + 1, "omission")


def _near(source: Source, marks: list[Gap], filled: list[int]) -> list[Gap]:
    """Return those beside a line of a source. Dots between log lines are none of its gaps."""
    own = {number for number, line in enumerate(source.text.split("\n"), start=1) if line.strip()}

    def neighbours(gap: Gap) -> list[int]:
        at = bisect(filled, gap.line)
        return filled[max(0, at - 1) : at + (gap.kind == "omission")]

    return [gap for gap in marks if own.intersection(neighbours(gap))]


def _with_gaps(source: Source, near: list[Gap], *, is_post: bool) -> Source:
    text, inner = gaps.within(source.kind, source.text)
    found = near + inner
    is_post |= bool(found)
    mended = gaps.closed(text) if is_post and source.kind in gaps.XML else text
    if mended != text or (is_post and gaps.ends_midway(source.kind, text)):
        found.append(Gap(text.rstrip().count("\n") + 1, "omission"))
    return replace(source, text=mended, is_post=is_post, gaps=tuple(sorted(found)))
