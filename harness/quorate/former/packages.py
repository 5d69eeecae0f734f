"""The names of version 0.1.0, for programs that were written for it.

It had the packages `harness`, `fixtures` and `suites`.
"""

import sys
import tomllib
import warnings
from contextlib import suppress
from functools import cache, partial
from importlib import import_module
from importlib.abc import Loader
from importlib.machinery import ModuleSpec, PathFinder
from importlib.util import find_spec
from pathlib import Path
from types import CodeType, ModuleType

from quorate.errors import OldName
from quorate.former.hook import moved_name
from quorate.former.view import View, needs_view
from quorate.paths import PACKAGE

FORMER = "harness"
RENAMED = {
    "HttpSample": "Read",
    "HttpHeld": "ReadHeld",
    "DrbdChange": "ReplicaChange",
    "PROJECT": "CHECKOUT",
    "Duration": "Case",
    "FileStore": "File",
    "RedisStore": "Redis",
    "HttpProbe": "ReadProbe",
    "ProfileLimits": "AccelerationLimits",
    "ReportError": "LabError",
    "StoredVerdict": "Judgement",
    "logged": "Logged",
    "parse_replicas": "read_replicas",
}
PLUGINS = ("harness.pytest_plugin", "harness.pytest_plugin.plugin", "fixtures.lab")
"""pytest takes no module twice as a plugin, and would find one again in the real folder."""
COMMANDS = {
    f"suites.{name}": f"suites.checks.{name}" for name in ("prove", "mutants", "kvm_proof", "peers")
}
"""Programs of a checkout, for `python -m`."""


def spec_of(name: str) -> ModuleSpec | None:
    """Return how to import a module by its former name, or None if the name is not ours."""
    if _is_ours(name) and (name in moved() or find_spec(_new(name))):
        return ModuleSpec(name, FormerName(), is_package=_needs_stand_in(name))
    return None


@cache
def moved() -> dict[str, list[str]]:
    """Return the modules that now have the names of a module that was merged or split."""
    table = tomllib.loads((PACKAGE / "former/modules.toml").read_text(encoding="utf-8"))
    return {
        f"{package}.{module}": [f"quorate.{home}" for home in homes.split()]
        for package, modules in table.items()
        for module, homes in modules.items()
    }


def _is_ours(name: str) -> bool:
    """Return whether nobody else has the name, or asks whether another package has it."""
    top = name.partition(".")[0]
    other = PathFinder.find_spec(top)
    if other is None:
        return top == FORMER or isinstance(sys.modules.get(FORMER), View)
    folders = [Path(one).resolve() for one in other.submodule_search_locations or ()]
    if top == FORMER:  # a checkout has such a folder, and an uninstalled 0.1.0 may leave one
        return other.origin is None and not any(any(one.glob("*.py")) for one in folders)
    return (PACKAGE / top).resolve() in folders and (name in moved() or name in COMMANDS)


def _needs_stand_in(name: str) -> bool:
    """Return whether no module of this package can take the former name."""
    return name in PLUGINS or (name in moved() and not find_spec(_new(name)))


def _new(name: str) -> str:
    return COMMANDS.get(name) or f"quorate.{name}".replace(f".{FORMER}", "", 1)


class FormerName(Loader):
    """Imports a module of this package under its former name."""

    def exec_module(self, module: ModuleType) -> None:
        """Put the module with the new name in its place, and let it look for the names it had."""
        former, name = module, module.__name__
        if not _needs_stand_in(name):
            module = sys.modules[name] = import_module(_new(name))
        if name in moved():
            vars(module)["__getattr__"] = partial(_moved_attribute, name)
        if needs_view(name):
            sys.modules[name] = View(former, module)
        if "." not in name:
            warnings.warn(f"the package `{name}` is now `{_new(name)}`", OldName, stacklevel=2)

    def get_code(self, name: str) -> CodeType:
        """Return the program for `python -m`."""
        if name in COMMANDS:
            warnings.warn(f"`{name}` is now `{_new(name)}`", OldName, stacklevel=2)
        program = f"import runpy; runpy.run_module({_new(name)!r}, run_name='__main__')"
        return compile(program, name, "exec")


def _moved_attribute(module: str, name: str) -> object:
    new = RENAMED.get(name, name)
    for home in () if name in ("__file__", "__path__") else moved()[module]:
        if new in (names := vars(import_module(home))):
            if (home, new) != (_new(module), name):
                warnings.warn(f"`{module}.{name}` is now `{home}.{new}`", OldName, stacklevel=2)
            return names[new]
        with suppress(AttributeError):  # it may have moved once more
            return moved_name(home, new, stacklevel=3)
    return moved_name(_new(module), name, stacklevel=3)
