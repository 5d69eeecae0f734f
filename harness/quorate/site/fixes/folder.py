"""The folder of `quorate check --fixes`: the fixes as data, and what their steps need."""

import hashlib
import json
import os
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NamedTuple

from quorate import programs
from quorate.errors import InputError, LabError
from quorate.outputs import files_below, first_foreign_file, list_contents
from quorate.site.edits.fix import Edit, Fix
from quorate.site.fixes.steps import Step, source_of
from quorate.site.read.reports import FIXES, WRITTEN_BY_FIXES

PAGE, DATA, DIFF = "steps.md", "steps.json", "changes.diff"
CONTENTS = "quorate-contents.json"
"""Has the checksum of each file as it was written."""
WRITING_S = 0.5
"""Release 0.9.0 wrote the page within this time after the diff, and all other files before."""


class Written(NamedTuple):
    """The fixes of a folder."""

    fixes: list[Fix]
    """Those that its copy has, and its steps make."""
    left: list[Fix]
    """Those that were not chosen, or need a person."""
    digest: str = ""
    """Of the copy as it was written."""


def read(folder: Path) -> Written | None:
    """Return the fixes of a folder that `--fixes` has written; None for any other path.

    Raises:
        InputError: their file is damaged.
    """
    if not (file := folder / FIXES / DATA).is_file():
        return None
    try:
        data = json.loads(file.read_bytes())
        return Written([*map(_fix, data["fixes"])], [*map(_fix, data["left"])], data["digest"])
    except OSError, ValueError, KeyError, TypeError:
        raise InputError(f"{file}: is damaged; type `quorate check --fixes` again") from None


def _fix(data: dict[str, Any]) -> Fix:
    """Return the `Fix` that the JSON `data` describes."""
    edits = []
    for stored in data["edits"]:
        tuples = {key: tuple(stored[key]) for key in ("nodes", "resources")}
        edits.append(Edit(**stored | tuples))
    follows = tuple(data["follows"])
    return Fix(data["rule"], data["title"], tuple(edits), data["price"], data["by_hand"], follows)


def plain(fix: Fix) -> dict[str, Any]:
    """Return the JSON form of `fix`."""
    return {"class": fix.kind} | asdict(fix)


def digest_of(folder: Path) -> str:
    """Return a digest of the copy in `folder`, without the files of its fixes."""
    digest = hashlib.sha256()
    for file in sorted(folder.rglob("*")):
        name = str(file.relative_to(folder))
        if file.is_file() and not WRITTEN_BY_FIXES.search(name):
            digest.update(os.fsencode(name) + b"\0")
            with file.open("rb") as stream:
                hashlib.file_digest(stream, lambda: digest)
    return digest.hexdigest()


@contextmanager
def renewed(new: Path, paths: Sequence[Path]) -> Iterator[Path]:
    """Yield an empty temporary folder, which replaces the folder `new` after the block.

    If it gets no files, `new` is only removed.

    Raises:
        InputError: `new` has something that `--fixes` has not written, or overlaps with `paths`.
    """
    real = new.resolve()
    for path in paths:
        if real.is_relative_to(path.resolve()) or path.resolve().is_relative_to(real):
            raise InputError(f"--fixes {new}: it overlaps with {path}; name a folder beside that")
    _check_replaceable(new)
    try:
        real.parent.mkdir(parents=True, exist_ok=True)
        with TemporaryDirectory(prefix=".quorate-", dir=real.parent) as beside:
            (folder := Path(beside, "new")).mkdir(0o700)  # it describes the whole cluster
            yield folder
            if any(folder.iterdir()):
                (folder / FIXES / CONTENTS).write_text(list_contents(folder))
            _check_replaceable(new)  # a person may have used the time
            if real.exists():
                real.rename(Path(beside, "old"))
            if any(folder.iterdir()):
                folder.rename(real)
    except OSError as error:
        raise LabError(f"{new}: cannot be written ({error.strerror})") from None


def _check_replaceable(new: Path) -> None:
    """Raise InputError if the folder `new` has a file that `--fixes` did not write as it is."""
    if not new.exists() or (new.is_dir() and not any(new.iterdir())):
        return
    contents = new / FIXES / CONTENTS
    foreign = first_foreign_file(new, contents) if contents.is_file() else new
    if foreign == new and _is_unedited_without_contents(new):
        return
    if foreign:
        example = "" if foreign == new else f", such as {foreign}"
        way_out = "remove it, or name another folder"
        raise InputError(f"--fixes {new}: it has files or edits of yours{example}; {way_out}")


def _is_unedited_without_contents(new: Path) -> bool:
    """Return whether `new` is as release 0.9.0 wrote it. Its digest leaves out the fixes."""
    written, page, diff = read(new), new / FIXES / PAGE, new / FIXES / DIFF
    if not (written and page.is_file() and diff.is_file()):
        return False
    written_s = min(page.stat().st_mtime, diff.stat().st_mtime) + WRITING_S
    for _, file in files_below(new / FIXES):
        if file.lstat().st_mtime > written_s and not file.match("__pycache__/*.pyc"):
            return False
    has_links = any(file.is_symlink() for _, file in files_below(new))
    return not has_links and written.digest == digest_of(new)


def write_steps(written: Written, steps: Sequence[Step], folder: Path) -> None:
    """Write `steps` and their fixes as JSON into `folder`, with the programs that they need."""
    data = {
        "digest": written.digest,
        "fixes": [*map(plain, written.fixes)],
        "left": [*map(plain, written.left)],
        "steps": [*map(_plain_step, steps)],
    }
    package = folder / "quorate_edit"
    package.mkdir(parents=True)
    for module in (programs.FOLDER / package.name).glob("*.py"):
        (package / module.name).write_bytes(module.read_bytes())
    (folder / DATA).write_text(json.dumps(data, indent=1) + "\n")
    _write_program(folder / "quorate-edit", (programs.FOLDER / "quorate-edit").read_bytes())
    if any("./quorate-safe" in block.script for step in steps for block in step.run):
        _write_program(folder / "quorate-safe", programs.quorate_safe())
    for fix in written.fixes:
        for edit in fix.edits:
            if edit.kind == "file":
                (folder / source_of(edit)).write_text(edit.new, "utf-8")


def _plain_step(step: Step) -> dict[str, Any]:
    """Return the JSON form of `step`."""
    return {
        "title": step.title,
        "rules": step.rules,
        "run": [block._asdict() for block in step.run],
        "undo": [block._asdict() for block in step.undo],
    }


def _write_program(file: Path, content: bytes) -> None:
    """Write `content` to `file`, and make the file executable."""
    file.write_bytes(content)
    file.chmod(0o755)
