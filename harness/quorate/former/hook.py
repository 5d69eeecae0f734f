"""An import hook that gives a module its old names, so that the module need not know them.

Each import of `quorate` loads this, so it imports little.
"""

import sys
import warnings
from collections.abc import Callable, Sequence
from functools import partial, wraps
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from operator import attrgetter
from types import ModuleType

from quorate.errors import OldName
from quorate.former.names import ATTRIBUTES, METHODS, MOVED, RENAMED, WRAPPED

MODULES = {f"quorate.{module}" for module in MOVED | RENAMED | ATTRIBUTES | METHODS | WRAPPED}


def install() -> None:
    """Put the hook before all others."""
    sys.meta_path[:] = [_Finder(), *(one for one in sys.meta_path if not isinstance(one, _Finder))]


class _Finder:
    def find_spec(
        self, name: str, path: Sequence[str] | None, _target: object = None
    ) -> ModuleSpec | None:
        if name not in MODULES:
            return None
        spec = PathFinder.find_spec(name, path) or ModuleSpec(name, None)
        spec.loader = _Loader(name, spec.origin or "")
        return spec


class _Loader(SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        if self.path:  # a module that is gone has only old names
            super().exec_module(module)
        name = self.name.removeprefix("quorate.")
        if name in MOVED:
            vars(module)["__getattr__"] = partial(moved_name, self.name)
        for table, make in ((RENAMED, _renamed), (ATTRIBUTES, _attribute), (METHODS, _method)):
            for old, new in table.get(name, {}).items():
                owner, member = old.split(".")
                setattr(getattr(module, owner), member, make(member, new))
        for old, new in WRAPPED.get(name, {}).items():
            owner, member = old.split(".")
            setattr(getattr(module, owner), member, _wrapped(attrgetter(old)(module), new))


def moved_name(module: str, old: str, stacklevel: int = 2) -> object:
    """Return what a module had under this name, with a warning."""
    new = MOVED.get(module.removeprefix("quorate."), {}).get(old)
    if new is None:
        raise AttributeError(f"module {module!r} has no attribute {old!r}")
    warnings.warn(f"`{module}.{old}` is now `quorate.{new}`", OldName, stacklevel=stacklevel)
    return _resolve(new)


def _renamed(old: str, new: str) -> property:
    def get(self: object) -> object:
        warnings.warn(f"`{old}` is now `{new}`", OldName, stacklevel=2)
        return attrgetter(new)(self)

    return property(get)


def _attribute(old: str, new: str) -> property:
    return property(_method(old, new))


def _method(old: str, new: str) -> Callable[..., object]:
    def call(*arguments: object) -> object:
        if old != "__str__":  # any log line and any debugger may call it
            warnings.warn(f"`{old}` is now `quorate.{new}()`", OldName, stacklevel=2)
        return _resolve(new)(*arguments)

    return call


def _wrapped(real: Callable[..., object], new: str) -> Callable[..., object]:
    return wraps(real)(lambda *given, **named: _resolve(new)(real, *given, **named))


def _resolve(name: str) -> Callable[..., object]:
    from pkgutil import resolve_name

    found: Callable[..., object] = resolve_name(f"quorate.{name}")
    return found
