"""CPU priority for the processes of a lab and of its run. No other process is changed.

A nice value is inherited, but counts only within a group. The kernel first divides CPU time between
control groups, and in the root group between sessions (sched(7), "The autogroup feature"). So a run
in a login moves to a scope of its own, and each session of the lab gets its processes' nice value.
Scope and sessions end with their last process.
"""

import os
import subprocess
import time
from contextlib import suppress
from pathlib import Path

from quorate import machine

NICE = -10
"""A busy node then gets nine tenths of a CPU that it shares with an ordinary process."""
WEIGHT, USUAL_WEIGHT = 2000, 100
"""Of the scope, and of all logins together (systemd.resource-control(5))."""
PROC, CGROUPS = Path("/proc"), Path("/sys/fs/cgroup")
SYSTEMD = "org.freedesktop.systemd1"
SCOPE_S = 5


def take() -> str | None:
    """Raise the CPU priority of this process and its children. Return why that fails, or None."""
    try:
        set_nice(os.getpid(), min(NICE, os.getpriority(os.PRIO_PROCESS, 0)))
    except PermissionError:
        return "it may not lower its nice value; give the container CAP_SYS_NICE"
    if os.getsid(0) == os.getpid():  # else the session is a user's, with other programs in it
        pass_to_session(os.getpid())
    if ":/user.slice/" in _own_groups():
        _enter_scope()
    if group := limiting_group(_own_groups()):
        unit = f"Slice=-.slice and CPUWeight={WEIGHT}"
        return f"its control group {group} has only the usual share; in a systemd unit, set {unit}"
    return None


def set_nice(pid: int, nice: int) -> None:
    """Give a nice value to all threads of a process.

    Raises:
        OSError: it has ended, or the value is not allowed.
    """
    for task in (PROC / f"{pid}/task").iterdir():
        with suppress(ProcessLookupError):
            os.setpriority(os.PRIO_PROCESS, int(task.name), nice)


def pass_to_session(pid: int) -> None:
    """Give the nice value of the process `pid` to its session, which must be one of the lab's."""
    with suppress(OSError):  # it has ended, or this kernel has no automatic groups
        (PROC / f"{pid}/autogroup").write_text(f"{os.getpriority(os.PRIO_PROCESS, pid)}\n")


def in_own_session() -> list[str]:
    """Return a command prefix that gives this process's nice value to the command's session.

    It does `pass_to_session` for a command that leads a new session.
    """
    nice = os.getpriority(os.PRIO_PROCESS, 0)
    return ["sh", "-c", f'echo {nice} 2>/dev/null >/proc/self/autogroup; exec "$@"', "sh"]


def pass_to_new_sessions(known: set[int]) -> set[int]:
    """Give each session that is not `known` its process's nice value; return all session ids.

    Call it in a capsule. It does `pass_to_session` for each.

    libvirt starts each machine in a session of its own. One that began outside has the id 0 here.
    """
    members: dict[int, int] = {}
    for pid in (int(folder.name) for folder in PROC.iterdir() if folder.name.isdigit()):
        with suppress(ProcessLookupError):
            members[os.getsid(pid)] = pid
    for session in members.keys() - known - {0}:
        pass_to_session(members[session])
    return {*members}


def limiting_group(groups: str) -> str | None:
    """Return the control group outside of which the lab's priority has no effect, or None.

    `groups` is the text of /proc/PID/cgroup.
    """
    for _, controllers, path in (line.split(":", 2) for line in groups.splitlines()):
        top = "/".join(path.split("/")[:2])
        weight = CGROUPS / top.lstrip("/") / "cpu.weight"
        if "cpu" in controllers.split(",") and path != "/":
            return top
        if not controllers and weight.exists() and int(weight.read_text()) <= USUAL_WEIGHT:
            return top
    return None


def _own_groups() -> str:
    """Return the text of /proc/self/cgroup, or "" without control groups."""
    file = PROC / "self/cgroup"
    return file.read_text() if file.exists() else ""


def _enter_scope() -> None:
    """Ask systemd for a scope beside user.slice. `systemd-run` does that only for a new process."""
    pid, scope = str(os.getpid()), f"quorate-{os.getpid()}.scope"
    manager = (SYSTEMD, f"/{SYSTEMD.replace('.', '/')}", f"{SYSTEMD}.Manager")
    call = ("StartTransientUnit", "ssa(sv)a(sa(sv))", scope, "fail")
    settings = ("PIDs", "au", "1", pid, "Slice", "s", "-.slice", "CPUWeight", "t", str(WEIGHT))
    with suppress(OSError, subprocess.SubprocessError):  # `limiting_group` then tells
        command = machine.outside(["busctl", "--", "call", *manager, *call, "3", *settings, "0"])
        subprocess.run(command, capture_output=True, timeout=SCOPE_S, check=True)
        end_s = time.monotonic() + SCOPE_S
        while scope not in _own_groups() and time.monotonic() < end_s:  # systemd answers first
            time.sleep(0.02)
