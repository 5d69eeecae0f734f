"""The commands of docs/first-run.md, read from that page. CI runs the one that builds a lab."""

import re
import subprocess
import sys
from pathlib import Path

from quorate.errors import Exit
from quorate.paths import CHECKOUT

from suites.checks.selftest.verdicts import store_run

PAGE = (CHECKOUT / "docs/first-run.md").read_text("utf-8")
COMMANDS = re.findall(r"(?m)^    (?:\.venv/bin/)?(\w.*?)(?: +#.*)?$", PAGE)
IN_THE_TEXT = re.findall(r"`(quorate \w+ [^`]+)`", PAGE)


def test_each_command_works_in_the_order_of_the_page(quorate, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("QUORATE_LAB_DIR", str(tmp_path / ".lab"))
    assert "make failover" in COMMANDS
    for command in (*COMMANDS, *IN_THE_TEXT):
        match command.split():
            case ["cd", folder]:
                monkeypatch.chdir(folder)
            case ["quorate", "doctor"]:  # this machine may lack something
                assert quorate("doctor").code in (Exit.OK, Exit.FAILED)
            case ["quorate", "test", *words]:  # up to the start of the lab
                call = [sys.executable, "-m", "quorate.cli", "test", *words, "--setup-plan"]
                assert "SETUP    F inject" in subprocess.check_output(call, text=True)
            case ["quorate", "report", run]:
                (folder := Path(run)).mkdir(parents=True)
                store_run(folder)
                assert "verdict" in quorate("report", run).out
            case ["quorate", *words]:
                assert quorate(*words).code == Exit.OK
            case _:
                assert f"\nstep {command}\n" in (CHECKOUT / ".ci/run").read_text()
