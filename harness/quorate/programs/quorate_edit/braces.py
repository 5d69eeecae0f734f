"""Edits the text of drbd.conf and corosync.conf. Comments and layout stay as they are."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

DRBD = re.compile(r'#.*|"(?:[^"\\\n]|\\[\s\S])*"|[{};]|[^\s{};"#]+')
COROSYNC = re.compile(r"#.*|[{}\n]|[^\s{}#]+")
Change = tuple[str, int, int, str]
"""A file, the beginning and the end of a piece of its text, and what takes its place."""


@dataclass(eq=False)
class Entry:
    """An option or a section, with its place in a file."""

    file: str
    start: int
    end: int = 0
    words: list[str] = field(default_factory=list)
    entries: list[Entry] = field(default_factory=list)
    parent: Entry | None = None
    is_section: bool = False

    @property
    def value(self) -> str:
        """Without quotes. An option that has none is switched on."""
        return " ".join(word.strip('"') for word in self.words[1:]) or "yes"

    def sections(self, name: str) -> list[Entry]:
        """Return the sections of a name that are directly in this one."""
        return [one for one in self.entries if one.is_section and one.words[:1] == [name]]

    def options(self, name: str) -> Iterator[Entry]:
        """Yield the options of a name, at any depth."""
        for one in self.entries:
            if one.is_section:
                yield from one.options(name)
            elif one.words[0].rstrip(":") == name:
                yield one


def parse(file: str, text: str, tokens: re.Pattern[str]) -> Entry:
    """Return a file as one section."""
    top = section = Entry(file, 0, len(text), is_section=True)
    entry = None
    for token in (one for one in tokens.finditer(text) if one[0][0] != "#"):
        word = token[0]
        if word not in ("{", "}", ";", "\n"):
            if not entry:
                entry = Entry(file, token.start(), parent=section)
                section.entries.append(entry)
            entry.words.append(word)
            entry.end = token.end()
            continue
        if word == "}":
            section.end, section = token.end(), section.parent or top
        elif entry and word == "{":
            entry.is_section, section = True, entry
        elif entry and word == ";":
            entry.end = token.end()
        entry = None
    return top


def replaced(entry: Entry, line: str) -> Change:
    """Return the change that puts `line` in the place of `entry`."""
    return entry.file, entry.start, entry.end, line


def added(text: str, section: Entry, line: str) -> Change:
    """Return the change that adds `line` at the end of `section`, indented as its neighbours."""
    before = text[: section.end - 1]
    indent = before[before.rfind("\n") + 1 :]
    if indent.strip():
        at = len(before.rstrip())
        return section.file, at, at, f" {line}"
    inner = re.search(r"\n([ \t]*)\S", before[section.start :])
    deeper = inner[1] if inner else indent + ("\t" if "\t" in text else "    ")
    at, newline = len(before) - len(indent), "\r\n" if "\r\n" in text else "\n"
    return section.file, at, at, f"{deeper}{line}{newline}"


def removed(text: str, entry: Entry) -> Change:
    """Return the change that removes `entry`, and a section of one line that has nothing else."""
    section = entry.parent
    if section and section.entries == [entry] and "\n" not in text[section.start : section.end]:
        entry = section if len(section.words) == 1 else entry
    start = len(text[: entry.start].rstrip(" \t"))
    rest = re.match(r"[ \t]*\r?\n", text[entry.end :])
    is_alone = text[start - 1 : start] in ("", "\n")
    if is_alone and rest:
        return entry.file, start, entry.end + rest.end(), ""
    return entry.file, entry.start if is_alone else start, entry.end, ""


def changed(texts: dict[str, str], changes: list[Change]) -> dict[str, str]:
    """Return the new text of each file that `changes` concern."""
    found: dict[str, str] = {}
    for file, start, end, piece in sorted({*changes}, reverse=True):
        text = found.get(file, texts[file])
        found[file] = text[:start] + piece + text[end:]
    return found
