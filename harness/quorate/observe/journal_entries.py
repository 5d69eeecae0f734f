"""The parser of `journalctl -o json` (systemd 252 and 257)."""

import json
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any, NamedTuple
from uuid import UUID

TIMES = "_SOURCE_REALTIME_TIMESTAMP,_SOURCE_MONOTONIC_TIMESTAMP"
FIELDS = f"MESSAGE,PRIORITY,SYSLOG_IDENTIFIER,_COMM,{TIMES}"
"""Requested fields. journalctl always adds the times of reception and the boot id."""
USUAL = 6
"""Priority of an entry without one: LOG_INFO of syslog(3)."""
NUMBER = re.compile(r"\[\d+\]$")
"""A process id at the end of a program's name."""


class JournalEntry(NamedTuple):
    """One entry. Its message may have any number of lines."""

    boot: str
    epoch_s: float
    """Time of the node's clock when the entry was sent, or when it was received if unknown."""
    who: str
    priority: int
    lines: tuple[str, ...]
    buffered_s: float | None = None
    """Only of a line of the kernel: from its time by the kernel's clock until it was received."""


def parse(line: str, clean: Callable[[bytes], bytes]) -> JournalEntry:
    """Return the journal entry in a `line` of `journalctl -o json`.

    `clean` removes secrets from a message that journalctl prints as bytes.

    Raises:
        ValueError: the line is not an entry.
    """
    try:
        fields = {name: _text(value, clean) for name, value in json.loads(line).items()}
        stamp = fields.get("_SOURCE_REALTIME_TIMESTAMP") or fields["__REALTIME_TIMESTAMP"]
        who = fields.get("SYSLOG_IDENTIFIER") or fields.get("_COMM") or "unknown"
        return JournalEntry(
            boot=str(UUID(fields["_BOOT_ID"])),
            epoch_s=int(stamp) / 1e6,
            who=NUMBER.sub("", who),
            priority=_parse_priority(fields.get("PRIORITY", USUAL)),
            lines=tuple(filter(None, fields.get("MESSAGE", "").splitlines())),
            buffered_s=_buffered_s(fields),
        )
    except (AttributeError, KeyError, TypeError, OverflowError) as error:
        raise ValueError(f"{type(error).__name__}: {error}") from None


def when_sent(boot: Sequence[JournalEntry]) -> list[JournalEntry]:
    """Return the journal entries of `boot`, with kernel lines dated to when they were written.

    Until journald runs, the kernel keeps its lines. Its clock is never corrected, so after days it
    may differ from the node's by seconds. The line that was kept for the shortest time shows by how
    much.
    """
    least_s = min((entry.buffered_s for entry in boot if entry.buffered_s is not None), default=0.0)
    return [
        entry
        if entry.buffered_s is None
        else entry._replace(epoch_s=entry.epoch_s - (entry.buffered_s - least_s))
        for entry in boot
    ]


def _buffered_s(fields: Mapping[str, str]) -> float | None:
    """Return how long a kernel line with these `fields` waited for journald; else None."""
    sent = fields.get("_SOURCE_MONOTONIC_TIMESTAMP")
    if sent is None or "_SOURCE_REALTIME_TIMESTAMP" in fields:
        return None
    return (int(fields["__MONOTONIC_TIMESTAMP"]) - int(sent)) / 1e6


def _text(value: Any, clean: Callable[[bytes], bytes]) -> str:
    """Return a field's value: text, the text of a list of bytes, or the first of several values."""
    if isinstance(value, str):
        return value
    if all(isinstance(part, int) for part in value):
        return clean(bytes(value)).decode(errors="replace")
    return _text(value[0], clean)


def _parse_priority(text: str | int) -> int:
    """Return the syslog priority in `text`. Raises ValueError unless it is 0 to 7."""
    priority = int(text)
    if 0 <= priority <= 7:
        return priority
    raise ValueError(f"priority {priority}")
