"""`quorate doctor --report`: what a maintainer needs from a machine on which the lab fails.

It reads a fixed list of facts and logs. The environment, the keys and the nodes' memory are not in
that list, and secrets that a log may quote are replaced.
"""

import os
import platform
import re
from collections.abc import Iterable, Iterator
from importlib import metadata
from pathlib import Path

from quorate.command import run
from quorate.errors import AS_ROOT, LabError
from quorate.host.checks import Requirement
from quorate.host.doctor import HOST_PACKAGES
from quorate.host.tree.common import HOST, MARK
from quorate.lab import accel, choices, this_machine
from quorate.lab.keys import redact
from quorate.lab.state import State
from quorate.site import outgoing

LINES, BYTES = 80, 32_000
"""How much of the end of each log is kept."""
SETTINGS = (
    "proc/loadavg",
    "proc/pressure/cpu",
    "sys/fs/cgroup/cpu.max",
    "sys/fs/cgroup/memory.max",
    "sys/module/kvm_*/parameters/nested",
    "sys/module/apparmor/parameters/enabled",
    "sys/fs/selinux/enforce",
    "sys/devices/system/clocksource/clocksource0/current_clocksource",
    "sys/kernel/mm/transparent_hugepage/enabled",
)
DISTRIBUTIONS = ("quorate-ha", "pytest", "libvirt-python", "python-vagrant", "fabric", "paramiko")
OF_THE_LAB = re.compile(r"kvm|qemu|libvirt|out of memory", re.IGNORECASE)


def bug_report(state: State, findings: Iterable[Requirement], run_log: Path) -> str:
    """Return the text of the report. What cannot be read is named, with the reason."""
    sections = {
        "doctor": [f"{finding.verdict} {finding.what}: {finding.detail}" for finding in findings],
        "machine": [*_machine_lines()],
        "versions": [*_version_lines()],
        "kernel log": [*filter(OF_THE_LAB.search, _output_lines("dmesg"))][-LINES:],
    }
    if state.folder.is_dir() and not os.access(state.folder, os.R_OK | os.X_OK):
        sections["logs"] = [f"only root can read them: {AS_ROOT}"]
    else:
        sections |= {
            str(file): _last_lines_of(file, state) for file in (*_lab_files(state), run_log)
        }
    parts = (
        _without_secrets("\n".join([f"== {title}", *lines])) for title, lines in sections.items()
    )
    return "\n\n".join(parts) + "\n"


def _machine_lines() -> Iterator[str]:
    """Yield the lines on this machine: its system, CPU, memory and kernel settings."""
    cpu = this_machine.cpu()
    yield from _output_lines("grep", "PRETTY_NAME", "/etc/os-release")
    if MARK.exists():
        outer = _output_lines("grep", "PRETTY_NAME", f"{HOST}/etc/os-release")
        yield from (f"in the Debian tree, on {line}" for line in outer)
    yield f"Linux {platform.release()} {platform.machine()}, {len(os.sched_getaffinity(0))} CPUs"
    yield from (f"{name}: {cpu.get(name)}" for name in ("model name", "microcode", "flags"))
    yield from _output_lines("grep", "-E", "^(Mem|Swap)", "/proc/meminfo")
    files = [str(file) for pattern in SETTINGS for file in Path("/").glob(pattern)]
    yield from _output_lines("grep", "--with-filename", "", *files)


def _version_lines() -> Iterator[str]:
    """Yield the versions of Python, of the libraries, and of the host's packages."""
    yield f"Python {platform.python_version()}"
    for name in DISTRIBUTIONS:
        yield from (f"{name} {package.version}" for package in metadata.distributions(name=name))
    listed = re.findall(r"^[^#\s]+ (\S+)$", HOST_PACKAGES.read_text(), re.MULTILINE)
    installed = _output_lines("dpkg-query", "--show", "--showformat=${Package} ${Version}\n")
    yield from (line for line in installed if line.partition(" ")[0] in (*listed, "apparmor"))


def _lab_files(state: State) -> Iterator[Path]:
    """Yield the lab's logs and stored choices that the report quotes."""
    yield from sorted((state.root / choices.FOLDER).glob("*"))
    yield from state.root.glob("steps.json")
    yield from state.root.glob("debian.log")
    yield from state.root.glob(accel.CONSOLE)
    for folder in (state.folder, state.consoles):
        yield from sorted(folder.glob("*.log"))


def _output_lines(*command: str) -> list[str]:
    """Return the lines that `command` prints, or one line with why it failed."""
    try:
        return run(command, hint="left out", deadline_s=20).splitlines()
    except LabError as error:
        return [str(error)]


def _last_lines_of(file: Path, state: State) -> list[str]:
    """Return the last lines of `file`, without the secrets of any lab."""
    try:
        with file.open("rb") as opened:
            if opened.seek(max(0, file.stat().st_size - BYTES)):
                opened.readline()  # half a line may hold a secret without its name
            text = opened.read()
        for lab in (state, *state.others):
            text = redact(text, lab.keys) if lab.keys.is_dir() else text
    except OSError as error:
        return [f"not read: {error.strerror}"]
    return _without_secrets(text.decode(errors="replace")).splitlines()[-LINES:]


def _without_secrets(text: str) -> str:
    """Return `text` without secrets and control characters."""
    return re.sub(r"[\x00-\x08\x0b-\x1f]", "", outgoing.log(text))
