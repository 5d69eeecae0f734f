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
    """Return a source for each kind of configuration in `text`, which may be a mail or notes.

    Only a file that no program gets may be such a post. `paste.split` does the splitting.

    Only a file that no program gets may be a post.
    """
    folder = "handlers" if paste.HANDLER.search(name) else ""
    contents = _split_cached(f"{folder}/{name.rpartition('/')[2]}", text, is_quoted=is_quoted)
    return contents._replace(sources=[replace(source, name=name) for source in contents.sources])


@lru_cache(256)  # each node has a copy of most files
def _split_cached(name: str, text: str, *, is_quoted: bool) -> paste.Split:
    """Split `text` into a source for each kind of configuration, and cache the result.

    `name` has no folder, so that equal files of nodes share a result.
    """
    text = HEADER.sub(lambda comment: "\n" * comment[0].count("\n"), text)
    is_long_xml = paste.only_xml(text) and not re.search(r"\.\.\.|\u2026|snip|x\.x|=\"<", text)
    if is_installed(name, text) or is_long_xml:
        return paste.split(name, text)
    whole, wrapped = wraps.join_wrapped_lines(prose.unwrap_commands(text))
    lines = whole.split("\n")
    marks = [Gap(number, "wrap") for number in wrapped] + [*_take_omissions(lines)]
    plain, sentences = prose.blank_prose("\n".join(lines))
    contents = paste.split(name, plain)
    others = sentences + contents.others
    is_post = bool(is_quoted or others or contents.is_framed or contents.has_status)
    filled = [number for number, line in enumerate(lines, start=1) if line.strip()]
    excerpts = [Gap(number, "excerpt") for number in filled if _announces_part(lines[number - 1])]
    sources = []
    for source in contents.sources:
        near_gaps = _gaps_beside(source, marks, filled)
        if excerpts and source.kind in PACEMAKER:
            near_gaps.append(excerpts[0])
        sources.append(_with_gaps(source, near_gaps, is_post=is_post))
    return contents._replace(sources=sources, others=others)


def _announces_part(line: str) -> bool:
    """Return whether `line` says that only an excerpt of the configuration follows."""
    return bool(EXCERPT.search(line)) and not re.match(r"\s*#(?!.*\|)", line)


def _take_omissions(lines: list[str]) -> Iterator[Gap]:
    """Empty each of `lines` that stands for others, such as `[...]`, and yield its gap.

    A statement that it was the end of ends before it.
    """
    for index, line in enumerate(lines):
        if OMISSION.match(line):
            is_inside = index and lines[index - 1].rstrip().endswith("\\")
            lines[index] = "\\" if is_inside and line.rstrip().endswith("\\") else ""
            if is_inside and not lines[index]:
                lines[index - 1] = lines[index - 1].rstrip().removesuffix("\\")
            yield Gap(index + 1, "omission")


def _gaps_beside(source: Source, marks: list[Gap], filled: list[int]) -> list[Gap]:
    """Return the `marks` that touch a line of `source`.

    `filled` are the non-empty lines' numbers.
    """
    source_lines = {
        number for number, line in enumerate(source.text.split("\n"), start=1) if line.strip()
    }

    def neighbours(gap: Gap) -> list[int]:
        """Return the numbers of the non-empty lines before `gap` and, for an omission, after.

        The gap's own line counts as before.
        """
        index = bisect(filled, gap.line)
        end = index + 1 if gap.kind == "omission" else index
        return filled[max(0, index - 1) : end]

    return [gap for gap in marks if source_lines.intersection(neighbours(gap))]


def _with_gaps(source: Source, near: list[Gap], *, is_post: bool) -> Source:
    """Return `source` with its text mended, and with the gaps in it and those `near` it."""
    text, inner = gaps.find_and_mend(source.kind, source.text)
    all_gaps = near + inner
    is_post |= bool(all_gaps)
    mended = gaps.close_open_tags(text) if is_post and source.kind in gaps.XML else text
    if mended != text or (is_post and gaps.ends_midway(source.kind, text)):
        all_gaps.append(Gap(text.rstrip().count("\n") + 1, "omission"))
    return replace(source, text=mended, is_post=is_post, gaps=tuple(sorted(all_gaps)))
