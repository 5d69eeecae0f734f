"""A line of a node's log, wherever it was read."""

import re
from functools import lru_cache
from typing import NamedTuple

from quorate.record.messages import STACK, VIRTUALIZATION
from quorate.site.read.source import Place

__all__ = ["ERROR", "INFO", "LEVELS", "NOTICE", "STACK", "TROUBLE", "WARNING", "Line", "message"]

ERROR, WARNING, NOTICE, INFO = 3, 4, 5, 6
"""Of syslog(3)."""
LEVELS = {"emerg": 0, "alert": 1, "crit": 2, "error": 3, "err": 3, "warning": 4, "warn": 4}
LEVELS |= {"notice": 5, "info": 6, "debug": 7, "trace": 7}
LEVEL = re.compile(
    rf"(?:\S+ +(?=[a-z]+: +\w+: ))?((?i:{'|'.join(LEVELS)}))(?: ?:| +(?=\[))\s*"
    r"(?:(?:[a-z]+_\w+|Log[A-Z]\w+|[A-Z][a-z]+Rsc|stage\d)(?:@\S+)?:\s+|\w+:\d+ : )?"
)
"""How the stack and its agents begin a message: its level, and maybe the name of a C function."""
TROUBLE = re.compile(
    r"error|fail|can ?not|can't|could ?n.?t|unable|invalid|denied|refus|time[d ]*out|busy|fatal"
    r"|no such|no space|missing|unknown|kill|segfault|in use|not (?:found|exist|running)|broken"
    r"|\bfault|abort|corrupt|assert|unrespons|not (?:respond|arrive|permitted|allowed)|reject"
    r"|incompatible|mismatch|too (?:small|many)|unrelated|unexpected|\bhang\b|\bhung\b|stuck"
    r"|dumped|held open"
)
NAMES = re.compile(r"\( \S+ -> |= \{ cs:|^Modules linked in:")
"""The kernel lists states of DRBD, or modules. A name such as Unknown or failover says nothing."""
WORD = re.compile(r"\b(?![a-f]+\b)[^\W\d]+\b")


class Line(NamedTuple):
    """A message, without the level with which it may begin."""

    at_s: float
    node: str
    program: str
    level: int
    text: str
    place: Place

    @property
    def is_complaint(self) -> bool:
        """Whether the line reports trouble. A plain log has lost the level of most lines."""
        if self.program == "kernel" and NAMES.search(self.text):
            return False
        return self.level <= ERROR or _has_word_of_trouble(self.text)

    @property
    def agent_of(self) -> str:
        """The resource whose agent has logged the line, or ""."""
        match = self.program.endswith(")") and re.fullmatch(r".+\((.+?)(?::\d+)?\)", self.program)
        return match[1] if match and not self.is_of_vm else ""

    @property
    def is_of_vm(self) -> bool:
        """Whether libvirt or QEMU has logged the line."""
        return self.program.startswith(VIRTUALIZATION)

    @property
    def shape(self) -> tuple[str, str]:
        """What the line shares with its repetitions: its program, and its first words."""
        return self.program, _first_words(self.text)

    def is_after(self, other: Line) -> bool:
        """Return whether the line is later than `other`. Within a tick, their order tells."""
        is_below = self.place.file == other.place.file and self.place > other.place
        return self.at_s > other.at_s or (self.at_s == other.at_s and is_below)


@lru_cache(maxsize=2**14)
def _has_word_of_trouble(text: str) -> bool:
    """Return whether `text` has a word that reports trouble. The result is cached."""
    return bool(TROUBLE.search(text.lower()))


@lru_cache(maxsize=2**14)
def _first_words(text: str) -> str:
    """Return the first 24 words of `text`. The result is cached."""
    return " ".join(WORD.findall(text)[:24])


def message(program: str, text: str, level: int = NOTICE) -> tuple[int, str]:
    """Return the level and the bare text of a logged `text`, alike for syslog and pacemaker.log."""
    text = text.replace("#011", " ").replace("\t", " ").strip()
    if prefix := LEVEL.match(text):
        level, text = LEVELS[prefix[1].lower()], text[prefix.end() :]
    if program.startswith(STACK) and not text.endswith("]"):
        text = text.partition(" | ")[0].rstrip()
    return level, text
