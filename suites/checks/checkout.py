"""Copies of this checkout, for suites that run it in another place."""

import shutil
from collections.abc import Iterable
from pathlib import Path

from quorate.paths import CHECKOUT

LEFT_OUT = shutil.ignore_patterns("__pycache__", "selftest")


def copy_checkout(names: Iterable[str], folder: Path) -> None:
    """Copy files and folders of the checkout to a new folder, without installed tools."""
    folder.mkdir()
    for name in names:
        if (CHECKOUT / name).is_dir():
            shutil.copytree(CHECKOUT / name, folder / name, symlinks=True, ignore=LEFT_OUT)
        else:
            shutil.copy(CHECKOUT / name, folder)
