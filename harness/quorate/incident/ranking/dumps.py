"""A report of the kernel has dozens of lines. Its first one says what has happened."""

import re
from collections import defaultdict
from collections.abc import Iterable

from quorate.incident.line import ERROR, Line
from quorate.incident.troubles import OF_DATA, Trouble, trouble_of

BODY = re.compile(
    r"(?:(?:RIP|IP|WARNING|pc|lr) ?:.* |\[<\w+>\] )?(?:\? )?\S+\+0x\w+/0x"
    r"|[A-Z][A-Z\d]{1,3}: +[\da-f]{4,16}(?::[\da-f]{8}| [A-Z]|$)|</?[A-Z]+>$|-+\[ "
    r"|CPU: \d+ [PU]ID|(?:Call [Tt]race|Code|Hardware name|Modules linked in|Workqueue):"
)
"""Frames, registers and headings, which any report has."""
REPORTED = (Trouble.KERNEL, Trouble.MEMORY, Trouble.BLOCKED)
LONGEST_HEAD, PRINT_S = 8, 1.0


def fold_kernel_reports(lines: Iterable[Line]) -> list[Line]:
    """Return `lines` with each long kernel report reduced to its first line, as an error."""
    lines_by_source: dict[tuple[str, str, bool], list[Line]] = defaultdict(list)
    last: dict[tuple[str, str, bool], Line] = {}
    for line in lines:
        key = line.place.file, line.node, line.program == "kernel"
        kept_lines = lines_by_source[key]
        is_within = key in last and abs(line.at_s - last[key].at_s) <= PRINT_S
        if is_within and "cut here" in last[key].text:
            kept_lines.append(line._replace(level=ERROR))
            last[key] = line
        elif line.program == "kernel" and BODY.match(line.text):
            if not (is_within or "cut here" in line.text):
                _keep_head(kept_lines, line)
            last[key] = line
        elif not is_within or line.is_complaint or trouble_of(line) or OF_DATA.match(line.text):
            kept_lines.append(line)
    return [line for kept_lines in lines_by_source.values() for line in kept_lines]


def _keep_head(lines: list[Line], body: Line) -> None:
    """Replace the last `lines`, which lead up to a kernel report's `body`, by one error line."""
    head = [line for line in lines[-LONGEST_HEAD:] if body.at_s - line.at_s <= PRINT_S]
    if head:
        first = next((line for line in head if trouble_of(line) in REPORTED), head[-1])
        lines[head.index(first) - len(head) :] = [first._replace(level=ERROR)]
    else:
        lines.append(body._replace(level=ERROR))
