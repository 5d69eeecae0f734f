"""Draws small clusters, asks whether a step is safe, does it on real Pacemaker, and compares.

Ends with 1 after a wrong all-clear of quorate-safe or of `quorate check`, a contradiction between
them, a case without a result, or more than 5 false alarms of either in 100 clusters.
"""

import argparse
import os
import secrets
import shutil
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor, as_completed

from quorate.cli.programs_command import write_programs
from quorate.fixtures.pages import steps_of
from quorate.paths import CHECKOUT

from suites.checks.drawn.compare import NO_RESULT, RIGHT, compare, figures, meets_aims
from suites.checks.drawn.draw import STEPS, draw, kind_of_step
from suites.checks.drawn.running import Unsettled

PAGES = ("docs/runbook.md", "docs/migration.md")


def arguments():
    """Read the command line."""
    parser = argparse.ArgumentParser("make drawn ARGS=", description=__doc__)
    parser.add_argument("--seed", type=int, default=secrets.randbelow(10**6), help="default: new")
    parser.add_argument("--count", type=int, default=100, help="how many clusters (100)")
    parser.add_argument("--only", type=int, nargs="+", metavar="N", help="these of the seed")
    parser.add_argument("--steps", nargs="+", choices=STEPS, default=STEPS, help="only these")
    parser.add_argument("--jobs", type=int, default=4, help="clusters side by side (4)")
    options = parser.parse_args()
    if min(options.count, options.jobs) < 1:
        parser.error("--count and --jobs must be at least 1")
    if os.geteuid() != 0:
        parser.error("the namespaces need root; use sudo")
    return options


def programs_and_blocks(folder):
    """Return the folder of the programs to ask, and the blocks of the pages that go with them."""
    write_programs(folder / "sbin")
    first, second = (steps_of(CHECKOUT / page) for page in PAGES)
    return folder / "sbin", first | second


def case(options, number, folder, programs, blocks):
    """Return the line and the result of one cluster. Only a mismatch keeps its folder."""
    drawn, own = draw(options.seed, number), folder / str(number)
    try:
        result = compare(drawn, own, programs, blocks)
    except (Unsettled, subprocess.TimeoutExpired) as error:
        return f"{NO_RESULT:11} #{number} {drawn}: {error}; see {own}", None
    line = f"{result.mark:11} #{number} {drawn}: {result}"
    if result.mark != RIGHT or result.placed is False:
        return f"{line}{'; placed otherwise' * (result.placed is False)}; see {own}", result
    shutil.rmtree(own)
    return line, result


def main():
    """Run the clusters, and return the exit status."""
    options, results = arguments(), []
    numbers = sorted({*(options.only or range(1, options.count + 1))})
    numbers = [number for number in numbers if kind_of_step(options.seed, number) in options.steps]
    folder = CHECKOUT / "build" / "drawn" / f"{options.seed}-{os.getpid()}"
    folder.mkdir(parents=True)
    asked = programs_and_blocks(folder)
    print(f"Seed {options.seed}: {len(numbers)} clusters, {options.jobs} at a time", flush=True)
    pool = ThreadPoolExecutor(options.jobs)
    cases = [pool.submit(case, options, number, folder, *asked) for number in numbers]
    try:
        for done, future in enumerate(as_completed(cases), 1):
            line, result = future.result()
            results.append(result)
            print(f"{done:3}/{len(numbers)} {line}", flush=True)
    except KeyboardInterrupt:
        print("Interrupted", *figures(results), sep="\n", flush=True)
        os._exit(128 + signal.SIGINT)  # each cluster ends with its input
    finally:
        pool.shutdown(wait=False, cancel_futures=True)
    print(*figures(results), sep="\n")
    if not any(folder.glob("[0-9]*")):
        shutil.rmtree(folder)
    return 0 if meets_aims(results) else 1


if __name__ == "__main__":
    sys.exit(main())
