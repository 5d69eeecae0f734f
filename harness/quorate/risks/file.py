"""The file of accepted risks: where it is, how it is read, and how an entry is added."""

import json
import math
import os
import re
from collections.abc import Iterable
from dataclasses import asdict, fields, replace
from datetime import date
from pathlib import Path
from typing import Any

from quorate.errors import InputError
from quorate.files import write_text
from quorate.paths import project_at
from quorate.risks.risk import Risk, never_accepted
lazy from quorate.plan import plain_yaml

NAME = "accepted-risks.yml"
COPY = "cluster-risks.yml"
"""In the folder of a twin: the risks among the files of its cluster."""
HEADER = "# The risks that the cluster's owner accepts. To take one back, delete its entry.\n"
_KEYS = [field.name for field in fields(Risk)]
_NEEDED = {"rule": "the rule or cause", "reason": "why it is accepted", "by": "who accepts it"}


def risk_files(*paths: Path) -> list[Path]:
    """Return the files of accepted risks in the folders of `paths`, and in their projects.

    A path is a cluster's folder, a file in that folder, or any folder of a project.
    """
    folders = [path if path.is_dir() else path.parent for path in map(Path.resolve, paths)]
    folders += [*filter(None, map(project_at, folders))]
    return [folder / NAME for folder in dict.fromkeys(folders) if os.path.lexists(folder / NAME)]


def risks_at(*paths: Path) -> list[Risk]:
    """Return the entries of all `risk_files` of `paths`, also the expired ones.

    Raises:
        InputError: a file cannot be read, or has a mistake.
    """
    return [risk for file in risk_files(*paths) for risk in read_risks(file)]


def read_risks(file: Path) -> list[Risk]:
    """Return the entries of `file`, also the expired ones.

    Raises:
        InputError: the file cannot be read, or has a mistake.
    """
    return parse_risks(_text_of(file), str(file))


def parse_risks(text: str, name: str) -> list[Risk]:
    """Return the entries in `text`, which is the content of the file `name`.

    Raises:
        InputError: the text has a mistake.
    """
    try:
        entries = plain_yaml.parse(text)
    except plain_yaml.NotPlain as error:
        raise InputError(f"{name}: {error}") from None
    if not isinstance(entries, list | None):
        raise InputError(f"{name}: is no list; begin each entry with `- rule: NAME`")
    return [_risk(entry, f"{name}: entry {n}") for n, entry in enumerate(entries or (), start=1)]


def append_risks(file: Path, risks: Iterable[Risk]) -> None:
    """Add those of `risks` to `file` that it lacks. Its comments stay; a missing file is made.

    Raises:
        InputError: the file or a new entry has a mistake. Nothing is written then.
        LabError: the file cannot be written.
    """
    text = _text_of(file).replace("\r\n", "\n") if file.exists() else HEADER
    known = parse_risks(text, str(file))
    first = re.search(r"^( *)- ", text, re.MULTILINE)
    new = (
        _entry(one, first[1] if first else "") for one in dict.fromkeys(risks) if one not in known
    )
    text = "\n".join((text.rstrip("\n") + "\n", *new))
    parse_risks(text, str(file))
    write_text(file.resolve(), text)


def copy_risks(risks: Iterable[Risk], twin: Path) -> None:
    """Store those of a cluster's `risks` in the folder of its `twin` that tests there lack.

    Raises:
        LabError: the file cannot be written.
    """
    known = risks_at(twin)  # a copy of these would outlive their entry
    own = (risk for risk in risks if risk not in known and not never_accepted(risk.rule))
    entries = [_entry(replace(risk, by=risk.by or "the cluster's files"), "") for risk in own]
    (twin / COPY).unlink(missing_ok=True)
    if entries:
        header = "# The risks among the cluster's files. Each new twin replaces this copy.\n"
        write_text(twin / COPY, "\n".join((header, *entries)))


def _text_of(file: Path) -> str:
    try:
        return plain_yaml.read_text(file)
    except plain_yaml.NotPlain as error:
        raise InputError(f"{file}: {error}") from None


def _entry(risk: Risk, indent: str) -> str:
    given = ((key, value) for key, value in asdict(risk).items() if value not in ("", None))
    lines = (f"{key}: {_as_yaml(value)}\n" for key, value in given)
    return f"{indent}- " + f"{indent}  ".join(lines)


def _as_yaml(value: object) -> str:
    if not isinstance(value, str):
        return str(value)
    is_plain = re.fullmatch(r"[^\W\d_][\w ,.@-]*", value) and plain_yaml.parse(value) == value
    return value if is_plain else json.dumps(value, ensure_ascii=False)


def _risk(entry: Any, where: str) -> Risk:
    if not isinstance(entry, dict):
        raise InputError(f"{where}: write `- rule: NAME`, and `reason:` and `by:` below it")
    if unknown := [key for key in entry if key not in _KEYS]:
        raise InputError(f"{where}: unknown key {unknown[0]}; write {', '.join(_KEYS)}")
    texts = {key: _words(entry, key, where) for key in (*_NEEDED, "subject")}
    if harm := never_accepted(texts["rule"]):
        raise InputError(f"{where}: {texts['rule']} is {harm}, which nobody can accept; remove it")
    until, bound = _day(entry, where), _bound(entry, where)
    return Risk(**texts, until=until, bound=bound)


def _words(entry: dict[str, Any], key: str, where: str) -> str:
    value = entry.get(key)
    if isinstance(value, dict | list):
        raise InputError(f"{where}: {key} is no text; write quotes around it")
    words = "" if value is None else " ".join(str(value).split())
    if not words and key in _NEEDED:
        raise InputError(f"{where}: {key} is missing; write `{key}:` and {_NEEDED[key]}")
    if key in entry and not words.strip(", "):  # or a slip would accept the rule for all subjects
        raise InputError(f"{where}: {key} is empty; write a name, or remove the key")
    return words


def _day(entry: dict[str, Any], where: str) -> date | None:
    try:
        return date.fromisoformat(str(entry["until"])) if "until" in entry else None
    except ValueError:
        raise InputError(f"{where}: until is no day; write it as 2030-12-31") from None


def _bound(entry: dict[str, Any], where: str) -> float | None:
    if "bound" not in entry:
        return None
    if type(entry["bound"]) not in (int, float) or not 0 <= entry["bound"] < math.inf:
        raise InputError(f"{where}: bound is no number from 0 up; write it without a unit, as 120")
    bound: float = entry["bound"]
    return bound
