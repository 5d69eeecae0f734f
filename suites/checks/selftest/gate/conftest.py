"""A new project, in which pytest collects for real, and the lab is left out."""

import pytest
from quorate.errors import Exit
from quorate.gate import labs
from quorate.gate.gating import Gating
from quorate.host.capacity import Resources
from quorate.night import running
from quorate.pytest_plugin import result_keys

from suites.checks.selftest.gate.stand_in import StandIn


@pytest.fixture
def stand_in(pytester, quorate, monkeypatch):
    assert quorate("init", "project").code == Exit.OK
    monkeypatch.chdir("project")
    monkeypatch.setenv("QUORATE_LAB_DIR", str(pytester.path / "labs"))
    monkeypatch.setenv("QUORATE_ACCEL", "tcg")
    lab = StandIn()
    monkeypatch.setattr(running, "run_module", lab)
    monkeypatch.setattr("quorate.gate.running.Child", lab.child)
    monkeypatch.setattr(labs, "resources_of_this_machine", lambda: Resources(2, 16384))
    monkeypatch.setattr(result_keys, "packages_digest", lambda *_: lab.packages)
    collect = Gating.pytest_configure

    def remember(gating, config):
        lab.gating = gating
        collect(gating, config)

    monkeypatch.setattr(Gating, "pytest_configure", remember)
    monkeypatch.setattr("quorate.night.morning.write_report", lambda *_: None)
    return lab
