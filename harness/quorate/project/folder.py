"""A project: the folder with the user's pytest.ini, and the tests that can be named in it."""

import configparser
import os
import shlex
from collections.abc import Iterable, Iterator
from functools import cache
from pathlib import Path

from quorate.errors import InputError
from quorate.paths import CHECKOUT, INI, SUITES, project_at

FILE_OPTIONS = ("plan", "objectives", "inventory", "lab-dir", "shard-by")
NAME_OR_FILE_OPTIONS = ("profile", "change")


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


def home_of(working_folder: Path, tests_folder: Path) -> Path:
    """Return the folder of a run's `reports`: the project of its tests, or where it began."""
    project = project_at(tests_folder)
    if project and project != CHECKOUT:  # its suites may be run from anywhere
        return project
    return project_at(working_folder) or working_folder


def option_name(word: str) -> str:
    """Return `plan` for `--plan`, `--quorate-plan` and `--plan=FILE`; "" for no long option."""
    name = word.partition("=")[0]
    return name[2:].removeprefix("quorate-") if name.startswith("--") else ""


def with_joined_values(words: Iterable[str]) -> Iterator[str]:
    """Yield `--plan=FILE` for `--plan FILE`.

    pytest looks for its pytest.ini before it knows our options, and takes their files for tests.
    """
    rest = iter(words)
    for word in rest:
        has_value = option_name(word) in (*FILE_OPTIONS, *NAME_OR_FILE_OPTIONS, "lab", "set")
        value = next(rest, None) if has_value and "=" not in word else None
        yield word if value is None else f"{word}={value}"


def anchored(options: Iterable[str], project: Path) -> Iterator[str]:
    """Yield the options of a pytest.ini, with their files relative to its folder."""
    for word in with_joined_values(options):
        option, _, value = word.partition("=")
        in_project = os.path.lexists(project / value)
        if option_name(word) in FILE_OPTIONS:
            is_file = in_project or not os.path.lexists(value)
        else:
            is_file = in_project and option_name(word) in NAME_OR_FILE_OPTIONS and "." in value
        yield f"{option}={project / value}" if value and is_file else word


def options_of(project: Path | None) -> list[str]:
    """Return `addopts` of a project's pytest.ini.

    Raises:
        InputError: the file has a mistake.
    """
    if project is None:
        return []
    try:
        words = shlex.split(ini_of(project).get("pytest", "addopts", fallback=""))
    except ValueError as error:
        raise InputError(f"{project / INI}: {error}; correct it") from None
    return [*anchored(words, project)]


def ini_of(project: Path, comments: str = "") -> configparser.ConfigParser:
    """Return a project's pytest.ini. After a blank, each of `comments` ends a value's line.

    Raises:
        InputError: the file has a mistake.
    """
    parser = configparser.ConfigParser(interpolation=None, inline_comment_prefixes=[*comments])
    try:
        parser.read(project / INI, encoding="utf-8-sig")
    except (configparser.Error, ValueError) as error:
        raise InputError(f"{project / INI}: {str(error).splitlines()[0]}; correct it") from None
    return parser


def has_option(words: Iterable[str], *short_options: str) -> bool:
    """Return whether one of pytest's short options, as `-m`, is among the words."""
    return any(str(word).startswith(short_options) for word in words)
