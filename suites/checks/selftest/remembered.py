"""What depends on its input alone is worked out once, for all self-tests of a process."""

import os
import subprocess
import threading
from contextlib import ExitStack, contextmanager
from functools import cache
from itertools import takewhile

import pytest
import typer.main
from quorate.site import tools

AGAIN = """
import io, runpy, sys
for line in open(0):
    sys.stdin = io.StringIO(line)
    runpy.run_path(sys.argv[1], run_name="__main__")
    print("END", flush=True)
"""
"""Runs a script for each line of its input."""
_COMMANDS = {}
_run = cache(tools._run.__wrapped__)


class Programs(ExitStack):
    """Runs the programs of `tools`. crmsh is slow to import, so the process of its parser stays."""

    def __init__(self, home):
        super().__init__()
        self._home, self._lock, self._parser = home, threading.Lock(), None

    def run(self, words, given, **env):
        if not words[-1].endswith("crmsh_parser.py"):
            return _run(words, given, **env)
        with self._lock:
            if self._parser is None or self._parser.poll() is not None:
                self._parser = self._started(*words, **env)
            self._parser.stdin.write(given + b"\n")
            self._parser.stdin.flush()
            output = b"".join(takewhile(b"END\n".__ne__, self._parser.stdout))
        return subprocess.CompletedProcess(words, int(not output), output, b""), b""

    def _started(self, *words, **env):
        command = [*words[:-1], "-c", AGAIN, words[-1]]
        pipes = dict.fromkeys(("stdin", "stdout"), subprocess.PIPE)
        env |= {"HOME": self._home, "PATH": f"{os.defpath}:/usr/sbin", "CIB_file": os.devnull}
        process = self.enter_context(subprocess.Popen(command, cwd=self._home, env=env, **pipes))
        self.callback(process.kill)
        return process


def get_command(app, *, build=typer.main.get_command):
    """An app grows when more of its modules are imported."""
    key = app, len(app.registered_commands), len(app.registered_groups)
    if key not in _COMMANDS:
        top = _COMMANDS[key] = build(app)
        _fix_help(top, typer.Context(top, **top.context_settings))
    return _COMMANDS[key]


def _fix_help(command, context):
    """A command keeps the help option of its first context. One without a parent lacks `-h`."""
    command.get_help_option(context)
    for inner in getattr(command, "commands", {}).values():
        _fix_help(inner, typer.Context(inner, context))


@contextmanager
def remembered(home):
    """Let the real programs and parsers see each input once."""
    with pytest.MonkeyPatch.context() as patch, Programs(home) as programs:
        patch.setattr(tools, "_run", programs.run)
        patch.setattr(typer.main, "get_command", get_command)
        yield
