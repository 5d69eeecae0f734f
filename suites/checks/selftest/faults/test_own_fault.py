"""examples/own-fault: a user's fault is injected and expires, and their objective is on record."""

import shutil
import sys
from functools import partial
from importlib import import_module

import pytest
from quorate import Cluster, GuestClient, Injector, PowerOff
from quorate.errors import LabError
from quorate.faults.expiry import Expiry, expire, in_place
from quorate.judge.limits import load
from quorate.paths import CHECKOUT
from quorate.record.events import FaultStep, OutageObjective
from quorate.record.timeline import Timeline

from suites.checks.selftest.outside import NoExpiry
from suites.checks.selftest.views import healthy

EXAMPLE = CHECKOUT / "examples/own-fault"


@pytest.fixture
def example(machine, tmp_path, monkeypatch):
    machine.install("systemd-run", 'echo "$*" > run/backup')
    machine.install("systemctl", "test -e run/$2 && if [ $1 = stop ]; then rm run/$2; fi")
    monkeypatch.syspath_prepend(shutil.copytree(EXAMPLE, tmp_path / "own"))
    yield import_module("test_backup")
    sys.modules.pop("test_backup", None)


@pytest.fixture
def left(example, site, plan):
    """The fault of a run that was killed."""
    fault = example.Backup(plan.nodes["alpha"], plan.guests["web"])
    Expiry(site, fault)
    fault.inject(site)
    del sys.modules["test_backup"], sys.path[0]
    return fault


@pytest.mark.usefixtures("clock")
def test_the_example_runs(example, site, plan):
    timeline, web = Timeline(), plan.guests["web"]
    cluster = Cluster(site, timeline)
    cluster.status = partial(healthy, plan)
    probe = GuestClient(web, timeline, patience=cluster.timings.patience)
    inject = Injector(site, timeline, ready=lambda: None, expiry=NoExpiry)
    objectives = load(EXAMPLE / "objectives.yml")

    example.test_guest_serves_during_a_backup(cluster, web, probe, inject, objectives)

    steps = [one.step for one in timeline.of(FaultStep)]
    assert steps == ["bites", "still bites", "lifted", "gone"]
    limits = [(one.name, one.longest_s) for one in timeline.of(OutageObjective)]
    assert limits == [("backup.hit", 2), ("backup.hit", 5)]


def test_it_expires_without_the_run_that_defined_it(left, site, plan, machine):
    [(order, stored)] = in_place(site.folder, plan).items()
    assert stored.name == "backup of web on alpha"
    assert "test_backup" not in sys.modules, "`quorate status` runs no code of the user"
    assert "/dev/vg_guests/web " in machine.read("run/backup")
    expire(order, site)
    assert left.gone(site)
    assert not order.exists()


def test_a_file_that_no_longer_imports_is_named(left, site, plan, tmp_path):
    (tmp_path / "own/test_backup.py").write_text("class")
    [order] = in_place(site.folder, plan)
    with pytest.raises(LabError, match=r"own/test_backup\.py: invalid syntax.*; fix it"):
        expire(order, site)
    assert left.bites(site)
    assert order.exists()


def test_a_class_inside_a_function_gets_a_warning(target, plan, terminal):
    class Inner(PowerOff):
        pass

    Expiry(target, Inner(plan.nodes["alpha"]))
    assert "may outlast a killed run" in terminal.getvalue()
    assert [*in_place(target.folder, plan).values()] == [PowerOff(plan.nodes["alpha"])]


def test_a_missing_objective_names_the_option():
    with pytest.raises(KeyError, match=r"no objective backup; .* --objectives"):
        load().own["backup"]
