"""The checks of an image, its copy, and the comparison of replicas on that copy."""

import shutil
import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest
from quorate.errors import InputError
from quorate.lab import own_image, regions
from quorate.lab.images.disk import overlay
from quorate.lab.state import State

MIB = 2**20
QCOW2 = "qemu-img convert -O qcow2 db.raw x"
OPEN = f"""{QCOW2} -o lazy_refcounts=on
qemu-io -t none -c 'write 9M 2M' -c flush -c 'sigraise 9' x || ! qemu-img check -q x"""
"""As a copy of a snapshot of an image that virt-install has made."""
LARGE_SECTORS = r"truncate -s 9M x; printf 'g\nw\n' | fdisk --sector-size 4096 x"


def sh(script, folder):
    subprocess.run(["sh", "-ec", script], cwd=folder, check=True, capture_output=True)


@pytest.mark.parametrize(
    ("made", "form", "told"),
    [
        (":", "raw", "does not exist"),
        ("mkfifo x", "raw", "no regular file"),
        (": > x", "qcow2", "cut off"),
        ("head -c 2M db.raw > x", "raw", "cut off"),
        ("truncate -s 9M x; echo 'label: gpt' | sfdisk x; truncate -s 8M x", "raw", "cut off"),
        (f"{QCOW2}; truncate -s -200k x", "qcow2", "cut off"),
        (f"{QCOW2}; truncate -s 2k x", "qcow2", "cut off"),
        (f"{OPEN}; truncate -s -200k x", "qcow2", "cut off"),
        (f"{OPEN}; echo damaged | dd of=x bs=64k seek=3 conv=notrunc", "qcow2", "cut off"),
        (f"{OPEN}; head -c 1 /dev/zero | dd of=x bs=1 seek=79 conv=notrunc", "qcow2", "cut off"),
        (QCOW2, "raw", "write `format: qcow2`"),
        ("ln db.raw x", "qcow2", "write `format: raw`"),
        ("qemu-img convert -O vmdk db.raw x", "raw", "another format"),
        ("qemu-img create -f qcow2 -F raw -b db.raw x", "qcow2", "backing file"),
        ("qemu-img create -f qcow2 -o data_file=y x 1M", "qcow2", "data file"),
        ("qemu-img create -f qcow2 x 513G", "qcow2", "more than 512 GiB"),
        ("qemu-img create -f qcow2 x 1G", "qcow2", "no partition table"),
        (f"{QCOW2}; qemu-img resize --shrink x 100M", "qcow2", "cut off"),
        ("truncate -s 9M x; echo 'label: gpt' | sfdisk x", "raw", "write `firmware: uefi`"),
        (LARGE_SECTORS, "raw", "write `sector_size: 4096`"),
        (f"{LARGE_SECTORS}; mv x db.raw; {QCOW2}", "qcow2", "write `sector_size: 4096`"),
    ],
)
def test_an_unfit_file_is_refused(planned, state, tmp_path, made, form, told):
    sh(made, tmp_path)
    with pytest.raises(InputError, match=rf"^guests\.shop\.image: .*{told}.*$"):
        own_image.check(state, planned(image="x", format=form))


@pytest.mark.parametrize(
    ("made", "keys"),
    [
        (LARGE_SECTORS, {"firmware": "uefi", "sector_size": 4096}),
        ("truncate -s 9M x; echo 'label: gpt' | sfdisk x", {"firmware": "uefi"}),
        ("truncate -s 9M x; echo 'label: gpt' | sfdisk x; echo code | dd of=x conv=notrunc", {}),
        ("cp --sparse=always db.raw x; truncate -s 100G x", {}),
    ],
)
def test_a_disk_that_fits_its_keys_is_taken(planned, state, tmp_path, made, keys):
    sh(made, tmp_path)
    own_image.check(state, planned(image="x", **keys))


def test_a_copy_of_an_open_image_with_lazy_refcounts_is_taken_whole(planned, state, tmp_path):
    sh(OPEN, tmp_path)
    plan, before = planned(image="x", format="qcow2"), (tmp_path / "x").read_bytes()
    own_image.check(state, plan)
    base = own_image.base_disk(state, plan, plan.own_vm)
    sh(f"qemu-io -r -c 'read -P 0xcd 10M 2M' {base}", tmp_path)
    assert (tmp_path / "x").read_bytes() == before


def test_an_image_is_refused_while_qemu_may_write_it(planned, state, image):
    pipe = subprocess.PIPE
    with subprocess.Popen(["qemu-io", "-f", "raw", image], stdin=pipe, stdout=pipe) as qemu:
        qemu.stdout.read(1)
        with pytest.raises(InputError, match="in use"):
            own_image.check(state, planned())
    own_image.check(state, planned())


def test_too_little_room_is_refused(planned, state, monkeypatch):
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=900 * MIB))
    with pytest.raises(InputError, match="which has 900; free some"):
        own_image.check(state, planned())


@pytest.mark.parametrize("kind", ["ed25519", "ecdsa -m PEM"])
def test_a_key_that_cannot_log_in_is_refused(planned, state, tmp_path, kind):
    sh(f"ssh-keygen -t {kind} -N '' -f plain; ssh-keygen -t {kind} -N secret -f locked", tmp_path)
    own_image.check(state, planned(login="root", key="plain"))
    for key in ("locked", "plain.pub", "db.raw"):
        with pytest.raises(InputError, match="no private SSH key without a passphrase"):
            own_image.check(state, planned(login="root", key=key))


def test_an_unknown_service_is_refused(planned, state):
    with pytest.raises(InputError, match="no service 'oracle'"):
        own_image.check(state, planned(write=["oracle"]))


@pytest.mark.parametrize("size", ["2G", "512G"])
def test_the_copy_costs_only_its_data_and_the_image_is_unchanged(planned, state, tmp_path, size):
    sh(f"{QCOW2} -c; qemu-img resize x {size}; mv x 'a, b: c'", tmp_path)
    plan, before = planned(image="a, b: c", format="qcow2"), (tmp_path / "a, b: c").read_bytes()
    own_image.check(state, plan)
    base = own_image.base_disk(state, plan, plan.own_vm)
    sh(f"qemu-img dd bs=1M count=3 if={base} of=y; cmp -n 2M -i 1M:0 y db.raw", tmp_path)
    assert base.stat().st_size < 2 * MIB
    assert Path(plan.own_vm.image).read_bytes() == before


@pytest.mark.parametrize(
    ("writes", "differs"),
    [
        (("write -P 1 9M 4k", "write -P 1 9M 4k"), None),
        (("write -P 1 9M 4k", "write -P 2 9M 4k"), 8 * MIB),
        (("write -P 0 9M 4k", "flush"), None),
        (("flush", "write -z 2M 64k"), MIB),
        (("write 0 1M", "write 305M 4k"), None),
    ],
)
def test_replicas_are_compared_where_one_has_written(planned, state, monkeypatch, writes, differs):
    plan, volumes, lengths, read = planned(), [], [], regions._read
    for name, write in zip("ab", writes, strict=True):
        overlay(state.disks / name, own_image.base_disk(state, plan, plan.own_vm))
        sh(f"qemu-io -c '{write}' {name}", state.disks)
        overlay(top := state.disks / f"{name}.top", state.disks / name)
        volumes.append(regions.regions_of_volume(regions.regions_of(top), {0: MIB}, 304 * MIB))
    monkeypatch.setattr(regions, "_read", lambda at, n: lengths.append(n) or read(at, n))
    assert regions.first_difference(*volumes, size=304 * MIB) == differs
    assert sum(lengths) <= 2 * 2**16


def test_discard_deletes_the_copies_of_a_gate_too_and_names_those_of_other_labs(quorate, state):
    for lab in (state, State(state.root, "default-changed"), State(state.root, "other")):
        lab.lock().close()
        for folder in (
            lab.own_vm,
            lab.disks,
            lab.consoles,
            lab.checkpoint,
            lab.derived,
            lab.frozen,
        ):
            folder.mkdir(exist_ok=True)
            (folder / "secret").touch()
    done = quorate("down", "--discard", "--lab-dir", state.root)
    assert {file.parts[-3] for file in state.root.rglob("secret")} == {"other"}
    assert "quorate down --discard --lab other" in done.out
