"""The short names of the options, as `--plan`. Another project may use each of them for itself."""

import argparse
from collections.abc import Sequence
from contextlib import suppress

import pytest

from quorate.pytest_plugin.options import OPTIONS, destination


def add_short_names(parser: pytest.Parser, words: Sequence[str]) -> None:
    """Add to `parser` each short option that occurs in the command line's `words`.

    The others stay free for a conftest.py that is read later.
    """
    given = {str(word).partition("=")[0] for word in words}
    from_file = any(word.startswith("@") for word in given)
    group = parser.getgroup("quorate")
    for name, arguments in OPTIONS.items():
        if from_file or f"--{name}" in given:
            hidden = arguments | {"help": argparse.SUPPRESS}
            with suppress(ValueError, argparse.ArgumentError):  # another plugin has it
                group.addoption(f"--{name}", dest=destination(name), default=None, **hidden)


def show_ours_first(parser: pytest.Parser) -> None:
    """Put Quorate's options at the top of the help of `parser`, each with its short name."""
    ours = parser.getgroup("quorate")._arggroup
    for action in ours._group_actions:
        long_name = action.option_strings[0]
        short_name = long_name.replace("--quorate-", "--")
        taken_by = parser.optparser._option_string_actions.get(short_name)
        if not taken_by or taken_by.dest == action.dest:
            action.option_strings = [short_name]
    ours.title = "options of Quorate (each also has a long name: --plan is --quorate-plan)"
    groups = parser.optparser._action_groups  # argparse has no public way to order them
    groups.insert(0, groups.pop(groups.index(ours)))
    parser.optparser.usage = "quorate test [TESTS...] [OPTIONS]"
