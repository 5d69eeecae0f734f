"""The folder of a run, the link `latest` to the newest one, and the milestones in run.json."""

import importlib.metadata
import json
import os
import platform
import shutil
import subprocess
import time
from collections.abc import Iterator, Mapping
from datetime import datetime
from itertools import count
from pathlib import Path
from stat import S_ISDIR
from typing import Any

import psutil

from quorate.errors import InputError
from quorate.files import write_text
from quorate.paths import CHECKOUT

LATEST = "latest"
FACTS, PLAN, PAGE = "run.json", "plan.json", "report.html"
"""Files of a run."""
THEN = ", then "
INTERRUPTED, UNFINISHED = "interrupted_by", "unfinished"
"""Keys of run.json: the signal, and the tests that have begun and not ended."""


def make_run(reports: Path) -> Path:
    """Make and return the folder of a new run in `reports`, named by the time.

    A second run in the same second gets a number.

    Raises:
        OSError: the folder cannot be made.
    """
    reports.mkdir(parents=True, exist_ok=True)
    name = time.strftime("%Y-%m-%d_%H%M%S")
    for number in count(1):
        run = reports / (name if number == 1 else f"{name}-{number}")
        try:
            run.mkdir()
        except FileExistsError:
            continue
        return run
    raise AssertionError("count() has no end")


def check_latest(reports: Path) -> None:
    """Check that the name `latest` in `reports` is free for a link.

    Raises:
        InputError: a file or a folder of the user's has that name.
    """
    latest = reports / LATEST
    if latest.exists() and not latest.is_symlink():
        raise InputError(f"{latest}: is no link to a run; move it away")


def point_latest(run: Path) -> None:
    """Point the link `latest` to the folder `run`, atomically."""
    check_latest(run.parent)
    link = run.parent / f".{LATEST}-{os.getpid()}"
    link.unlink(missing_ok=True)
    link.symlink_to(run.name)
    link.replace(run.parent / LATEST)


def runs(reports: Path) -> Iterator[Path]:
    """Yield the folders of all runs that tested something, the oldest first."""
    files = reports.glob(f"*/{FACTS}")
    yield from sorted(file.parent for file in files if file.parent.name != LATEST)


def check_run(run: Path) -> None:
    """Check that `run` is a folder.

    Raises:
        InputError: there is none. The message says where it was looked for, and names the runs.
    """
    try:  # `is_dir` would hide each other error, such as a lack of rights
        if S_ISDIR(run.stat().st_mode):
            return
        problem = "is no folder"
    except FileNotFoundError, NotADirectoryError:
        problem = "there is no such folder"
    where = "" if run.is_absolute() else f" in {Path.cwd()}"
    raise InputError(f"{run}: {problem}{where}; {advice(run)}")


def advice(run: Path) -> str:
    """Return the hint for an error message when the folder `run` is not that of a run.

    It names the newest run in it or beside it.
    """
    others = [
        other for other in (*runs(run.parent), *runs(run)) if other.resolve() != run.resolve()
    ]
    newest = f", as {others[-1]}" if others else ""
    return f"name the folder of a run in reports/{newest}"


def read_values(file: Path) -> dict[str, Any]:
    """Read `file`, the run.json or plan.json of a run. A missing file gives no values.

    Raises:
        InputError: it is damaged.
    """
    try:
        values = json.loads(file.read_bytes()) if file.exists() else {}
    except OSError, ValueError, RecursionError:
        values = None
    if not isinstance(values, dict):
        raise InputError(f"{file}: damaged; delete it to see the verdicts")
    return values


def interruption(facts: Mapping[str, Any]) -> str:
    """Return how the run with these `facts` ended before its last test, or "".

    Earlier releases noted nothing of it.
    """
    if by := facts.get(INTERRUPTED):
        return f"was interrupted by {by}"
    return "was killed, or has not ended yet" if "began" in facts and "ended" not in facts else ""


def unfinished(facts: Mapping[str, Any]) -> list[str]:
    """Return the tests in which the run with these `facts` was interrupted."""
    tests = facts.get(UNFINISHED)
    return [*map(str, tests)] if interruption(facts) and isinstance(tests, list) else []


def had_longer_timers(run: Path) -> bool:
    """Return whether a run had the timers and limits that emulation had up to 0.8.0."""
    plan = read_values(run / PLAN)
    is_emulated = read_values(run / FACTS).get("profile") == "tcg"
    has_emulation_timers = "agent_scale" in plan.get("timings", {}).get("tcg", {})
    return is_emulated and has_emulation_timers and not plan.get("hardware_timers")


def now() -> str:
    """Return the time with the offset of its zone, as `2026-12-24T16:40:57+00:00`."""
    return datetime.now().astimezone().isoformat(timespec="seconds")


def this_machine() -> dict[str, str]:
    """Return the facts about this machine, and about this copy of Quorate."""
    version = importlib.metadata.version("quorate-ha")
    if (CHECKOUT / ".git").exists() and shutil.which("git"):
        command = ["git", "-C", str(CHECKOUT), "describe", "--always", "--dirty"]
        commit = subprocess.run(command, capture_output=True, text=True, check=False).stdout.strip()
        version += f", commit {commit}"
    memory_gib = psutil.virtual_memory().total / 2**30
    machine = f"{platform.node()}: {psutil.cpu_count()} CPUs, {memory_gib:.0f} GiB"
    return {"quorate": version, "user": user(), "machine": f"{machine}, Linux {platform.release()}"}


def user() -> str:
    """Return the name of the person who runs Quorate."""
    return os.environ.get("SUDO_USER") or psutil.Process().username()


class Milestones:
    """Milestones (seconds since the process started), figures and facts of one run."""

    def __init__(self) -> None:
        # Since the boot: the time of the boot itself, from /proc/stat, is cut to whole seconds.
        self._began_s = psutil.Process().create_time() - psutil.boot_time()
        self.reached: dict[str, float] = {}
        self.figures: dict[str, list[float]] = {}
        self.facts: dict[str, str] = {}
        self.unfinished: list[str] = []

    def begin(self) -> None:
        """Store this machine's facts, and forget how an earlier run of this process ended."""
        lasting_facts = {
            name: fact for name, fact in self.facts.items() if name not in ("ended", INTERRUPTED)
        }
        self.facts, self.unfinished = lasting_facts | this_machine(), []

    def reach(self, name: str) -> None:
        """Note the time of the milestone `name`. Only the first call for a name counts."""
        since_boot_s = time.clock_gettime(time.CLOCK_BOOTTIME)
        self.reached.setdefault(name, round(since_boot_s - self._began_s, 2))

    def measure(self, name: str, value: float) -> None:
        """Add `value` to the figures of `name`. The name states the unit."""
        self.figures.setdefault(name, []).append(round(value, 3))

    def extend(self, name: str, value: str) -> None:
        """Add `value` to the fact `name` if it has changed. The fact then reads `1, then 0.5`."""
        values = self.facts[name].split(THEN) if name in self.facts else []
        if values[-1:] != [value]:
            self.facts[name] = THEN.join([*values, value])

    def add(self, facts: dict[str, str], figures: dict[str, list[float]]) -> None:
        """Add the facts and the figures of another process of the run."""
        self.facts |= facts
        for name, values in figures.items():
            self.figures.setdefault(name, []).extend(values)

    def write(self, file: Path) -> None:
        """Write the milestones, figures and facts to `file` as JSON."""
        content: dict[str, object] = {
            "reached_s": self.reached,
            "figures": self.figures,
            **self.facts,
        }
        if self.unfinished:
            content[UNFINISHED] = self.unfinished
        write_text(file, json.dumps(content, indent=1) + "\n")


milestones = Milestones()
"""The milestones of this process."""
