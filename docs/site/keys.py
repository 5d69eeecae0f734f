"""Tables of the keys of a file, from its model: the docstring of each key, and its default."""

import ast
import inspect
import json
from collections.abc import Iterator
from functools import cache
from itertools import pairwise
from typing import Any, get_args, get_origin

from pydantic import BaseModel
from pydantic_core import to_jsonable_python

Schema = dict[str, Any]
HEAD = ("| key | meaning | values | default |", "|---|---|---|---|")


@cache
def meanings(kind: type) -> dict[str, str]:
    """Return the docstring of each field of a class, with those of its bases."""
    found = {}
    for base in (base for base in kind.__mro__[::-1] if base.__module__.startswith("quorate.")):
        for field, after in pairwise(ast.parse(inspect.getsource(base)).body[0].body):
            if isinstance(field, ast.AnnAssign) and isinstance(after, ast.Expr):
                found[field.target.id] = " ".join(after.value.value.split())
    return found


def tables(model: type[BaseModel], examples: dict[str, Any], path: str = "") -> Iterator[str]:
    """Yield a table of a model's keys, then a section for each model in it.

    `examples` are the values in a reference file. Below a key like `nodes`, there is one for each
    name.
    """
    schema, rows, sections = model.model_json_schema(), [], []
    for key, field in model.model_fields.items():
        values = {name: example[key] for name, example in examples.items() if key in example}
        if inner := _model_in(field.annotation):
            by_name = get_origin(field.annotation) is dict
            below = f"{path}{key}{'.NAME' * by_name}"
            sections += [f"## {below}", inspect.getdoc(inner).partition("\n\n")[0]]
            sections += tables(inner, values.get("", {}) if by_name else values, f"{below}.")
            continue
        if not values and not field.is_required():
            values = {"": to_jsonable_python(field.get_default(call_default_factory=True))}
        allowed = _values(schema["properties"][key], schema.get("$defs", {}))
        meaning = meanings(model).get(key, "")
        rows.append(f"| `{key}` | {meaning} | {allowed} | {_defaults(values)} |")
    yield "\n".join((*HEAD, *rows))
    yield from sections


def _model_in(annotation: Any) -> type[BaseModel] | None:
    if inspect.isclass(annotation) and issubclass(annotation, BaseModel):
        return annotation
    return next(filter(None, map(_model_in, get_args(annotation))), None)


def _defaults(values: dict[str, Any]) -> str:
    shown = {
        name: "none" if value in ("", None, [], {}) else f"`{json.dumps(value)}`".replace('"', "")
        for name, value in values.items()
    }
    if len({*shown.values()}) > 1:
        return "<br>".join(f"{name}: {value}" for name, value in shown.items())
    return next(iter(shown.values()), "required")


def _values(schema: Schema, known: Schema) -> str:
    schema = schema.get("anyOf", [{}])[0] | schema
    schema = known.get(schema.get("$ref", "").rpartition("/")[2], {}) | schema
    if "enum" in schema:
        return ", ".join(f"`{value}`" for value in schema["enum"])
    if "items" in schema and "description" not in schema:
        return f"a list: {_values(schema['items'], known)}"
    return " ".join(schema.get("description", schema.get("type", "")).split())
