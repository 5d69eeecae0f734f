"""Reads the copy of `--fixes` with the secrets of the files that it was made from.

Otherwise a comparison with those files would take each mask, and each file that was not copied,
for a change.
"""

import difflib
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from quorate.programs.quorate_edit.edit import Stop
from quorate.saved_text import split_lines, with_line_feeds
from quorate.site.fixes import folder
from quorate.site.fixes.copy import Copy
from quorate.site.fixes.copy_files import inner, root_of
from quorate.site.fixes.masking import Masker
from quorate.site.read.files import NOT_COPIED, Files
from quorate.site.read.source import decode
from quorate.site.read.walk import PACKED
from quorate.site.secrets import MASK
from quorate.site.site import Site


def unmasked(new: Files, old: Files, old_paths: Sequence[Path]) -> Files:
    """Return `new` with its masked secrets restored from `old`, if `--fixes` has written `new`."""
    written = folder.read(Path(new.name))
    if not written:
        return new
    root = root_of(old_paths)
    old_names = (*(source.name for source in (*old.sources, *old.states)), *old.digests)
    old_name_of = {str(Path(new.name, inner(name, root))): name for name in old_names}
    new = _with_old_digests(new, old, old_name_of)
    masked_names = sorted(_with_new_masks(new, old) & old_name_of.keys())
    masked_names = [name for name in masked_names if Path(name).suffix not in PACKED]
    if not masked_names:
        return new
    fixed, restored = Copy(Site(old)), Copy(Site(new))
    with suppress(Stop):  # a gate says that the fixes do not fit
        for edit in dict.fromkeys(edit for fix in written.fixes for edit in fix.edits):
            fixed.apply(edit)
    masker = Masker(fixed.site)
    for name in masked_names:
        old_name = old_name_of[name]
        plain = _readable(fixed.changed.get(old_name) or fixed.original(old_name), fixed, old_name)
        stored = _readable(restored.original(name), restored, name)
        restored.changed[name] = _restore_lines(stored, masker.mask(old_name, plain), plain)
    return restored.files()


def _with_old_digests(new: Files, old: Files, old_name_of: dict[str, str]) -> Files:
    """Return `new` with the digests from `old` of the files that `--fixes` did not copy."""
    digests = dict(new.digests)
    for name in new.skipped.get(NOT_COPIED, ()):
        if digest := old.digests.get(old_name_of.get(name, "")):
            digests[name] = digest
    return replace(new, digests=digests)


def _with_new_masks(new: Files, old: Files) -> set[str]:
    """Return the files of `new` that have a line with a mask which no file of `old` has."""
    old_lines = {line for source in (*old.sources, *old.states) for line in source.text.split("\n")}
    return {
        source.name
        for source in (*new.sources, *new.states)
        if any(MASK in line and line not in old_lines for line in source.text.split("\n"))
    }


def _readable(text: str, copy: Copy, name: str) -> str:
    """Return the `text` of the file `name` in the form in which `write_copy` masks it."""
    sources = [source for source in copy.site.files.sources if source.name == name]
    if "\0" in text or any(source.is_post for source in sources):
        return decode(text.encode(errors="surrogateescape"), name)
    return text


def _restore_lines(stored: str, masked: str, plain: str) -> str:
    """Return `stored` with each line that is still as in `masked` unmasked from `plain`."""
    lines, plain_lines = split_lines(stored), split_lines(plain)
    masked_lines = split_lines(with_line_feeds(masked))
    if len(masked_lines) != len(plain_lines):
        return stored
    matcher = difflib.SequenceMatcher(None, masked_lines, [*map(with_line_feeds, lines)])
    for plain_start, start, count in matcher.get_matching_blocks():
        lines[start : start + count] = plain_lines[plain_start : plain_start + count]
    return "".join(lines)
