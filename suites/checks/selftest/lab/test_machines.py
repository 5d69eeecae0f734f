"""The input of Vagrant: seeded disks, and one file of values."""

import json
import subprocess
from pathlib import Path
from typing import Any

import psutil
import pytest
import vagrant
from quorate.errors import LabError
from quorate.lab.capsule import Capsule
from quorate.lab.images import disk
from quorate.lab.images.image import Image
from quorate.lab.machines import UNUSED_BY_ARBITRATOR, Machines
from quorate.plan.plan import NETWORKS, Acceleration

KEY = "ssh-ed25519 AAAAkey quorate"


@pytest.fixture
def made(state, plan):
    return Machines(state, plan)


@pytest.fixture
def values(made, state, tmp_path, monkeypatch):
    """The values that Vagrant reads, and each overlay with its base."""
    overlays: list[tuple[str, str]] = []
    monkeypatch.setattr(disk, "run", lambda words, **_: overlays.append(words[-2:]))
    (state.keys / "ssh.pub").write_text(f"{KEY}\n")
    capsule = Capsule(state)
    monkeypatch.setattr(Capsule, "libvirt_uri", "qemu:///system?socket=here")
    node, guest = Image(tmp_path / "node"), Image(tmp_path / "guest")
    made.prepare(capsule, node, guest, Acceleration.TCG)
    values: dict[str, Any] = json.loads((state.folder / "values.json").read_text())
    return {**values, "overlays": {Path(to).name: str(base) for base, to in overlays}}


def test_every_machine_learns_its_name_and_the_labs_key(values, plan):
    for name in plan.nodes:
        assert f" systemd.hostname={name} " in values["cmd_line"][name]
        credential = f'"systemd.set_credential=ssh.authorized_keys.root:{KEY}"'
        assert values["cmd_line"][name].endswith(credential)


@pytest.mark.parametrize("accel", Acceleration)
@pytest.mark.usefixtures("values")
def test_a_node_learns_how_long_its_firmware_takes(made, plan, accel):
    assert " quorate.boot_delay_s=20 " in made._command_line(plan.arbitrator, accel)


def test_only_the_arbitrator_starts_no_libvirt(values, plan):
    for name, line in values["cmd_line"].items():
        masked = [word.split("=")[1] for word in line.split() if word.startswith("systemd.mask=")]
        unused = list(UNUSED_BY_ARBITRATOR) if name == plan.arbitrator.name else []
        assert masked == unused


def test_the_values_name_image_libvirt_and_key(values, state, tmp_path):
    assert values["accel"] == "tcg"
    assert values["libvirt_uri"] == "qemu:///system?socket=here"
    assert values["private_key"] == str(state.keys / "ssh")
    assert (values["kernel"], values["initrd"]) == (
        str(tmp_path / "node" / "vmlinuz"),
        str(tmp_path / "node" / "initrd"),
    )


def test_every_card_and_console_has_its_place(values, plan, state):
    for name, node in plan.nodes.items():
        assert values["macs"][name] == {net: plan.mac(node, net) for net in NETWORKS}
        assert values["consoles"][name] == str(state.consoles / f"{name}.log")
        assert values["guest_consoles"][name]["web"] == str(state.consoles / f"{name}-web.log")


def test_the_box_is_where_vagrant_looks_for_it(values, state, tmp_path):
    box = state.folder / "vagrant" / "boxes" / values["box"] / values["box_version"] / "libvirt"
    assert json.loads((box / "metadata.json").read_text())["format"] == "qcow2"
    assert (box / "box.img").readlink() == tmp_path / "node" / "disk.qcow2"


def test_disks_are_laid_over_the_images(values, tmp_path):
    volume = f"{values['box']}_vagrant_box_image_{values['box_version']}_box.img"
    media = str(tmp_path / "guest" / "media.qcow2")
    assert values["overlays"] == {
        volume: str(tmp_path / "node" / "disk.qcow2"),
        "alpha-media.qcow2": media,
        "bravo-media.qcow2": media,
    }


def test_both_legs_of_a_raid1_start_as_the_same_image(state, plan, tmp_path, monkeypatch):
    overlays: list[list[str]] = []
    monkeypatch.setattr(disk, "run", lambda words, **_: overlays.append(words))
    (state.keys / "ssh.pub").write_text(f"{KEY}\n")
    monkeypatch.setattr(Capsule, "libvirt_uri", "qemu:///system?socket=here")
    mirrored = Machines(state, plan.model_copy(update={"system_disks": 2}))
    node, guest = Image(tmp_path / "node"), Image(tmp_path / "guest")
    mirrored.prepare(Capsule(state), node, guest, Acceleration.TCG)
    legs = {
        Path(words[-1]).name: words[-2] for words in overlays if str(words[-2]) == str(node.disk)
    }
    assert {f"{name}-system2.qcow2" for name in plan.nodes} < legs.keys()


@pytest.fixture
def earlier(state):
    """What an earlier capsule left."""
    left = [state.folder / "vagrant" / "machines" / "alpha", state.disks / "alpha.img"]
    for folder in left:
        folder.mkdir(parents=True)
    return left


@pytest.mark.usefixtures("earlier", "values")
def test_machines_of_an_earlier_capsule_are_forgotten(earlier):
    assert not any(path.exists() for path in earlier)


class FakeVagrant:
    """Says a few lines; fails when it is values to."""

    fails = False

    def __init__(self, root, *, env, err_cm):
        self.env = env

    def up(self, **options):
        assert options == {"provider": "libvirt", "provision": False, "stream_output": True}
        yield "Bringing machine 'alpha' up\n"
        yield f"{Path(self.env['QUORATE_PLAN']).name} {Path(self.env['QUORATE_VALUES']).name}\n\n"
        if self.fails:
            raise subprocess.CalledProcessError(1, "vagrant")


def test_machines_come_up(made, monkeypatch):
    monkeypatch.setattr(vagrant, "Vagrant", FakeVagrant)
    made.up()


def test_vagrants_last_word_is_told(made, monkeypatch):
    monkeypatch.setattr(vagrant, "Vagrant", FakeVagrant)
    monkeypatch.setattr(FakeVagrant, "fails", True)
    with pytest.raises(LabError) as failed:
        made.up()
    assert str(failed.value).startswith("vagrant up failed (plan.json values.json); see /")


def test_vagrants_error_is_shown_and_its_log_is_named(made, monkeypatch, tmp_path):
    error = "[fog][WARNING] Unrecognized arguments\nThe provider 'libvirt'\nwas not found."
    (tmp_path / "vagrant").write_text(f'#!/bin/sh\necho "{error}" >&2; exit 1')
    (tmp_path / "vagrant").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    with pytest.raises(LabError, match=r"\(The provider 'libvirt' was not found.\).*/vagrant.log"):
        made.up()


def test_an_interrupted_vagrant_is_ended_and_nothing_else(made, monkeypatch, tmp_path):
    script = tmp_path / "vagrant"
    script.write_text("read wait")

    def up(*_, **__):
        yield "Bringing machine 'alpha' up\n"
        raise KeyboardInterrupt

    monkeypatch.setattr("vagrant.Vagrant.up", up)
    commands = (["sh", str(script)], ["sh", "-c", "read vagrant"])
    begun = [subprocess.Popen(command, stdin=subprocess.PIPE) for command in commands]
    with pytest.raises(KeyboardInterrupt):
        made.up()
    there = [psutil.pid_exists(process.pid) for process in begun]
    for process in begun:
        process.communicate()
    assert there == [False, True]


def test_a_new_cluster_has_no_console_of_the_last_one(state, request):
    state.console("alpha", "shop", private=False).write_text("of another plan\n")
    request.getfixturevalue("values")
    assert not [*state.consoles.iterdir()]
