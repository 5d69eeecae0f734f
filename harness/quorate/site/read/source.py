"""A file of a site, as text."""

import codecs
import re
import unicodedata
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Literal, NamedTuple

from quorate.encoding import decode_chunks, text_of

PACEMAKER = ("cib", "crm", "pcs", "pcs-script")
CONFIGURATIONS = (*PACEMAKER, "corosync", "drbd", "guest")
"""The kinds of files that are worth a check on their own."""
NUMBER = re.compile(r"^ *\d+(?:[:.|]?[\t ]|[:|]|$)", re.MULTILINE)
ESCAPE = re.compile(r"\x1b(?:\[[\d;?]*[A-Za-z]|\(B|\][^\a\n]{0,200}\a)|[\ufeff\u200b\x1a\f]")
CONTROLS = "\r\x1b\ufeff\u200b\x1a\f"
"""Few texts have a carriage return, or a match of `ESCAPE`. It is quicker to look for these."""
QUOTATION = re.compile(r"^ ?(?:> {0,2}(?=>)|> ?)+", re.MULTILINE)
QUOTED_LINES = re.compile(r"^(?! ?>|.*(?:\\ *$|<<)).*(?:\n ?>.*){3}", re.MULTILINE)
"""Lines of an earlier mail in a reply. After a backslash or `<<`, `>` is the shell's prompt."""
SOFT_BREAKS = re.compile(r"^(?:.*=\n)+.*", re.MULTILINE)
TYPESET = {
    r"[\xa0\u2002\u2003\u202f\u3000]": " ",
    r"(?<= )[\u2013\u2014]-?(?=[a-z]{2})(?!inf)": "--",
    r"[\u2011\u2013\u2212]": "-",
}
"""What web pages and word processors make of spaces and dashes."""
CURLY = {r"[\u201c\u201d\u201e\u2033]": '"', r"[\u2018\u2019]": "'"}
FREE_TEXT = re.compile(r"""(?:^|\s)#.*|"[^"]*"|'[^']*'|\b(?:echo|printf|logger) .*""")


class Place(NamedTuple):
    """A line of a file."""

    file: str
    line: int = 1

    def __str__(self) -> str:
        return f"{self.file}:{self.line}"


class Remark(NamedTuple):
    """Something to say about a line."""

    place: Place
    text: str


class RemarkOnNames(Remark):
    """A remark that is about some resources or nodes."""

    names: tuple[str, ...] = ()
    """Their names, the main one first."""
    state: str = ""
    """What is wrong with them, as a key."""


def remark_on(names: Iterable[str], place: Place, text: str, state: str = "") -> RemarkOnNames:
    """Return the remark `text` at `place`, which is about the resources or nodes in `names`."""
    remark = RemarkOnNames(place, text)
    remark.names, remark.state = tuple(names), state
    return remark


class Unreadable(Exception):
    """A file cannot be read at all. The message has the way out."""


class Gap(NamedTuple):
    """A line of a post that is not as the cluster has it."""

    line: int
    kind: Literal["omission", "excerpt", "placeholder", "address", "wrap"]


@dataclass(frozen=True)
class Source:
    """A file that is part of a cluster."""

    name: str
    kind: str
    text: str
    is_post: bool = False
    """Whether it is from a mail, from notes or from a terminal, and no program gets it as it is."""
    gaps: tuple[Gap, ...] = ()

    @property
    def is_cut(self) -> bool:
        """Whether the text has an omission or a placeholder that matters for the check."""
        return any(gap.kind not in ("address", "wrap") for gap in self.gaps)

    def matches(self, pattern: str) -> Iterator[tuple[Place, re.Match[str]]]:
        """Yield the place and match of each line that matches `pattern`, without its comment."""
        for number, line in enumerate(self.text.split("\n"), start=1):
            if match := re.match(pattern, line.partition("#")[0].strip(), re.IGNORECASE):
                yield Place(self.name, number), match


def is_run(name: str, text: str) -> bool:
    """Return whether the file `name` with `text` is a script that a shell gets as it is."""
    return text.startswith("#!") or name.endswith(".sh")


def is_installed(name: str, text: str) -> bool:
    """Return whether the file `name` is a real script or configuration file, and no pasted text."""
    return is_run(name, text) or name.endswith((".res", ".conf", ".crm"))


def typeset_lines(name: str, data: bytes) -> Iterator[Remark]:
    """Yield a remark on each line of `data` with a typographic quote, dash or space in its code."""
    text = "" if data.isascii() else text_of(data)
    for number, line in enumerate(text.split("\n"), start=1):
        if character := re.search("|".join(TYPESET | CURLY), FREE_TEXT.sub("", line)):
            yield Remark(Place(name, number), unicodedata.name(character[0][0]).lower())


def refused_encoding(data: bytes) -> str:
    """Return what is wrong with the encoding of `data`, as "is in UTF-16"; or "".

    An editor has added it, and the file's program then refuses the file.
    """
    if decode_chunks([data])[1] != "utf-8":
        return "is in UTF-16"
    if data.startswith(codecs.BOM_UTF8):
        return "begins with a byte-order mark"
    return "has Windows line ends" if data.startswith(b"#!") and b"\r\n" in data else ""


def decode(data: bytes, name: str = "") -> str:
    """Return `data` as text, without what an editor, a terminal or a mail has added to it.

    No line moves.
    """
    text = text_of(data)
    if any(control in text for control in CONTROLS):
        text = re.sub(r"(?<!\r)\r++\n|\r", "\n", ESCAPE.sub("", text.replace("\x1b[?2004l\r", "")))
    is_xml = '="' in text and text.lstrip().startswith("<")  # any quote may be in its values
    marks = TYPESET if is_run(name, text) else TYPESET | CURLY
    if not (text.isascii() or is_xml):
        for typeset, plain in marks.items():
            text = re.sub(typeset, plain, text)
    line_count = len(re.findall(r"\S.*", text))
    if 2 * len(NUMBER.findall(text)) > max(2, line_count):
        text = NUMBER.sub("", text)
    is_mail = not (is_xml or is_installed(name, text))
    if is_mail and text.count("=3D") > 2:  # quoted-printable
        text = text.replace("=3D", "=").replace("=20\n", "\n")
        text = SOFT_BREAKS.sub(lambda cut: _join_soft_breaks(cut[0]), text)
    return QUOTATION.sub("", text) if _is_quoted(text, line_count, is_mail=is_mail) else text


def _is_quoted(text: str, line_count: int, *, is_mail: bool) -> bool:
    """Return whether `text` is quoted with `>`: in most of its lines, or as a reply to a mail."""
    if not re.search("\n ?>", f"\n{text}"):
        return False
    is_reply = is_mail and QUOTED_LINES.search(f"\n{text}")
    return bool(is_reply) or 2 * len(QUOTATION.findall(text)) > line_count


def _join_soft_breaks(pieces: str) -> str:
    """Join the quoted-printable `pieces` into one line, and add an empty line for each break."""
    return pieces.replace("=\n", "") + "\n" * pieces.count("=\n")
