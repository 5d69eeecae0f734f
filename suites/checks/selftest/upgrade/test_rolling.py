"""An upgrade goes through the living cluster node after node."""

from contextlib import contextmanager
from dataclasses import replace

import pytest
from quorate.build import upgrade
from quorate.changes.change import Change
from quorate.cluster.cluster import Cluster
from quorate.errors import InputError, LabError
from quorate.faults.power import Shutdown
from quorate.lab.images.image import Image

from suites.checks.selftest.views import healthy

CHANGE = Change(title="newer QEMU", upgrade=["qemu-system-x86/backports"])
MACHINE = "<domain><os><kernel>/old</kernel><initrd>/old</initrd></os></domain>"


@pytest.fixture
def done(lab, monkeypatch, tmp_path):
    """What is done to the cluster, in order. Both guests end up on alpha, the DC is the arbiter."""
    done: list[str] = []
    status = healthy(lab.plan)
    status = replace(status, view=replace(status.view, dc="arbiter"))

    @contextmanager
    def serving(*_):
        yield "http://here/"

    def wait_until(_, condition, **__):
        done.append(f"wait: {condition}")
        return status

    def install(_, __, node, packages, *, anew):
        assert anew
        done.append(f"{node}: install {' '.join(packages)}")

    def host_of(cluster, _):
        return cluster.target.plan.nodes["alpha"]

    monkeypatch.setattr(upgrade, "serving", serving)
    monkeypatch.setattr(upgrade, "install_from", install)
    monkeypatch.setattr(upgrade, "check_kvm", lambda _: done.append("verify guests"))
    monkeypatch.setattr(upgrade, "unpack_kernel", lambda packages, *_: bool(packages))
    monkeypatch.setattr(Shutdown, "inject", lambda fault, _: done.append(f"{fault.node}: off"))
    monkeypatch.setattr(Shutdown, "lift", lambda fault, _: done.append(f"{fault.node}: on"))
    monkeypatch.setattr(Cluster, "wait_until", wait_until)
    monkeypatch.setattr(Cluster, "host_of", host_of)
    lab.node_image = Image(tmp_path)
    lab.shell.answer("^(crm_attribute|cibadmin|crm_resource) ")
    return done


def test_each_node_is_upgraded_in_standby_and_the_guests_return(lab, done):
    upgrade.upgrade(lab, ["lvm2=2.03"])
    assert done[:6] == [
        "wait: the DC is alpha or bravo or arbiter",
        "arbiter: install lvm2=2.03",
        "arbiter: off",
        "arbiter: on",
        "wait: alpha, bravo, arbiter are online",
        "wait: the cluster is settled",
    ]
    assert [line for line in done if "install" in line][1:] == [
        "alpha: install lvm2=2.03",
        "bravo: install lvm2=2.03",
    ]
    assert (done[-4], done[-1]) == ("verify guests", "wait: shop runs on bravo")
    assert ("arbiter", "crm_resource --wait --timeout=300s") in lab.shell.asked
    standby = [command.split()[2:] for _, command in lab.shell.asked if "standby" in command]
    assert standby[:2] == [
        ["arbiter", "--name", "standby", "--update", "on"],
        ["arbiter", "--name", "standby", "--delete"],
    ]


def test_the_arbitrator_is_the_controller_again(lab, done, monkeypatch):
    """Pacemaker is restarted on each data node that is it, in standby."""
    plan, dcs = lab.plan, ["arbiter"] * 3 + ["alpha", "alpha", "bravo", "bravo"]
    monkeypatch.setattr(upgrade, "_wait_for_dc", lambda _: plan.nodes[dcs.pop(0)])
    lab.shell.answer("^systemctl restart pacemaker$")
    upgrade.upgrade(lab, ["lvm2=2.03"])
    restarted = [node for node, command in lab.shell.asked if "restart pacemaker" in command]
    assert (restarted, dcs) == (["alpha", "bravo"], [])
    assert done[-1] == "wait: shop runs on bravo"


@pytest.mark.usefixtures("done")
def test_a_new_kernel_is_that_of_each_nodes_next_start(lab, monkeypatch):
    defined: list[str] = []
    monkeypatch.setattr(
        lab.hypervisor, "definitions", lambda: ({}, dict.fromkeys(lab.plan.nodes, MACHINE))
    )
    monkeypatch.setattr(lab.hypervisor, "define", lambda _, machines: defined.extend(machines))
    (lab.state.packages / "archives").mkdir(parents=True)
    (lab.state.packages / "archives" / "linux-image-7_7.3-1_amd64.deb").touch()
    lab.shell.answer("^uname -r", "7\n")
    upgrade.upgrade(lab, ["linux-image-7=7.3-1"])
    [folder] = lab.state.disks.glob("kernel-*")
    boot = f"<kernel>{folder}/vmlinuz</kernel><initrd>{folder}/initrd</initrd>"
    assert defined == [f"<domain><os>{boot}</os></domain>"] * 3
    with pytest.raises(LabError, match="alpha runs Linux 7 after the upgrade"):
        upgrade._check_kernel(lab, ["linux-image-8=8.1-1"])


@pytest.fixture
def newest(lab, monkeypatch):
    """The versions that apt finds."""
    versions: list[str] = []

    @contextmanager
    def outside():
        yield

    monkeypatch.setattr(lab.capsule, "outside", outside)
    monkeypatch.setattr(upgrade, "download", lambda *_, **__: versions)
    lab.shell.answer("^cat /")
    return versions


def test_a_change_gets_the_versions_that_were_downloaded(lab, newest):
    """So a derived checkpoint is made again when there is a newer one."""
    newest.append("qemu-system-x86=11.1")
    assert upgrade.with_versions(lab, CHANGE).upgrade == newest
    other = Change(title="a script", nodes="true")
    assert upgrade.with_versions(lab, other) is other


@pytest.mark.usefixtures("newest")
def test_an_upgrade_that_changes_nothing_is_refused(lab):
    with pytest.raises(InputError, match="upgrades nothing: the nodes have these versions"):
        upgrade.with_versions(lab, CHANGE)
