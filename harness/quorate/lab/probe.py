"""A probe: one machine without a network that runs a shell script on a node's image, and ends.

It needs no libvirt and takes seconds, so it can try this machine before a lab is built.
"""

import os
import re
import subprocess
import tempfile
import time
from contextlib import suppress
from pathlib import Path

from quorate.errors import LabError
from quorate.lab.cpu_priority import in_own_session
from quorate.lab.images.image import Image
from quorate.lab.this_machine import QEMU
from quorate.plan.plan import Acceleration
from quorate.progress import log

CPUS = {Acceleration.KVM: "host", Acceleration.TCG: "EPYC,+svm,+npt,-cx16,check=off"}
"""As in the Vagrantfile."""
KERNEL = (
    "console=ttyS0 quiet panic=-1 mitigations=off no_timer_check tsc=reliable audit=0 "
    "init_on_alloc=0 norandmaps cryptomgr.notests quorate.script=/dev/vdb"
)
FRAME = """export PATH=/usr/sbin:/usr/bin:/sbin:/bin
busybox mount -t proc proc /proc
busybox mount -t sysfs sys /sys
{script}
busybox stty sane  # waits until the console has sent everything
busybox reboot -f
"""
PAUSED = re.compile(r"(KVM internal error|KVM: entry failed|KVM: unknown exit|kvm run failed).*\n")
"""After these messages, QEMU pauses its machine for good, and does not end."""
POLL_S = 0.25


def run_probe(
    image: Image, accel: Acceleration, script: str, *, limit_s: float, console: Path | None = None
) -> str:
    """Boot the image, run the script in it, and return the text of its console.

    The file `console` keeps that text, also after a failure.

    Raises:
        LabError: QEMU failed, paused or did not end. The message is the reason in a few words.
    """
    with tempfile.TemporaryDirectory(prefix="quorate-probe-") as folder:
        file = Path(folder, "console")  # its own, because several labs may probe at once
        with file.open("w") as output:
            machine = subprocess.Popen(
                [*in_own_session(), *probe_command(image, accel, script, Path(folder))],
                env={**os.environ, "GLIBC_TUNABLES": "glibc.malloc.hugetlb=1", "TMPDIR": folder},
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,  # for the share of the CPUs that a node gets (sched(7))
            )
        try:
            status = _wait_for_exit(machine, file, limit_s)
        finally:
            machine.kill()
            machine.wait()
            log.debug("probe: %s", text := file.read_text(errors="replace"))
            if console:
                console.write_text(text)
    if status:
        raise LabError((text.strip().splitlines() or [f"qemu ended with {status}"])[-1])
    return text


def _wait_for_exit(machine: subprocess.Popen[bytes], console: Path, limit_s: float) -> int:
    """Return the exit status of `machine`. Raise LabError if it pauses, or after `limit_s`."""
    end_s = time.monotonic() + limit_s
    while time.monotonic() < end_s:
        paused = PAUSED.search(console.read_text(errors="replace"))
        with suppress(subprocess.TimeoutExpired):  # meanwhile, QEMU prints the registers
            return machine.wait(POLL_S)
        if paused:
            raise LabError(f"a test VM has paused: {paused[0].strip()}")
    raise LabError(f"a test VM gave no result in {limit_s:.0f} s")


def probe_command(image: Image, accel: Acceleration, script: str, folder: Path) -> list[str]:
    """Write the script's disk into a folder, and return QEMU's command. The image stays as is.

    The script finds the kernel and its initrd in /dev/vdc and /dev/vdd.
    """
    disk = folder / "script"
    disk.write_text(FRAME.format(script=script))
    return [
        *("setpriv", "--pdeathsig", "KILL", QEMU, "-accel", accel, "-cpu", CPUS[accel]),
        *("-machine", "q35", "-m", "512", "-nodefaults", "-no-reboot"),
        *("-display", "none", "-serial", "stdio", "-snapshot"),
        *("-kernel", str(image.kernel), "-initrd", str(image.initrd), "-append", KERNEL),
        *("-drive", f"if=virtio,format=qcow2,file={image.disk}"),
        *("-drive", f"if=virtio,format=raw,file={disk}"),
        *("-drive", f"if=virtio,format=raw,file={image.kernel}"),
        *("-drive", f"if=virtio,format=raw,file={image.initrd}"),
    ]
