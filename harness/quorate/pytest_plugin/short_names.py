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
