"""The syntax of corosync.conf and drbd.conf: entries, in sections with braces.

`drbdadm dump-xml` has no line numbers, and refuses a whole file for one option of another version.
So drbdadm only says whether it takes the files (`tools.py`).
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from quorate.site.read.source import Place, Remark, Source, Unreadable

DEEPEST = 20
TOKEN = re.compile(r'#.*|"(?:[^"\\\n]|\\[\s\S])*"|[{};]|[^\s{};"#]+|"')
Token = tuple[int, str]
"""Its line and its text."""


@dataclass
class Directive:
    """A key with its value, or a section with its entries. One that is not there is false."""

    name: str
    place: Place
    value: str = ""
    entries: list[Directive] = field(default_factory=list)
    is_section: bool = False
    written: str = ""
    """Its name and its value, with their quotes. For Corosync, with a comment in the line."""
    is_ended: bool = True
    """Whether DRBD's semicolon follows it."""

    def __bool__(self) -> bool:
        return bool(self.name)

    def __str__(self) -> str:
        return f"{self.name} {self.value}".strip()

    def __getitem__(self, name: str) -> Directive:
        """Return the last entry called `name`, or a false one at the place of this section."""
        return (self.all(name) or [Directive("", self.place)])[-1]

    def all(self, *names: str) -> list[Directive]:
        """Return the direct entries that have one of `names`."""
        return [entry for entry in self.entries if entry.name.rstrip(":") in names]

    def walk(self, within: str = "") -> Iterator[tuple[str, Directive]]:
        """Yield all entries at any depth, each with the sections around it."""
        for entry in self.entries:
            yield within, entry
            yield from entry.walk(f"{within} {entry}".strip())

    def number(self, default: int) -> int:
        """Return the value as a number, or `default` if it is none."""
        return int(self.value) if re.fullmatch(r"[0-9]{1,18}", self.value) else default


def has_wrong_address(entry: Directive) -> bool:
    """Return whether an entry has an IPv4 address with a number above 255, or with a netmask."""
    address = re.search(r"(?<!\S)(\d{1,4}(?:\.\d{1,4}){3})(/|:|$)", entry.value)
    return bool(address and (address[2] == "/" or max(map(int, address[1].split("."))) > 255))


def parse(source: Source, unread: list[Remark]) -> Directive:
    """Return the file `source` as one section. Add to `unread` the lines that make no sense.

    Raises:
        Unreadable: its sections are nested too deeply.
    """
    opened, words, first_line = [Directive(source.kind, Place(source.name))], list[str](), 1
    tokens = _corosync_tokens(source, unread) if source.kind == "corosync" else _drbd_tokens(source)
    for line, token in tokens:
        if token not in ("{", "}", ";"):
            first_line = first_line if words else line
            words.append(token)
            continue
        entry = _make_entry(words, Place(source.name, first_line), is_ended=token != "}")
        if words:
            opened[-1].entries.append(entry)
        words.clear()
        if token == "{":
            entry.is_section = True
            opened.append(entry)
        elif token == "}" and len(opened) > 1:
            opened.pop()
        elif token == "}":
            unread.append(Remark(Place(source.name, line), "this brace closes no section"))
        if len(opened) > DEEPEST:
            raise Unreadable(f"more than {DEEPEST} sections are open in line {line}; close them")
    unread += [Remark(entry.place, "this section has no closing brace") for entry in opened[1:]]
    if words:
        unread.append(Remark(Place(source.name, first_line), "this line has no end"))
    return opened[0]


def _make_entry(words: list[str], place: Place, *, is_ended: bool) -> Directive:
    """Return the entry whose name is the first of `words`, and whose value is the rest."""
    name = words[0] if words else ""
    value = " ".join(word.strip('"') for word in words[1:] if word[0] != "#")
    return Directive(name, place, value, written=" ".join(words), is_ended=is_ended)


def _drbd_tokens(source: Source) -> Iterator[Token]:
    """Yield the tokens of a DRBD file, without comments. A backslash may continue a string."""
    line, offset = 1, 0
    for token in TOKEN.finditer(source.text):
        line, offset = line + source.text.count("\n", offset, token.start()), token.start()
        if token[0][0] != "#":
            yield line, token[0].replace("\\\n", "")


def _corosync_tokens(source: Source, unread: list[Remark]) -> Iterator[Token]:
    """Yield the tokens of a corosync.conf as DRBD's syntax would have them.

    A colon stays in the name of a section. Lines that make no sense go to `unread`.
    """
    for number, line in enumerate(source.text.split("\n"), start=1):
        code, comment, _ = line.partition("#")
        for before, brace in re.findall(r"([^{}]*)([{}]?)", code):
            if brace == "{":
                words = [before, brace]
            elif ":" in before:
                words = [*before.split(":", 1), comment, brace or ";"]
            else:
                words = [brace]
                if before.strip():
                    wanted = "this line is neither `key: value` nor `section {`"
                    unread.append(Remark(Place(source.name, number), wanted))
            yield from ((number, word.strip()) for word in words if word.strip())
