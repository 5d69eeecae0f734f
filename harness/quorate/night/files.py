"""The user's files of each night, without secrets, so that later ones are checked against them."""

import hashlib
from collections.abc import Collection
from dataclasses import replace
from pathlib import Path

from pydantic import TypeAdapter, ValidationError

from quorate.build.sides import Sides
from quorate.files import write_text
from quorate.gate import checked, parts
from quorate.runs.rows import Row
from quorate.site.against import compare
from quorate.site.check import check
from quorate.site.read.files import Files
from quorate.site.secrets import masked

FOLDER = "files"
_FILES = TypeAdapter(Files)


def keep(reports: Path, files: Files) -> str:
    """Store them in one file, and return its name."""
    sources, states = (
        [replace(one, text=masked(one.text)) for one in own]
        for own in (files.sources, files.states)
    )
    data = _FILES.dump_json(replace(files, sources=sources, states=states))
    name = f"{hashlib.sha256(data).hexdigest()[:12]}.json"
    (reports / FOLDER).mkdir(mode=0o700, exist_ok=True)
    write_text(reports / FOLDER / name, data.decode())
    return name


def by_name(reports: Path, name: str) -> Files | None:
    """Return stored files, if they can still be read."""
    try:
        return _FILES.validate_json((reports / FOLDER / name).read_bytes())
    except (OSError, ValidationError):
        return None


def rows(old: Files | None, new: Files, twins: Sides | None) -> list[Row]:
    """Return the check of today's files, and the parts in which they differ from the old ones."""
    if old is None:
        return [*checked.of_first_check(check(new))]
    if old == new:
        return []
    found = compare(new, old)
    return [*checked.of_check(found), *parts.of_sites(found.old.site, found.new.site, twins)]


def remove_others(reports: Path, names: Collection[str]) -> None:
    """Remove the files that no night names any more."""
    for file in (reports / FOLDER).glob("?" * 12 + ".json"):
        if file.name not in names:
            file.unlink()
