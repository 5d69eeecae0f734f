"""A module under its former name, whose functions return sentences instead of findings."""

from functools import wraps
from importlib import import_module
from inspect import isfunction
from types import ModuleType
from typing import Any

PACKAGES = ("judge", "runs")


def needs_view(name: str) -> bool:
    """Return whether a former module needs one. The top one does, because it holds the others."""
    top, *below = name.split(".")
    return top == "harness" and (not below or below[0] in PACKAGES)


class View(ModuleType):
    """Gets and sets the names of another module. Its own are only the views below it."""

    def __init__(self, former: ModuleType, real: ModuleType) -> None:
        super().__init__(former.__name__, real.__doc__)
        vars(self).update(__spec__=former.__spec__, __wrapped__=real)

    def __getattr__(self, name: str) -> Any:
        real = self.__wrapped__
        if name == "__all__":
            return getattr(real, name, [one for one in dir(real) if not one.startswith("_")])
        value, below = getattr(real, name), f"{self.__name__}.{name}"
        if isinstance(value, ModuleType) and value.__name__ == f"{real.__name__}.{name}":
            return import_module(below)
        if not (isfunction(value) and needs_view(below)):
            return value
        worded = import_module("quorate.former.sentences").worded
        return wraps(value)(lambda *given, **named: worded(value(*given, **named)))

    def __setattr__(self, name: str, value: object) -> None:
        if isinstance(value, ModuleType) or name.startswith("__"):
            vars(self)[name] = value
        else:
            setattr(self.__wrapped__, name, value)

    def __dir__(self) -> list[str]:
        return dir(self.__wrapped__)
