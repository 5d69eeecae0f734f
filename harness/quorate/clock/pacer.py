"""The pacer: the process in a lab's capsule that writes the ticks of its clock."""

import os
import sys
import time
from contextlib import suppress
from pathlib import Path

from quorate.clock.page import TICK_NS, Page
from quorate.clock.policy import RatePolicy

SEARCH_TICKS = 40
"""Between two searches for machines. One that starts needs longer until it first reads a timer."""


class MachineThreads:
    """The virtual CPUs of the machines below a process. libvirt leaves each machine to PID 1."""

    def __init__(self, parent: int) -> None:
        self._children = Path(f"/proc/{parent}/task/{parent}/children")
        self._files: dict[str, list[tuple[int, int]]] = {}
        """By process: `stat` and `schedstat` of each thread. Reading costs less than opening."""
        self._ran_ns: dict[int, int] = {}

    def search(self) -> None:
        """Find the QEMU processes that have started, and watch their virtual CPUs."""
        for pid in {*self._children.read_text().split()} - self._files.keys():
            with suppress(OSError):  # it has ended
                if not Path(f"/proc/{pid}/comm").read_text().startswith("qemu-system"):
                    continue
                tasks = Path(f"/proc/{pid}/task").iterdir()
                if cpus := [t for t in tasks if (t / "comm").read_text().startswith("CPU ")]:
                    self._files[pid] = [(_open(t / "stat"), _open(t / "schedstat")) for t in cpus]

    def sample(self) -> tuple[int, int]:
        """Return how many virtual CPUs are busy, and the nanoseconds run since the last call."""
        working = ran_ns = 0
        for pid, threads in [*self._files.items()]:
            try:
                for stat, schedstat in threads:
                    working += os.pread(stat, 64, 0).rpartition(b") ")[2][:1] in b"RD"
                    total_ns = int(os.pread(schedstat, 64, 0).split()[0])
                    ran_ns += total_ns - self._ran_ns.get(schedstat, total_ns)
                    self._ran_ns[schedstat] = total_ns
            except OSError:
                self._forget(pid)
        return working, ran_ns

    def _forget(self, pid: str) -> None:
        """Stop watching the QEMU process `pid`, and close its files in /proc."""
        for stat, schedstat in self._files.pop(pid):
            self._ran_ns.pop(schedstat, None)
            os.close(stat)
            os.close(schedstat)


def _open(file: Path) -> int:
    """Open `file` for reading, and return its file descriptor."""
    return os.open(file, os.O_RDONLY)


def write_ticks(page: Page, threads: MachineThreads) -> None:
    """Advance the clock in `page` for ever, at a rate that follows the load of `threads`."""
    policy, ticks = RatePolicy(len(os.sched_getaffinity(0))), 0
    looked_ns = time.monotonic_ns() - TICK_NS
    while True:
        if page.is_fixed:
            begins_ns = page.extend(page.working_rate)
        else:
            if ticks % SEARCH_TICKS == 0:
                threads.search()
            wanted, ran_ns = threads.sample()
            before_ns, looked_ns = looked_ns, time.monotonic_ns()
            got = ran_ns / max(TICK_NS, looked_ns - before_ns)
            rate = policy.next_rate(page.working_rate, wanted=wanted, got=got)
            begins_ns = page.extend(rate, share=policy.share, missed=policy.missed)
        ticks += 1
        time.sleep(max(0, begins_ns - time.monotonic_ns()) / 1e9)


def main() -> None:
    """Drive the clock in the file that the command line names, with real-time priority.

    A late pacer holds the clock, so it goes first.
    """
    with suppress(OSError):  # as in most containers
        os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    write_ticks(Page(Path(sys.argv[1])), MachineThreads(os.getppid()))


if __name__ == "__main__":
    main()
