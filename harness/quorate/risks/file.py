"""The file of accepted risks: where it is, how it is read, and how an entry is added."""

import json
import os
import re
from collections.abc import Iterable, Sequence
from dataclasses import asdict, replace
from pathlib import Path

from quorate.errors import InputError
from quorate.files import Output, edit_text
from quorate.paths import project_at
from quorate.risks.entries import risk_from_entry
from quorate.risks.risk import Risk, never_accepted
lazy from quorate.plan import plain_yaml
lazy from quorate.saved_text import SavedText

NAME = "accepted-risks.yml"
HEADER = "# The risks that the cluster's owner accepts. To take one back, delete its entry.\n"
COPY = "cluster-risks.yml"
"""In the folder of a twin: the risks among the files of its cluster."""
COPY_HEADER = "# The risks among the cluster's files. Each new twin replaces this copy.\n"
COPY_OUTPUT = Output.beginning_with(
    "copy of the cluster's risks", b"# The risks among the cluster's files"
)
LARGEST_KIB = 2048
"""Size limit of the file. The 1,500 entries of a night with 500 failures take 400 KiB."""
EMPTY_LIST = re.compile(r"^([^#\n]*?)\[\s*\]", re.MULTILINE)
"""The `[]` of a file without entries, and what stands before it in its line."""
PLAIN_TEXT = re.compile(r"(?!(?i:true|false|null)$)[^\W\d_][\w ,.@-]*(?<! )")
"""A text that YAML reads as it is, without quotes."""


def risk_files(*paths: Path) -> list[Path]:
    """Return the files of accepted risks in the folders of `paths`, and in their projects.

    A path is a cluster's folder, a file in that folder, or any folder of a project.
    """
    folders = [path if path.is_dir() else path.parent for path in map(Path.resolve, paths)]
    projects = [project for folder in folders if (project := project_at(folder))]
    files = (folder / NAME for folder in dict.fromkeys(folders + projects))
    return [file for file in files if os.path.lexists(file)]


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
    try:
        text = plain_yaml.read_text(file, LARGEST_KIB, _decode)
    except plain_yaml.NotPlain as error:
        raise InputError(f"{file}: {error}") from None
    except UnicodeDecodeError:
        raise InputError(f"{file}: its encoding is damaged; save it as UTF-8") from None
    return parse_risks(text, str(file))


def _decode(content: bytes) -> str:
    """Decode the `content` of a file as `append_risks` does, also if it is in Windows-1252."""
    return SavedText.of(content).text


def parse_risks(text: str, name: str) -> list[Risk]:
    """Return the entries in `text`, which is the content of the file `name`.

    Raises:
        InputError: the text has a mistake.
    """
    try:
        entries = plain_yaml.parse(plain_yaml.BLANKS.sub(" ", text), LARGEST_KIB)
    except plain_yaml.NotPlain as error:
        raise InputError(f"{name}: {error}") from None
    if entries is None:
        return []
    if not isinstance(entries, list):
        raise InputError(f"{name}: is no list; begin each entry with `- rule: NAME`")
    numbered = enumerate(entries, start=1)
    return [risk_from_entry(entry, f"{name}: entry {number}") for number, entry in numbered]


def append_risks(file: Path, risks: Sequence[Risk]) -> None:
    """Append to `file` each of `risks` that is not in it yet.

    The rest of the file stays; a missing file is made.

    Raises:
        InputError: the file or a new entry has a mistake. Nothing is written then.
        LabError: the file cannot be written.
    """
    for risk in risks:
        risk_from_entry(_given_keys(risk), f"{file}: a new entry")
    edit_text(file, lambda text: _with_entries(text or HEADER, risks, str(file)))


def _with_entries(text: str, risks: Sequence[Risk], name: str) -> str:
    """Return `text`, the content of the file `name`, with the `risks` that it lacks at its end."""
    old_risks = parse_risks(text, name)
    known = set(old_risks)
    new_risks = [risk for risk in dict.fromkeys(risks) if risk not in known]
    if not new_risks:
        return text
    if not old_risks:
        text = EMPTY_LIST.sub(r"\1", text, count=1)
    if not text.endswith("\n"):
        text += "\n"
    first_entry = re.search(r"^( *)-\s", text, re.MULTILINE)
    indent = first_entry[1] if first_entry else ""
    text += "".join(f"\n{_format_entry(risk, indent)}" for risk in new_risks)

    if len(text) > LARGEST_KIB * 1024:
        raise InputError(f"{name}: would grow beyond {LARGEST_KIB} KiB; delete old entries first")
    try:
        parse_risks(text, name)
    except InputError:
        way_out = "begin each entry with `- rule: NAME`, and let nothing but comments follow them"
        raise InputError(f"{name}: no entry can be added at its end; {way_out}") from None
    return text


def copy_risks(risks: Iterable[Risk], twin: Path) -> None:
    """Copy a cluster's `risks` into the folder `twin`, unless tests there have them already.

    Raises:
        InputError: a file of the user's has the name of the copy.
        LabError: the file cannot be written.
    """
    known = set(risks_at(twin))  # a copy of these would outlive their entry
    entries = [
        _format_entry(replace(risk, by=risk.by or "the cluster's files"))
        for risk in risks
        if risk not in known and not never_accepted(risk.rule)
    ]
    copy = twin / COPY
    if entries:
        COPY_OUTPUT.write(copy, "\n".join((COPY_HEADER, *entries)))
    elif COPY_OUTPUT.may_replace(copy):
        copy.unlink(missing_ok=True)


def _given_keys(risk: Risk) -> dict[str, object]:
    """Return the fields of `risk` that have a value, by their keys in the file."""
    return {key: value for key, value in asdict(risk).items() if value not in ("", None)}


def _format_entry(risk: Risk, indent: str = "") -> str:
    """Return `risk` as one item of a YAML list, with `indent` before each line."""
    lines = [f"{key}: {_as_yaml(value)}\n" for key, value in _given_keys(risk).items()]
    return f"{indent}- " + f"{indent}  ".join(lines)


def _as_yaml(value: object) -> str:
    """Return `value` as a YAML scalar, in quotes only if it needs them."""
    if not isinstance(value, str) or PLAIN_TEXT.fullmatch(value):
        return str(value)
    return json.dumps(value, ensure_ascii=not value.isprintable())
