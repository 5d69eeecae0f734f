"""A new project, in which pytest collects for real, and the lab is left out."""

import pytest
from quorate.errors import Exit
from quorate.night import running
from quorate.runs import pytest_process

from suites.checks.selftest.gate.stand_in import StandIn


@pytest.fixture
def stand_in(pytester, quorate, monkeypatch):
    assert quorate("init", "project").code == Exit.OK
    monkeypatch.chdir("project")
    monkeypatch.setenv("QUORATE_LAB_DIR", str(pytester.path / "labs"))
    monkeypatch.setenv("QUORATE_ACCEL", "tcg")
    lab = StandIn()
    for module in (pytest_process, running):
        monkeypatch.setattr(module, "run_module", lab)
    monkeypatch.setattr("quorate.night.morning.write_report", lambda *_: None)
    return lab
