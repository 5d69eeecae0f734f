"""The QEMU of the emulated hosts. That of Debian 12 does not emulate nested KVM reliably."""

import os
import subprocess
from collections.abc import Sequence
from pathlib import Path

from quorate.command import run
from quorate.errors import LabError
from quorate.lab.images import debian
from quorate.lab.images.image import cached
from quorate.lab.state import State

RELEASE = "trixie"
CPU = "EPYC,+svm,+npt,+vgif,-cx16,-hypervisor,check=off"
"""It passes for hardware, so that `auto` tries KVM."""
RATE = 0.04
"""Of slow clocks. In one of its seconds, the host then does about as much as a small server."""
END = "kvm-proof: exit status "


def _unpack(work: Path) -> None:
    add = f"""sed -i '1{{p;s/ {RELEASE} / {RELEASE}-backports /}}' "$1"/etc/apt/sources.list"""
    options = [f"--setup-hook={add}", f'--aptopt=APT::Default-Release "{RELEASE}-backports"']
    options += (f"--keyring={file}" for file in debian.keyrings())
    options += ["--variant=extract", "--include=qemu-system-x86,libfaketime", RELEASE]
    options += [f"{work}/rootfs", *os.environ.get("QUORATE_MIRROR", "").split()]
    run([*debian.OWN_NAMESPACES, "mmdebstrap", *options], hint="is Debian's archive within reach?")
    (work / "rootfs/usr").rename(work / "usr")


def run_host(state: State, options: Sequence[str], console: Path, *, slow: bool) -> int:
    """Run a host with one CPU. Show and store its console, and return its status.

    Raises:
        LabError: it ended without one.
    """
    usr = cached(state, "emulator", RELEASE, _unpack).folder / "usr"
    lib, rate, status = usr / "lib/x86_64-linux-gnu", RATE if slow else 1, None
    command = [
        *("setpriv", "--pdeathsig", "KILL", "env", f"FAKETIME=+0 x{rate}", f"TMPDIR={state.root}"),
        *("GLIBC_TUNABLES=glibc.malloc.hugetlb=1", f"QEMU_MODULE_DIR={lib}/qemu"),
        *(f"{lib}/ld-linux-x86-64.so.2", "--library-path", str(lib)),
        *("--preload", f"{lib}/faketime/libfaketimeMT.so.1", f"{usr}/bin/qemu-system-x86_64"),
        *("-L", f"{usr}/share/qemu", "-L", f"{usr}/share/seabios", "-accel", "tcg,tb-size=2000"),
        *(*options, "-cpu", CPU),
    ]
    quiet, pipe = subprocess.DEVNULL, subprocess.PIPE
    host = subprocess.Popen(command, stdin=quiet, stdout=pipe, errors="replace")
    with host, console.open("a", buffering=1) as stored:
        try:
            for line in host.stdout or ():
                print(line, end="", flush=True)
                stored.write(line)
                status = int(line.removeprefix(END)) if line.startswith(END) else status
        finally:
            host.kill()
    if status is None:
        raise LabError(f"the host ended before its result; see {console}")
    return status
