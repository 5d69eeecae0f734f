"""`make bench`: time each command that needs no lab, and then measure the lab on this machine.

It runs the real commands, and reads the figures that they stored. The figure for a bare machine is
measured in a fresh clone with its own state folder. Debian's packages are installed already.
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
from itertools import islice
from pathlib import Path
from statistics import mean, median
from typing import Any

from quorate.paths import CHECKOUT
from quorate.runs.junit import SLOWEST, durations
from quorate.runs.run_folder import runs
from rich.console import Console
from rich.markup import escape
from rich.table import Column, Table

from suites.checks.bench import commands, costs, crash_test
from suites.checks.bench.wall_time import PARTS, of_runs

LAB = "bench"
LATEST_TESTS = 12
COSTLIEST_WAITS = 3
LIMITS = {
    "bare machine to first verdict [s]": 240.0,
    "no checkpoint, to a settled cluster [s]": 300.0,
    "checkpoint, to the first test's body, median of 3 [s]": 8.0,
    "restore between two tests, median of 10 [s]": 1.0,
    "derived checkpoint of a settings change [s]": 25.0,
    "power cut to the guest's answer, median of 5 [s]": 60.0,
    "memory of the lab [GiB]": 8.0,
    "idle load [cores]": 1.0,
    "gap between two echoes, p99 [s]": 0.025,
    "gap between two questions over HTTP, p99 [s]": 0.12,
    "what observing costs the lab [cores]": 0.30,
    "harness's own time in a power-cut test, median of 3 [s]": 8.0,
    "judging a stored test [s]": 0.5,
    "freeze [s]": 10.0,
    "thaw to a shell [s]": 15.0,
}
"""Upper limit of each figure."""
REBOOT_RATIO = "reboot and rejoin, in restores"
READING = "reading a record [events/s]"
LEAST = {REBOOT_RATIO: 15.0, READING: 100_000.0}
"""Lower limits of figures."""


def main() -> None:
    """Measure all figures and print them. Those of the lab go to reports/bench.json too."""
    parser = argparse.ArgumentParser(prog="make bench ARGS=", description=main.__doc__)
    parser.add_argument("runs", nargs="*", type=Path, help="only show where their time went")
    parser.add_argument("--no-lab", action="store_true", help="only time the commands")
    parser.add_argument("--no-bare", action="store_true", help="leave out the fresh clone")
    parser.add_argument("--crash-test", action="store_true", help="only compare with crmsh's")
    parser.add_argument("--beside", type=Path, help="the `quorate` of a second installation")
    parser.add_argument("--times", type=int, nargs="+", default=[1, 10], help="the usual sizes")
    parser.add_argument("--only", default="", help="the beginning of the commands to time")
    given = parser.parse_args()
    if given.beside and not given.beside.with_name("python").exists():
        parser.error(f"{given.beside}: name bin/quorate of a virtual environment")
    if given.runs:
        _print_runs(given.runs)
        return
    if given.crash_test:
        _compare_with_crash_test()
        return
    commands.print_times(given.beside, given.times, given.only)
    if not (given.no_lab or given.only):
        _measure_all(bare=not given.no_bare)
        _compare_with_crash_test()


def _compare_with_crash_test() -> None:
    _run(*crash_test.ARGUMENTS)
    Console().print(crash_test.table_of(CHECKOUT / "reports/latest"))


def _measure_all(*, bare: bool) -> None:
    measured: dict[str, float] = {}
    if bare:
        measured["bare machine to first verdict [s]"] = _bare()
    cold = _run("suites/smoke", "-k", "settled", discard=True)
    measured["no checkpoint, to a settled cluster [s]"] = cold["reached_s"]["settled"]
    measured |= _power_cuts()
    changed = _run("suites/smoke", "-k", "settled", "--change", "corosync.token_ms=1000")
    measured["derived checkpoint of a settings change [s]"] = max(
        changed["figures"]["derived_checkpoint_s"]
    )
    figures = _run("suites/checks/bench", f"--ignore={crash_test.THEIRS}")["figures"]
    measured["restore between two tests, median of 10 [s]"] = median(figures["restore_s"])
    measured[REBOOT_RATIO] = median(figures["reboot_and_rejoin_s"]) / median(figures["restore_s"])
    measured["power cut to the guest's answer, median of 5 [s]"] = median(
        figures["power_cut_to_answer_s"]
    )
    measured["memory of the lab [GiB]"] = max(figures["memory_gib"])
    measured["idle load [cores]"] = max(figures["idle_cores"])
    measured["gap between two echoes, p99 [s]"] = max(figures["echo_gap_p99_s"])
    measured["gap between two questions over HTTP, p99 [s]"] = max(figures["http_gap_p99_s"])
    measured["what observing costs the lab [cores]"] = max(figures["observing_cores"])
    measured["judging a stored test [s]"] = max(figures["judging_s"])
    # The best value counts, because the running lab takes processor time: consecutive values were
    # 111 000 to 228 000.
    measured[READING] = max(figures["reading_events_per_s"])
    measured["freeze [s]"] = max(figures["freeze_s"])
    measured["thaw to a shell [s]"] = max(figures["thaw_s"])
    _report(measured, figures)


def _report(measured: dict[str, float], figures: dict[str, list[float]]) -> None:
    _print(measured, figures)
    parts = [*islice(of_runs([*runs(CHECKOUT / "reports")][::-1]), LATEST_TESTS)]
    _print_parts(parts)
    limits = {"at most": LIMITS, "at least": LEAST}
    content = {
        "measured": measured,
        "limits": limits,
        "figures": figures,
        "parts_s": parts,
    }
    (CHECKOUT / "reports" / "bench.json").write_text(json.dumps(content, indent=1) + "\n")


def _tests_of(run: Path) -> list[dict[str, float]]:
    if not (tests := [*of_runs([run])]):
        sys.exit(f"bench: {run} has no test with a fault; name a run, as reports/latest")
    return tests


def _run(*arguments: str, discard: bool = False) -> dict[str, Any]:
    """Run pytest on the bench's own lab, and return the content of its run.json."""
    if discard:
        down = ["quorate", "down", "--lab", LAB, "--discard"]
        subprocess.run(down, check=False, env=_env_with_path())
    command = [sys.executable, "-m", "pytest", "-q", *arguments, "--lab", LAB]
    done = subprocess.run(command, cwd=CHECKOUT, check=False)
    if done.returncode:
        sys.exit(f"bench: `pytest {' '.join(arguments)}` failed; see reports/latest")
    metadata: dict[str, Any] = json.loads((CHECKOUT / "reports/latest/run.json").read_text())
    return metadata


def _power_cuts() -> dict[str, float]:
    """Return the figures of power-cut tests, each in a lab that was down."""
    bodies, own_times = [], []
    for guest in ("web", "shop", "web"):
        run = _run("suites/failover", "-m", "quick", "-k", f"guest_moves and {guest}")
        bodies.append(float(run["reached_s"]["body"]))
        own_times.append(durations(CHECKOUT / "reports/latest")[-1].harness_s)
    return {
        "checkpoint, to the first test's body, median of 3 [s]": median(bodies),
        "harness's own time in a power-cut test, median of 3 [s]": median(own_times),
    }


def _bare() -> float:
    """Return the seconds of `make failover` in a fresh clone until its first verdict."""
    with tempfile.TemporaryDirectory(prefix="quorate-bench-") as folder:
        clone = Path(folder) / "clone"
        subprocess.run(["git", "clone", "-q", CHECKOUT, clone], check=True)
        start = time.monotonic()
        one_test = "ARGS=-k web"
        subprocess.run(["make", "failover", one_test], cwd=clone, env=_clean_env(), check=True)
        total_s = time.monotonic() - start
        run = json.loads((clone / "reports/latest/run.json").read_text())
        return total_s - float(run["reached_s"]["end"] - run["reached_s"]["verdict"])


def _clean_env() -> dict[str, str]:
    return {k: v for k, v in os.environ.items() if not k.startswith(("QUORATE_", "VIRTUAL_ENV"))}


def _env_with_path() -> dict[str, str]:
    return {**os.environ, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}


def within_limit(name: str, value: float) -> bool:
    """Return whether a figure is within its limits."""
    return LEAST.get(name, value) <= value <= LIMITS.get(name, value)


def _print(measured: dict[str, float], figures: dict[str, list[float]]) -> None:
    table = Table("measure", "limit", "measured", "")
    for name, value in measured.items():
        limit = f"≥ {LEAST[name]:g}" if name in LEAST else f"≤ {LIMITS[name]:g}"
        mark = "met" if within_limit(name, value) else "[red]MISSED"
        table.add_row(escape(name), limit, f"{value:.2f}", mark)
    for name, values in figures.items():
        value_range = f"{min(values):.2f} .. {max(values):.2f}"
        table.add_row(
            f"[dim]{name} ({len(values)})", "", f"[dim]{median(values):.2f}", f"[dim]{value_range}"
        )
    Console().print(table)


def _print_parts(tests: list[dict[str, float]]) -> None:
    if not tests:
        sys.exit("bench: no record of a fault; name the folders of runs in reports/")
    by_part = {part: [test[part] for test in tests if part in test] for part in PARTS}
    means_s = {part: mean(values) for part, values in by_part.items() if values}
    table = Table("wall time of a test", "tests", "mean", "share", "what")
    for part, mean_s in means_s.items():
        share = mean_s / sum(means_s.values())
        table.add_row(part, str(len(by_part[part])), f"{mean_s:.1f} s", f"{share:.0%}", PARTS[part])
    Console().print(table)


def _print_runs(named: list[Path]) -> None:
    _print_parts([test for run in named for test in _tests_of(run)])
    tests = costs.of_tests(named)
    whole_s = sum(test.wall_s for test in tests)
    table = Table(Column("costliest tests", overflow="fold"), "wall time", "longest wait")
    for test in tests[:SLOWEST]:
        longest = f"{test.longest.wall_s:.0f} s: {test.longest.name}"
        table.add_row(escape(test.name.split("::")[-1]), f"{test.wall_s:.0f} s", escape(longest))
    waits = Table("costliest kinds of wait", "tests", "wall time", "share")
    for name, wall_s in costs.of_waits(tests)[:COSTLIEST_WAITS]:
        having = sum(name in test.waits for test in tests)
        waits.add_row(escape(name), str(having), f"{wall_s:.0f} s", f"{wall_s / whole_s:.0%}")
    Console().print(table, waits)


if __name__ == "__main__":
    main()
