"""`make mutants`: mutate the judge and the gate's rows, and check that self-tests detect that.

It tests one mutant in ten: those whose number ends with a digit. Each surviving mutant is printed
with its change. `EQUIVALENT` explains those whose change no test can detect. They count as
survivors nevertheless.

    python -m suites.checks.mutants        # the tenth of `DIGIT`
    python -m suites.checks.mutants 4 5    # two others
"""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

MOST_SURVIVORS = 0.03
DIGIT = "7"
FOLDER = Path("mutants")
"""The checkout as mutmut expects it: it finds a package only in a folder called `src`."""
SAME = ("docs", "examples", "fixtures", "suites", "conftest.py", "pytest.ini", "pyproject.toml")
LINKS = {"src": "harness"} | {name: name for name in SAME}
KILLED = ("killed", "timeout", "segfault", "caught by type check")
EQUIVALENT: Mapping[tuple[str, str], str] = {
    ("", 'float("INF")'): "the same number",
    ("", 'float("-INF")'): "the same number",
    ("faults.x__missing_proof", '"gone"} < steps'): "the steps hold a bite, too",
    ("fencing.x__last_holders", "(0.0, True)"): "only the moment of the default is used",
    (
        "fencing.x__not_over",
        "held.last_s < takeover.first_s + off_s",
    ): "spans with an equal moment overlap anyway",
    ("periods.x__since_fault", "fault.fault, -2.0"): "each moment of a record is 0 s or later",
    ("outage.x__outages", "bad[-1] > borders[-1]"): "an outage without a length is dropped anyway",
}
"""By a mutant's function and a part of its changed line: why no test can detect the change."""


def main(digits: Sequence[str]) -> int:
    """Run mutmut, print the survivors and their share. Return 1 if too many survive or it fails."""
    os.nice(10)
    shutil.rmtree(FOLDER, ignore_errors=True)  # mutmut would keep old survivors
    FOLDER.mkdir()
    for link, target in LINKS.items():
        (FOLDER / link).symlink_to(Path("..", target))
    chosen = [f"*__mutmut_*{digit}" for digit in digits or [DIGIT]]
    children = str(os.cpu_count() or 1)
    command = [sys.executable, "-m", "mutmut", "run", "--max-children", children, *chosen]
    if subprocess.run(command, cwd=FOLDER, check=False).returncode:
        return 1
    status = _status_by_mutant()
    alive = [name for name, of in status.items() if of not in KILLED]
    for name in alive:
        print(f"{name}: {status[name]}", *_explained(name), sep="\n    ")
    share = len(alive) / len(status) if status else 1.0
    print(
        f"mutants: {len(status)}, survived: {len(alive)} ({share:.1%}, {MOST_SURVIVORS:.0%} most)"
    )
    return int(share > MOST_SURVIVORS)


def _status_by_mutant() -> dict[str, str]:
    """Return the status of each mutant that was tested."""
    lines = _mutmut("results", "--all", "true").splitlines()
    status = dict(line.strip().rsplit(": ", 1) for line in lines if ": " in line)
    return {name: of for name, of in status.items() if of != "not checked"}


def _explained(mutant: str) -> Iterator[str]:
    """Yield the changed lines, and why no test can detect the change if that is known."""
    function = mutant.partition("__mutmut_")[0]
    changed = [
        line
        for line in _mutmut("show", mutant).splitlines()
        if line[:1] in ("-", "+") and not line.startswith(("---", "+++"))
    ]
    yield from changed
    for (place, part), why in EQUIVALENT.items():
        if function.endswith(place) and any(part in line for line in changed if line[0] == "+"):
            yield f"equivalent: {why}"


def _mutmut(*arguments: str) -> str:
    command = [sys.executable, "-m", "mutmut", *arguments]
    return subprocess.run(command, cwd=FOLDER, check=True, capture_output=True, text=True).stdout


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
