"""The user's files of each night, without secrets, so that later ones are checked against them."""

import hashlib
from collections.abc import Collection
from dataclasses import replace
from pathlib import Path

from pydantic import TypeAdapter, ValidationError

from quorate.files import write_text
from quorate.site.fixes.masking import Masker
from quorate.site.read.files import Files
from quorate.site.read.source import Source
from quorate.site.site import Site

FOLDER = "files"
_FILES = TypeAdapter(Files)


def without_secrets(files: Files) -> Files:
    """Return `files` as `quorate collect` would have masked them. Masked files stay as they are."""
    masker = Masker(Site(files))

    def masked(sources: list[Source]) -> list[Source]:
        """Return `sources` with their texts masked."""
        return [replace(source, text=masker.mask(source.name, source.text)) for source in sources]

    return replace(files, sources=masked(files.sources), states=masked(files.states))


def keep(reports: Path, files: Files) -> str:
    """Store `files` without their secrets in one file below `reports`, and return its name."""
    data = _FILES.dump_json(without_secrets(files))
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
