"""A project: the folder with the user's pytest.ini, and the tests that can be named in it."""

import configparser
import os
from functools import cache
from pathlib import Path

from quorate.errors import InputError
from quorate.paths import CHECKOUT, INI, SUITES, project_at

CLUSTER, TWIN = "cluster", "twin"
"""The folders that `quorate init --from` writes: the cluster's files, and their twin."""


def shipped_suites() -> list[str]:
    """Return the names of Quorate's suites."""
    return sorted({test.parent.name for test in SUITES.glob("*/test_*.py")} - {"checks"})


@cache
def shipped_name(file: Path) -> str | None:
    """Return a file's name as `suites/failover/test_move.py`, or None if it is not Quorate's."""
    for folder in (SUITES, SUITES.resolve()):
        if file.is_relative_to(folder):
            return str("suites" / file.relative_to(folder))
    return None


def suite_path_in(project: Path, path: Path) -> Path | None:
    """Return `path` as `suites/failover` if it is below the `suites` of `project`, and not there.

    Such a path means one of Quorate's suites. So a project needs no link to the installation,
    which would break in a clone on another machine.
    """
    path = Path(os.path.normpath(path))
    if path.is_relative_to(project / SUITES.name) and not os.path.lexists(path):
        return path.relative_to(project)
    return None


def home_of(working_folder: Path, tests_folder: Path) -> Path:
    """Return the folder of a run's `reports`: the project of its tests, or where it began."""
    project = project_at(tests_folder)
    if project and project != CHECKOUT:  # its suites may be run from anywhere
        return project
    return project_at(working_folder) or working_folder


def ini_of(project: Path, comments: str = "") -> configparser.ConfigParser:
    """Return the parsed pytest.ini of `project`.

    After a blank, each of the characters `comments` ends a value's line.

    Raises:
        InputError: the file has a mistake.
    """
    parser = configparser.ConfigParser(interpolation=None, inline_comment_prefixes=[*comments])
    try:
        parser.read(project / INI, encoding="utf-8-sig")
    except (configparser.Error, ValueError) as error:
        raise InputError(f"{project / INI}: {str(error).splitlines()[0]}; correct it") from None
    return parser
