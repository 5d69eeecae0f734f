"""The edited copy on disk: the files that `check` reads, with masks for their secrets."""

import difflib
import json
import os
import shutil
import stat
from collections.abc import Iterator, Sequence
from itertools import accumulate
from pathlib import Path

from quorate.risks.file import NAME as RISKS
from quorate.saved_text import common_length, split_lines, with_line_ends_of
from quorate.site.fixes.copy import Copy
from quorate.site.fixes.masking import Masker
from quorate.site.read.reports import LEFT_OUT
from quorate.site.read.source import decode
from quorate.site.read.walk import ARCHIVE, PACKED, FoundFile, Walk


def root_of(paths: Sequence[Path]) -> Path:
    """Return the deepest folder or archive that holds all `paths`. The copy mirrors it."""
    folders = (
        path if path.is_dir() or ARCHIVE.search(path.name) else path.parent for path in paths
    )
    return Path(os.path.commonpath([*map(os.path.abspath, folders)]))


def inner(name: str, root: Path) -> str:
    """Return the path of the file `name` relative to `root`, without any `..`.

    So no name from an archive leads out of the copy.
    """
    return "/".join(part for part in Path(os.path.relpath(name, root)).parts if part != "..")


def edited_text(copy: Copy, name: str) -> str:
    """Return the changed file `name`, with the line ends that it had. A script needs its own."""
    text = copy.changed[name] or ""
    return text if text.startswith("#!") else with_line_ends_of(copy.original(name), text)


def write_copy(copy: Copy, paths: Sequence[Path], folder: Path) -> None:
    """Write the files that `check` has read in `paths` to `folder`, edited and masked.

    The other files may be disk images or keys. Only their names are noted, in `LEFT_OUT`.
    """
    root, files, masker = root_of(paths), copy.site.files, Masker(copy.site)
    originals, modes = _read_originals(copy, paths)
    edited = {name: edited_text(copy, name) for name in copy.changed}
    for name, text in (originals | edited).items():
        if name in copy.changed and copy.changed[name] is None:
            continue
        usual_mode = 0o755 if text.startswith("#!") else 0o644
        _write(folder / inner(name, root), masker.mask(name, text), modes.get(name, usual_mode))
    for path in paths:
        if (path / RISKS).is_file():
            shutil.copyfile(path / RISKS, _with_folder(folder / inner(str(path / RISKS), root)))
    skipped = (name for names in files.skipped.values() for name in names)
    left_out = {
        inner(name, root): name in files.digests
        for name in skipped
        if name not in originals and name not in edited
    }
    _with_folder(folder / LEFT_OUT).write_text(json.dumps(left_out, indent=1) + "\n")


def _read_originals(copy: Copy, paths: Sequence[Path]) -> tuple[dict[str, str], dict[str, int]]:
    """Return the text of each file that was read, as it was saved, and the modes of those files."""
    sources = (*copy.site.files.sources, *copy.site.files.states)
    posts = {source.name for source in sources if source.is_post}
    texts = {source.name: source.text for source in sources}  # a pipe cannot be read again
    modes: dict[str, int] = {}

    def visit(file: FoundFile) -> None:
        """Store the text and the mode of `file`, if the check has read that file."""
        if file.name not in texts:
            return
        with walk.unpacked(file) as stream:
            content = stream.read()
        # No pattern finds a secret in UTF-16, or across the line breaks of a mail.
        must_decode = b"\0" in content or file.name in posts
        as_saved = content.decode(errors="surrogateescape")
        texts[file.name] = decode(content, file.name) if must_decode else as_saved
        if file.path:
            modes[file.name] = stat.S_IMODE(file.path.stat().st_mode)

    walk = Walk(visit, [])
    for path in paths:
        if path.is_dir() or path.is_file():
            walk.through(path)
    return texts, modes


def _write(file: Path, text: str, mode: int) -> None:
    """Write `text` to `file` with `mode`, compressed if the file's suffix asks for that."""
    open_file = PACKED.get(file.suffix, open)
    with open_file(_with_folder(file), "wb") as stream:
        stream.write(text.encode(errors="surrogateescape"))
    file.chmod(mode)


def _with_folder(file: Path) -> Path:
    """Create the parent folder of `file`, and return `file`."""
    file.parent.mkdir(parents=True, exist_ok=True)
    return file


def replacements(copy: Copy, name: str) -> Iterator[tuple[int, int, str]]:
    """Yield each changed piece of the file `name`: its offset, its length, and the new text."""
    old, new = split_lines(copy.original(name)), split_lines(edited_text(copy, name))
    offsets = [0, *accumulate(map(len, old))]
    changes = difflib.SequenceMatcher(None, old, new).get_opcodes()
    for kind, old_start, old_end, new_start, new_end in changes:
        if kind == "equal":
            continue
        before, after = "".join(old[old_start:old_end]), "".join(new[new_start:new_end])
        head = common_length(before, after)
        tail = common_length(before[head:][::-1], after[head:][::-1])
        yield offsets[old_start] + head, len(before) - head - tail, after[head : len(after) - tail]
