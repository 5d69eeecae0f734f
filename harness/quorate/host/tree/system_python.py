"""A Python in /usr or /usr/local, where the tree has folders of its own: the tree gets a copy.

The copy has the same paths, so all that this Python knows of its files stays true. Its shared
libraries get a folder of their own, in which no other program of the tree looks.
"""

import os
import re
import shutil
import subprocess
import sys
import sysconfig
from collections.abc import Iterator
from importlib.util import find_spec
from pathlib import Path

from .common import OWN_PYTHON, PYTHON, TreeError, inside, replace, say

LIBRARIES = Path("/usr/lib/quorate-python")
LOADER = "ld-linux-x86-64.so.2"
LIBRARIES_OF_TREE = Path("/usr/lib/x86_64-linux-gnu")
GLIBC_OF_TREE = (2, 41)
PARTS_OF_GLIBC = ("libdl.so.2", "libpthread.so.0", "libresolv.so.2", "librt.so.1", "libutil.so.1")
"""Libraries such as libvirt load them later. They work only with the libc.so.6 of their release."""
LAUNCHER = """#!/bin/sh
exec {loader} --library-path {libraries} --argv0 "$0" {libraries}/python "$@"
"""
"""Unlike LD_LIBRARY_PATH, this path does not reach the programs that Python starts."""
LEFT_OUT = shutil.ignore_patterns("site-packages", "dist-packages", "test", "*.a")


def is_in_use() -> bool:
    """Return whether this Python lies in folders that the tree hides."""
    return sys.base_prefix in ("/usr", "/usr/local")


def require_whole() -> None:
    """Raise TreeError unless this Python has pip and the headers that libvirt's binding needs."""
    has_headers = Path(_base_path("include"), "Python.h").exists()
    if not (has_headers and find_spec("ensurepip")):
        packages = f"{PYTHON.name}-venv and {PYTHON.name}-dev"
        why = f"the Debian tree needs the pip and the headers of {PYTHON}"
        raise TreeError(f"{why}; install {packages}, or {OWN_PYTHON}")


def is_copied(tree: Path) -> bool:
    """Return whether `tree` has a copy of this Python as it is now."""
    stamp = inside(tree, LIBRARIES / "copied")
    return stamp.exists() and stamp.read_bytes() == _identity()


def copy_into(tree: Path) -> None:
    """Copy this Python into `tree`, in the place of an earlier copy."""
    say(f"copying {PYTHON} into the Debian tree")
    libraries = inside(tree, LIBRARIES)
    shutil.rmtree(libraries, ignore_errors=True)
    libraries.mkdir()
    for folder in _folders():
        shutil.rmtree(inside(tree, folder), ignore_errors=True)
        shutil.copytree(folder, inside(tree, folder), ignore=_left_out)
    for library in _needed_libraries(tree):
        shutil.copy(library, libraries)
    shutil.copy(PYTHON, libraries / "python")
    of_loader = LIBRARIES if (libraries / LOADER).exists() else LIBRARIES_OF_TREE
    launcher = LAUNCHER.format(loader=of_loader / LOADER, libraries=LIBRARIES)
    replace(inside(tree, PYTHON), launcher.encode(), 0o755)
    replace(libraries / "copied", _identity())


def _identity() -> bytes:
    """Return what changes when this Python is upgraded."""
    return os.fsencode(f"{PYTHON} {PYTHON.stat().st_mtime_ns} {sys.version}")


def _base_path(name: str) -> Path:
    """Return the folder that sysconfig calls `name`, outside of each virtual environment."""
    prefixes = {"base": sys.base_prefix, "platbase": sys.base_exec_prefix}
    return Path(sysconfig.get_path(name, "posix_prefix", prefixes))


def _folders() -> set[Path]:
    """Return the folders with this Python's modules, its headers, and the wheel of its pip."""
    headers = _base_path("include")
    folders = {_base_path("stdlib"), _base_path("platstdlib"), headers}
    if multiarch := sysconfig.get_config_var("MULTIARCH"):  # Debian has pyconfig.h there
        folders.add(headers.parent / multiarch / headers.name)
    if wheels := sysconfig.get_config_var("WHEEL_PKG_DIR"):
        folders.add(Path(wheels))
    return {folder for folder in folders if folder.is_dir()}


def _left_out(folder: str, names: list[str]) -> set[str]:
    """Return those `names` in `folder` that the copy does not need, and links that lead nowhere."""
    dangling = {name for name in names if not Path(folder, name).exists()}
    return LEFT_OUT(folder, names) | dangling


def _needed_libraries(tree: Path) -> list[Path]:
    """Return the shared libraries of this Python that those of `tree` cannot stand for.

    One process loads both this Python and the tree's libvirt, so it needs the newer C library.
    """
    linked = {library.name: library for library in _linked_libraries()}
    if _glibc_version() <= GLIBC_OF_TREE:
        of_tree = inside(tree, LIBRARIES_OF_TREE)
        return [
            library
            for name, library in linked.items()
            if library.is_relative_to("/usr/local") or not (of_tree / name).exists()
        ]
    parts = (linked["libc.so.6"].with_name(name) for name in PARTS_OF_GLIBC)
    return [*linked.values(), *filter(Path.exists, parts)]


def _linked_libraries() -> Iterator[Path]:
    """Yield each shared library that this Python or one of its own modules loads."""
    modules = _base_path("platstdlib").glob("lib-dynload/*.so")
    listed = subprocess.run(["ldd", PYTHON, *modules], capture_output=True, text=True, check=False)
    return map(Path, re.findall(r"(?m)^\t(?:\S+ => )?(/\S+) \(0x", listed.stdout))


def _glibc_version() -> tuple[int, ...]:
    """Return the release of this machine's C library, such as (2, 43)."""
    numbers = re.findall(r"\d+", os.confstr("CS_GNU_LIBC_VERSION") or "")
    return tuple(map(int, numbers[:2]))
