"""Parts of a plan that describe a running cluster. They hold only what is known of it."""

from collections.abc import Collection
from typing import TYPE_CHECKING, Self

from pydantic.alias_generators import to_snake

from quorate.errors import Unsupported
from quorate.plan.strict_yaml import StrictModel


class Partial(StrictModel):
    """A model that may lack fields. A test that reads such a field is skipped."""

    def without(self, unknown: Collection[str]) -> Self:
        """Return a copy that lacks the fields named in `unknown`."""
        copy = self.model_copy()
        for name in unknown:
            vars(copy).pop(name, None)
        return copy

    if not TYPE_CHECKING:  # else mypy would accept any attribute

        def __getattr__(self, name: str) -> object:
            """Raise Unsupported for a field that was removed, so that the test is skipped."""
            if name in type(self).__pydantic_fields__:
                key = f"{to_snake(type(self).__name__)}.{name}"
                raise Unsupported(f"this needs {key}; the cluster's files state no single value")
            return super().__getattr__(name)
