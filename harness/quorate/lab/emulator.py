"""The script that libvirt starts in place of QEMU for an emulated machine.

Debian's AppArmor profile of libvirtd removes LD_PRELOAD and GLIBC_TUNABLES, without a message, for
each program that libvirtd starts from /usr/bin (`PUx` in apparmor.d(5)). So `env` sets them after
that step.
"""

import shlex
import shutil
from pathlib import Path

from quorate.lab.this_machine import QEMU, qemu_build

EMULATOR = Path("/etc/libvirt/hooks/quorate") / QEMU
"""Its path in the capsule. The profile allows scripts below `hooks`, and none in a lab's folder."""
LIBRARY, PAGE = EMULATOR.with_name("clock.so"), EMULATOR.with_name("clock")
"""The lab's clock in the capsule. These paths have no space, and allow programs."""
SCRIPT = """#!/bin/sh
# For QEMU {build}
[ ! -e {page} ] || preload='LD_PRELOAD={library} QUORATE_CLOCK={page}'
exec /usr/bin/env GLIBC_TUNABLES=glibc.malloc.hugetlb=1 $preload {qemu} "$@"
"""
"""The emulator spends much of its time in a hash table of translated code. Huge pages for its heap
make these look-ups cheaper."""


def write_emulator(folder: Path) -> Path:
    """Write the script that wraps QEMU into `folder`, unless it is there. Return its path.

    libvirt examines QEMU again, for 0.6 s, whenever this file changes. It changes with QEMU.
    """
    qemu = shlex.quote(shutil.which(QEMU) or QEMU)
    script = SCRIPT.format(build=qemu_build(), qemu=qemu, library=LIBRARY, page=PAGE)
    file = folder / EMULATOR.name
    if not file.exists() or file.read_text() != script:
        folder.mkdir(parents=True, exist_ok=True)
        file.touch(mode=0o700)
        file.write_text(script)
    return file
