"""A part of `make bench`: the same tests with a fixed and with the adaptive clock.

The two take turns, so that a change of this machine's speed meets both. The fixed rate is the one
at which the adaptive clock begins.
"""

import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import psutil
from rich.console import Console
from rich.markup import escape
from rich.table import Table

from quorate.judge.judgement import Verdict
from quorate.runs.junit import cases
from quorate.runs.run_folder import FACTS, read_values
from quorate.runs.store import stored

TESTS = {
    "power cut": ("failover", "test_guest_moves_when_its_node_loses_power"),
    "move": ("failover", "test_guest_is_moved_by_a_person"),
    "flapping link": ("links", "test_nothing_moves_when_the_link_of_a_data_node_flaps"),
    "return": ("rejoin", "test_node_returns_after_a"),
}
"""The suite and the function of each test. It runs with its first parameters."""
QUORATE = (sys.executable, "-m", "quorate.cli")
LATEST = Path("reports/latest")


@dataclass(frozen=True)
class Measured:
    """One test with one clock."""

    test: str
    clock: str
    real_s: float
    idle: float
    """The share of this machine's CPU time that nothing used."""
    verdict: str
    outage_s: float
    """The longest one."""
    phases_s: dict[str, float]
    """Those of the service with the longest failover."""


def compare_clocks(options: Sequence[str]) -> list[Measured]:
    """Run each test with both clocks on a lab with these options of `quorate test`."""
    _quorate("test", "smoke", "-q", "-k", "settled", *options)  # it builds the cluster
    facts = read_values(LATEST / FACTS)
    if facts.get("clock") != "adaptive":
        print("bench: this lab has KVM or a fixed clock_rate, so no clocks are compared")
        return []
    clocks = {
        "adaptive": [],
        f"fixed {facts['clock_rate']}": [f"--set=clock_rate={facts['clock_rate']}"],
    }
    return [
        _measure(name, clock, [test, *options, *setting])
        for name, test in _first_tests(options)
        for clock, setting in clocks.items()
    ]


def _first_tests(options: Sequence[str]) -> Iterator[tuple[str, str]]:
    for name, (suite, function) in TESTS.items():
        listing = [*QUORATE, "test", suite, "--collect-only", "-q", "-k", function, *options]
        lines = subprocess.run(listing, capture_output=True, text=True, check=False).stdout
        if found := [line for line in lines.splitlines() if f"::{function}[" in line]:
            yield name, found[0]


def _measure(name: str, clock: str, arguments: Sequence[str]) -> Measured:
    before, began_s = psutil.cpu_times(), time.monotonic()
    _quorate("test", "-q", *arguments, allowed=range(11))
    after, real_s = psutil.cpu_times(), time.monotonic() - began_s
    idle_s = after.idle + after.iowait - before.idle - before.iowait
    idle = idle_s / real_s / (psutil.cpu_count() or 1)
    print(f"bench: {name}, {clock}: {real_s:.0f} s, CPUs {idle:.0%} idle", flush=True)
    return Measured(name, clock, real_s, idle, *result_of(LATEST))


def result_of(run: Path) -> tuple[str, float, dict[str, float]]:
    """Return the verdicts of a run's only test, its longest outage, and its failover's phases."""
    if not (judged := next(iter(stored(run).values()), None)):
        sys.exit(f"bench: the test has no verdict; see {run}")
    tries = [*(Verdict.INVALID for case in cases(run) if case.runs_again), judged.verdict]
    services = [*judged.reads.values(), *judged.writes.values()]
    longest_s = max((one.length_s for service in services for one in service.outages), default=0.0)
    failovers = ({one.phase: one.length_s for one in service.phases} for service in services)
    phases_s = max(failovers, key=lambda phases: sum(phases.values()), default={})
    return ", ".join(tries), longest_s, phases_s


def _quorate(*words: str, allowed: Sequence[int] = (0,)) -> None:
    if subprocess.run([*QUORATE, *words], check=False).returncode not in allowed:
        sys.exit(f"bench: `quorate {' '.join(words)}` failed; see {LATEST}")


def print_clocks(measured: Sequence[Measured]) -> None:
    """Print a row for each test and clock, and the ratio of their times."""
    table = Table("test", "clock", "real time", "CPUs idle", "verdict", "outage", "its phases")
    for one in measured:
        phases = " + ".join(f"{length_s:.1f}" for length_s in one.phases_s.values())
        figures = f"{one.real_s:.0f} s", f"{one.idle:.0%}", one.verdict, f"{one.outage_s:.1f} s"
        table.add_row(escape(one.test), one.clock, *figures, phases)
    adaptive_s = sum(one.real_s for one in measured if one.clock == "adaptive")
    if fixed_s := sum(one.real_s for one in measured) - adaptive_s:
        table.caption = f"The adaptive clock takes {adaptive_s / fixed_s:.2f} of the time."
        Console().print(table)
