"""The table from which `gate`, `compare` and `night` take their answer.

A row is a finding or a forecast of the check, a part of a change, or a promise under a fault.
"""

import re
from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace
from enum import StrEnum
from pathlib import Path
from zlib import crc32

from quorate.errors import Exit
from quorate.risks import risk
from quorate.risks.file import risks_at
from quorate.risks.risk import Risk
from quorate.runs.run_folder import user

BY_OPTION = "named with --accept"
LONGEST_DETAIL = 48
"""Characters of a row's detail that are written out."""


class Standing(StrEnum):
    """How a row stands after a change, the worst first."""

    WORSE = "worse"
    UNKNOWN = "unknown"
    NOT_WORSE = "not worse"


@dataclass(frozen=True)
class Row:
    """One thing that a change can make worse."""

    name: str
    """Its kind. A person who accepts that accepts each row of this name, also a later one."""
    standing: Standing
    text: str
    test: str = ""
    fix: str = ""
    may_be_chance: bool = False
    """Whether more runs of its test, on both sides, can change it."""
    cause: str = ""
    accepted_by: str = ""
    group: str = ""
    """A second name, of all worse rows of its test."""
    reason: str = ""
    """Why it is accepted."""
    rule: str = ""
    """The rule of the check or of the judge that it is about."""
    is_pending: bool = False
    """Whether it is unknown only because a test has not run yet."""
    value: float | None = None
    """The figure that the bound of an accepted risk limits. Without one, no bound covers it."""
    event: str = ""
    """For a part of a change, only what changes. For a resource, what happens to it."""
    subject: str = ""
    """The resource to which `event` happens, or the line that is new in a log."""
    is_typo: bool = False
    """Whether it is a misspelt name, from which all other rows may follow."""
    is_new_limit: bool = False
    """Whether the test meets a limit of the stack only with the change."""
    detail: str = ""
    """From `row_detail`: what tells it from a row of that name for another subject or state."""

    @property
    def exact_name(self) -> str:
        """The name that accepts only this row: `check:cache-unsafe:mail:vda`."""
        return f"{self.name}:{self.detail}" if self.detail else self.name

    @property
    def names(self) -> list[str]:
        """All names that accept this row, the narrowest first."""
        return [name for name in dict.fromkeys((self.exact_name, self.name, self.group)) if name]

    @property
    def harm(self) -> str:
        """The harm for which nobody can accept this row, as "a lost write"; or else ""."""
        return risk.never_accepted(self.rule or self.name.removeprefix("check:").partition(":")[0])

    @property
    def is_open(self) -> bool:
        """Whether this row forbids a pass: it is worse or unknown, and nobody has accepted it."""
        return self.standing is not Standing.NOT_WORSE and not self.accepted_by


def row_name(*parts: object) -> str:
    """Join `parts` to a name that a shell takes as one word, as `part:ipmi-east:ip`."""
    words = (re.sub(r"[^\w.]+", "-", str(part), flags=re.ASCII).strip("-") for part in parts)
    return ":".join(filter(None, words))


def row_detail(subject: str, facts: Iterable[str] = ()) -> str:
    """Return the detail of a row about `subject`, which has commas between its names.

    A digest stands for the further `facts`, in any order, and for what cannot be written out.
    """
    readable = row_name(*subject.split(","))
    further = sorted(set(facts))
    if not further and subject.isascii() and len(readable) <= LONGEST_DETAIL:
        return readable
    digest = crc32("\n".join([subject, *further]).encode(errors="replace"))
    return row_name(*readable[:LONGEST_DETAIL].split(":"), f"{digest:08x}")


def accepted_risks(names: Iterable[str], *places: Path) -> list[Risk]:
    """Return the entries of the files of accepted risks at `places`, and one for each of `names`.

    Raises:
        InputError: such a file has a mistake.
    """
    return [*risks_at(*places), *(Risk(rule=name, reason=BY_OPTION, by=user()) for name in names)]


def accepting(rows: Iterable[Row], risks: Collection[Risk]) -> list[Row]:
    """Return the rows, the worst first. Those that one of `risks` names are marked as accepted."""
    return sorted(
        dict.fromkeys(_with_acceptance(row, risks) for row in rows),
        key=lambda row: ([*Standing].index(row.standing), row.may_be_chance),
    )


def _with_acceptance(row: Row, risks: Collection[Risk]) -> Row:
    """Return `row` with who accepts it and why, if one of `risks` covers it."""
    if row.harm:
        return replace(row, accepted_by="", reason="")
    for name in row.names:
        if entry := risk.accepting(risks, name, value=row.value):
            return replace(row, accepted_by=entry.by, reason=entry.reason)
    return row


def answer(rows: Iterable[Row]) -> Exit:
    """Return the exit status for `rows`: a worse one fails, and an unknown one is invalid."""
    standings = {row.standing for row in rows if row.is_open}
    if Standing.WORSE in standings:
        return Exit.FAILED
    return Exit.INVALID if standings else Exit.OK


def has_failed(rows: Iterable[Row]) -> bool:
    """Return whether a row is worse, whatever further runs show."""
    return answer(row for row in rows if not row.may_be_chance) is Exit.FAILED


def to_repeat(rows: Collection[Row]) -> list[str]:
    """Return the tests whose further runs can change the answer."""
    tests = (row.test for row in rows if row.is_open and row.may_be_chance)
    return [] if has_failed(rows) else [*dict.fromkeys(tests)]
