"""Error lines in journals and on consoles, each with its machine, its time and its trace."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache, lru_cache
from itertools import islice, takewhile

from quorate.judge.invariants.alarms import ALARMS, DAEMON, ON_CONSOLES
from quorate.record.boots import clock_uncertainty_s, life_of
from quorate.record.events import ConsoleLine, DomainChange, JournalLine, ReplicaChange
from quorate.record.expected_lines import ERROR_WORDS, Alarm
from quorate.record.observers import JOURNALS
from quorate.record.timeline import Record, once
from quorate.storage.catalogue import STORAGES, storage_of

CRITICAL, ERROR = 2, 3
"""LOG_CRIT and LOG_ERR of syslog(3). A smaller number is more severe."""
TRACE_END = "---[ end trace"
LONGEST_TRACE = 100
ERRORS = (
    (r"pacemaker\S*", r"^ *error:"),
    (r"corosync|libvirtd|virt\w+", ERROR_WORDS),
    (r"systemd.*", r"Failed with result|Failed to start|code=dumped|dumped core"),
    *(line for storage in STORAGES.values() for line in storage.errors),
    *((who, text) for _, who, text in ALARMS),
)
"""Pairs of a program and a text: errors, also if they are logged with a lower severity."""
CONSOLE = re.compile("|".join(text for _, _, text in ON_CONSOLES))
CHANGING = re.compile(r"0x[0-9a-f]+|\b[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}\b|\d+")
"""Numbers and ids, which differ each time that a line is logged."""
STAMP = re.compile(r"^\[ *\d+\.\d+\] ")
"""The kernel's time stamp, at the start of each of its lines on a console."""


@dataclass(frozen=True)
class ErrorLine:
    """An error line of a journal or a console."""

    at_s: float
    machine: str
    """A node, or a guest for a line of the guest's console."""
    boot: str
    """Empty for a line of a console."""
    who: str
    text: str
    full_text: str
    """`who: text`, followed by the lines that belong to it."""
    uncertainty_s: float = 0.0
    """Uncertainty of the clock behind `at_s`."""
    alarm: Alarm | None = None


def key_of(who: str, text: str) -> str:
    """Return what stays the same each time that a program logs this line."""
    return f"{who}: {CHANGING.sub('#', text.strip())}"


@once
def error_lines(record: Record) -> Sequence[ErrorLine]:
    """Return all error lines: of journals by severity or text, of consoles by text."""
    return (
        *_errors_in_journals(record),
        *_errors_on_consoles(record),
        *_errors_of_libvirt(record),
        *_errors_of_storage(record),
    )


def _errors_in_journals(record: Record) -> Iterator[ErrorLine]:
    """Yield each line of a journal that is an error by its priority or by its text."""
    lines = record.of(JournalLine)
    for number, line in enumerate(lines):
        if line.priority <= ERROR or _is_error(line.who, line.text):
            off_s = clock_uncertainty_s(record, life_of(line), "journals")
            full_text = " ".join([f"{line.who}: {line.text}", *_trace(lines, number)])
            alarm = _alarm_of(line.who, line.text, line.priority)
            yield ErrorLine(line.at_s, *life_of(line), line.who, line.text, full_text, off_s, alarm)


def _errors_on_consoles(record: Record) -> Iterator[ErrorLine]:
    """Yield each line of a console that shows an error of the kernel."""
    for shown in record.of(ConsoleLine):
        text = STAMP.sub("", shown.text)
        if CONSOLE.search(text):
            full_text, alarm = f"kernel: {text}", _alarm_of("kernel", text)
            yield ErrorLine(shown.at_s, shown.machine, "", "kernel", text, full_text, alarm=alarm)


def _errors_of_libvirt(record: Record) -> Iterator[ErrorLine]:
    """Yield the I/O errors among libvirt's events.

    QEMU reports an I/O error only as an event, and the guest that it pauses logs nothing.
    """
    for change in record.of(DomainChange):
        if change.event.startswith("io-error") or re.search("(?i)I/?O ?error", change.detail):
            text = f"{change.guest}: {change.event}: {change.detail}"
            words = "libvirt", text, f"libvirt: {text}"
            yield ErrorLine(change.at_s, *life_of(change), *words, alarm=Alarm.IO_ERROR)


def _errors_of_storage(record: Record) -> Iterator[ErrorLine]:
    """Yield the split brains among the storage's events, if the record has no journals."""
    storage = storage_of(record.topology)
    for change in () if record.has_observers(JOURNALS.name) else record.of(ReplicaChange):
        if storage.alarm_of(change) is Alarm.SPLIT_BRAIN:
            text = f"{change.guest}: split brain"
            words = storage.name, text, f"{storage.name}: {text}"
            yield ErrorLine(change.at_s, *life_of(change), *words, alarm=Alarm.SPLIT_BRAIN)


@lru_cache(maxsize=2**14)
def _is_error(program: str, text: str) -> bool:
    """Return whether `text` is an error of `program`. Most lines repeat, so this is cached."""
    return any(pattern.search(text) for pattern in _error_patterns_of(program))


@cache
def _error_patterns_of(program: str) -> list[re.Pattern[str]]:
    """Return the patterns of the texts that are errors when `program` logs them."""
    return [re.compile(text) for who, text in ERRORS if re.fullmatch(who, program)]


def _alarm_of(program: str, text: str, priority: int = ERROR) -> Alarm | None:
    """Return the first kind of alarm that the line `text` of `program` raises, or None."""
    alarms = {
        alarm for alarm, who, sign in ALARMS if re.fullmatch(who, program) and re.search(sign, text)
    }
    if priority <= CRITICAL and re.fullmatch(DAEMON, program):
        alarms.add(Alarm.CRIT)
    return next((alarm for alarm in Alarm if alarm in alarms), None)


def _trace(lines: Sequence[JournalLine], number: int) -> Iterator[str]:
    """Yield the kernel's later lines that explain `lines[number]`, such as a stack trace.

    A warning names only a place in the code; its trace names the caller. After an ambiguous line,
    the storage's next lines show whether a replica was taken down.
    """
    line = lines[number]
    if line.who != "kernel":
        return
    later = (other for other in islice(lines, number + 1, None) if life_of(other) == life_of(line))
    kernel = (other.text for other in later if other.who == "kernel")
    if line.text.startswith("WARNING: CPU:"):
        first = islice(kernel, LONGEST_TRACE)
        yield from takewhile(lambda text: not text.startswith(TRACE_END), first)
    elif any(
        pattern.search(line.text) for storage in STORAGES.values() for pattern in storage.ambiguous
    ):
        yield from islice(kernel, LONGEST_TRACE // 4)
