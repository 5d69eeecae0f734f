"""The script of docs/migration.md, on files. suites/migration runs it on devices and over SSH."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from quorate.fixtures.migration import manual
from quorate.paths import CHECKOUT

pytestmark = pytest.mark.programs
MIB = 2**20
DATA = b"a" * MIB + bytes(MIB) + b"c" * MIB
OLD = b"x" * 4 * MIB
SOURCE, TARGET = Path("old disk"), Path("new disk")
CUT = "qemu-img convert -O {} 'old disk' image; truncate -s -{} image"
OVERLAY = """qemu-img create -f qcow2 -F raw -b "$PWD/old disk" overlay
qemu-io -c 'write -z 0 1M' -c 'write -P 98 1M 1M' overlay"""


@pytest.fixture(autouse=True)
def disks(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("QUORATE_DISK_STATE", str(tmp_path / "state"))
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setenv("PATH", f"{os.environ['PATH']}:/usr/sbin:/sbin")
    SOURCE.write_bytes(DATA)
    TARGET.write_bytes(OLD)


def shell(script):
    subprocess.run(["sh", "-ec", script], check=True, capture_output=True)


def disk(*words):
    command = ["bash", manual.SCRIPT, *words]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def refusal(*words):
    before = SOURCE.read_bytes(), TARGET.read_bytes()
    done = disk(*words)
    assert (done.returncode, done.stderr.count("\n")) == (2, 1), done.stderr
    assert (SOURCE.read_bytes(), TARGET.read_bytes()) == before
    return done.stderr


@pytest.mark.parametrize("form", ["raw", "qcow2", "qcow2 -c", "vmdk", "vdi"])
def test_a_copy_has_the_data_and_the_holes_of_its_source(form):
    shell(f"qemu-img convert -O {form} 'old disk' image")
    before = Path("image").read_bytes()
    assert disk("copy", "image", form.split()[0], TARGET).returncode == 0
    assert TARGET.read_bytes() == DATA + OLD[len(DATA) :]
    assert Path("image").read_bytes() == before


@pytest.mark.parametrize(
    ("before", "source", "form", "reason"),
    [
        (f"truncate -s {len(DATA) - 1} 'new disk'", SOURCE, "raw", "is too small"),
        ("qemu-img create -f qcow2 image 1G", "image", "qcow2", "is too small"),
        ("mke2fs -F 'new disk'", SOURCE, "raw", "holds data (ext2)"),
        ("echo , | sfdisk 'new disk'", SOURCE, "raw", "holds data (dos)"),
        ("qemu-img create -f qcow2 image 1M", "image", "raw", "give qcow2"),
        ("ln -s 'new disk' link", "link", "raw", "the source itself"),
        ("", SOURCE, "qcow2", "is no qcow2 image"),
        ("qemu-img create -f vdi image 1M", "image", "raw", "give vdi"),
        ("qemu-img create -f vmdk image 1M", "image", "raw", "give vmdk"),
        ("gzip < 'old disk' > image", "image", "raw", "unpack it"),
        (CUT.format("qcow2", "1M"), "image", "qcow2", "cut short"),
        (CUT.format("qcow2", "512"), "image", "qcow2", "cut short"),
        (CUT.format("vdi", "512"), "image", "vdi", "cut short"),
        (OVERLAY, "overlay", "qcow2", "needs a backing file"),
        ("", "missing", "raw", "no disk and no file"),
    ],
)
def test_a_mistake_is_refused_before_anything_is_written(before, source, form, reason):
    shell(before)
    assert reason in refusal("copy", source, form, TARGET)


@pytest.mark.parametrize(("file", "mode"), [(TARGET, "rb"), (SOURCE, "r+b")])
def test_a_disk_in_use_is_refused(file, mode):
    with file.open(mode):
        reason = refusal("copy", SOURCE, "raw", TARGET)
    assert f"{file} is in use by process {os.getpid()}" in reason


def test_catch_up_adds_the_overlay_once_and_leaves_the_source():
    shell(OVERLAY)
    before = Path("overlay").read_bytes()
    assert "no untouched copy" in refusal("catch-up", "overlay", TARGET)
    with SOURCE.open("rb"):  # as QEMU holds the base of an overlay
        assert disk("copy", SOURCE.absolute(), "raw", TARGET).returncode == 0
    assert disk("catch-up", "overlay", TARGET).returncode == 0
    assert TARGET.read_bytes() == bytes(MIB) + b"b" * MIB + b"c" * MIB + b"x" * MIB
    assert (SOURCE.read_bytes(), Path("overlay").read_bytes()) == (DATA, before)
    assert "no untouched copy" in refusal("catch-up", "overlay", TARGET)


@pytest.mark.parametrize("file", [SOURCE, TARGET])
def test_catch_up_refuses_a_disk_that_was_written_to(file):
    shell(OVERLAY)
    assert disk("copy", SOURCE.absolute(), "raw", TARGET).returncode == 0
    file.write_bytes(OLD)
    assert "no untouched copy" in refusal("catch-up", "overlay", TARGET)


@pytest.mark.parametrize("file", [SOURCE, TARGET])
def test_only_equal_data_make_a_copy(file):
    """A write that leaves no trace, as one under another system does."""
    shell("mke2fs -F 'old disk'")
    assert disk("copy", SOURCE, "raw", TARGET).returncode == 0
    assert "already" in disk("copy", SOURCE, "raw", TARGET).stdout
    shell(f"touch -r '{file}' time; echo new 1<> '{file}'; touch -r time '{file}'")
    assert "holds data" in refusal("copy", SOURCE, "raw", TARGET)


def test_catch_up_reads_a_source_that_is_another_file_now():
    shell(OVERLAY)
    assert disk("copy", SOURCE.absolute(), "raw", TARGET).returncode == 0
    replace = "cp 'old disk' new; printf {} 1<> new; touch -r 'old disk' new; mv new 'old disk'"
    shell(f"ln 'old disk' first; {replace.format('z')}")
    assert "no untouched copy" in refusal("catch-up", "overlay", TARGET)
    shell(replace.format("a"))
    assert "Comparing" in disk("catch-up", "overlay", TARGET).stdout
    assert TARGET.read_bytes().startswith(bytes(MIB) + b"b" * MIB)


def disturbed(step, then, *words):
    """Run the script with a qemu-img that does something more after one step."""
    real = shutil.which("qemu-img")
    Path("qemu-img").write_text(f'#!/bin/sh\n{real} "$@" || exit\n[ $1 != {step} ] || {then}')
    Path("qemu-img").chmod(0o755)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", str(Path.cwd()), prepend=":")
        return disk(*words)


@pytest.mark.parametrize(
    ("form", "mishap"),
    [("raw", "echo z 1<> 'new disk'"), ("qcow2", "echo z 1<> 'new disk'"), ("raw", "touch image")],
)
def test_a_copy_that_differs_fails(form, mishap):
    shell(f"qemu-img convert -O {form} 'old disk' image")
    done = disturbed("convert", mishap, "copy", "image", form, TARGET)
    assert done.returncode == 1
    assert "differs from image" in done.stderr


def test_a_killed_copy_and_a_killed_catch_up_can_be_repeated():
    shell(f"mke2fs -F 'old disk'; {OVERLAY}; qemu-img convert overlay expected")
    for step, *words in (("convert", "copy", SOURCE, "raw"), ("commit", "catch-up", "overlay")):
        assert disturbed(step, "kill -9 $PPID", *words, TARGET).returncode == -9
        assert disk(*words, TARGET).returncode == 0
    assert TARGET.read_bytes().startswith(Path("expected").read_bytes())


def test_the_manual_erases_half_a_copy_only_if_it_is_free():
    shell("mke2fs -F 'new disk'")
    (erase,) = re.findall("`(quorate-disk require-free.*)`", manual.PAGE.read_text())
    script = f"export HOME=$PWD PATH={manual.SCRIPT.parent}:$PATH TARGET='new disk'; {erase}"
    with TARGET.open("rb"), pytest.raises(subprocess.CalledProcessError):
        shell(script)
    assert [*Path().glob("wipefs-*.bak")] == []
    shell(f"{script}; ls wipefs-*.bak; ! blkid -p 'new disk'")


def test_a_dry_run_writes_nothing():
    assert disk("--dry-run", "copy", SOURCE, "raw", TARGET).returncode == 0
    assert TARGET.read_bytes() == OLD


@pytest.mark.parametrize(
    ("line", "reason"),
    [
        ("UUID=12-34 /boot/efi vfat", "UEFI"),
        ("/dev/sda1 /boot ext4", "a separate /boot"),
        ("/dev/nvme1n1p1 /srv xfs", "/dev/nvme1n1p1 has no name"),
        ("/dev/nvme0n1p1 /srv xfs", "/dev/sda has no name"),
        ("/dev/disk/by-id/ata-X-part3 /srv xfs", "has no name"),
        ("/dev/md0 /srv xfs", "/dev/md0 has no name"),
    ],
)
def test_adapt_refuses_a_system_that_would_not_boot(line, reason):
    shell("mkdir -p etc/initramfs-tools boot")
    Path("etc/fstab").write_text(f"/dev/sda2 / ext4\n{line}\n")
    assert reason in refusal("adapt", ".")


def test_adapt_refuses_a_folder_that_is_no_debian():
    assert "virt-v2v" in refusal("adapt", ".")


def test_the_suite_runs_each_step_of_the_manual():
    files = CHECKOUT.glob("*/migration/*.py")
    suite = "".join(file.read_text("utf-8") for file in files)
    assert manual.steps()
    assert [heading for heading in manual.steps() if f'"{heading}"' not in suite] == []
