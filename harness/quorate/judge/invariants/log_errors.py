"""I9: no journal and no console holds an alarm.

Each error line is known (`known_lines.py`, or a fault or the test expects it), an alarm
(`alarms.py`), or new. A new line is shown beside the verdict, and does not decide it.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence

from quorate.judge.invariants.error_lines import ErrorLine, error_lines, key_of
from quorate.judge.invariants.fallbacks import NEXT_LEVEL, is_made_good
from quorate.judge.invariants.known_lines import EXPECTED
from quorate.judge.invariants.periods import PERIODS, at_boot, at_guest_start, in_fault, is_over
from quorate.judge.measures.defaults import timely_retries
from quorate.record.events import ExpectedError, FirstBoot, JournalLine
from quorate.record.expected_lines import ABOUT_DATA, Alarm, Expected
from quorate.record.finding import Finding
from quorate.record.rules import conduct
from quorate.record.rules.rule import Rule
from quorate.record.timeline import Record, once
from quorate.storage.kind import Retry

MOST_SHOWN = 5
LONGEST = 200
"""Longest text shown, in characters. libvirt quotes whole command lines."""
BESIDE_S = 5.0
"""Longest time between two lines about one event. A handler ended 0.3 s after its last line."""
PROBED = re.compile(r"error(,| on) dev (sd|nvme|mmcblk)\w+, .*(\(READ\)|page read)")
"""A failed read of a drive. An empty card reader or a passive path of a SAN has one at boot."""
AS_AT_FIRST = "the kernel also logged this when the healthy node first booted and started its guest"
RETRIED = "the promotion was repeated in time, which is a finding of its own"
WORST = (conduct.active_twice, conduct.split_brain, conduct.line_about_data, conduct.line)


def nothing_unexpected(record: Record) -> Iterator[Finding]:
    """I9: no journal and no console holds an alarm. Yields each text once, the worst first."""
    groups = failing_lines(record)
    for same in groups[:MOST_SHOWN]:
        alarm = same[0].alarm
        yield _finding_for_lines(_rule_for_line(record, same[0]), same, alarm=alarm and alarm.value)
    if rest_s := [line.at_s for same in groups[MOST_SHOWN:] for line in same]:
        yield conduct.more_lines("", (min(rest_s), max(rest_s)), len(groups) - MOST_SHOWN)


@once
def failing_lines(record: Record) -> list[list[ErrorLine]]:
    """Return the lines that fail the test, those with the same text together, the worst first."""
    groups = [same for same in _unknown(record) if same[0].alarm or record.opened.fail_on_new_lines]
    groups.sort(
        key=lambda same: (WORST.index(_rule_for_line(record, same[0])), same[0].alarm is None)
    )
    return groups


def _rule_for_line(record: Record, line: ErrorLine) -> Rule[Finding, ...]:
    """Return the rule that the error `line` breaks, by its kind of alarm."""
    vms = {guest.resource for guest in record.topology.guests.values()}
    if line.alarm is Alarm.ACTIVE_TWICE and not vms.isdisjoint(line.text.split()):
        return conduct.active_twice
    if line.alarm is Alarm.SPLIT_BRAIN:
        return conduct.split_brain
    return conduct.line_about_data if line.alarm in ABOUT_DATA else conduct.line


def retried_promotions(record: Record) -> Iterator[Finding]:
    """Yield a finding for each promotion that was refused and then succeeded in time.

    A retry whose lines the test expects is left out.
    """
    lines = [line for line, why in _lines_with_reasons(record) if why == RETRIED]
    names = {disk.name: name for name, disk in record.topology.disks.items()}
    for retry in timely_retries(record):
        if any(_is_part_of_retry(line, retry) for line in lines):
            first = retry.lines[0]
            period = first.at_s, max(first.at_s, retry.promoted_s)
            yield conduct.retried(names[retry.volume], period, node=first.node)


def new_lines(record: Record) -> Iterator[Finding]:
    """Yield each error that is neither known nor an alarm, each text once."""
    for same in _unknown(record):
        if same[0].alarm is None:
            yield _finding_for_lines(
                conduct.new_line, same, key=key_of(same[0].who, same[0].text)[:LONGEST]
            )


def known_lines(record: Record) -> dict[str, int]:
    """Count the error lines that are expected, by the reason for which they are."""
    return dict(Counter(why for _, why in _lines_with_reasons(record) if why is not None))


@once
def _lines_with_reasons(record: Record) -> list[tuple[ErrorLine, str | None]]:
    """Return each error line of `record` with why it is known, or with None."""
    return [(line, next(_reasons(record, line), None)) for line in error_lines(record)]


def _unknown(record: Record) -> list[list[ErrorLine]]:
    """Return the error lines that nothing accounts for, grouped by their text."""
    alike: dict[tuple[str, str | None, str], list[ErrorLine]] = {}
    for line, why in _lines_with_reasons(record):
        if why is None:
            key = key_of(line.who, line.text), line.alarm, _rule_for_line(record, line).name
            alike.setdefault(key, []).append(line)
    return [*alike.values()]


def _reasons(record: Record, line: ErrorLine) -> Iterator[str]:
    """Yield each reason why the error `line` is expected and does not fail the test.

    It may be known to every test, to this one or its faults, or from the boot.
    """
    yield from (expected.why for expected in EXPECTED if covers(expected, record, line))
    yield from (
        expected.why for expected in record.of(ExpectedError) if _declares(expected, record, line)
    )
    if is_made_good(record, line):
        yield NEXT_LEVEL
    if _as_at_first_boot(record, line):
        yield AS_AT_FIRST
    if any(_is_part_of_retry(line, retry) for retry in timely_retries(record)):
        yield RETRIED


def _is_part_of_retry(line: ErrorLine, retry: Retry) -> bool:
    """Return whether `line` is one of the lines of the promotion's `retry`."""
    return (line.at_s, line.machine, line.text) in (
        (logged.at_s, logged.node, logged.text) for logged in retry.lines
    )


def _declares(expected: ExpectedError, record: Record, line: ErrorLine) -> bool:
    """Return whether `expected` covers `line`, by its text, node, alarm and time."""
    return (
        expected.at_s <= line.at_s + line.uncertainty_s
        and (expected.machines is None or line.machine in expected.machines)
        and (expected.alarms is None or line.alarm in (None, *expected.alarms))
        and bool(expected.pattern or line.alarm or expected.alarms is None)
        and re.search(expected.pattern, line.full_text) is not None
        and _rule_for_line(record, line) is not conduct.active_twice
        and not is_over(record, line, expected.fault)
        and (not expected.during_faults or in_fault(record, line))
    )


def _as_at_first_boot(record: Record, line: ErrorLine) -> bool:
    """Return whether the kernel repeats what it says of the hardware at a boot or guest start."""
    if line.alarm and not line.text.startswith("WARNING: CPU:"):
        before = any(e.node == line.machine and line.text in e.errors for e in record.of(FirstBoot))
        return before and bool(PROBED.search(line.text)) and at_boot(record, line)
    same = key_of(line.who, line.text) in _errors_of_first_boots(record)
    return same and (at_boot(record, line) or (not line.alarm and at_guest_start(record, line)))


@once
def _errors_of_first_boots(record: Record) -> set[str]:
    """Return the keys of the kernel's errors that the nodes had logged before the test."""
    return {key_of("kernel", text) for boot in record.of(FirstBoot) for text in boot.errors}


def covers(expected: Expected, record: Record, line: ErrorLine) -> bool:
    """Return whether `line` matches the pattern of `expected`, at a time when that applies."""
    if re.search(expected.pattern, line.full_text) is None:
        return False
    if expected.beside and not _logged_beside(record, line, expected.beside):
        return False
    return not expected.within or any(PERIODS[period](record, line) for period in expected.within)


def _logged_beside(record: Record, line: ErrorLine, pattern: str) -> bool:
    """Return whether the node of `line` logged `pattern` within `BESIDE_S` of that line."""
    of_node = (other for other in record.of(JournalLine) if other.node == line.machine)
    near = (other for other in of_node if abs(other.at_s - line.at_s) <= BESIDE_S)
    return any(re.search(pattern, f"{other.who}: {other.text}") for other in near)


def _finding_for_lines(
    rule: Rule[Finding, ...], same: Sequence[ErrorLine], **facts: str | None
) -> Finding:
    """Return one finding of `rule` for the lines in `same`, which have the same text."""
    text, longest = same[0].text.strip(), LONGEST - len(f"{same[0].who}: ")
    moments = [line.at_s for line in same]
    shown = text if len(text) <= longest else f"{text[:longest]}…"
    period, machines = (min(moments), max(moments)), sorted({line.machine for line in same})
    return rule(same[0].who, period, len(same), None, machines=machines, text=shown, **facts)
