"""The checks of `quorate doctor`: the needs of a lab, and the lab's state. It builds nothing.

This module does not import libvirt's Python binding either, see checks.py.
"""

import os
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from statistics import median

import psutil

from quorate.host import checks
from quorate.host.checks import Finding, Verdict
from quorate.lab import accel
from quorate.lab.capsule import Capsule
from quorate.lab.images.image import NEEDED_MIB, built
from quorate.lab.state import State
from quorate.paths import PACKAGE
from quorate.plan.load import load

HOST_PACKAGES = PACKAGE / "host" / "packages.txt"
MODULES = ("libvirt", "vagrant")
"""Python modules that only a machine with a lab needs."""
TUN = Path("/dev/net/tun")
REFERENCE_NS = 270
"""`step_ns` of the machine on which emulation's limits were measured."""
MEASURES = 21
"""Measures of this machine's speed, which take 0.1 s. A busy neighbour slows some of them."""
STEPS = 3000
"""Steps of a measure. They take about a millisecond."""
FACTOR, INCREMENT, MODULUS = 1103515245, 12345, 64 << 20
"""A linear congruential generator."""
CACHED = bytes(16 << 10)
"""They stay in a core's first cache."""
BUSY_S = 2.0
"""Time over which the share that a hypervisor takes is measured."""
MOST_SLOWNESS = 1.5
"""Clusters kept their promises up to 1.7, and missed time-outs at 2.3."""


def examine(state: State, plan_file: Path) -> list[Finding]:
    """Return a finding for each need of a lab, and one for the lab's state."""
    return [
        checks.rights(),
        checks.packages(HOST_PACKAGES.read_text()),
        checks.modules(MODULES),
        checks.memory(plan_file),
        disk_space(state),
        checks.tun(TUN),
        checks.namespaces(),
        acceleration(state),
        speed(plan_file),
        lab(state),
    ]


def disk_space(state: State) -> Finding:
    """Check the free disk space for building images. A lab with images needs far less."""
    folder = next(path for path in (state.images, *state.images.parents) if path.is_dir())
    free = shutil.disk_usage(folder).free // 2**20
    if free >= NEEDED_MIB:
        return Finding("disk space", Verdict.OK, f"{free} MiB free")
    ready = all(built(state, kind) for kind in ("node", "guest"))
    detail = f"{free} MiB free in {folder}, building images needs {NEEDED_MIB}"
    remedy = "free some, or move the lab with --lab-dir or QUORATE_LAB_DIR"
    return Finding("disk space", Verdict.NOTE if ready else Verdict.LACKING, f"{detail}; {remedy}")


def acceleration(state: State) -> Finding:
    """Find how nodes would run with `--accel auto`. Both ways work; emulation is slower."""
    image = built(state, "node")
    if image is None:
        return Finding("acceleration", Verdict.NOTE, "not tried yet: no image")
    try:
        reason = accel.why_not_kvm(state, image)
    except OSError as error:
        return Finding("acceleration", Verdict.NOTE, f"not tried: {error}")
    detail = f"tcg, since {reason}" if reason else "kvm: a kernel boots under it"
    return Finding("acceleration", Verdict.OK, detail)


def speed(plan_file: Path) -> Finding:
    """Check whether this machine is quick enough for a plan."""
    return speed_at(load(plan_file).clock_rate)


def speed_at(clock_rate: float) -> Finding:
    """Compare this machine's speed with that of the one on which the limits were measured."""
    with busy_processors():
        stolen = psutil.cpu_times_percent(interval=BUSY_S).steal / 100
        measured_ns = median(step_ns() for _ in range(MEASURES))
    factor = measured_ns * clock_rate / REFERENCE_NS / (1 - min(0.9, stolen))
    detail = f"emulation takes {factor:.1f} times as long as its limits expect"
    if factor <= MOST_SLOWNESS:
        return Finding("speed", Verdict.OK, detail)
    rate = max(0.1, round(clock_rate / factor, 1))
    return Finding("speed", Verdict.NOTE, f"{detail}; for tests, add `--set clock_rate={rate}`")


def step_ns() -> float:
    """Return the processor time of a step: the calculation of an address, and a read from it.

    It is a coarse forecast of the speed of a lab that is not there yet. On one processor a step
    took 2.3 times as long as on the machine of the limits, and so did the boot of a guest. On
    another one it took 1.4 times as long, and a failover 2.3 times as long. Therefore a test
    measures the speed of the nodes themselves (`judge/doubts/slowness.py`).
    """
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


def lab(state: State) -> Finding:
    """Find whether the lab is up, and whether it has a checkpoint."""
    if state.folder.is_dir() and not os.access(state.folder, os.R_OK | os.X_OK):
        return Finding("lab", Verdict.NOTE, f"{state.name} belongs to root; only root can read it")
    capsule = Capsule(state)
    init, persistent = capsule.init, capsule.persistent
    status = "down" if init is None else f"up, pid {init.pid}{', kept' if persistent else ''}"
    # checkpoint.py writes the manifest last. It imports libvirt, so its constant is repeated here.
    saved = (state.checkpoint / "manifest.json").exists()
    detail = f"{state.name} is {status}; {'a' if saved else 'no'} checkpoint"
    return Finding("lab", Verdict.OK, detail)
