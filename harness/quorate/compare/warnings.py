"""Warnings in the nodes' journals that a change brings."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path

from quorate.record.events import EVENT, JournalLine
from quorate.runs.repeats import PIECE_OF_TRACE, plain_name
from quorate.runs.result_store import StoredResult
from quorate.runs.store import TIMELINE

WARNING = 4
"""LOG_WARNING of syslog(3). An error is judged by I9, so it is no matter of a comparison."""
CHANGING = re.compile(
    r"0x[0-9a-f]+|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\b(?=[a-f]*\d)[0-9a-f]{6,}\b|\d+"
)
"""Numbers and ids, which differ in each run."""
TRACE = ("------------[ cut here", "---[ end trace")
"""The kernel's first and last line of a trace. Only the first tells something to a person."""
BEGINS = re.compile(rf"^{re.escape(TRACE[0])}| invoked oom-killer: |: page allocation failure: ")
ENDS = re.compile(rf"^{re.escape(TRACE[1])}|^\d+ pages hwpoisoned")
"""The same of any report of the kernel. One about memory differs each time in twenty lines."""
REPORT_S = 10
"""A report whose last line is lost, as in a power cut, hides no warning after this time."""
OF_THE_LAB = " is tainted: custom-"
"""libvirt says this whenever one of the lab's guests starts."""
SOUGHT = (b'"priority":%d,' % WARNING, *(mark.encode() for mark in TRACE))
"""What the lines of a record contain that are needed here: one in sixty."""


def new_warnings(
    tests: Mapping[str, str], before: Sequence[StoredResult], after: Sequence[StoredResult]
) -> Iterator[str]:
    """Yield each warning that all repeats of a test gave after the change, and no test before it.

    `tests` are plain names and the ids to show. A test is left out if one side has no readable
    record.
    """
    old, new = _warnings_by_test(before, tests), _warnings_by_test(after, tests)
    known = {text for test in tests for texts in old.get(test, ()) for text in texts}
    for test, name in tests.items():
        repeats = new.get(test, []) if test in old else []
        brought = set.intersection(*repeats) - known if repeats else set()
        known |= brought
        yield from (f"{text} ({name})" for text in sorted(brought))


def _warnings_by_test(
    results: Iterable[StoredResult], tests: Collection[str]
) -> dict[str, list[set[str]]]:
    """Return the warnings of each repeat of `tests` whose record can be read."""
    warnings: dict[str, list[set[str]]] = {}
    for result in results:
        name = plain_name(result.test)
        if name not in tests or result.is_served:
            continue
        if (lines := _read_journal_lines(result.folder / TIMELINE)) is not None:
            warnings.setdefault(name, []).append(set(_general_warnings(lines)))
    return warnings


def _read_journal_lines(record: Path) -> list[JournalLine] | None:
    """Return the warnings and traces in `record` by time, or None if it is damaged or cut."""
    try:
        content = record.read_bytes()
        if b'"closed"' not in content[content.rfind(b"\n", 0, -1) :] or content[-1:] != b"\n":
            return None
        events = [
            EVENT.validate_json(line) for _, line in sorted({*_lines_with_sought_text(content)})
        ]
    except OSError, ValueError:  # a ValidationError is a ValueError
        return None
    lines = [event for event in events if isinstance(event, JournalLine)]
    return sorted(lines, key=lambda line: line.at_s)


def _lines_with_sought_text(content: bytes) -> Iterator[tuple[int, bytes]]:
    """Yield the offset and the text of each line of `content` that has a text of `SOUGHT`.

    To look at each line takes six times as long.
    """
    for text in SOUGHT:
        at = content.find(text)
        while at >= 0:
            begin, end = content.rfind(b"\n", 0, at) + 1, content.find(b"\n", at)
            yield begin, content[begin:end]
            at = content.find(text, end)


def _general_warnings(lines: Iterable[JournalLine]) -> Iterator[str]:
    """Yield the warnings in `lines` with `#` for numbers, and without the kernel's long reports."""
    reports_until_s: dict[str, float] = {}
    for line in lines:
        is_kernel = line.who == "kernel"
        is_detail = is_kernel and line.at_s <= reports_until_s.get(line.node, -1)
        text = f"{line.who}: {line.text.strip()}"
        is_left_out = is_detail or PIECE_OF_TRACE.match(text) or OF_THE_LAB in text
        if line.priority == WARNING and not is_left_out:
            yield CHANGING.sub("#", text)
        if is_kernel and BEGINS.search(line.text):
            reports_until_s[line.node] = line.at_s + REPORT_S
        elif is_kernel and ENDS.search(line.text):
            reports_until_s.pop(line.node, None)
