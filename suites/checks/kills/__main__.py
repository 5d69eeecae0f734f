"""`make kills`: kill pytest, the lab's first process or both, and look for what is left.

Each run starts from what the killed one before has left, and the last one must pass. Nothing else
on this machine may make namespaces or mounts meanwhile. Other options are passed to pytest.
"""

import argparse
import os
import random
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from datetime import timedelta
from itertools import cycle
from pathlib import Path

import psutil
from quorate.errors import Exit
from quorate.lab.capsule import Capsule
from quorate.lab.state import State
from quorate.paths import HOME
from quorate.runs.pytest_process import PYTEST
from quorate.waiting import Timeout, observations, wait_until

LAB = State(Path(os.environ.get("QUORATE_LAB_DIR") or HOME / ".lab").resolve(), "kills")
PHASES = {
    "restoring": (10, "freeze", "restoring the checkpoint: begins", "freezing the lab: begins"),
    "freezing": (8, "freeze", "freezing the lab: begins", "taking the lab down: begins"),
    "ending": (8, "freeze", "taking the lab down: begins", "the end of the process"),
    "injecting": (10, "ring", "victim: injects", "victim: has lifted"),
    "building": (4, "ring", "booting the machines: begins", ""),
}
"""The number of kills, the test, and the lines of the log between which they happen."""
BUILDING_S = 180
LONGEST_RUN, POLL = timedelta(hours=1), timedelta(milliseconds=50)
ENDING, ALONE_S = timedelta(seconds=30), 300
"""Limits for the end of everything after that of pytest, and for a pytest that lost its lab."""
LISTS = (
    "cat /proc/self/mountinfo; ip -br link; ip rule; ip netns; nft -s list ruleset; iptables -S; "
    "find /etc/libvirt/qemu /run/libvirt"
)


class Run:
    """A run of pytest in a folder of its own."""

    def __init__(self, folder, test, *options):
        self.folder = Path(tempfile.mkdtemp(dir=folder))
        shutil.copy(Path(__file__).with_name("victim.py"), self.folder / "test_victim.py")
        command = [*PYTEST, "-k", test, f"--lab-dir={LAB.root}", f"--lab={LAB.name}", *options]
        marked = os.environ | {"QUORATE_KILLS": str(os.getpid())}
        with (self.folder / "output.txt").open("w") as output:
            self.process = subprocess.Popen(
                command, cwd=self.folder, env=marked, stdout=output, stderr=output
            )

    def reaches(self, line):
        """Wait for a line of the log, or for the end. Return whether it came."""
        log = self.folder / "reports" / "latest" / "log.txt"
        for status in observations(self.process.poll, within=LONGEST_RUN, every=POLL):
            if status is not None:
                break
            if log.exists() and line in log.read_text(errors="replace"):
                return True
        return False

    def must(self, holds, what):
        """End everything unless it holds."""
        if not holds:
            self.process.kill()
            sys.exit(f"kills: {what}; see {self.folder}")


def present():
    """Return this machine's mounts, links, rules, domains and namespaces, and our processes."""
    listed = subprocess.run(LISTS, shell=True, check=False, capture_output=True, text=True)
    found = {*listed.stdout.splitlines()}
    for process in psutil.process_iter():
        with suppress(OSError, psutil.Error):
            links = (Path(f"/proc/{process.pid}/ns/{kind}") for kind in ("net", "mnt", "pid"))
            found |= {str(link.readlink()) for link in links}
            if process.environ().get("QUORATE_KILLS") == str(os.getpid()):
                found.add(f"process {process.pid}: {' '.join(process.cmdline())[:100]}")
    return found


def left_over(before):
    """Return what is new, and does not go."""
    with suppress(Timeout):
        wait_until("nothing is left", lambda: present() <= before, within=ENDING)
    return sorted(present() - before)


def lengths_s(run, test, before):
    """Return the length of each phase of a test, in a run that nobody kills."""
    found = {}
    for phase, (_, own, first, last) in PHASES.items():
        if last and own == test:
            run.must(run.reaches(first), f"the run did not come to {phase}")
            began_s = time.monotonic()
            if phase == "injecting":
                run.must(any("net:" in one for one in present() - before), "a lab is not noticed")
            run.reaches(last)
            found[phase] = time.monotonic() - began_s
    run.must(run.process.wait() == Exit.OK, "a run that nobody killed did not pass")
    return found


def kill(run, whom):
    """Kill them, and return those that were there."""
    first, killed = Capsule(LAB).init, []
    if whom != "pytest" and first:
        with suppress(psutil.NoSuchProcess):
            first.kill()
            killed.append("lab")
    if (whom != "lab" or not killed) and run.process.poll() is None:
        run.process.kill()
        killed.append("pytest")
    with suppress(subprocess.TimeoutExpired):
        run.process.wait(ALONE_S)
    run.must(run.process.poll() is not None, "pytest goes on without its lab")
    return " and ".join(killed)


def main(seed, phases, options):
    """Kill, and print a line for each kill."""
    print(f"kills: --seed {seed}", flush=True)
    chance, folder, before = random.Random(seed), tempfile.mkdtemp(prefix="kills-"), present()
    # The first run uses the usual lab, whose checkpoint ours takes over.
    usual = Run(folder, "ring", *options, "--lab=default")
    lengths = lengths_s(usual, "ring", before)
    lengths |= lengths_s(Run(folder, "freeze", *options), "freeze", before)
    lengths["building"] = BUILDING_S
    moments = [phase for phase in phases for _ in range(PHASES[phase][0])]
    for number, (phase, whom) in enumerate(zip(moments, cycle(("pytest", "lab", "both"))), 1):
        (_, test, first, _), killed = PHASES[phase], ""
        # A test that has lost its lab is invalid. This is no time to run it again.
        how = "--no-checkpoint" if phase == "building" else "--session-timeout=1"
        while not killed:  # a run may end before its moment
            run, after_s = Run(folder, test, how, *options), chance.uniform(0, lengths[phase])
            run.must(run.reaches(first), f"the run did not come to {phase}")
            time.sleep(after_s)
            killed = kill(run, whom)
        what = f"{number}/{len(moments)}: {killed} after {after_s:.1f} s of {phase}"
        run.must(not (left := left_over(before)), f"{what}: left {left}")
        print(f"kills: {what}: exit status {run.process.returncode}, nothing left", flush=True)
    last = Run(folder, "ring", *options)
    last.must(last.process.wait() == Exit.OK, "the next run did not pass")
    print(f"kills: {len(moments)} kills, nothing left, and the next run passed")
    for made in (folder, LAB.folder):
        shutil.rmtree(made)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("--seed", type=int, default=random.randrange(10**6))
    parser.add_argument("--phase", action="append", choices=PHASES)
    given, others = parser.parse_known_args()
    main(given.seed, given.phase or PHASES, others)
