"""The edited copy on disk, and how it differs."""

import difflib
import os
import shutil
from collections.abc import Iterator, Sequence
from itertools import accumulate, takewhile
from pathlib import Path

from quorate.site.fixes.copy import Copy
from quorate.site.read.reports import OF_FIXES
from quorate.site.read.walk import ARCHIVE, FoundFile, Walk
from quorate.site.secrets import Secrets, masked


def root_of(paths: Sequence[Path]) -> Path:
    """Return the folder or archive that the copy of `paths` stands for."""
    whole = (p if p.is_dir() or ARCHIVE.search(p.name) else p.parent for p in paths)
    return Path(os.path.commonpath([os.path.abspath(one) for one in whole]))  # noqa: PTH100


def inner(name: str, root: Path) -> str:
    """Return the path of a file in the copy. No name from an archive leads out of that."""
    return "/".join(part for part in Path(os.path.relpath(name, root)).parts if part != "..")


def write_copy(copy: Copy, paths: Sequence[Path], folder: Path) -> None:
    """Write all files of `paths`, with the edits. Of an archive, only those that `check` reads."""
    root, files = root_of(paths), copy.site.files
    known = {one.name for one in (*files.sources, *files.states)}

    def place(name: str) -> Path:
        (file := folder / inner(name, root)).parent.mkdir(parents=True, exist_ok=True)
        return file

    def visit(file: FoundFile) -> None:
        if file.path and not file.is_special and not OF_FIXES.search(file.inner):
            shutil.copy(file.path, place(file.name))
        elif not file.path and file.name in known:
            with file.open() as stream:
                place(file.name).write_bytes(stream.read())

    for path in (path for path in paths if path.is_dir() or path.is_file()):
        Walk(visit, []).through(path)
    for source in (one for one in files.sources if not place(one.name).exists()):  # from a pipe
        place(source.name).write_text(source.text, "utf-8")
    for name, text in copy.changed.items():
        file = place(name)
        mode = file.stat().st_mode if file.exists() else None
        file.unlink(missing_ok=True)
        if text is not None:
            file.write_bytes(text.encode(errors="surrogateescape"))
            file.chmod(mode or (0o755 if text.startswith("#!") else 0o644))


def diff(copy: Copy, root: Path, secrets: Secrets) -> Iterator[str]:
    """Yield the patch of each changed file. It has fewer lines of context where one is secret."""
    for name, text in sorted(copy.changed.items()):
        old, new = (one.splitlines(keepends=True) for one in (copy.original(name), text or ""))
        names = (f"{side}/{inner(name, root)}" for side in "ab")
        before, after = (
            n if own else "/dev/null" for n, own in zip(names, (old, new), strict=True)
        )
        for context in (3, 2, 1, 0) if text is not None else ():
            lines = difflib.unified_diff(old, new, before, after, n=context)
            patch = "".join(one if one[-1] == "\n" else f"{one}\n\\ No newline\n" for one in lines)
            if (shown := secrets.hide(masked(patch)) if old else patch) == patch or not context:
                yield shown
                break


def replacements(copy: Copy, name: str) -> Iterator[tuple[int, int, str]]:
    """Yield each changed piece of a file: its offset, its length, and the new text."""
    old, new = (
        one.splitlines(keepends=True) for one in (copy.original(name), copy.changed[name] or "")
    )
    offsets = [0, *accumulate(map(len, old))]
    for what, first, end, new_first, new_end in difflib.SequenceMatcher(
        None, old, new
    ).get_opcodes():
        if what != "equal":
            before, after = "".join(old[first:end]), "".join(new[new_first:new_end])
            head = _common(before, after)
            tail = _common(before[head:][::-1], after[head:][::-1])
            yield offsets[first] + head, len(before) - head - tail, after[head : len(after) - tail]


def _common(one: str, other: str) -> int:
    """Return how many characters two texts have in common at their beginning."""
    return sum(1 for _ in takewhile(bool, map(str.__eq__, one, other, strict=False)))
