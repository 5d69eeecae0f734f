"""Commands that would start a lab end when pytest has collected."""

import os
import sys

import pytest
from quorate import exploration
from quorate.night import running
from quorate.runs import pytest_process


@pytest.fixture
def collected(pytester, quorate, monkeypatch):
    """Runs a command until pytest has collected. Returns the ids, and the command."""
    ids = []

    def collect(arguments):
        run = pytester.inline_run(*arguments, "--collect-only", "--assert=plain")
        calls = run.getcalls("pytest_collection_finish")
        ids[:] = [item.nodeid for call in calls for item in call.session.items]
        sys.exit(run.ret)

    monkeypatch.setattr(os, "execv", lambda _, words: collect(words[3:]))
    for module in (exploration, pytest_process, running):
        monkeypatch.setattr(module, "run_module", lambda _, words, **__: collect(words))
    monkeypatch.setattr("quorate.gate.running.Child", lambda _, words: collect(words))
    return lambda *words: (ids, quorate(*words))
