"""The patch of the fixes. It shows no secret, and its lines of context have no mask."""

import difflib
import re
from collections.abc import Iterator, Sequence
from itertools import takewhile
from pathlib import Path
from typing import NamedTuple

from quorate.saved_text import split_lines
from quorate.site.fixes.copy import Copy
from quorate.site.fixes.copy_files import edited_text, inner
from quorate.site.fixes.masking import Masker
from quorate.site.secrets import MASK, SUSPECT, Secrets

CONTEXT_LINES = 3
PLAIN_COMMENT = re.compile(r"#(?:[ \t#.,;:()=/-]|[A-Z]?[a-z]++\b|[A-Z]++\b|\d{1,5}m?s?\b)*+\s*")
"""Words and small numbers. On a changed line, such a comment stays, so that the patch applies."""
BY_HAND = (
    f"# A line with {MASK} has a secret, so `patch` rejects its hunk. Make that one by hand.\n"
)


class Line(NamedTuple):
    """A line of a file, and what may be shown of it."""

    text: str
    masked: str

    @property
    def is_public(self) -> bool:
        """Whether the line has nothing that must be masked."""
        return self.text == self.masked


class Hunk(NamedTuple):
    """Changed lines, and the few equal ones between them."""

    old: range
    new: range


def diff(copy: Copy, root: Path, secrets: Secrets) -> str:
    """Return the patch that makes the edits of `copy` in the folder `root`."""
    masker = Masker(copy.site)
    patches, has_masks = [], False
    for name in sorted(name for name, text in copy.changed.items() if text is not None):
        original, edited = copy.original(name), edited_text(copy, name)
        old = _lines(original, masker.mask(name, original), secrets)
        new = _lines(edited, masker.mask(name, edited), secrets if original else None)
        if not (lines := [*_hunk_lines(old, new)]):
            continue
        path = inner(name, root)
        path += "\t" if " " in path else ""  # or `patch` would end the name at the space
        patches += [f"--- a/{path}\n" if original else "--- /dev/null\n", f"+++ b/{path}\n"]
        patches += (_with_end(line.masked) for line in lines)
        has_masks |= not all(line.is_public for line in lines)
    return "".join([BY_HAND, *patches] if has_masks else patches)


def _lines(text: str, masked_text: str, secrets: Secrets | None) -> list[Line]:
    """Return each line of `text` paired with its form in `masked_text`, also without `secrets`."""
    if secrets:
        masked_text = secrets.hide_known(masked_text)
    lines, masked_lines = split_lines(text), split_lines(masked_text)
    if len(lines) != len(masked_lines):  # a damaged quote has made one secret of several lines
        known = {*masked_lines}
        masked_lines = [line if line in known else f"{MASK}\n" for line in lines]
    pairs = zip(lines, masked_lines, strict=True)
    return [_with_plain_comment(Line(*pair), secrets) for pair in pairs]


def _with_plain_comment(line: Line, secrets: Secrets | None) -> Line:
    """Return a `line` of code unmasked, if its only mask stands for a comment of plain words."""
    code, mark, rest = line.masked.partition(f"# {MASK}")
    if not (mark and code.strip() and not rest.strip() and line.text.startswith(code)):
        return line
    comment = line.text.removeprefix(code)
    is_plain = PLAIN_COMMENT.fullmatch(comment) and not SUSPECT.search(comment.lower())
    if is_plain and secrets and secrets.hide_known(comment) == comment:
        return Line(line.text, line.text)
    return line


def _hunk_lines(old: Sequence[Line], new: Sequence[Line]) -> Iterator[Line]:
    """Yield the lines of all hunks, each with its sign."""
    for hunk in _hunks(old, new):
        context = _context_lines(old, hunk.old)
        before = min(context, hunk.old.start)
        after = min(context, len(old) - hunk.old.stop)
        shown_old = range(hunk.old.start - before, hunk.old.stop + after)
        shown_new = range(hunk.new.start - before, hunk.new.stop + after)
        header = f"@@ -{_format_range(shown_old)} +{_format_range(shown_new)} @@\n"
        yield Line(header, header)
        yield from _signed(" ", old[shown_old.start : hunk.old.start])
        removed, added = old[hunk.old.start : hunk.old.stop], new[hunk.new.start : hunk.new.stop]
        for is_equal, part in _compare(removed, added):
            yield from _signed(" " if is_equal else "-", removed[part.old.start : part.old.stop])
            if not is_equal:
                yield from _signed("+", added[part.new.start : part.new.stop])
        yield from _signed(" ", old[hunk.old.stop : shown_old.stop])


def _compare(old: Sequence[Line], new: Sequence[Line]) -> Iterator[tuple[bool, Hunk]]:
    """Yield each stretch of lines of `old` and `new` as a pair: whether it is equal, its ranges."""
    old_texts, new_texts = [line.text for line in old], [line.text for line in new]
    for kind, *bounds in difflib.SequenceMatcher(None, old_texts, new_texts).get_opcodes():
        yield kind == "equal", Hunk(range(*bounds[:2]), range(*bounds[2:]))


def _hunks(old: Sequence[Line], new: Sequence[Line]) -> list[Hunk]:
    """Return the changes. Those with only a few public lines between them are joined."""
    hunks: list[Hunk] = []
    for is_equal, change in _compare(old, new):
        if is_equal:
            continue
        between = old[hunks[-1].old.stop : change.old.start] if hunks else []
        if hunks and len(between) <= 2 * CONTEXT_LINES and all(line.is_public for line in between):
            last = hunks.pop()
            old_range = range(last.old.start, change.old.stop)
            hunks.append(Hunk(old_range, range(last.new.start, change.new.stop)))
        else:
            hunks.append(change)
    return hunks


def _context_lines(lines: Sequence[Line], changed: range) -> int:
    """Return how many lines on each side of `changed` can be shown. `patch` wants equal sides."""
    above = lines[max(changed.start - CONTEXT_LINES, 0) : changed.start][::-1]
    below = lines[changed.stop : changed.stop + CONTEXT_LINES]
    context = CONTEXT_LINES
    for side in (above, below):
        public = [*takewhile(lambda line: line.is_public, side)]
        if len(public) < len(side):
            context = min(context, len(public))
    return context


def _signed(sign: str, lines: Sequence[Line]) -> Iterator[Line]:
    """Yield `lines` with the diff's `sign` before each."""
    return (Line(sign + line.text, sign + line.masked) for line in lines)


def _format_range(lines: range) -> str:
    """Return `FIRST,COUNT`. For no lines, the format names the line before them."""
    first = lines.start + 1 if lines else lines.start
    return f"{first},{len(lines)}"


def _with_end(line: str) -> str:
    """Return `line`, with a diff's "No newline at end of file" if it lacks its line feed."""
    return line if line.endswith("\n") else f"{line}\n\\ No newline at end of file\n"
