"""How versions 0.1.0 and 0.2.0 measured a machine. `host/speed.py` does that now."""

import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import psutil

from quorate.errors import LabError

PROOF_LIMIT_S = 60.0
REFERENCE_NS = 270
"""`step_ns` of the machine on which emulation's limits were measured."""
STEPS = 3000
"""Steps of a measure. They take about a millisecond."""
FACTOR, INCREMENT, MODULUS = 1103515245, 12345, 64 << 20
"""A linear congruential generator."""
CACHED = bytes(16 << 10)
"""They stay in a core's first cache."""


def boot_time_s(kernel: Path) -> float:
    """Measure the time in seconds that a kernel takes to boot under KVM.

    The kernel has no root file system, so it panics and resets, which ends QEMU.

    Raises:
        LabError: the kernel did not boot. The message is the reason in a few words.
    """
    command = [
        *("qemu-system-x86_64", "-accel", "kvm", "-cpu", "host", "-m", "256", "-nodefaults"),
        *("-display", "none", "-no-reboot", "-kernel", str(kernel), "-append", "panic=-1"),
    ]
    start = time.monotonic()
    try:
        done = subprocess.run(command, capture_output=True, timeout=PROOF_LIMIT_S, check=False)
    except subprocess.TimeoutExpired:
        raise LabError(f"a kernel did not boot under it in {PROOF_LIMIT_S:.0f} s") from None
    if done.returncode:
        output = done.stderr.decode(errors="replace").strip().splitlines()
        raise LabError(output[-1] if output else f"qemu ended with {done.returncode}")
    return time.monotonic() - start


def step_ns() -> float:
    """Return the processor time of a step: the calculation of an address, and a read from it."""
    at, began_ns = 0, time.thread_time_ns()
    for _ in range(STEPS):
        at = (at * FACTOR + INCREMENT + CACHED[at % len(CACHED)]) % MODULUS
    return (time.thread_time_ns() - began_ns) / STEPS


@contextmanager
def busy_processors() -> Iterator[None]:
    """Give all processors work, as a lab does.

    Only then do two of them that share a core slow each other down, and only then does a hypervisor
    under this machine take a part of them.
    """
    endless = [sys.executable, "-c", "while True: pass"]
    busy = [subprocess.Popen(endless) for _ in range(psutil.cpu_count() or 1)]
    try:
        yield
    finally:
        for process in busy:
            process.kill()
            process.wait()
