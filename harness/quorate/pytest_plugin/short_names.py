"""The short names of the options, as `--plan`. Another project may use each of them for itself."""

import argparse
import os
from collections.abc import Sequence
from contextlib import suppress

import pytest
from _pytest.config.argparsing import Argument

from quorate.pytest_plugin.options import DEFAULTS, OPTIONS, VARIABLES, destination


def add_short_names(parser: pytest.Parser, words: Sequence[str]) -> None:
    """Add those that this run uses. The others stay free for a conftest.py that is read later."""
    given = {str(word).partition("=")[0] for word in words}
    from_file = any(word.startswith("@") for word in given)
    group = parser.getgroup("quorate")
    for name, how in OPTIONS.items():
        if from_file or f"--{name}" in given:
            hidden = how | {"help": argparse.SUPPRESS}
            with suppress(ValueError, argparse.ArgumentError):  # another plugin has it
                group.addoption(f"--{name}", dest=destination(name), default=None, **hidden)


def fill_short_names(config: pytest.Config) -> None:
    """Let `getoption("--plan")` and `option.plan` give the value, until another plugin adds it."""
    destinations, filled = config._parser._opt2dest, set()
    for name in OPTIONS:
        short = name.replace("-", "_")
        is_ours = destinations.setdefault(f"--{name}", destination(name)) == destination(name)
        if is_ours and short not in destinations.values():
            setattr(config.option, short, _value(config, name))
            destinations[f"--{name}"] = short
            filled.add(short)

    def hand_over(option: Argument) -> None:
        if option.dest in filled:  # pytest sets a default only where there is no value
            filled.remove(option.dest)
            delattr(config.option, option.dest)
        config._processopt(option)

    config._parser._processopt = hand_over


def _value(config: pytest.Config, name: str) -> object:
    """Return the option, or else its variable, or else its default."""
    value = config.getoption(destination(name))
    if value is not None or name == "profile":  # its variable is no list
        return value
    empty = {"append": [], "store_true": False}.get(OPTIONS[name].get("action", ""))
    return os.environ.get(VARIABLES.get(name, "")) or DEFAULTS.get(name, empty)
