"""The checks of `quorate doctor`: the needs of a lab, and the lab's state. It builds nothing.

This module does not import libvirt's Python binding either, see checks.py.
"""

import os
import shutil
from dataclasses import replace
from pathlib import Path

from quorate.clock.speed import MARGIN, quick_rate, setting_for
from quorate.errors import LabError
from quorate.host import checks, own_vm
from quorate.host.checks import Requirement, Verdict
from quorate.host.speed import in_words, measure_slowness
from quorate.host.tree.common import FOLDER
from quorate.host.where import Where, where
from quorate.lab import accel
from quorate.lab.capsule import Capsule
from quorate.lab.images.image import NEEDED_MIB, built
from quorate.lab.state import State
from quorate.paths import HOME, IN_CHECKOUT, PACKAGE, labs_of
from quorate.plan.load import load

HOST_PACKAGES = PACKAGE / "host" / "packages.txt"
MODULES = ("libvirt", "vagrant")
"""Python modules that only a machine with a lab needs."""
TUN = Path("/dev/net/tun")
MOST_SLOWNESS = 1.5
"""Clusters kept their promises up to 1.7, and missed time-outs at 2.3."""


def examine(state: State, plan_file: Path) -> list[Requirement]:
    """Return a finding for each need of a lab, and one for the lab's state."""
    return [
        checks.rights(),
        *programs(state),
        checks.memory(plan_file),
        disk_space(state),
        checks.tun(TUN),
        (namespaces := checks.namespaces()),
        *([] if namespaces.verdict is Verdict.LACKING else [checks.firewall()]),
        acceleration(state),
        speed(plan_file, state),
        *own_vm.findings(state, load(plan_file)),
        lab(state),
    ]


def programs(state: State) -> list[Requirement]:
    """Check the packages and Python's modules, of this machine or of the Debian tree."""
    place = where(state.root)
    if place is Where.TREE:
        first = "`make ready`" if IN_CHECKOUT else "`quorate up` or `quorate test`"
        tree = f"in {state.root / FOLDER}; {first} as root builds it, if it is not there"
        detail = f"none needed: the lab runs in a Debian 13 tree, {tree}"
        return [
            Requirement("host packages", Verdict.NOTE, detail),
            Requirement("Python modules", Verdict.NOTE, "none needed: the tree has its own"),
        ]
    packages = checks.packages(HOST_PACKAGES.read_text())
    if place is Where.INSIDE:
        is_whole = packages.verdict is Verdict.OK
        detail = (
            packages.detail
            if is_whole
            else f"{packages.detail.partition(';')[0]}; type `make ready`"
        )
        packages = replace(packages, detail=f"in the Debian tree: {detail}")
    return [packages, checks.modules(MODULES)]


def disk_space(state: State) -> Requirement:
    """Check the free disk space for building images. A lab with images needs far less."""
    folder = next(path for path in (state.images, *state.images.parents) if path.is_dir())
    free = shutil.disk_usage(folder).free // 2**20
    if free >= NEEDED_MIB:
        return Requirement("disk space", Verdict.OK, f"{free} MiB free")
    ready = all(built(state, kind) for kind in ("node", "guest"))
    detail = f"{free} MiB free in {folder}, building images needs {NEEDED_MIB}"
    remedy = "free some, or move the lab with --lab-dir or QUORATE_LAB_DIR"
    return Requirement(
        "disk space", Verdict.NOTE if ready else Verdict.LACKING, f"{detail}; {remedy}"
    )


def acceleration(state: State) -> Requirement:
    """Return the finding on whether `--accel auto` would choose KVM or emulation, and why.

    Both ways work; emulation is slower.
    """
    if reason := accel.plain_reason():
        return Requirement("acceleration", Verdict.OK, f"emulation (TCG), since {reason}")
    if os.geteuid():
        return Requirement("acceleration", Verdict.NOTE, "not tried: needs root")
    image = built(state, "node")
    if image is None:
        return Requirement("acceleration", Verdict.NOTE, "not tried yet: no image")
    try:
        reason = accel.why_not_kvm(state, image)
    except (OSError, LabError) as error:
        return Requirement("acceleration", Verdict.NOTE, f"not tried: {error}")
    if reason:
        return Requirement("acceleration", Verdict.OK, f"emulation (TCG), since {reason}")
    return Requirement("acceleration", Verdict.OK, "KVM, and a node can start a VM inside it")


def speed(plan_file: Path, state: State | None = None) -> Requirement:
    """Measure this machine as a first run does, and say which clock rate a run would use."""
    plan, state = load(plan_file), state or State(labs_of(HOME))
    image = built(state, "node")
    if image is None:
        detail = "not measured yet: the first run measures it"
        return Requirement("speed", Verdict.NOTE, detail)
    try:
        slowness = measure_slowness(image)
    except (OSError, LabError) as error:
        return Requirement("speed", Verdict.NOTE, f"not measured: {error}")
    quick, stated = quick_rate(plan), "clock_rate" in plan.model_fields_set
    rate = plan.clock_rate if stated else setting_for(quick, slowness).working_rate
    detail = in_words(slowness, plan)
    if slowness * rate * MARGIN / quick <= MOST_SLOWNESS:
        return Requirement("speed", Verdict.OK, detail)
    lower = max(0.04, round(quick / slowness, 2))
    return Requirement(
        "speed", Verdict.NOTE, f"{detail}; for tests, add `--set clock_rate={lower}`"
    )


def lab(state: State) -> Requirement:
    """Return the finding on whether the lab of `state` is up, and has a checkpoint."""
    if state.folder.is_dir() and not os.access(state.folder, os.R_OK | os.X_OK):
        return Requirement(
            "lab", Verdict.NOTE, f"{state.name} belongs to root; only root can read it"
        )
    capsule = Capsule(state)
    init, persistent = capsule.init, capsule.persistent
    status = "down" if init is None else f"up, pid {init.pid}{', kept' if persistent else ''}"
    # checkpoint.py writes the manifest last. It imports libvirt, so its constant is repeated here.
    saved = (state.checkpoint / "manifest.json").exists()
    next_run = "restores its saved cluster" if saved else "builds the cluster"
    detail = f"{state.name} is {status}; a new start {next_run}"
    return Requirement("lab", Verdict.OK, detail)
