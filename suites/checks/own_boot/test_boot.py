"""The lab's GRUB boots images for UEFI, on the CPU of an emulated node. Each test runs one QEMU."""

import subprocess

import pytest
from quorate.lab.images import debian, firmware
from quorate.lab.images.image import RECIPES
from quorate.lab.probe import CPUS
from quorate.lab.this_machine import QEMU
from quorate.plan.plan import Acceleration

from suites.checks.own_boot import disks

pytestmark = pytest.mark.slow
OLD, NEW, RESCUE = "5.14.0-70.13.1.el9_0.x86_64", "5.14.0-427.2.1.el9_4.x86_64", "0-rescue-99ab"
QUIET = "console=ttyS0 quiet panic=-1"
ENTRY = """title Some Linux ({0}) 9.4 (Name)
version {0}
linux /vmlinuz-{0}
initrd /first.img $tuned_initrd
options {1} entry={0} $tuned_params
grub_users $grub_users
grub_arg --unrestricted
"""
MENU = f"""set timeout=0
menuentry Debian {{
    search --file --set=root /first.img
    linux /vmlinuz-{OLD} {QUIET} entry=menu
    initrd /first.img
}}
"""


def system(on="boot", options=QUIET):
    """Return three kernels with their entries, and the entry of a kernel that is gone."""
    files = {f"{on}/{name}": f"@{name}" for name in ("first.img", "second.img")}
    for version in (OLD, NEW, RESCUE):
        files[f"{on}/loader/entries/99ab-{version}.conf"] = ENTRY.format(version, options)
        files[f"{on}/vmlinuz-{version}"] = "@kernel"
    return files | {f"{on}/loader/entries/99ab-6.1.conf": ENTRY.format("6.1-removed", options)}


BLSCFG = {"efi/EFI/redhat/grub.cfg": "insmod blscfg\nblscfg\n"}
SAVED = disks.grubenv(f"saved_entry=99ab-{OLD}", "tuned_params=a=1 b", "tuned_initrd=/second.img")
IMAGES = {
    "latest": (system() | BLSCFG, f"entry={NEW}"),
    "saved": (system() | BLSCFG | {"boot/grub2/grubenv": SAVED}, f"entry={OLD} a=1 b two-initrds"),
    "kernelopts": (
        system(options="$kernelopts")
        | BLSCFG
        | {"efi/EFI/redhat/grubenv": disks.grubenv(f"kernelopts={QUIET}", "saved_entry=gone")},
        f"entry={NEW}",
    ),
    "systemd-boot": (system("efi"), f"entry={NEW}"),
    "debian": (system("efi") | system() | {"boot/grub/grub.cfg": MENU}, "entry=menu"),
    "no-entries": (
        {name: text for name, text in system().items() if "loader" not in name}
        | {"efi/EFI/centos/grub.cfg": MENU},
        "entry=menu",
    ),
}


@pytest.fixture(scope="session")
def tree(tmp_path_factory):
    """The lab's firmware, with the tools that make a disk."""
    recipe, work = RECIPES / "firmware", tmp_path_factory.mktemp("tree")
    return debian.unpack(firmware.RELEASE, recipe, work, more=disks.TOOLS, variant="essential")


def console_of(tree, files, cpu):
    """Boot a disk with these files, and return its serial console."""
    command = [
        *(QEMU, "-accel", "tcg", "-cpu", cpu, "-machine", "q35", "-m", "256", "-nodefaults"),
        *("-no-reboot", "-display", "none", "-serial", "stdio", "-kernel", tree / "made/grub"),
        *("-device", "VGA", "-drive", f"if=virtio,format=raw,file={disks.make(tree, files)}"),
    ]
    return subprocess.check_output(command, stdin=subprocess.DEVNULL, text=True, timeout=280)


@pytest.mark.parametrize("image", IMAGES)
def test_a_system_that_needs_x86_64_v2_boots_its_usual_kernel(tree, image):
    """It gets the kernel, the options and the initrds that its own boot loader would choose."""
    files, options = IMAGES[image]
    cpu = CPUS[Acceleration.TCG].replace("-cx16", "+cx16")
    assert f" {QUIET} {options}\n" in console_of(tree, files, cpu)


def test_it_refuses_the_cpu_without_cx16(tree):
    """So the check of these systems is real."""
    assert "lacks x86-64-v2" in console_of(tree, IMAGES["latest"][0], CPUS[Acceleration.TCG])
