"""Strict reading of YAML into pydantic models."""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from pydantic import BaseModel, ConfigDict, ValidationError, field_validator
from pydantic_core import PydanticCustomError

from quorate.errors import InputError
from quorate.plan.mistakes import first_of, keys, mistakes, shown
from quorate.plan.plain_yaml import NotPlain, parse, read_text


class StrictModel(BaseModel):
    """A mapping in a file. Unknown keys, values of other types, infinity and NaN are errors.

    The `description` of a field tells the user in an error message what to write. A field that is a
    model itself needs none.
    """

    model_config = ConfigDict(frozen=True, extra="forbid", strict=True, allow_inf_nan=False)

    @field_validator("*", mode="before")
    @classmethod
    def _reject_empty_value(cls, value: object) -> object:
        """Reject a key without a value, even if the key is optional."""
        if value is None:
            raise PydanticCustomError("no_value", "no value")
        return value


def read[M: StrictModel](file: Path, model: type[M]) -> M:
    """Read a file into a model.

    Raises:
        InputError: the file has mistakes. One line names keys, and what to write instead.
    """
    return checked(content(file, model), model, source=str(file))


def content(file: Path, model: type[StrictModel]) -> dict[str, Any]:
    """Return the mapping in a YAML file, without validating it.

    `model` is named in the error message only.

    Raises:
        InputError: the file cannot be read, or contains no mapping.
    """
    try:
        value = parse(read_text(file))
    except NotPlain as error:
        raise InputError(f"{file}: {error}") from None
    if not isinstance(value, dict):
        problem = "empty" if value is None else f"found {shown(value)}"
        raise InputError(f"{file}: {problem}, write {keys(model)}")
    return value


def checked[M: StrictModel](raw: Mapping[str, Any], model: type[M], *, source: str) -> M:
    """Validate a mapping as a model. `source` begins the error message.

    Raises:
        InputError: the mapping has mistakes. One line names keys, and what to write instead.
    """
    try:
        return model.model_validate(raw)
    except ValidationError as error:
        raise InputError(f"{source}: {first_of(mistakes(model, raw, error))}") from None
