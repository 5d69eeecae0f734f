"""Machines for the small host: defined as the Vagrantfile does, with only what the checks need."""

import socket
from pathlib import Path

from quorate.lab.emulator import EMULATOR
from quorate.lab.images.image import Image
from quorate.lab.probe import FRAME, KERNEL

PATIENCE_S = 1200.0
DOMAIN = """<domain type='{kind}' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>
<name>{name}</name><memory unit='MiB'>{mib}</memory>{cpu}
<os><type machine='q35'>hvm</type>{boot}</os><features><acpi/><apic/></features>
<clock offset='utc'><timer name='hpet' present='no'/></clock>
<devices><controller type='usb' model='none'/><memballoon model='none'/>{devices}</devices>
<qemu:commandline>
<qemu:arg value='-object'/><qemu:arg value='memory-backend-ram,id=memory,size={mib}M'/>
<qemu:arg value='-machine'/><qemu:arg value='memory-backend=memory'/>
</qemu:commandline></domain>"""
DISK = """<disk type='file'><driver name='qemu' type='{}'/><source file='{}'/>
<target dev='{}' bus='virtio'/><address type='pci' bus='0' slot='{}'/></disk>"""
TELL_UPTIME = """echo ready
while read -r _; do read -r up _ < /proc/uptime; echo "uptime $up"; done"""
"""It needs no timer, so it answers while its clock hangs."""


def with_kvm(name: str, image: Image, folder: Path) -> str:
    """Return a machine that answers each line on its console with its uptime."""
    (folder / "script").write_text(FRAME.format(script=TELL_UPTIME))
    boot = f"<kernel>{image.kernel}</kernel><initrd>{image.initrd}</initrd>"
    devices = (
        DISK.format("qcow2", image.disk, "vda", 4),
        DISK.format("raw", folder / "script", "vdb", 5),
        f"<serial type='unix'><source mode='bind' path='{folder}/console'/>",
        f"<log file='{folder}/console.log'/></serial>",
    )
    return DOMAIN.format(
        kind="kvm",
        name=name,
        mib=160,
        cpu="<cpu mode='host-passthrough'/>",
        boot=f"{boot}<cmdline>{KERNEL}</cmdline>",
        devices="".join(devices),
    )


def emulated(name: str) -> str:
    """Return a machine with the lab's clock and without a system."""
    devices = f"<emulator>{EMULATOR}</emulator>"
    return DOMAIN.format(kind="qemu", name=name, mib=16, cpu="", boot="", devices=devices)


def uptime_s(folder: Path) -> float:
    """Ask the machine of `with_kvm` for its uptime."""
    with socket.socket(socket.AF_UNIX) as console:
        console.settimeout(PATIENCE_S)
        console.connect(str(folder / "console"))
        console.sendall(b"\n")
        with console.makefile(errors="replace") as lines:
            return next(float(line.split()[1]) for line in lines if line.startswith("uptime "))
