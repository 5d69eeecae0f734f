"""`doctor` and `gate` refuse an own VM that a lab would refuse, and start none for it."""

import json
import shutil

import pytest
from quorate.errors import Exit
from quorate.host import own_vm


def found(state, plan):
    return {one.what: f"{one.verdict}: {one.detail}" for one in own_vm.findings(state, plan)}


@pytest.mark.parametrize(
    ("keys", "told"),
    [
        ({}, "ok: shop: a copy of /"),
        ({"image": "bd.raw"}, "bd.raw does not exist; correct the path"),
        ({"format": "qcow2"}, "lacking: guests.shop.image: "),
        ({"login": "root", "key": "gone"}, "lacking: guests.shop.key: "),
    ],
)
def test_doctor_has_a_line_for_the_image(planned, state, keys, told):
    assert told in found(state, planned(**keys))["own VM"]
    assert not state.own_vm.exists()


def test_doctor_fails_for_a_wrong_path(planned, quorate, tmp_path):
    planned(image="bd.raw")
    done = quorate("doctor", "--plan", tmp_path / "plan.yml", "--lab-dir", tmp_path, "--json")
    assert done.code == Exit.FAILED
    assert {one["what"]: one["verdict"] for one in json.loads(done.out)}["own VM"] == "lacking"


def test_without_qemu_img_only_the_path_is_checked(planned, state, monkeypatch):
    monkeypatch.setattr(shutil, "which", lambda _: None)
    assert found(state, planned())["own VM"].startswith("note: not tried: qemu-img")
    assert found(state, planned(image="bd.raw"))["own VM"].startswith("lacking")


@pytest.mark.parametrize(("reason", "told"), [("no KVM", "use a machine with KVM"), (None, "ok: ")])
def test_large_sectors_need_kvm(planned, state, monkeypatch, reason, told):
    monkeypatch.setattr("quorate.lab.own_image.check_files", lambda *_: None)
    monkeypatch.setattr("quorate.lab.accel.plain_reason", lambda: reason)
    assert told in found(state, planned(firmware="uefi", sector_size=4096))["own VM"]


@pytest.mark.parametrize(("version", "is_told"), [("7.2.22", True), ("10.0.2", False)])
def test_doctor_states_the_limit_of_an_old_qemu_before_there_is_an_image(
    plan, state, qemu, version, is_told
):
    qemu(version)
    assert ("x86-64-v2" in "".join(found(state, plan).values())) == is_told


@pytest.mark.parametrize(
    ("image_is", "change"),
    [("db.raw", "guests.shop.image=bd.raw"), ("bd.raw", "guests.shop.image=db.raw")],
)
def test_a_gate_refuses_a_wrong_image_on_either_side(
    planned, quorate, tmp_path, monkeypatch, image_is, change
):
    planned(image=image_is)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("QUORATE_LAB_DIR", str(tmp_path / "labs"))
    quorate("gate", change, "--plan", "plan.yml", "--collect-only").refuses("bd.raw does not exist")
