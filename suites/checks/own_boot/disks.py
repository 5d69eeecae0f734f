"""Disks for UEFI, laid out as installers do it. Their system only says how it was booted."""

import shutil
import subprocess
from pathlib import Path

TOOLS = ("busybox-static", "dosfstools", "mtools", "xfsprogs", "linux-image-cloud-amd64")
INIT = """#!/busybox sh
/busybox mkdir /proc; /busybox mount -t proc proc /proc
/busybox mkdir /sys; /busybox mount -t sysfs sys /sys
if /ld.so --help | /busybox grep -q 'x86-64-v2 (supported'; then
    echo "booted with $(/busybox cat /proc/cmdline /second | /busybox xargs)"
else
    echo "this CPU lacks x86-64-v2"
fi
/busybox stty sane; /busybox reboot -f
"""
INITRDS = """cd /work; mkdir first second; cp /usr/bin/busybox init first; chmod +x first/init
cp /lib64/ld-linux-x86-64.so.2 first/ld.so; echo two-initrds > second/second
for one in first second; do (cd $one; ls | busybox cpio -o -H newc) > $one.img; done
cp /boot/vmlinuz-* kernel"""
DISK = """cd /work; truncate -s 40M efi.fs; truncate -s 300M boot.fs
mkfs.vfat efi.fs; mcopy -s -i efi.fs efi/* ::; mkfs.xfs -p boot.proto boot.fs
dd if=efi.fs of=disk bs=1M seek=1 conv=sparse,notrunc
dd if=boot.fs of=disk bs=1M seek=41 conv=sparse,notrunc"""


def grubenv(*lines):
    """Return the file in which GRUB keeps variables."""
    return "\n".join(["# GRUB Environment Block", *lines, ""]).ljust(1024, "#")


def make(tree: Path, files: dict[str, str]) -> Path:
    """Return a disk with files below `efi/` and `boot/`. `@kernel` stands for that file."""
    shutil.rmtree(work := tree / "work", ignore_errors=True)
    (work / "boot").mkdir(parents=True)
    (work / "init").write_text(INIT)
    subprocess.run(["chroot", tree, "sh", "-ec", INITRDS], check=True)
    for name, text in files.items():
        (file := work / name).parent.mkdir(parents=True, exist_ok=True)
        file.hardlink_to(work / text[1:]) if text.startswith("@") else file.write_text(text)
    (work / "boot.proto").write_text(f"none\n0 0\nd--755 0 0\n{_listed(work / 'boot', work)}")
    subprocess.run(["truncate", "-s", "343M", work / "disk"], check=True)
    table = b"label: gpt\n1MiB,40MiB,U\n41MiB,300MiB,L\n"
    subprocess.run(["sfdisk", "-q", work / "disk"], input=table, check=True)
    subprocess.run(["chroot", tree, "sh", "-ec", DISK], check=True)
    return work / "disk"


def _listed(folder, work):
    """Return a folder as a prototype of mkfs.xfs(8), which fills it without a mount."""
    lines = [
        f"{one.name} d--755 0 0\n{_listed(one, work)}"
        if one.is_dir()
        else f"{one.name} ---644 0 0 {one.relative_to(work)}\n"
        for one in sorted(folder.iterdir())
    ]
    return "".join([*lines, "$\n"])
