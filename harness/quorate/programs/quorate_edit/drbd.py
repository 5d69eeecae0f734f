"""DRBD on this node: its files, its version, and whether the kernel runs with those files."""

from __future__ import annotations

import glob
import re
import subprocess
from collections.abc import Iterator, Sequence
from itertools import combinations
from pathlib import Path
from tempfile import NamedTemporaryFile

from . import braces, texts
from .edit import Edit, Stop
from .machine import local_path, output_of, read_text, run

MAIN_FILE = "/etc/drbd.conf"
READ_FROM_FILES = ("handlers", "startup")
"""The kernel has no option of these sections: drbdadm looks them up each time."""


def is_for_kernel(edit: Edit) -> bool:
    """Return whether `edit` takes effect only with `drbdadm adjust`."""
    return edit.kind == "drbd" and edit.owner not in READ_FROM_FILES


def release_in(table: str) -> str:
    """Return the release that `table`, the text of /proc/drbd, names; "" if it names none.

    DRBD 9 as it is built for Linux itself says `version: 8.4.11`, and names its release as `core:`.
    """
    versions = re.findall(r"\b(?:version|core): (\d\S*)", table.partition("\n")[0])
    return str(versions[-1]) if versions else ""


def major_version() -> int:
    """Return the major version of the module that is loaded, or else of the installed one."""
    release = release_in(read_text(local_path("/proc/drbd")))
    if not release:
        description = output_of("modinfo", "--field", "description", "drbd")
        release = description.rpartition(" v")[2]
    major = release.partition(".")[0]
    if not major.isdecimal():
        raise Stop("DRBD's version is not known; type `modprobe drbd`, and paste this block again")
    return int(major)


def read_files() -> texts.Texts:
    """Return drbd.conf, and all files that it includes."""
    files: texts.Texts = {}
    waiting = [str(local_path(MAIN_FILE))]
    for name in waiting:
        if name not in files and Path(name).exists():
            files[name] = read_text(Path(name))
            for include in braces.parse(name, files[name], braces.DRBD).options("include"):
                waiting += _files_named_by(include)
    return files


def test_files(files: texts.Texts) -> None:
    """Raise `Stop` unless drbdadm accepts `files`. Its own words may quote a secret."""
    if not _drbdadm_with(files, "dump", "all").returncode:
        return
    if run("drbdadm", "dump", "all").returncode:
        raise Stop("drbdadm refuses the present files; `drbdadm dump all` says why")
    raise Stop("this drbdadm would refuse the edited files, so they stay; make this fix by hand")


def resources_to_adjust(edits: Sequence[Edit], *, every: bool = False) -> list[str]:
    """Return the running resources that `edits` concern, if `adjust` would load nothing else.

    With `every`, these are all running resources.
    `drbdadm adjust all` would also bring up a replica that Pacemaker has stopped.

    Raises:
        Stop: the files of one differ from the kernel in more than `edits`.
    """
    if not local_path("/proc/drbd").exists():  # drbdsetup would load the module
        return []
    files = read_files()
    resources = []
    for resource in output_of("drbdadm", "sh-resources").split():
        its_edits = [edit for edit in edits if not edit.resources or resource in edit.resources]
        if not (its_edits or every) or not output_of("drbdsetup", "show", resource).strip():
            continue
        if not any(_is_loaded(variant, resource) for variant in _variants(files, its_edits)):
            raise Stop(
                f"DRBD runs {resource} otherwise than its files say, and this step would load that "
                f"too; `drbdadm -d adjust {resource}` shows it. Settle that first"
            )
        resources.append(resource)
    return resources


def _variants(files: texts.Texts, edits: Sequence[Edit]) -> Iterator[texts.Texts]:
    """Yield `files` with each mixture of the old and the new values of `edits`.

    The kernel has a mixture after half of a step, and when a peer has handed it a new protocol.
    """
    reversals = []
    for edit in edits:
        values = texts.values(files, edit)
        if values <= {edit.old, edit.new}:
            reversals.append(edit.undo if values == {edit.new} else edit)
    likely_first = dict.fromkeys([0, len(reversals), *range(1, len(reversals))])
    for count in likely_first:
        for chosen in combinations(reversals, count):
            variant = dict(files)
            for edit in chosen:
                variant.update(texts.written(variant, edit))
            yield variant


def _is_loaded(files: texts.Texts, resource: str) -> bool:
    """Return whether the kernel runs `resource` as `files` say, so `adjust` would do nothing."""
    dry_run = _drbdadm_with(files, "--dry-run", "adjust", resource)
    return dry_run.returncode == 0 and not dry_run.stdout.strip()


def _drbdadm_with(files: texts.Texts, *words: str) -> subprocess.CompletedProcess[str]:
    """Run drbdadm on `files` instead of the installed ones."""
    if not files:
        raise Stop(f"there is no {MAIN_FILE}")
    with NamedTemporaryFile(prefix="quorate-drbd-", suffix=".conf") as draft:
        text = _with_includes(files, str(local_path(MAIN_FILE)), set())
        draft.write(text.encode(errors="surrogateescape"))
        draft.flush()
        return run("drbdadm", "-c", draft.name, *words)


def _with_includes(files: texts.Texts, name: str, seen: set[str]) -> str:
    """Return the file `name` as a text that drbdadm can read in any folder."""
    if name in seen or name not in files:
        return ""
    seen.add(name)
    top = braces.parse(name, files[name], braces.DRBD)
    changes = []
    for include in top.options("include"):
        included = [_with_includes(files, other, seen) for other in _files_named_by(include)]
        changes.append(braces.replaced(include, "\n".join([*included, ""])))
    for template in top.options("template-file"):
        path = Path(name).parent / template.value
        changes.append(braces.replaced(template, f'template-file "{path}";'))
    return braces.changed(files, changes).get(name, files[name])


def _files_named_by(include: braces.Entry) -> list[str]:
    """Return the files that match the pattern of DRBD's `include` statement, sorted."""
    if include.value.startswith("/"):
        pattern = local_path(include.value)
    else:
        pattern = Path(include.file).parent / include.value
    return sorted(glob.glob(str(pattern)))  # noqa: PTH207
