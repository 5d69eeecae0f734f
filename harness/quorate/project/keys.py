"""Quorate's keys in a project's pytest.ini: where a nightly run gets the cluster's files from."""

import re
import shlex
from configparser import ConfigParser
from dataclasses import dataclass, field, fields
from difflib import get_close_matches
from pathlib import Path

from quorate.errors import InputError
from quorate.paths import INI
from quorate.project.folder import ini_of

PREFIX = "quorate_"
HOST = re.compile(r"(?!-)(?:[\w.@:%/+\\-]|\[[\w.%]*:[\w:.%]*\])+")


@dataclass(frozen=True)
class Keys:
    """The values, by the names of their keys without the prefix."""

    nodes: list[str] = field(default_factory=list)
    ssh: list[str] = field(default_factory=list)
    sudo: bool = False
    files: list[str] = field(default_factory=list)
    guests: list[str] = field(default_factory=list)


NAMES = [key.name for key in fields(Keys)]


def keys_of(project: Path | None) -> Keys:
    """Return the keys in the pytest.ini of `project`.

    Spaces, commas or lines separate names, and `#` or `;` begins a comment.

    Raises:
        InputError: a key is unknown, or its value cannot be used.
    """
    if project is None:
        return Keys()
    ini = ini_of(project, comments="#;")
    try:
        for section in ini.sections():
            for key in ini[section]:
                _check_key(section, key)
        words = {name: _shell_words(ini, PREFIX + name) for name in NAMES}
        return Keys(
            nodes=_parse_hosts(words["nodes"]),
            ssh=_parse_ssh(words["ssh"]),
            sudo=_parse_boolean("quorate_sudo", words["sudo"]),
            files=[name for word in words["files"] for name in _split_files(word, project)],
            guests=_split_names(words["guests"]),
        )
    except ValueError as error:
        raise InputError(f"{project / INI}: {error}") from None


def _check_key(section: str, key: str) -> None:
    """Refuse a `key` that is meant for Quorate, but misspelt or in the wrong `section`.

    pytest only warns of an unknown key, and the run would test old files each night.
    """
    known = [PREFIX + name for name in NAMES]
    if key in known:
        if section != "pytest":
            raise ValueError(f"{key} is in [{section}]; move it below [pytest]")
    elif section == "quorate":
        raise ValueError(f"[quorate] is not read; below [pytest], write {', '.join(known)}")
    elif key.startswith("quorate") or get_close_matches(key, known, cutoff=0.85):
        if near := get_close_matches(key[len("quorate") :].strip("_-."), NAMES):
            raise ValueError(f"{key}: no such key; did you mean {PREFIX}{near[0]}?")
        way_out = f"write one of {', '.join(known)}; options belong in addopts"
        raise ValueError(f"{key}: no such key; {way_out}")


def _shell_words(ini: ConfigParser, key: str) -> list[str]:
    """Return the value of `key` in the pytest section of `ini`, split as a shell does."""
    try:
        return shlex.split(ini.get("pytest", key, fallback=""))
    except ValueError as error:
        raise ValueError(f"{key}: {error}; write it as for a shell") from None


def _split_names(words: list[str]) -> list[str]:
    """Return the names in `words`, which commas or spaces separate."""
    return " ".join(words).replace(",", " ").split()


def _split_files(word: str, project: Path) -> list[str]:
    """Return the names between the commas of `word`, unless a file has that whole name."""
    return [word] if (project / word).exists() else [*filter(None, word.split(","))]


def _parse_hosts(words: list[str]) -> list[str]:
    """Return the hosts in the `words` of quorate_nodes. Raises ValueError for anything else."""
    hosts = _split_names(words)
    if not all(map(HOST.fullmatch, hosts)):
        way_out = "for example `root@node1 root@node2`; options of ssh belong in quorate_ssh"
        raise ValueError(f"quorate_nodes: write only hosts, {way_out}")
    return hosts


def _parse_ssh(words: list[str]) -> list[str]:
    """Return the `words` of quorate_ssh. Raises ValueError unless the first one is a program."""
    if words and (words[0].startswith("-") or " -" in words[0]):
        way_out = "for example `ssh -p 2222`, without quotes around the whole"
        raise ValueError(f"quorate_ssh: write the program and then its options, {way_out}")
    return words


def _parse_boolean(key: str, words: list[str]) -> bool:
    """Return the boolean in the `words` of `key`; False without any. Raises ValueError."""
    value = ConfigParser.BOOLEAN_STATES.get(" ".join(words).lower() or "no")
    if value is None:
        raise ValueError(f"{key}: write true or false")
    return value
