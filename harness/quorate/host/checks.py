"""Checks of the machine that runs a lab. Each returns a finding, with the remedy.

This module does not import libvirt's Python binding, so that its absence is a finding and not a
failed import.
"""

import importlib.util
import os
import shlex
import shutil
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path

import psutil

from quorate.command import run
from quorate.errors import AS_ROOT, InputError, LabError
from quorate.lab import reject_rule
from quorate.lab.vagrant_plugin import PLUGIN, users_plugin
from quorate.plan.load import check_memory, load
from quorate.plan.sizes import Sizes

INSTALL = Path(__file__).with_name("install.sh")
"""Unlike a plain apt-get, it starts and enables no service, such as libvirtd."""


class Verdict(StrEnum):
    """Severity of a finding."""

    OK = "ok"
    NOTE = "note"
    LACKING = "lacking"


@dataclass(frozen=True)
class Requirement:
    """One need of a lab, and whether this machine meets it."""

    what: str
    verdict: Verdict
    detail: str


def rights() -> Requirement:
    """Check that this process is root, or that sudo is installed."""
    if os.geteuid() == 0:
        return Requirement("rights", Verdict.OK, "root")
    if shutil.which("sudo"):
        return Requirement("rights", Verdict.OK, f"not root; for a lab, {AS_ROOT}")
    return Requirement("rights", Verdict.LACKING, "a lab needs root, and there is no sudo")


def packages(listed: str) -> Requirement:
    """Check that the host has each package in `listed`, which has the form of packages.txt."""
    lines = [line.split() for line in listed.splitlines()]
    needed = [words for words in lines if len(words) == 2 and not words[0].startswith("#")]
    users_own = () if users_plugin() is None else (PLUGIN,)
    missing = [name for proof, name in needed if name not in users_own and not _present(proof)]
    if not missing:
        return Requirement("host packages", Verdict.OK, f"all {len(needed)} are there")
    other_way = _vagrant_without_apt() if {"vagrant", PLUGIN} & {*missing} else ""
    way_out = other_way or f"to install them with apt, type `sh {shlex.quote(str(INSTALL))}`"
    return Requirement("host packages", Verdict.LACKING, f"missing: {' '.join(missing)}; {way_out}")


def _vagrant_without_apt() -> str:
    """Return how to get Vagrant or its plugin, as install.sh says it; "" if apt has both."""
    command = ["sh", str(INSTALL), "--vagrant"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    return done.stderr.strip().removeprefix("quorate: ")


def modules(names: Iterable[str]) -> Requirement:
    """Check that the Python modules `names` are installed."""
    missing = [name for name in names if importlib.util.find_spec(name) is None]
    if missing:
        way_out = "install Quorate again, as docs/first-run.md says; in a checkout, type `make up`"
        detail = f"missing: {', '.join(missing)}; {way_out}"
        return Requirement("Python modules", Verdict.LACKING, detail)
    return Requirement("Python modules", Verdict.OK, "all are there")


def memory(plan_file: Path) -> Requirement:
    """Check the memory of the plan's nodes against this machine's.

    Raises:
        InputError: the plan cannot be used.
    """
    plan = load(plan_file)
    try:
        check_memory(plan)
    except InputError as error:
        return Requirement("memory", Verdict.LACKING, str(error))
    needed = Sizes(plan).lab_mib
    total = psutil.virtual_memory().total // 2**20
    return Requirement("memory", Verdict.OK, f"the nodes need {needed} MiB of {total} MiB")


def tun(device: Path) -> Requirement:
    """Check for the tun device. The virtual machines' network cards are taps, made by it."""
    try:
        os.close(os.open(device, os.O_RDWR))
    except OSError as error:
        if isinstance(error, PermissionError) and os.geteuid():
            return Requirement("network taps", Verdict.NOTE, "not tried: needs root")
        remedy = f"type `modprobe tun`; a container needs `--device {device}`"
        detail = f"{device} cannot be opened ({error.strerror}); {remedy}"
        return Requirement("network taps", Verdict.LACKING, detail)
    return Requirement("network taps", Verdict.OK, f"{device} opens")


def namespaces() -> Requirement:
    """Check that this machine can make the network, mount and PID namespaces of a lab."""
    command = ["unshare", "--net", "--mount", "--pid", "--fork", "true"]
    if os.geteuid():
        return Requirement("namespaces", Verdict.NOTE, "not tried: needs root")
    try:
        run(command, hint="a container must be started with `--privileged`", deadline_s=20)
    except LabError as error:
        return Requirement("namespaces", Verdict.LACKING, str(error))
    return Requirement("namespaces", Verdict.OK, "can be made")


def firewall() -> Requirement:
    """Check that the kernel takes the rules with which libvirt closes a network."""
    if os.geteuid():
        return Requirement("firewall", Verdict.NOTE, "not tried: needs root")
    if not shutil.which("iptables"):
        return Requirement("firewall", Verdict.NOTE, "not tried: no iptables")
    try:
        reject_rule.require()
    except LabError as error:
        return Requirement("firewall", Verdict.LACKING, str(error))
    return Requirement("firewall", Verdict.OK, "takes libvirt's rules")


def _present(proof: str) -> bool:
    """Return whether the program, or the absolute path or glob pattern, in `proof` exists."""
    if proof.startswith("/"):
        return any(Path("/").glob(proof[1:]))
    return shutil.which(proof) is not None
