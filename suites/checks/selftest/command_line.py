"""Calls of the command `quorate` in this process."""

import sys

import pytest
from quorate.cli.main import main
from quorate.errors import Exit


def replace_lab(monkeypatch, fake):
    """Replace `Lab`, first in the commands: their lazy import keeps what it first finds."""
    for module in ("cli.fault_commands", "cli.lab_commands", "cli.status_command", "lab.lab"):
        monkeypatch.setattr(f"quorate.{module}.Lab", fake)


class Command:
    """A call of `quorate`: its exit status and its output."""

    patch: pytest.MonkeyPatch
    capsys: pytest.CaptureFixture[str]

    def __init__(self, *words):
        self.patch.setattr(sys, "argv", ["quorate", *map(str, words)])
        with pytest.raises(SystemExit) as end:
            main()
        output = self.capsys.readouterr()
        code = end.value.code
        assert isinstance(code, int)
        self.code, self.out, self.err = code, output.out, output.err

    def refuses(self, text, status=Exit.USAGE):
        """Assert that the command refused its input, with one line that contains `text`."""
        [line] = self.err.splitlines()
        assert line.startswith("quorate: ")
        assert text in line
        assert self.code == status
