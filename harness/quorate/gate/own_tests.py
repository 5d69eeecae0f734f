"""The mistakes in a project's tests that can be seen before any of them runs."""

import builtins
import dis
import inspect
from collections.abc import Iterable, Iterator
from difflib import get_close_matches
from itertools import pairwise
from types import CodeType, FunctionType, ModuleType

import pytest

from quorate.project.folder import shipped_name


def mistakes_in(items: Iterable[pytest.Item]) -> Iterator[str]:
    """Yield one line for each missing fixture and each undefined name in the project's `items`."""
    for item in items:
        if isinstance(item, pytest.Function) and not (shipped_name(item.path) or _may_skip(item)):
            place = item.nodeid.partition("[")[0]
            for mistake in (*_missing_fixtures(item), *_undefined_names(item)):
                yield f"{place}: {mistake}"


def _may_skip(item: pytest.Function) -> bool:
    """Return whether a mark may keep `item` from running, as for a plugin that is not installed."""
    return any(map(item.get_closest_marker, ("skip", "skipif")))


def _missing_fixtures(item: pytest.Function) -> Iterator[str]:
    """Yield a message with a way out for each fixture that `item` asks for and nobody defines."""
    defined = {*item._fixtureinfo.name2fixturedefs, "request"}
    for name in item.fixturenames:
        if name not in defined:
            known = item.session._fixturemanager._arg2node2fixturedefs
            way_out = _nearest(name, known) or "define it in conftest.py, or leave it out"
            yield f"there is no fixture {name!r}; {way_out}"


def _undefined_names(item: pytest.Function) -> Iterator[str]:
    """Yield each global name that the test's function lacks, and each such name of `quorate`."""
    function = inspect.unwrap(item.function)
    if not isinstance(function, FunctionType):
        return
    names = vars(builtins) | function.__globals__
    module_text = item.path.read_text("utf-8", errors="replace")
    for load, following in pairwise(_instructions(function.__code__)):
        if load.opname != "LOAD_GLOBAL":
            continue
        value = names.get(load.argval)
        if load.argval not in names and "global " not in module_text:  # a fixture may set it
            way_out = _nearest(load.argval, names) or "import or define it"
            yield f"the name {load.argval!r} is not defined; {way_out}"
        elif _is_quorate(value) and following.opname == "LOAD_ATTR":
            yield from _unknown_name(value, following.argval)


def _unknown_name(quorate: object, name: str) -> Iterator[str]:
    """Yield a message with a way out if the module `quorate` has no attribute `name`."""
    if not hasattr(quorate, name):
        way_out = _nearest(name, dir(quorate)) or "docs/own-suite.md lists its names"
        yield f"quorate has no name {name!r}; {way_out}"


def _instructions(code: CodeType) -> Iterator[dis.Instruction]:
    """Yield the instructions of `code`, and of the functions and lambdas in it."""
    yield from dis.get_instructions(code)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _instructions(constant)


def _is_quorate(value: object) -> bool:
    """Return whether `value` is the module `quorate`."""
    return isinstance(value, ModuleType) and value.__name__ == "quorate"


def _nearest(name: str, known: Iterable[str]) -> str:
    """Return the question whether the nearest of the `known` names was meant, or ""."""
    close = get_close_matches(name, [*known], n=1, cutoff=0.75)
    return f"did you mean {close[0]!r}?" if close else ""
