"""What is wrong in a person's file, and what to write instead."""

import difflib
import re
from collections.abc import Iterable, Iterator, Mapping
from enum import Enum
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
    texts = list(mistakes)
    shown_texts = [LONG_WORD.sub(lambda word: cut(word[0]), text) for text in texts[:MOST_SHOWN]]
    if len(texts) > MOST_SHOWN:
        shown_texts.append(f"and {len(texts) - MOST_SHOWN} more")
    return "; ".join(shown_texts)


def mistakes(model: Model, raw: Raw, errors: ValidationError) -> Iterator[str]:
    """Yield `key: what is wrong, what to write` for each wrong key, and nothing for what is below.

    `raw` is what the model did not accept.
    """
    seen: set[Path] = set()
    listed: set[str] = set()
    for error in errors.errors():
        path = tuple(str(part) for part in error["loc"] if part not in TAGS)
        if any(path[:length] in seen for length in range(1, len(path) + 1)):
            continue
        seen.add(path)
        is_shown = len(seen) <= MOST_SHOWN  # the others are only counted; there may be thousands
        text = _explain_error(model, raw, path, error) if is_shown else "…"
        key = ".".join(map(cut, path))
        yield f"{key}: unknown too" if text in listed else f"{key}: {text}"
        if ONE_OF in text:
            listed.add(text)


def keys(model: Model) -> str:
    """Return "a mapping with the keys a, b" for the fields of `model`."""
    return f"a mapping with the keys {', '.join(model.model_fields)}"


def shown(value: object) -> str:
    """Return `value` as a short text for an error message."""
    try:
        text = "no value" if value is None else repr(value)
    except ValueError:  # Python refuses to print a number of thousands of digits
        text = "a huge number"
    return cut(text)


def cut(name: object) -> str:
    """Return `name` as a text, cut off with an ellipsis if it is too long for a message."""
    text = str(name)
    return text if len(text) <= LONGEST_SHOWN else f"{text[:LONGEST_SHOWN]}…"


def _explain_error(model: Model, raw: Raw, path: Path, error: ErrorDetails) -> str:
    """Return what is wrong at `path` and what to write, for one `error` of pydantic."""
    if instead := _advice_for_unknown_key(model, raw, path, error):
        return f"unknown key, {instead}"
    _, expected = _expected_at(model, path)
    problem = "missing" if error["type"] == "missing" else f"found {shown(error['input'])}"
    wants_plain = error["type"] in ("int_type", "float_type", "bool_type")
    if wants_plain and re.fullmatch(r"'(-?\d+(\.\d+)?|true|false)'", repr(error["input"])):
        value, otherwise, way_out = expected.partition(", or ")
        return f"{problem}, write {value}, without quotes{otherwise}{way_out}"
    return f"{problem}, write {expected}"


def _advice_for_unknown_key(model: Model, raw: Raw, path: Path, error: ErrorDetails) -> str:
    """Return what to do instead of writing an unknown key; "" for another mistake."""
    kind, is_about_key = error["type"], "[key]" in error["loc"]
    is_unknown = is_about_key or kind in UNKNOWN
    is_misplaced = kind == "model_type" and len(path) > 1  # as guests.memory_mib
    if is_unknown or is_misplaced:
        places = _other_places_of_key(raw, path, error["input"], 0 if is_unknown else len(path) - 1)
        if places:
            return f"write {' or '.join(places)}"
    if is_about_key and kind == "enum":
        return f"write {error['ctx']['expected']}"
    if kind in UNKNOWN:
        parent, _ = _expected_at(model, path[:-1])
        return _suggest_key(path[-1], list((parent or model).model_fields))
    return ""


def _other_places_of_key(raw: Raw, path: Path, value: object, least: int) -> list[str]:
    """Return where else `raw` has the last key of `path`, with the same kind of `value`.

    The places are as near as possible, with `least` parts in common.

    Example:
        timings.kvm.patience_s, for timings.patience_s
    """
    common_lengths = {}
    for other, is_mapping in _key_paths(raw):
        is_same_key = other[-1] == path[-1] and other != path
        if is_same_key and is_mapping == isinstance(value, Mapping):
            common_lengths[other] = _common_length(other, path)
    nearest = max([least, *common_lengths.values()])
    places = [".".join(other) for other, length in common_lengths.items() if length == nearest]
    return places if len(places) <= MOST_PLACES else []


def _common_length(first: Path, second: Path) -> int:
    """Return how many keys the paths `first` and `second` share at their beginning."""
    length = 0
    for first_key, second_key in zip(first, second, strict=False):
        if first_key != second_key:
            break
        length += 1
    return length


def _key_paths(raw: Raw, part: Path = ()) -> Iterator[tuple[Path, bool]]:
    """Yield the path of each key in a nested mapping, and whether its value is a mapping."""
    for key, value in raw.items():
        path = (*part, str(key))
        yield path, isinstance(value, Mapping)
        if isinstance(value, Mapping):
            yield from _key_paths(value, path)


def _expected_at(model: Model, path: Path) -> tuple[Model | None, str]:
    """Return the model at a path, or None, and a description of the expected value."""
    current: Model | None = model
    expected = "another value"
    for key in path:
        if current and (field := current.model_fields.get(key)):
            current = _model_in(field.annotation)
            usual = keys(current) if current else _choices(field.annotation)
            expected = field.description or usual
        elif current:  # an item of a mapping or of a list
            expected = keys(current)
    return current, expected


def _suggest_key(key: str, known: list[str]) -> str:
    """Return advice for the unknown `key`: the `known` key most like it, or a list of all."""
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
