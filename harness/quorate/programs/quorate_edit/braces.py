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
        """The option's value without quotes; "yes" for an option that has none."""
        return " ".join(word.strip('"') for word in self.words[1:]) or "yes"

    def sections(self, name: str) -> list[Entry]:
        """Return the sections called `name` that are directly in this one."""
        return [entry for entry in self.entries if entry.is_section and entry.words[:1] == [name]]

    def options(self, name: str) -> Iterator[Entry]:
        """Yield the options called `name`, at any depth."""
        for entry in self.entries:
            if entry.is_section:
                yield from entry.options(name)
            elif entry.words[0].rstrip(":") == name:
                yield entry


def parse(file: str, text: str, tokens: re.Pattern[str]) -> Entry:
    """Return the `text` of `file` as one section. `tokens` is `DRBD` or `COROSYNC`."""
    top = section = Entry(file, 0, len(text), is_section=True)
    entry = None
    for token in tokens.finditer(text):
        word = token[0]
        if word.startswith("#"):
            continue
        if word not in ("{", "}", ";", "\n"):
            if not entry:
                entry = Entry(file, token.start(), parent=section)
                section.entries.append(entry)
            entry.words.append(word)
            entry.end = token.end()
            continue
        if word == "}":
            section.end = token.end()
            section = section.parent or top
        elif entry and word == "{":
            entry.is_section = True
            section = entry
        elif entry and word == ";":
            entry.end = token.end()
        entry = None
    return top


def replaced(entry: Entry, line: str) -> Change:
    """Return the change that puts `line` in the place of `entry`."""
    return entry.file, entry.start, entry.end, line


def added(text: str, section: Entry, line: str) -> Change:
    """Return the change that adds `line` at the end of `section`, indented as its neighbours."""
    before_brace = text[: section.end - 1]
    last_line = before_brace.rpartition("\n")[2]
    if last_line.strip():
        end = len(before_brace.rstrip())
        return section.file, end, end, f" {line}"
    if neighbour := re.search(r"\n([ \t]*)\S", before_brace[section.start :]):
        indent = neighbour[1]
    else:
        indent = last_line + ("\t" if "\t" in text else "    ")
    end = len(before_brace) - len(last_line)
    newline = "\r\n" if "\r\n" in text else "\n"
    return section.file, end, end, f"{indent}{line}{newline}"


def removed(text: str, entry: Entry) -> Change:
    """Return the change that removes `entry`, and a section of one line that has nothing else."""
    section = entry.parent
    if section and section.entries == [entry] and len(section.words) == 1:
        is_one_line = "\n" not in text[section.start : section.end]
        entry = section if is_one_line else entry
    start_of_space = len(text[: entry.start].rstrip(" \t"))
    if start_of_space and text[start_of_space - 1] != "\n":
        return entry.file, start_of_space, entry.end, ""
    if rest_of_line := re.match(r"[ \t]*\r?\n", text[entry.end :]):
        return entry.file, start_of_space, entry.end + rest_of_line.end(), ""
    return entry.file, entry.start, entry.end, ""


def changed(texts: dict[str, str], changes: list[Change]) -> dict[str, str]:
    """Return the new text of each file that `changes` concern."""
    edited: dict[str, str] = {}
    for file, start, end, piece in sorted({*changes}, reverse=True):
        text = edited.get(file, texts[file])
        edited[file] = text[:start] + piece + text[end:]
    return edited
