"""What version 0.1.0 read from a record, in the forms that it had."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from math import isinf
from re import search

from quorate.judge.invariants import log_errors
from quorate.judge.invariants.catalogue import Invariant
from quorate.judge.invariants.convergence import changed_parts
from quorate.judge.invariants.copies import copies_equal
from quorate.judge.invariants.error_lines import ErrorLine
from quorate.judge.invariants.periods import Within
from quorate.record import power
from quorate.record.events import Configuration, JournalLine, KnownGap
from quorate.record.expected_lines import Expected
from quorate.record.timeline import Record
from quorate.storage.drbd import SPLIT


@dataclass(frozen=True)
class Part:
    """A part that an observer watches. `record.observers.Watched` has no observer."""

    observer: str
    name: str
    seen_s: Sequence[float]
    exempt: Sequence[power.Stretch] = ()
    held_s: Sequence[float] = ()


@dataclass(frozen=True)
class Loss:
    """A loss of power of a node. `back_s` is None if it never had power again."""

    at_s: float
    back_s: float | None = None


def losses_of_power(record: Record, node: str) -> list[Loss]:
    """Return each loss of power in the test."""
    found = power.losses_of_power(record, node)
    return [Loss(at_s, None if isinf(back_s) else back_s) for at_s, back_s in found]


def differences(begin: Configuration, end: Configuration) -> Iterator[str]:
    """Yield each element and file that is gone, new or changed, one line each."""
    for name, how in changed_parts(begin, end):
        yield f"{name} changed" if how == "changed" else f"{name} is {how}"


def either(*moments: Within) -> Within:
    """In any of these periods."""
    return lambda record, line: any(moment(record, line) for moment in moments)


def covers(expected: Expected, record: Record, line: ErrorLine) -> bool:
    """Return whether the line is expected. `within` may be a function, such as `either` returns."""
    within: object = expected.within
    if callable(within):
        return within(record, line) and covers(replace(expected, within=()), record, line)
    return log_errors.covers(expected, record, line)


def gaps(record: Record, broken: Sequence[str], sure: Collection[str]) -> dict[str, KnownGap]:
    """Return the sentences that match the pattern of a known gap, but for the `sure` ones."""
    stated = [gap for gap in record.of(KnownGap) if not gap.rule]
    doubtful = [reason for reason in broken if reason not in sure]
    return {reason: gap for reason in doubtful for gap in stated if search(gap.pattern, reason)}


def split_brains(record: Record) -> Iterator[tuple[JournalLine, str]]:
    """Yield lines in which DRBD refuses to connect, each with the guest, or ""."""
    for line in record.of(JournalLine):
        if line.who == "kernel" and (found := SPLIT.search(line.text)):
            yield line, found["guest"] or ""


def always_sure(invariant: Invariant) -> bool:
    """Return whether no lack of processors can break it."""
    return invariant.number in ("I1", "I2", "I5") or invariant.check is copies_equal
