"""What is wrong in a person's file, and what to write instead."""

import difflib
import re
from collections.abc import Iterable, Iterator, Mapping
from enum import Enum
from itertools import takewhile
from operator import eq
from typing import Any, Literal, get_args, get_origin

from pydantic import BaseModel, ValidationError
from pydantic_core import ErrorDetails

LONGEST_SHOWN = 40
"""Number of characters of a value in an error message."""
LONG_WORD = re.compile(r"[^\s.,;:]{65,}")
"""Longer than any name that a file may have."""
MOST_SHOWN = 4
"""Number of mistakes in an error message."""
MOST_PLACES = 5
"""A key that is in more places, such as `longest_s`, may belong anywhere."""
TAGS = ("[key]", "bool", "literal['default']")
"""What pydantic adds to a path: that a key is wrong itself, or which of several types it tried."""
UNKNOWN = ("extra_forbidden", "invalid_key")
"""Pydantic's errors for an unknown key."""
ONE_OF = "remove it or write one of"
"""It begins a list of all keys, which a message has only once."""
Model = type[BaseModel]
Path = tuple[str, ...]
"""The keys that lead to a value."""
Raw = Mapping[str, Any]
"""The content of a file, nested as in the file."""


def first_of(mistakes: Iterable[str]) -> str:
    """Return the first mistakes as one line, and how many more there are."""
    found = list(mistakes)
    more = len(found) - MOST_SHOWN
    first = (LONG_WORD.sub(lambda word: cut(word[0]), one) for one in found[:MOST_SHOWN])
    return "; ".join([*first, *([f"and {more} more"] if more > 0 else [])])


def mistakes(model: Model, raw: Raw, errors: ValidationError) -> Iterator[str]:
    """Yield `key: what is wrong, what to write` for each wrong key, and nothing for what is below.

    `raw` is what the model did not accept.
    """
    seen: set[Path] = set()
    listed: set[str] = set()
    for error in errors.errors():
        path = tuple(str(part) for part in error["loc"] if part not in TAGS)
        if not any(path[:length] in seen for length in range(1, len(path) + 1)):
            seen.add(path)
            few = len(seen) <= MOST_SHOWN  # the others are only counted, and there may be thousands
            text = _mistake(model, raw, path, error) if few else "…"
            yield f"{'.'.join(map(cut, path))}: {'unknown too' if text in listed else text}"
            if ONE_OF in text:
                listed.add(text)


def keys(model: Model) -> str:
    """Return what to write for a model."""
    return f"a mapping with the keys {', '.join(model.model_fields)}"


def shown(value: object) -> str:
    """Return a value as an error message shows it."""
    try:
        text = "no value" if value is None else repr(value)
    except ValueError:  # Python refuses to print a number of thousands of digits
        text = "a huge number"
    return cut(text)


def cut(name: object) -> str:
    """Return the beginning of a name that is too long for an error message."""
    text = str(name)
    return text if len(text) <= LONGEST_SHOWN else f"{text[:LONGEST_SHOWN]}…"


def _mistake(model: Model, raw: Raw, path: Path, error: ErrorDetails) -> str:
    if instead := _instead(model, raw, path, error):
        return f"unknown key, {instead}"
    _, expected = _lookup(model, path)
    found = "missing" if error["type"] == "missing" else f"found {shown(error['input'])}"
    wants_plain = error["type"] in ("int_type", "float_type", "bool_type")
    if wants_plain and re.fullmatch(r"'(-?\d+(\.\d+)?|true|false)'", repr(error["input"])):
        value, otherwise, way_out = expected.partition(", or ")
        return f"{found}, write {value}, without quotes{otherwise}{way_out}"
    return f"{found}, write {expected}"


def _instead(model: Model, raw: Raw, path: Path, error: ErrorDetails) -> str:
    """Return what to do instead of writing an unknown key; "" for another mistake."""
    kind, of_key = error["type"], "[key]" in error["loc"]
    unknown = of_key or kind in UNKNOWN
    nested = kind == "model_type" and len(path) > 1  # as guests.memory_mib
    if unknown or nested:
        places = _places(raw, path, error["input"], 0 if unknown else len(path) - 1)
        if places:
            return f"write {' or '.join(places)}"
    if of_key and kind == "enum":
        return f"write {error['ctx']['expected']}"
    if kind in UNKNOWN:
        parent, _ = _lookup(model, path[:-1])
        return _nearest(path[-1], list((parent or model).model_fields))
    return ""


def _places(raw: Raw, path: Path, value: object, least: int) -> list[str]:
    """Return where else the file has this key, for a value of this kind.

    The places are as near as possible, with `least` parts in common.

    Example:
        timings.kvm.patience_s, for timings.patience_s
    """
    same = (one for one, nested in _paths(raw) if nested == isinstance(value, Mapping))
    others = (one for one in same if one[-1] == path[-1] and one != path)
    shared = {one: sum(takewhile(bool, map(eq, one, path, strict=False))) for one in others}
    nearest = max([least, *shared.values()])
    found = [".".join(one) for one, length in shared.items() if length == nearest]
    return found if len(found) <= MOST_PLACES else []


def _paths(raw: Raw, part: Path = ()) -> Iterator[tuple[Path, bool]]:
    """Yield the path of each key in a nested mapping, and whether its value is a mapping."""
    for key, value in raw.items():
        path = (*part, str(key))
        yield path, isinstance(value, Mapping)
        if isinstance(value, Mapping):
            yield from _paths(value, path)


def _lookup(model: Model, path: Path) -> tuple[Model | None, str]:
    """Return the model at a path, or None, and a description of the expected value."""
    current: Model | None = model
    expected = "another value"
    for key in path:
        if current and (field := current.model_fields.get(key)):
            current = _model_in(field.annotation)
            expected = field.description or (
                keys(current) if current else _choices(field.annotation)
            )
        elif current:  # an item of a mapping or of a list
            expected = keys(current)
    return current, expected


def _nearest(key: str, known: list[str]) -> str:
    near = difflib.get_close_matches(key, known)
    return f"write {near[0]}" if near else f"{ONE_OF} {', '.join(known)}"


def _choices(annotation: object) -> str:
    """Return the values of a choice as a text: `a, b or c`."""
    values = get_args(annotation) if get_origin(annotation) is Literal else ()
    if isinstance(annotation, type) and issubclass(annotation, Enum):
        values = tuple(choice.value for choice in annotation)
    *others, last = map(str, values or ["another value"])
    return f"{', '.join(others)} or {last}" if others else last


def _model_in(annotation: object) -> Model | None:
    """Return the model in an annotation: the annotation itself, an item type, or an optional."""
    for kind in (annotation, *getattr(annotation, "__args__", ())):
        if isinstance(kind, type) and issubclass(kind, BaseModel):
            return kind
    return None
