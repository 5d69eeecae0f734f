"""PID 1 of a lab: runs a private libvirtd in private namespaces until its lifeline closes.

`capsule.py` starts it under `unshare`. Its standard input is the lifeline, a pipe whose write end
belongs to the run that started the lab. So the lab ends with that run, however the run ends. A lab
started with `--keep` has no lifeline. When this process ends, the kernel kills all processes of the
namespaces and removes the networks, so no cleanup is needed.
"""

import os
import shutil
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

from quorate.clock.library import build_library
from quorate.lab.cpu_priority import pass_to_new_sessions
from quorate.lab.emulator import EMULATOR, LIBRARY, PAGE, write_emulator
from quorate.lab.state import State

QEMU_CONF = """
user = "root"
group = "root"
security_driver = "none"
cgroup_controllers = []
namespaces = []
stdio_handler = "file"
remember_owner = 0
max_core = 0
"""
"""The whole file. In libvirt the first entry of a setting wins, so nothing is the host's.

Without `max_core`, libvirt 11 raises the limit for core dumps. sudo sets that limit to 0, and root
in a container may not raise it, so no node would start.
"""
SOCKET = Path("/run/libvirt/libvirt-sock")
START_DEADLINE_S = 30
SESSIONS_S = 0.2


def main() -> None:
    """Prepare the namespaces, start libvirtd, print `ready`, and wait until the lifeline closes."""
    folder, keep = Path(sys.argv[1]), "--keep" in sys.argv
    threading.Thread(target=_keep_priority, daemon=True).start()
    _hide_host_libvirt(folder)
    _hide_host_network()
    _provide_emulator(folder)
    _start_clock(State(folder.parent, folder.name))
    _run_command("ip", "link", "set", "lo", "up")
    # There is no route out of the lab. A router says so; dead_end.py makes that quick.
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    libvirtd = _start_libvirtd(folder)
    _await_socket(libvirtd)
    print("ready", flush=True)
    os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
    signal.signal(signal.SIGCHLD, _reap)
    if keep:
        while True:
            signal.pause()
    while os.read(0, 1):
        pass


def _keep_priority() -> None:
    """Pass the priority that the lab has inherited to each new session. No event tells of one."""
    sessions: set[int] = set()
    while os.getpriority(os.PRIO_PROCESS, 0) < 0:
        sessions = pass_to_new_sessions(sessions)
        time.sleep(SESSIONS_S)


def _hide_host_libvirt(folder: Path) -> None:
    """Mount private folders over the host's libvirt. QEMU's capability cache is the lab's."""
    _run_command("mount", "--make-rprivate", "/")
    for place in ("/run", "/etc/libvirt", "/var/lib/libvirt", "/var/log/libvirt"):
        Path(place).mkdir(parents=True, exist_ok=True)
        _run_command("mount", "-t", "tmpfs", "-o", "mode=0755", "tmpfs", place)
    cache = folder / "libvirt-cache"
    cache.mkdir(exist_ok=True)
    Path("/var/cache/libvirt").mkdir(parents=True, exist_ok=True)
    _run_command("mount", "--bind", str(cache), "/var/cache/libvirt")
    Path("/run/lock").mkdir()
    Path("/etc/libvirt/qemu.conf").write_text(QEMU_CONF)
    Path("/etc/libvirt/libvirtd.conf").write_text('auth_unix_rw = "none"\n')


def _hide_host_network() -> None:
    """Show the lab's network devices in /sys. libvirt sets a bridge's STP there, by its name.

    The rest of /sys stays, because a new one would lack the mounts of the control groups.
    """
    Path("/run/sys").mkdir()
    _run_command("mount", "-t", "sysfs", "sysfs", "/run/sys")
    for place in ("/sys/class/net", "/sys/devices/virtual/net"):
        _run_command("mount", "--bind", f"/run{place}", place)


def _provide_emulator(folder: Path) -> None:
    """Put the emulator's script in place."""
    write_emulator(EMULATOR.parent)
    lasting = write_emulator(folder / "emulator")
    if os.access(lasting, os.X_OK):  # not on a file system with `noexec`
        _run_command("mount", "--bind", str(lasting), str(EMULATOR))


def _start_clock(state: State) -> None:
    """Start the pacer of an emulated lab. Without it no time passes, so the lab ends with it."""
    if not state.clock.exists():
        return
    shutil.copy(build_library(state.clock.with_name("emulator")), LIBRARY)
    PAGE.symlink_to(state.clock)
    pacer = subprocess.Popen(
        [sys.executable, "-m", "quorate.clock.pacer", state.clock],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )

    def watch() -> None:
        """Wait until the pacer ends, store the reason, and end the lab."""
        try:
            why = (pacer.communicate()[0].strip().splitlines() or ["it was killed"])[-1]
            state.last_words.write_text(f"the pacer of the lab's clock has ended ({why})")
        finally:
            os._exit(1)

    threading.Thread(target=watch, daemon=True).start()


def _start_libvirtd(folder: Path) -> subprocess.Popen[bytes]:
    """Start libvirtd on one processor.

    libvirt 9.0 compares the CPUID of the processor that it runs on with that in its cache of QEMU's
    capabilities. Leaf 0x1f holds the number of the processor, so on any other one libvirt examines
    QEMU again, for 0.6 s. The machines may use all processors: libvirt sets their affinity.
    """
    processor = str(min(os.sched_getaffinity(0)))
    return subprocess.Popen(
        ["taskset", "--cpu-list", processor, "libvirtd"],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.DEVNULL,
        stderr=_open_libvirtd_log(folder),
    )


def _await_socket(libvirtd: subprocess.Popen[bytes]) -> None:
    """Wait until `libvirtd` has made its socket, and exit if it ends or takes too long."""
    deadline = time.monotonic() + START_DEADLINE_S
    while not SOCKET.exists():
        if libvirtd.poll() is not None or time.monotonic() > deadline:
            sys.exit("libvirtd did not start")
        time.sleep(0.02)


def _open_libvirtd_log(folder: Path) -> int:
    """Open an empty libvirtd.log in `folder`, and return its file descriptor."""
    return os.open(folder / "libvirtd.log", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)


def _reap(*_: object) -> None:
    """Reap the orphaned processes that PID 1 adopts."""
    try:
        while os.waitpid(-1, os.WNOHANG) != (0, 0):
            pass
    except ChildProcessError:
        pass


def _run_command(*words: str) -> None:
    """Run the command `words`, which must succeed. Exit if it is not installed."""
    if shutil.which(words[0]) is None:
        sys.exit(f"{words[0]} is not installed")
    subprocess.run(words, check=True)


if __name__ == "__main__":
    main()
