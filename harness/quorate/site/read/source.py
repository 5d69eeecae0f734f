"""A file of a site, and its kind. The content decides, because people name files freely."""

import codecs
import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

PACEMAKER = ("cib", "crm", "pcs", "pcs-script")
CONFIGURATIONS = (*PACEMAKER, "corosync", "drbd", "guest")
"""The kinds of files that are worth a check on their own."""
PROMPT = re.compile(
    r"^(?:crm\([^)\n]*\)\w*#|\[\S+@[^]\n]*\][#$]|[\w.@-]+:[~/]\S* ?[#$]|\$ )"
    r" ?(?:sudo )?",
    re.MULTILINE,
)
NUMBER = re.compile(r"^ *\d+(?:[:.|]?[\t ]|[:|]|$)", re.MULTILINE)
COLOUR = re.compile(r"\x1b(?:\[[\d;]*[mK]|\(B)")
BY_NAME = {
    "hosts": r"hosts(\.txt)?",
    "lvm": r"lvm(local)?\.conf",
    "network": r"interfaces|interfaces\.d/[^/]+|[^/]+\.netdev|ifcfg-[^/]+",
    "sbd": r"sbd",
    "units": r"systemctl_show[^/]*",
    "meminfo": r"proc/meminfo",
    "min_ttl": r"min_ttl_ms",
    "missing": r"missing-handlers\.txt",
    "unreadable": r"unreadable\.txt",
    "ignore": r"\.quorate-ignore",
}
BY_CONTENT = {
    "pcs": r"(Cluster Name:|Resource: \S+ \(class=|(sudo )?pcs (-f|resource|property) )",
    "cib": r"(<\?xml[^>]*>)?<(cib\s|cib>|configuration>\s*<crm_config)",
    "guest": r"(<\?xml[^>]*>)?<domain\s[^>]*type=",
    "corosync": r"(totem|nodelist|quorum):?\s*\{",
    "drbd": r"((resource\s+[^\s{]+|common|global)\s*(#.*\s*)?\{|include\s+\"[^\"]*drbd\.d)",
    "crm": r"(crm +)?(configure +)?(primitive\s+\S+\s|(property|rsc_defaults)\s+(\S+[=:]|\\))",
}
"""What a line begins with."""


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


class Unreadable(Exception):
    """A file cannot be read at all. The message has the way out."""


@dataclass(frozen=True)
class Source:
    """A file that is part of a cluster."""

    name: str
    kind: str
    text: str

    def matches(self, pattern: str) -> Iterator[tuple[Place, re.Match[str]]]:
        """Yield each line that matches, without its comment and the spaces around it."""
        for number, line in enumerate(self.text.split("\n"), start=1):
            if found := re.match(pattern, line.partition("#")[0].strip(), re.IGNORECASE):
                yield Place(self.name, number), found


def decode(data: bytes) -> str:
    """Return a file's text without what an editor or a terminal has added. No line moves."""
    wide = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    text = data.decode("utf-16" if wide else "utf-8-sig", errors="replace")
    text = COLOUR.sub("", re.sub(r"\r+\n|\r", "\n", text)).replace("\xa0", " ")
    if 2 * len(NUMBER.findall(text)) > max(2, len(re.findall(r"\S.*", text))):
        text = NUMBER.sub("", text)
    return "\n".join(map(_without_prompt, text.split("\n")))


def _without_prompt(line: str) -> str:
    """Keep of a typed command only one for crm. A commented one stays a comment."""
    if line.startswith("#") or not (found := PROMPT.match(line)):
        return line
    typed = line[found.end() :]
    return typed if line.startswith("crm(") or typed.startswith("crm ") else ""


def kind_of(name: str, text: str) -> str:
    """Return the kind of a file, or "" if it is no part of a cluster."""
    named = (kind for kind, own in BY_NAME.items() if re.search(f"(^|/)({own})$", name))
    begun = (
        k
        for k, own in BY_CONTENT.items()
        if re.search(f"^[ \t]*{own}", text, re.MULTILINE | re.IGNORECASE)
    )
    return "" if "\0" in text else next(named, "") or next(begun, "")
