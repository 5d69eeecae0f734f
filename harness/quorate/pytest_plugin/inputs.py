"""The files that a run uses, and the inputs that have no effect on it."""

import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from quorate.paths import given_path
from quorate.pytest_plugin.options import DEFAULTS, VARIABLES, destination
from quorate.pytest_plugin.settings import settings
from quorate.pytest_plugin.use import home

LAB_ONLY = ("lab", "accel", "keep-lab", "no-checkpoint", "freeze-on-failure")


def describe_inputs(config: pytest.Config) -> Iterator[str]:
    """Yield a line for each of the user's files in use, and for each input without effect."""
    options = settings(config)
    for name, file in (("plan", options.plan_file), ("objectives", options.objectives)):
        beside = home(config) / f"{name}.yml"
        if given_path(file) != given_path(DEFAULTS[name]):
            yield f"{name}: {_short(config, file)}"
        elif beside.is_file():
            way_out = f"add --quorate-{name}={beside.name} to addopts in pytest.ini"
            yield f"no effect: {_short(config, beside)}; {way_out}"
    for name, variable in VARIABLES.items():
        given, value = config.getoption(destination(name)), os.environ.get(variable)
        given = ",".join(given) if isinstance(given, list) else given
        if given and value and given_path(given) != given_path(value):
            yield f"no effect: {variable}, because --{name} is {given}"
    if options.inventory:
        unused = (name for name in LAB_ONLY if config.getoption(destination(name)))
        yield from (f"no effect: --{name}, because --inventory needs no lab" for name in unused)


def _short(config: pytest.Config, file: Path) -> Path:
    here = config.invocation_params.dir
    return file.relative_to(here) if file.is_relative_to(here) else file
