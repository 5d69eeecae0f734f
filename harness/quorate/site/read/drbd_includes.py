"""Which of DRBD's files drbdadm reads: drbd.conf, and what its `include` lines match."""

from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import PurePosixPath
from typing import NamedTuple

from quorate.site.read.sections import Directive


class NotIncluded(NamedTuple):
    """A file beside a drbd.conf that no `include` matches."""

    file: Directive
    main: Directive
    """The drbd.conf."""
    patterns: list[str]
    resources: list[str]
    """Those that no included file defines. A backup has none."""
    has_only_common: bool
    """Whether it has the only `common` section."""


def not_included(files: Sequence[Directive]) -> Iterator[NotIncluded]:
    """Yield each of `files` that lies with a drbd.conf, and that no `include` there matches."""
    for main in files:
        if _path(main).name != "drbd.conf":
            continue
        candidates = [file for file in files if file is not main and _lies_with(file, main)]
        included, missed, patterns = _follow_includes(main, candidates)
        defined = {section.value for file in included for section in file.all("resource")}
        has_common = any(file.all("common") for file in included)
        for file in missed:
            names = [section.value for section in file.all("resource")]
            only_here = [name for name in names if name not in defined]
            has_only_common = bool(file["common"]) and not has_common
            yield NotIncluded(file, main, patterns, only_here, has_only_common)


def _follow_includes(
    main: Directive, candidates: list[Directive]
) -> tuple[list[Directive], list[Directive], list[str]]:
    """Return the files that drbdadm reads from `main` on, the other `candidates`, and the globs."""
    included, missed, patterns = [main], candidates, []
    for file in included:  # it grows
        for _, entry in file.walk():
            if entry.name == "include":
                patterns.append(entry.value)
                included += [other for other in missed if _matches_include(other, entry.value)]
                missed = [other for other in missed if not _matches_include(other, entry.value)]
    return included, missed, patterns


def without_unread(files: Sequence[Directive], unread: Sequence[NotIncluded]) -> list[Directive]:
    """Return `files` without the `unread` ones, but for those with the only copy of a resource."""
    dropped = {missed.file.place.file for missed in unread if not missed.resources}
    return [file for file in files if file.place.file not in dropped]


def _path(file: Directive) -> PurePosixPath:
    """Return the path of the parsed `file`."""
    return PurePosixPath(file.place.file)


def _lies_with(file: Directive, main: Directive) -> bool:
    """Return whether `file` is beside the drbd.conf `main`, or below its drbd.d.

    People copy the files into one folder, and rename them to send them.
    """
    path, folder = _path(file), _path(main).parent
    is_beside = path.parent == folder and path.suffix in (".res", ".conf") and main["include"]
    return bool(is_beside) or path.is_relative_to(folder / "drbd.d")


def _matches_include(file: Directive, pattern: str) -> bool:
    """Return whether an `include` with `pattern` would read `file` on its node."""
    path, wanted = _path(file), PurePosixPath(pattern)
    is_installed = "drbd.d" in path.parts and wanted.parent.name
    in_folder = not is_installed or fnmatchcase(path.parent.name, wanted.parent.name)
    return in_folder and fnmatchcase(path.name, wanted.name)
