"""Runs ShellCheck on each shell script of the checkout that unchecked-scripts.txt does not list."""

import re
import subprocess
import sys
from pathlib import Path

from quorate.paths import CHECKOUT

FOLDERS = (".ci", ".github", "docs", "examples", "fixtures", "harness", "light", "suites")
UNCHECKED = Path(__file__).with_name("unchecked-scripts.txt")
SHEBANG = re.compile(rb"#!.*\b(ba|da)?sh\b")
NO_SCRIPTS = (".j2", ".txt")
"""Templates, and captured text."""


def is_script(file: Path) -> bool:
    """Return whether its name or its first line makes a file a shell script."""
    if file.is_symlink() or not file.is_file() or file.suffix in NO_SCRIPTS:
        return False
    with file.open("rb") as opened:
        return file.suffix == ".sh" or bool(SHEBANG.match(opened.readline(100)))


def scripts(root: Path) -> set[str]:
    """Return the paths of all scripts. This needs no git, and so no history."""
    files = [*root.iterdir(), *(file for name in FOLDERS for file in (root / name).rglob("*"))]
    return {str(file.relative_to(root)) for file in files if is_script(file)}


def unchecked() -> set[str]:
    """Return the paths that are left out."""
    return {line for line in UNCHECKED.read_text("utf-8").splitlines() if not line.startswith("#")}


def check(root: Path) -> int:
    """Print what ShellCheck finds, and return its exit status."""
    command = ["shellcheck", "--norc", *sorted(scripts(root) - unchecked())]
    return subprocess.run(command, cwd=root, check=False).returncode


if __name__ == "__main__":
    sys.exit(check(CHECKOUT))
