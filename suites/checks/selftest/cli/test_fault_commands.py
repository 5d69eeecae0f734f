"""Faults by hand: words become a fault, it stays in place after its process, and is lifted."""

import pytest
from quorate.cli.fault_words import KINDS, fault_of, meaning, usage
from quorate.errors import Exit, InputError
from quorate.faults.expiry import in_place
from quorate.faults.links import CarrierLoss
from quorate.faults.operations import Move
from quorate.faults.packets import DroppedTraffic
from quorate.faults.power import PowerOff
from quorate.lab.capsule import Capsule

from suites.checks.selftest.command_line import replace_lab
from suites.checks.selftest.fakes import FakeTarget


def test_each_fault_has_its_usage_and_its_meaning():
    assert usage("power-off") == "power-off NODE"
    assert usage("carrier-loss") == "carrier-loss NODE [NETWORKS]"
    assert all(meaning(kind).endswith(".") for kind in KINDS)


def test_words_become_a_fault(plan):
    alpha, bravo = plan.data_nodes
    assert fault_of(["power-off", "alpha"], plan) == PowerOff(alpha)
    assert fault_of(["carrier-loss", "alpha", "lan,mgmt"], plan) == CarrierLoss(
        alpha, ("lan", "mgmt")
    )
    assert fault_of(["dropped-traffic", "alpha", "-", "in"], plan) == DroppedTraffic(
        alpha, way="in"
    )
    move = Move(plan.guests["web"], bravo, source=alpha)
    assert fault_of(["move", "web", "bravo", "alpha"], plan) == move


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["flood"], "no fault 'flood'; type `quorate fault list`"),
        (["power-off"], "node: missing; write: quorate fault inject power-off NODE"),
        (["power-off", "delta"], "no node 'delta', it has alpha, bravo, arbiter;"),
        (["power-off", "alpha", "now"], "too many words; write: quorate fault inject power-off"),
        (["carrier-loss", "alpha", "backplan"], "found 'backplan', write one of mgmt, "),
        (["exhausted-inodes", "alpha", "/var "], "path: found '/var ', write a path from / on"),
        (["stopped-service", "alpha", "a;b"], "service: found 'a;b', write a name of letters"),
    ],
)
def test_words_that_are_no_fault_are_refused(plan, words, message):
    with pytest.raises(InputError) as refused:
        fault_of(words, plan)
    assert message in str(refused.value)


class AttachedLab(FakeTarget):
    """A lab that is up, in the folder that the command line names."""

    def attach(self):
        """Connect."""

    def close(self):
        """Disconnect."""


@pytest.fixture
def lab(plan, shell, monkeypatch, tmp_path):
    """The lab `default` in a folder, which is up."""
    folder = tmp_path / "default"
    folder.mkdir()
    lab = AttachedLab(plan, folder, shell)
    replace_lab(monkeypatch, lambda *_, **__: lab)
    monkeypatch.setattr("quorate.cli.fault_commands.require_root", lambda: None)
    monkeypatch.setattr(Capsule, "running", property(lambda _: True))
    return lab


def test_a_fault_stays_in_place_until_it_is_lifted(quorate, lab, plan, tmp_path):
    done = quorate("fault", "inject", "power-off", "alpha", "--lab-dir", tmp_path)
    assert (done.code, done.out.partition(";")[0]) == (0, "in place: power cut of alpha")
    assert not lab.power.is_running("alpha")
    assert [fault.name for fault in in_place(lab.folder, plan).values()] == ["power cut of alpha"]
    done = quorate("fault", "lift", "--all", "--lab-dir", tmp_path)
    assert (done.code, done.out) == (0, "reverted: power cut of alpha\n")
    assert lab.power.is_running("alpha")
    assert not in_place(lab.folder, plan)


def test_one_of_two_faults_is_lifted_by_its_name(quorate, lab, plan, tmp_path):
    for node in ("alpha", "bravo"):
        quorate("fault", "inject", "power-off", node, "--lab-dir", tmp_path)
    quorate("fault", "lift", "power cut of alpha", "--lab-dir", tmp_path)
    assert [fault.name for fault in in_place(lab.folder, plan).values()] == ["power cut of bravo"]
    names = "name a fault in place, or write --all; in place: power cut of bravo"
    quorate("fault", "lift", "--lab-dir", tmp_path).refuses(names)


def test_a_name_and_all_contradict_each_other(quorate, lab, tmp_path):
    assert lab.folder.is_dir()
    done = quorate("fault", "lift", "power cut of alpha", "--all", "--lab-dir", tmp_path)
    done.refuses("name a fault in place, or write --all; in place: none")


@pytest.mark.usefixtures("clock")
def test_a_fault_that_cannot_be_lifted_keeps_no_other_in_place(quorate, lab, plan, tmp_path):
    quorate("fault", "inject", "power-off", "alpha", "--lab-dir", tmp_path)
    lab.shell.answer("--delete", code=1)
    lab.shell.answer("--update")
    lab.shell.answer("crm_mon", 'maintenance-mode="true"')
    quorate("fault", "inject", "maintenance", "--lab-dir", tmp_path)
    done = quorate("fault", "lift", "--all", "--lab-dir", tmp_path)
    done.refuses("still in place: maintenance mode: ", Exit.LAB)
    assert [fault.name for fault in in_place(lab.folder, plan).values()] == ["maintenance mode"]


@pytest.mark.usefixtures("clock")
def test_a_fault_that_does_not_bite_is_an_error_and_stays_in_place(quorate, lab, plan, tmp_path):
    lab.shell.answer("fallocate")
    lab.shell.answer("conv=fsync", code=1)
    done = quorate("fault", "inject", "full-filesystem", "alpha", "/var", "--lab-dir", tmp_path)
    done.refuses("/var full on alpha takes effect", Exit.LAB)
    assert len(in_place(lab.folder, plan)) == 1


def test_a_lab_that_is_down_has_no_faults(quorate, monkeypatch, tmp_path):
    monkeypatch.setattr("quorate.cli.fault_commands.require_root", lambda: None)
    (tmp_path / "default").mkdir()
    done = quorate("fault", "lift", "--all", "--lab-dir", tmp_path)
    done.refuses("lab 'default' is down; type `quorate up`", Exit.LAB)


def test_all_faults_are_listed(quorate):
    done = quorate("fault", "list")
    assert done.code == 0
    assert set(KINDS) <= {line.split()[0] for line in done.out.splitlines()}
