"""The names of the known causes. The light installation needs them, and cannot import the judge."""

import tomllib
from functools import cache
from pathlib import Path


@cache
def cause_names() -> tuple[str, ...]:
    """Return the name of each entry of known_causes.toml."""
    table = Path(__file__).with_name("known_causes.toml")
    return tuple(tomllib.loads(table.read_text(encoding="utf-8")))
