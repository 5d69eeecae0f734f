"""Those options of Quorate that a command needs before pytest starts."""

import argparse
import os
import shlex
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from quorate.errors import InputError
from quorate.paths import INI, project_at
from quorate.project.folder import ini_of

FILES = ("plan", "objectives", "inventory", "lab-dir", "shard-by")
NAMES_OR_FILES = ("profile", "change")
KNOWN = (*FILES, *NAMES_OR_FILES, "lab", "set", "shard", "confirm")


class Option(NamedTuple):
    """One option with its value."""

    name: str
    """As `plan`."""
    typed: str
    """As `--plan` or `--quorate-plan`."""
    value: str


class Options(NamedTuple):
    """A command line of pytest."""

    known: list[Option]
    others: list[str]

    @property
    def words(self) -> list[str]:
        """The whole command line, with `--plan=FILE` in the place of `--plan FILE`.

        pytest looks for its pytest.ini before it knows our options, and takes files for tests.
        """
        return [*(f"{option.typed}={option.value}" for option in self.known), *self.others]

    def values(self, name: str) -> list[str]:
        """Return the values of the option `name`, in their order."""
        return [option.value for option in self.known if option.name == name]

    def file(self, name: str) -> Path | None:
        """Return the last file that the option `name` is given, or else that of its variable."""
        variable = os.environ.get(f"QUORATE_{name.upper().replace('-', '_')}", "")
        values = self.values(name)
        path = values[-1] if values else variable
        return Path(path) if path else None


class _AppendOption(argparse.Action):
    """Keeps an option with the name under which it was typed."""

    def __call__(self, _: Any, parsed: Any, value: Any, typed: str | None = None) -> None:
        parsed.known.append(Option(self.dest, str(typed), value))


def parse_options(words: Iterable[str]) -> Options:
    """Split the command line `words` into Quorate's options and all other words.

    Raises:
        InputError: one of our options lacks its value.
    """
    parser = argparse.ArgumentParser(add_help=False, allow_abbrev=False, exit_on_error=False)
    for name in KNOWN:
        parser.add_argument(f"--{name}", f"--quorate-{name}", dest=name, action=_AppendOption)
    try:
        parsed, others = parser.parse_known_args([*words], argparse.Namespace(known=[]))
    except argparse.ArgumentError as error:
        option = str(error.argument_name).partition("/")[0]
        raise InputError(f"{option}: its value is missing; write {option}=VALUE") from None
    return Options(parsed.known, others)


def anchored(words: Iterable[str], project: Path) -> Options:
    """Return the options of a pytest.ini, with their files relative to its folder `project`."""
    known, others = parse_options(words)
    return Options([_anchor_file(option, project) for option in known], others)


def _anchor_file(option: Option, project: Path) -> Option:
    """Return `option` with `project` before its value, if that names a file there."""
    name, _, value = option
    in_project = os.path.lexists(project / value)
    if name in FILES:
        is_file = in_project or not os.path.lexists(value)
    else:
        is_file = in_project and name in NAMES_OR_FILES and "." in value
    return option._replace(value=str(project / value)) if value and is_file else option


def options_of(project: Path | None) -> Options:
    """Return `addopts` of a project's pytest.ini.

    Raises:
        InputError: the file has a mistake.
    """
    if project is None:
        return Options([], [])
    try:
        words = shlex.split(ini_of(project).get("pytest", "addopts", fallback=""))
    except ValueError as error:
        raise InputError(f"{project / INI}: {error}; correct it") from None
    return anchored(words, project)


def with_project(words: Sequence[str]) -> Options:
    """Return the options of the project in the working folder, followed by `words`."""
    return parse_options([*options_of(project_at(Path.cwd())).words, *words])


def has_option(words: Iterable[str], *short_options: str) -> bool:
    """Return whether one of pytest's short options, as `-m`, is among the words."""
    return any(str(word).startswith(short_options) for word in words)
