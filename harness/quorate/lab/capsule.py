"""The capsule of a lab: one process tree in its own network, mount and PID namespaces.

When the tree is killed, no process, bridge, rule, mount or domain remains. The capsule's libvirt
has its own /run, /etc/libvirt and /var/lib/libvirt, so it does not touch the host's libvirt.
"""

import os
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

import psutil
from pydantic import BaseModel, Field

from quorate.errors import AS_ROOT, LabError
from quorate.lab.cpu_priority import pass_to_session
from quorate.lab.state import State
from quorate.paths import SOURCE
from quorate.progress import log

ENDING_S = 30
"""Limit for the end of a lab's processes. The kernel needs a second or two for all of them."""


class _Record(BaseModel):
    """Identity of a lab's PID 1, stored in the lab's folder."""

    pid: int = Field(ge=1, lt=2**22)
    started_s: float
    """Start time since this machine booted. The kernel may reuse the process id alone, and the time
    since the epoch changes with the clock, for instance after a suspension."""


class Capsule:
    """The namespaces of one lab, made by this process or by an earlier one."""

    def __init__(self, state: State) -> None:
        self.state = state
        self._record = state.folder / "capsule.json"
        self._outer: subprocess.Popen[bytes] | None = None
        self._spawned: list[subprocess.Popen[bytes]] = []
        self._outside: int | None = None
        """The network namespace that this thread came from, as a file descriptor."""

    @property
    def init(self) -> psutil.Process | None:
        """The lab's PID 1 as a process of this machine, or None if the lab is down."""
        try:
            saved = _Record.model_validate_json(self._record.read_bytes())
            process = psutil.Process(saved.pid)
            same = abs(_started_s(process) - saved.started_s) < 1
            return process if same and process.status() != psutil.STATUS_ZOMBIE else None
        except OSError, ValueError, psutil.NoSuchProcess:
            return None

    @property
    def running(self) -> bool:
        """Whether the lab's process tree exists. A killed PID 1 loses its command line at once."""
        with suppress(psutil.NoSuchProcess):
            return (init := self.init) is not None and bool(init.cmdline())
        return False

    @property
    def persistent(self) -> bool:
        """Whether the lab was started with `--keep`, so that it outlives its run."""
        init = self.init
        return init is not None and "--keep" in init.cmdline()

    def start(self, *, keep: bool) -> None:
        """Make the namespaces and start libvirtd in them.

        Without `keep` they end with this process.

        Raises:
            LabError: this process is not root, or libvirtd does not start.
        """
        require_root()
        outer = subprocess.Popen(
            [
                *("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child"),
                *("--mount-proc", sys.executable, "-m", "quorate.lab.init"),
                *(str(self.state.folder), *(["--keep"] if keep else [])),
            ],
            cwd=SOURCE,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=True,
        )
        assert outer.stdout is not None
        assert outer.stderr is not None
        if outer.stdout.readline() != b"ready\n":
            outer.kill()
            last = (outer.stderr.read().decode().strip().splitlines() or ["no output"])[-1]
            raise LabError(f"the lab's libvirt does not start ({last}); type `quorate doctor`")
        inner = psutil.Process(outer.pid).children()[0]
        record = _Record(pid=inner.pid, started_s=_started_s(inner))
        self._record.write_text(record.model_dump_json())
        self._outer = outer
        pass_to_session(outer.pid)
        log.info("capsule: pid %d", inner.pid)

    def when_ended(self, act: Callable[[], None]) -> None:
        """Call `act`, in a thread, as soon as the lab has ended."""

        def wait(process: psutil.Process) -> None:
            """Wait until `process` has ended, and then call `act`."""
            process.wait()
            act()

        if init := self.init:
            threading.Thread(target=wait, args=[init], name="lab's end", daemon=True).start()
        else:
            act()

    def enter_network(self) -> None:
        """Move this thread into the lab's network namespace, before it starts other threads.

        `stop` and `leave` move it back.

        Raises:
            LabError: the lab is down or is ending.
            OSError: the kernel refused.
        """
        try:
            namespace = os.open(f"/proc/{self._pid}/ns/net", os.O_RDONLY)
        except FileNotFoundError:
            raise LabError(f"lab {self.state.name!r} is ending; try again") from None
        if self._outside is None:
            self._outside = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        _move_to(namespace)

    @contextmanager
    def outside(self) -> Iterator[None]:
        """Leave the lab's network namespace during the body, for instance to download files."""
        self._leave_network()
        try:
            yield
        finally:
            self.enter_network()

    @property
    def libvirt_uri(self) -> str:
        """URI of the capsule's libvirt.

        The path to its socket goes through the root folder of the lab's PID 1 in /proc, so it is
        always short.
        """
        return f"qemu:///system?socket=/proc/{self._pid}/root/run/libvirt/libvirt-sock"

    def spawn(self, command: Sequence[str | Path], *, log_to: Path) -> subprocess.Popen[bytes]:
        """Start a process in the lab's namespaces. It ends with the lab, at the latest."""
        output = os.open(log_to, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o600)
        try:
            child = subprocess.Popen(
                ["nsenter", f"--target={self._pid}", "--net", "--mount", "--pid", *command],
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                cwd=SOURCE,
                start_new_session=True,
            )
        finally:
            os.close(output)
        self._spawned.append(child)
        pass_to_session(child.pid)
        return child

    def kill_machines(self) -> None:
        """Kill all machines' QEMU processes, and wait until they are gone.

        libvirt 9.0 does not look before 0.2 s have passed whether a machine that it destroys has
        ended (virProcessKillPainfullyDelay()). So libvirtd is suspended until the processes are
        gone, and then finds none to wait for.
        """
        processes = psutil.Process(self._pid).children(recursive=True)
        machines = [process for process in processes if process.name().startswith("qemu-system")]
        daemons = [process for process in processes if process.name() == "libvirtd"]
        try:
            for daemon in daemons:
                daemon.suspend()
            for machine in machines:
                machine.kill()
            psutil.wait_procs(machines, timeout=ENDING_S)
        finally:
            for daemon in daemons:
                daemon.resume()

    def machine(self, name: str) -> psutil.Process | None:
        """Return the QEMU process of a machine, or None if it has no power."""
        with suppress(psutil.Error):  # a process has ended
            for process in psutil.Process(self._pid).children():
                if f"guest={name}," in " ".join(process.cmdline()):
                    return process
        return None

    def stop(self) -> None:
        """Kill the lab. Does nothing if it is down.

        Raises:
            LabError: the lab does not end, because a process that entered it (a stopped one, for
                instance) is still there.
        """
        self._leave_network()
        if init := self.init:
            init.send_signal(signal.SIGKILL)
            try:
                init.wait(ENDING_S)
            except psutil.TimeoutExpired:
                hint = "end what entered it; `ps -e -o pid,stat,args` shows stopped processes as T"
                raise LabError(f"process {init.pid} of the lab does not end: {hint}") from None
        for child in self._children():
            child.wait()
        self._record.unlink(missing_ok=True)

    def leave(self) -> None:
        """Let a kept lab outlive this process, without Python's warning about a running child."""
        self._leave_network()
        for child in self._children():
            child.returncode = 0

    def _leave_network(self) -> None:
        """Move this thread back into the network namespace from which it entered the lab's.

        Else it could reach nothing outside, not even for another lab.
        """
        if self._outside is not None:
            _move_to(self._outside)
            self._outside = None

    def _children(self) -> list[subprocess.Popen[bytes]]:
        """Return the processes that this one started for the lab, and close their pipes.

        The lifeline is one of these pipes.
        """
        outer = [self._outer] if self._outer else []
        for process in outer:
            for pipe in (process.stdin, process.stdout, process.stderr):
                assert pipe is not None
                pipe.close()
        children, self._spawned, self._outer = outer + self._spawned, [], None
        return children

    @property
    def _pid(self) -> int:
        """The process id of the lab's PID 1. Raises LabError if the lab is down."""
        init = self.init
        if init is None:
            raise LabError(f"lab {self.state.name!r} is down; type `quorate up`")
        return init.pid


def _started_s(process: psutil.Process) -> float:
    """Return when `process` started, in seconds since this machine's boot."""
    return process.create_time() - psutil.boot_time()


def require_root() -> None:
    """Check that this process is root, before it does anything that would fail later.

    Raises:
        LabError: it is not root.
    """
    if os.geteuid():
        raise LabError(f"a lab needs root for its namespaces; {AS_ROOT}")


def _move_to(namespace: int) -> None:
    """Move this thread into a network namespace, and close its file descriptor."""
    try:
        os.setns(namespace, os.CLONE_NEWNET)
    finally:
        os.close(namespace)
