"""The CPU time of each command that needs no lab, at its usual size and at ten times that."""

import os
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import chdir
from pathlib import Path
from tempfile import TemporaryDirectory, TemporaryFile, mkdtemp

from quorate.errors import Exit
from rich.console import Console
from rich.table import Column, Table

from suites.checks.bench.inputs import answers, cluster, log, nights, power_cut, run

OWN = Path(sys.executable).with_name("quorate")
PLAIN = ("--version", "--help", "rules", "fence-peer", "list", "fault list")
QUICK_S, REPEATS = 1.0, 3
"""Of a quicker call, the best of so many counts."""
Call = tuple[str, str, Callable[[Path], Sequence[str]]]
"""A command, the size of its input, and what writes that input for a Python and names it."""


def calls(times: int) -> Iterator[Call]:
    """Yield the calls whose input is so many times the usual one. Those without any come with 1."""
    vms, tests, kept, incidents = 6 * times, 20 * times, 3 * times, 10 * times

    def old(_: Path) -> list[str]:
        return [cluster("old", vms)]

    def edited(python: Path) -> list[str]:
        old(python)
        cluster("new", vms, first_gib=2)
        return []

    def stored(python: Path, name: str = "run") -> list[str]:
        return [run(name, tests, power_cut(python))]

    def history(python: Path) -> list[str]:
        return [nights(kept, 85, power_cut(python))]

    if times == 1:
        yield from ((command, "", lambda _: []) for command in PLAIN)
        yield "init", "", lambda _: ["project"]
        yield from ((command, "3 nodes", lambda _: answers()) for command in ("collect", "monitor"))
    for command in (
        "check",
        "check --page=check.html",
        "check --fixes=fixes",
        "twin --guest=vm0 --guest=vm1",
    ):
        yield command, f"{vms} VMs", old
    nodes = min(16, 4 * times)
    yield "check", f"{vms} VMs, {nodes} nodes", lambda _: [cluster("old", vms, nodes)]
    for command in ("check new --against old", "gate new --against old --collect-only"):
        yield command, f"{vms} VMs", edited
    yield "explain", f"{incidents} incidents", lambda _: [log(incidents)]
    for command in ("report", "report --page=page.html", "judge"):
        yield command, f"{tests} tests", stored
    yield "compare", f"{tests} tests", lambda python: [*stored(python), *stored(python, "other")]
    for command in ("night --collect-only", "night"):
        yield command, f"{kept} nights of 85 tests", history


def cpu_s(quorate: Path, call: Call, scratch: Path) -> float | str:
    """Return the CPU seconds of a call with its child processes, or why it gave no answer."""
    with chdir(mkdtemp(dir=scratch)), TemporaryFile() as errors:
        words = [quorate, *call[0].split(), *call[2](quorate.with_name("python"))]
        given = {key: value for key, value in os.environ.items() if not key.startswith("QUORATE_")}
        given |= {"QUORATE_LAB_DIR": str(Path("labs").resolve()), "PYTHONDONTWRITEBYTECODE": ""}
        process = subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=errors, env=given)
        _, status, used = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        errors.seek(0)
        said = errors.read().decode(errors="replace")
    # For `monitor`, 2 is an answer. A refused input is one line that begins with our name.
    has_failed = "Traceback" in said or process.returncode in (Exit.LAB, Exit.UNKNOWN)
    if has_failed or (process.returncode == Exit.USAGE and "quorate: " in said):
        print(f"{quorate} {call[0]}: {said.strip().rpartition(chr(10))[2]}", file=sys.stderr)
        return f"status {process.returncode}"
    return used.ru_utime + used.ru_stime


def _best(quorate: Path, call: Call, scratch: Path) -> float | str:
    found = [cpu_s(quorate, call, scratch)]
    while isinstance(found[-1], float) and found[-1] < QUICK_S and len(found) < REPEATS:
        found.append(cpu_s(quorate, call, scratch))
    return found[-1] if isinstance(found[-1], str) else min(found)


def print_times(beside: Path | None, sizes: Sequence[int], only: str = "") -> None:
    """Print the times of the commands that begin with `only`, also of the program `beside`."""
    programs = [OWN, *filter(None, [beside and beside.absolute()])]
    heads = ["CPU s", *(["beside", "ratio"] if beside else [])]
    table = Table("command", "input", *(Column(head, justify="right") for head in heads))
    chosen = [call for times in sizes for call in calls(times) if call[0].startswith(only)]
    order = [command for command, _, _ in chosen]
    with TemporaryDirectory(prefix="quorate-bench-") as scratch:
        for number, call in enumerate(sorted(chosen, key=lambda one: order.index(one[0])), start=1):
            print(f"{number} of {len(chosen)}: quorate {call[0]}", file=sys.stderr)
            found = [_best(program, call, Path(scratch)) for program in programs]
            if beside:
                are_times = all(isinstance(one, float) for one in found)
                found.append(found[0] / found[1] if are_times else "")
            table.add_row(*call[:2], *(f"{s:.2f}" if isinstance(s, float) else s for s in found))
    Console(width=100).print(table)
