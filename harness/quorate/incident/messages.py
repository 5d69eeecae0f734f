"""A line as a fact that is the same for all releases. `record/messages.py` has the wordings."""

import re
from collections.abc import Iterator
from functools import cache, lru_cache
from typing import NamedTuple

from quorate.incident.line import STACK, Line
from quorate.record.message_kinds import Kind
from quorate.record.messages import TABLES, rows

__all__ = ["Fact", "Kind", "fact_of", "facts_of"]

CHANGE = re.compile(r"([\w-]+)\( (\S+) -> (\S+) \)")
"""The one grammar of DRBD 8 and 9, for example `disk( UpToDate -> Failed )`."""


class Fact(NamedTuple):
    """A line that is understood."""

    kind: Kind
    line: Line
    node: str
    """The node that it is about. Another one may have logged it."""
    resource: str = ""
    """A resource, a fence device, an attribute or a program."""
    action: str = ""
    """An operation, or the state of DRBD that has changed: `disk`, `conn`, `role` and so on."""
    detail: str = ""
    target: str = ""
    """The node to which a resource moves, or the peer of a connection."""
    former: str = ""
    """The value that an attribute or a state of DRBD had before `detail`."""

    @property
    def at_s(self) -> float:
        """When the line was logged."""
        return self.line.at_s

    @property
    def is_timeout(self) -> bool:
        """Whether an operation has failed by its timeout."""
        return self.detail.lower().startswith("timed out")

    @property
    def is_of_stranger(self) -> bool:
        """Whether this fact is the kernel's kill of a program that is not of the stack or a VM."""
        return self.kind is Kind.KILLED and not self.resource.startswith((*STACK, "qemu", "kvm"))

    @property
    def is_of_primary(self) -> bool:
        """Whether this fact, a planned action, is about the promoted role."""
        return bool(re.search(r"\(.*\b(Promoted|Master) ", self.line.text))


def fact_of(line: Line) -> Fact | None:
    """Return what a line states, if it is a known message."""
    if not (known := _match_message(line.program, line.text)):
        return None
    kind, fields = known
    return Fact(kind, line, **{"node": line.node} | fields)


def facts_of(line: Line) -> Iterator[Fact]:
    """Yield all that a line states. DRBD puts several changes into one."""
    if (fact := fact_of(line)) and fact.kind is Kind.REPLICA:
        for state, former, value in CHANGE.findall(fact.detail):
            yield fact._replace(action=state, former=former, detail=value)
    elif fact:
        yield fact


@lru_cache(maxsize=2**12)
def _match_message(program: str, text: str) -> tuple[Kind, dict[str, str]] | None:
    """Return the kind and the fields of the first known message that `text` matches."""
    for programs in TABLES:
        if program.startswith(programs) and _pattern_of_all_rows(programs).match(text):
            for kind, row in rows(programs):
                if match := row.match(text):
                    return kind, _fields(match)
    return None


@cache
def _pattern_of_all_rows(programs: tuple[str, ...]) -> re.Pattern[str]:
    """Return one pattern for all messages of `programs`. It is quicker than one for each."""
    unnamed = (re.sub(r"\(\?P<\w+>", "(?:", row.pattern) for _, row in rows(programs))
    return re.compile("|".join(unnamed))


def _fields(match: re.Match[str]) -> dict[str, str]:
    """Return the groups of `match` as fields of a `Fact`."""
    groups = match.groupdict()
    if (groups.get("action"), groups.get("interval")) == ("monitor", "0"):
        groups["action"] = "probe"
    if groups.get("resource") == "Corosync":
        groups["resource"] = "corosync"
    return {name: value for name, value in groups.items() if value and name in Fact._fields}
