"""The user's files of each night, without secrets, so that later ones are checked against them."""

import hashlib
from collections.abc import Collection
from dataclasses import replace
from pathlib import Path

from pydantic import TypeAdapter, ValidationError

from quorate.files import write_text
from quorate.site.read.files import Files
from quorate.site.secrets import masked

FOLDER = "files"
_FILES = TypeAdapter(Files)


def keep(reports: Path, files: Files) -> str:
    """Store `files` without their secrets in one file below `reports`, and return its name."""
    sources = [replace(source, text=masked(source.text)) for source in files.sources]
    states = [replace(state, text=masked(state.text)) for state in files.states]
    data = _FILES.dump_json(replace(files, sources=sources, states=states))
    name = f"{hashlib.sha256(data).hexdigest()[:12]}.json"
    (reports / FOLDER).mkdir(mode=0o700, exist_ok=True)
    write_text(reports / FOLDER / name, data.decode())
    return name


def by_name(reports: Path, name: str) -> Files | None:
    """Return the cluster's files that are stored as `name` in `reports`; None if unreadable."""
    try:
        return _FILES.validate_json((reports / FOLDER / name).read_bytes())
    except OSError, ValidationError:
        return None


def remove_others(reports: Path, names: Collection[str]) -> None:
    """Remove the files that no night names any more."""
    for file in (reports / FOLDER).glob("?" * 12 + ".json"):
        if file.name not in names:
            file.unlink()
