"""Add stored runs to the table of results, and write its page of the manual."""

import argparse
import subprocess
from pathlib import Path

from quorate.errors import InputError
from quorate.paths import CHECKOUT

from suites.checks.tested import rows
from suites.checks.tested.designs import DESIGNS, shipped_functions
from suites.checks.tested.page import PAGE, page_text, standing_of


def main() -> None:
    """Add the named runs to results.csv, and write the page. Without runs, only write the page."""
    parser = argparse.ArgumentParser("python -m suites.checks.tested", description=main.__doc__)
    parser.add_argument("runs", nargs="*", type=Path, help="folders in reports/, the oldest first")
    parser.add_argument("--design", choices=DESIGNS, help="the cluster that they have tested")
    parser.add_argument("--commit", help="the commit of Quorate that has run them")
    parser.add_argument("--page", type=Path, default=PAGE, help="where to write the page")
    parser.add_argument(
        "--missing", choices=DESIGNS, help="only print what has failed or not run, for a night"
    )
    given = parser.parse_args()
    if given.missing:
        standing = standing_of(DESIGNS[given.missing], shipped_functions(), rows.read())
        for test in standing.to_run:
            print(f"--tests={test}")
        return
    if given.runs:
        if not (given.design and given.commit):
            parser.error("name --design and --commit of these runs")
        try:
            commit = _short_hash(given.commit)
            design = DESIGNS[given.design]
            added = [row for run in given.runs for row in rows.rows_of_run(run, design, commit)]
        except InputError as error:
            parser.error(str(error))
        rows.write([*rows.read(), *added])
        print(f"{len(added)} results are added to {rows.FILE}")
    given.page.write_text(page_text(shipped_functions(), rows.read()), encoding="utf-8")


def _short_hash(commit: str) -> str:
    """Return the hash of `commit`, which may also be a name such as HEAD."""
    command = ["git", "rev-parse", "--short=8", "--verify", "--quiet", f"{commit}^{{commit}}"]
    found = subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=False)
    if found.returncode:
        raise InputError(f"--commit {commit}: no such commit; `git log` lists them")
    return found.stdout.strip()


if __name__ == "__main__":
    main()
