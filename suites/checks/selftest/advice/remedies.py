"""The advice of each rule and finding, and the steps that follow it: see remedies.txt."""

import re
from pathlib import Path
from typing import NamedTuple

from quorate.report.manual import sections
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.site.test_rules import MISTAKES

FIX = re.compile(r"\*\*(?:Fix|What helps)\.\*\*(.*?)(?:(?:Plan|Tests?): |\Z)", re.DOTALL)
ADVICE = {name: rule.instead for name, rule in RULES.items()}
ADVICE |= {part.title: fix[1] for part in sections() if (fix := FIX.search(part.text))}
KINDS = r"\$|also \$|then \$|given|rule|wait:|stops:|expect|fails:|skip|not run:"


class Remedy(NamedTuple):
    name: str
    lines: list[tuple[str, str]]
    """Each with its kind. That of an edit is ""."""

    def of(self, *kinds):
        return [text for kind, text in self.lines if kind in kinds]

    @property
    def rule(self):
        return RULES.get("".join(self.of("rule")) or self.name)

    @property
    def mistake(self):
        """The edits of the example."""
        usual = (edits for name, _, edits in MISTAKES if self.rule and name == self.rule.name)
        return self.of("given") or next(usual, "").splitlines()


def read(pattern):
    table = "".join(file.read_text() for file in sorted(Path(__file__).parent.glob(pattern)))
    return [
        Remedy(name, re.findall(rf"  (?:({KINDS}) )?(.+)", lines))
        for names, lines in re.findall(r"^((?:\w.*\n)+)((?: .*\n)+)", table, re.MULTILINE)
        for name in names.splitlines()
    ]


def code_in(name):
    """Return the commands and settings of an advice, in order. A single word is only a name."""
    parts = re.findall(r"`([^`]+)`|^    (.+)", ADVICE[name], re.MULTILINE)
    texts = (" ".join("".join(part).split()) for part in parts)
    return [text for text in texts if re.search("[ =]", text)]


def pattern_of(code):
    """A word in capitals stands for any value, and in DRBD's `hosts` for several."""
    pattern = re.escape(code).replace("HOSTS;", "[^;]+;")
    pattern = re.sub("LEVELS|UPDATED", ".+", pattern)
    return re.sub(r"\b(?!INFINITY|SBD_|STP)[A-Z][A-Z_]+\d?\b|…", r"[^ ]+", pattern)
