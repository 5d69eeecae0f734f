"""The upgrade of the files that a project has from Quorate. No content is lost."""

import os
import shutil
from collections.abc import Mapping
from dataclasses import dataclass
from itertools import count
from pathlib import Path

from quorate.errors import LabError
from quorate.files import write_bytes


@dataclass(frozen=True)
class Upgrade:
    """What was done, by the names of files in the project."""

    added: list[str]
    replaced: list[str]
    kept_in: Path
    """The folder with the former content of the replaced ones."""


def upgrade_files(project: Path, shipped: Mapping[str, Path]) -> Upgrade:
    """Copy each shipped file that differs to its name in a project.

    The folder of the former files begins with a dot, so that pytest collects none of its tests.
    """
    places = (project / f".before-upgrade-{number}" for number in count(1))
    kept_in = next(place for place in places if not os.path.lexists(place))
    upgrade = Upgrade([], [], kept_in)
    for name, source in shipped.items():
        file = project / name
        if file.is_file() and file.read_bytes() == source.read_bytes():
            continue
        if os.path.lexists(file):
            _replace(file, source, backup=kept_in / name)
            upgrade.replaced.append(name)
        else:
            _copy(source, file)
            upgrade.added.append(name)
    return upgrade


def _replace(file: Path, source: Path, backup: Path) -> None:
    """Move `file` to `backup`, and copy `source` to its place. If that fails, it moves back."""
    backup.parent.mkdir(parents=True, exist_ok=True)
    shutil.move(file, backup)
    try:
        _copy(source, file)
    except LabError:
        shutil.move(backup, file)
        raise


def _copy(source: Path, file: Path) -> None:
    """Copy `source` to `file` with its mode, and make any missing folders."""
    file.parent.mkdir(parents=True, exist_ok=True)
    write_bytes(file, source.read_bytes())
    shutil.copymode(source, file)
