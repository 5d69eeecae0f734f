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
        in_project = home(config) / f"{name}.yml"
        if given_path(file) != given_path(DEFAULTS[name]):
            yield f"{name}: {_relative_to_start(config, file)}"
        elif in_project.is_file():
            way_out = f"add --quorate-{name}={in_project.name} to addopts in pytest.ini"
            yield f"no effect: {_relative_to_start(config, in_project)}; {way_out}"
    for name, variable in VARIABLES.items():
        option_value, value = config.getoption(destination(name)), os.environ.get(variable)
        option_value = ",".join(option_value) if isinstance(option_value, list) else option_value
        if option_value and value and given_path(option_value) != given_path(value):
            yield f"no effect: {variable}, because --{name} is {option_value}"
    if options.inventory:
        unused = (name for name in LAB_ONLY if config.getoption(destination(name)))
        yield from (f"no effect: --{name}, because --inventory needs no lab" for name in unused)


def _relative_to_start(config: pytest.Config, file: Path) -> Path:
    """Return `file` relative to the folder in which pytest started, if it lies below that."""
    here = config.invocation_params.dir
    return file.relative_to(here) if file.is_relative_to(here) else file
