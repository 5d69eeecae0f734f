"""An installed Quorate in the tree: a copy of its package, with the libraries of its lock file.

The machine's own libraries are of no use there, because they were built for another system.
"""

import shutil
import subprocess
from pathlib import Path

from . import door
from .commands import install
from .common import FOLDER, HERE, MARK, PYTHON, VENV, TreeError, alone, inside, say

PACKAGE, PROJECT = HERE.parents[1], HERE / "project"
LISTS = (HERE.parent / "packages.txt", HERE.parent / "check-packages.txt")
PIP = ("-m", "pip", "install", "-qq", "--disable-pip-version-check", "--no-cache-dir", "--no-deps")


def command_in(labs: Path) -> Path:
    """Return the path of `quorate` in the tree below `labs`, after installing or updating it.

    Raises:
        TreeError: that failed.
    """
    tree, venv = labs / FOLDER, labs / VENV
    mine = f"{PACKAGE} {(PACKAGE / '__init__.py').stat().st_ctime_ns}"
    if not inside(tree, MARK).exists() or _text_or_empty(venv / ".installed") != mine:
        with alone(tree):
            install(tree, LISTS)
            _install_libraries(tree, venv)
            if (
                _text_or_empty(venv / ".installed") != mine
            ):  # another process may have done it meanwhile
                _install_package(venv)
                (venv / ".installed").write_text(mine)
    if door.tree_of(venv) != tree:  # the folder was moved, and the commands name their Python
        shutil.rmtree(venv)
        return command_in(labs)
    return venv / "bin/quorate"


def _install_libraries(tree: Path, venv: Path) -> None:
    """Install the locked libraries into `venv`, unless it has exactly these."""
    lock = PROJECT / "requirements.lock"
    if _text_or_empty(venv / ".locked") != (wanted := f"{PYTHON}\n{lock.read_text()}"):
        say(f"installing the Python tools into {venv} (about a minute)")
        door.make(tree, venv)
        _pip(venv, "--no-compile", "--require-hashes", "--requirement", str(lock))
        (venv / ".locked").write_text(wanted)
    door.connect(tree, venv)


def _install_package(venv: Path) -> None:
    """Install this copy of Quorate into `venv`."""
    source = venv / "source"
    shutil.rmtree(source, ignore_errors=True)
    shutil.copytree(PACKAGE, source / "harness/quorate", ignore=shutil.ignore_patterns("*.pyc"))
    shutil.copy(PROJECT / "project.toml", source / "pyproject.toml")
    (source / "README.md").touch()
    _pip(venv, "--no-compile", "--no-build-isolation", "--force-reinstall", str(source))
    shutil.rmtree(source)


def _pip(venv: Path, *words: str) -> None:
    """Run pip in `venv` with the arguments `words`. Raises TreeError if it fails."""
    command = [str(venv / "bin/python3"), *PIP, *words]
    if subprocess.run(command, stdin=subprocess.DEVNULL, stdout=2, check=False).returncode:
        raise TreeError("pip failed in the Debian tree; check https_proxy and PIP_INDEX_URL")


def _text_or_empty(file: Path) -> str:
    """Return the text of `file`, or "" if there is none."""
    return file.read_text() if file.is_file() else ""
