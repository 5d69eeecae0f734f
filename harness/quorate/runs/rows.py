"""The table from which `gate`, `compare` and `night` take their answer.

A row is a finding or a forecast of the check, a part of a change, or a promise under a fault.
"""

import re
from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace
from enum import StrEnum

from quorate.errors import Exit
from quorate.runs.run_folder import user


class Standing(StrEnum):
    """How a row stands after a change, the worst first."""

    WORSE = "worse"
    UNKNOWN = "unknown"
    NOT_WORSE = "not worse"


@dataclass(frozen=True)
class Row:
    """One thing that a change can make worse."""

    name: str
    """By which a person accepts it. The rows of several tests can share one."""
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

    @property
    def is_open(self) -> bool:
        """Whether it forbids a pass."""
        return self.standing is not Standing.NOT_WORSE and not self.accepted_by


def row_name(*parts: object) -> str:
    """Return a name that a shell takes as one word, as `part:ipmi-east:ip`."""
    words = (re.sub(r"[^\w.]+", "-", str(part), flags=re.ASCII).strip("-") for part in parts)
    return ":".join(filter(None, words))


def accepting(rows: Iterable[Row], names: Collection[str]) -> list[Row]:
    """Return the rows, the worst first. This user has accepted those with one of the names."""
    marked = (
        replace(row, accepted_by=user()) if {row.name, row.group} & {*names} - {""} else row
        for row in rows
    )
    return sorted(
        dict.fromkeys(marked), key=lambda row: ([*Standing].index(row.standing), row.may_be_chance)
    )


def answer(rows: Iterable[Row]) -> Exit:
    """Return the exit status: a worse row fails, and otherwise an unknown one gives no answer."""
    found = {row.standing for row in rows if row.is_open}
    return Exit.FAILED if Standing.WORSE in found else Exit.INVALID if found else Exit.OK


def has_failed(rows: Iterable[Row]) -> bool:
    """Return whether a row is worse, whatever further runs show."""
    return answer(row for row in rows if not row.may_be_chance) is Exit.FAILED


def to_repeat(rows: Collection[Row]) -> list[str]:
    """Return the tests whose further runs can change the answer."""
    tests = (row.test for row in rows if row.is_open and row.may_be_chance)
    return [] if has_failed(rows) else [*dict.fromkeys(tests)]
