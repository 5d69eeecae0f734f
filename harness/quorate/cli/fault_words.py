"""A fault as words of the command line: its usage, its values, and how they are read."""

import inspect
from collections.abc import Iterator, Sequence
from dataclasses import MISSING, Field, fields
from typing import Annotated, Any, Literal, get_args, get_origin

from pydantic import TypeAdapter, ValidationError

from quorate.errors import InputError
from quorate.faults.catalogue import AnyFault, read_fault
from quorate.faults.fault import Fault
from quorate.plan import references
from quorate.plan.plan import NETWORKS, Plan

NAMED: list[tuple[object, str]] = [
    (references.Node, "a node"),
    (references.Guest, "a guest"),
    (references.Network, " | ".join(NETWORKS)),
    (references.Name, "a name"),
    (references.AbsolutePath, "an absolute path"),
]
WORDS = {"Value error, ": "", "Field required": "missing", "Input should be": "write"}
KINDS: dict[str, type] = {kind.kind.replace("_", "-"): kind for kind in get_args(AnyFault)}


def usage(name: str) -> str:
    """Return the usage line of the kind of fault `name`, with optional values in brackets."""
    words = (
        field.name.upper() if field.default is MISSING else f"[{field.name.upper()}]"
        for field in _fields(name)
    )
    return " ".join([name, *words])


def meaning(name: str) -> str:
    """Return the description of the kind of fault `name`, without its example."""
    return (inspect.getdoc(KINDS[name]) or "").partition("\n\nExample:")[0]


def values(name: str) -> Iterator[str]:
    """Yield a help line with the allowed values for each argument of the kind of fault `name`.

    There is none if the argument's name says it all.
    """
    for field in _fields(name):
        allowed, default = _describe_type(field.type), field.default
        if isinstance(default, tuple):
            default = ",".join(map(str, default))
        if default not in (MISSING, None, ""):
            allowed += f" (default: {default})"
        if allowed != f"a {field.name}":
            yield f"{field.name.upper()}: {allowed}"


def _describe_type(kind: Any) -> str:
    """Return what a field of the type `kind` takes, as "a node" or "1 to 100"."""
    for named_kind, words in NAMED:
        if kind == named_kind:
            return words
    origin, inner = get_origin(kind), get_args(kind)
    if origin is Literal:
        choices = map(str, inner)
        return " | ".join(f'"{choice}"' if " " in choice else choice for choice in choices)
    if origin is tuple:
        return f"{_describe_type(inner[0])}; several with commas"
    if origin not in (None, Annotated):  # it may be None
        return _describe_type(inner[0])
    schema = TypeAdapter(kind).json_schema()
    if {"minimum", "maximum"} <= schema.keys():
        return f"{schema['minimum']} to {schema['maximum']}"
    return {"string": "a text", "boolean": "true | false"}.get(schema["type"], "a number")


def fault_of(words: Sequence[str], plan: Plan) -> Fault:
    """Return the fault that `words` name: its kind, and then the values of its fields in order.

    A list has commas. A field with the word `-` has its default.

    Raises:
        InputError: the words are no fault of that plan; the message has the usage.
    """
    name, *rest = words
    if name not in KINDS:
        raise InputError(f"no fault {name!r}; type `quorate fault list`")
    known = _fields(name)
    if len(rest) > len(known):
        raise InputError(f"too many words; write: quorate fault inject {usage(name)}")
    given = zip(known, rest, strict=False)
    form = {field.name: _parse_word(field, word) for field, word in given if word != "-"}
    try:
        return read_fault({"kind": name.replace("-", "_"), **form}, plan)
    except ValidationError as error:
        first = error.errors(include_url=False, include_context=False)[0]
        reason = f"{first['loc'][1]}: {_in_plain_words(first['msg'])}"
        raise InputError(f"{reason}; write: quorate fault inject {usage(name)}") from None


def _in_plain_words(message: str) -> str:
    """Return a message of pydantic in the words of this command line."""
    for words, plain in WORDS.items():
        message = message.replace(words, plain)
    return message


def _fields(name: str) -> list[Field[Any]]:
    """Return the fields that the user gives for the kind of fault `name`."""
    return [field for field in fields(KINDS[name]) if field.name != "kind"]


def _parse_word(field: Field[Any], word: str) -> Any:
    """Return `word` as the value of `field`: split at its commas if the field is a tuple."""
    return word.split(",") if get_origin(field.type) is tuple else word
