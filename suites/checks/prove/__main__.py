"""`make prove`: run the suites against clusters that are broken on purpose.

For each file in `fixtures/changes/broken/`, pytest runs the tests that it names, on a derived
checkpoint, until an invariant in `breaks` is violated. The cluster is caught if a test fails,
violates all of them, and has the finding in `shows`. At the end each of these tests must pass on
the healthy cluster. The tests in `SURE_LIMITS` must still meet their limits of the stack.

    python -m suites.checks.prove                 # all broken clusters
    python -m suites.checks.prove stickiness-0    # one of them
    python -m suites.checks.prove healthy         # the tests of all, on the healthy cluster
    python -m suites.checks.prove limits          # whether the stack still has its limits
    python -m suites.checks.prove --accel tcg     # options after the names are passed to pytest
    python -m suites.checks.prove --stamps=DIR    # only those that have no stamp of this week there
"""

import shlex
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import takewhile
from pathlib import Path

from quorate.changes.change import BROKEN, Change, load_change
from quorate.compare.page import WIDTH
from quorate.errors import Exit, InputError
from quorate.paths import HOME
from quorate.record.finding import Finding
from quorate.report.sentences import sentence
from quorate.runs.moments import from_fault
from quorate.runs.night import is_of_this_week
from quorate.runs.pytest_process import PYTEST, run_pytest
from quorate.runs.store import stored
from rich.console import Console
from rich.markup import escape
from rich.table import Table

HEALTHY, LIMITS = "healthy", "limits"
SURE_LIMITS = {
    "attributes-lost-with-attrd": "suites/failover/test_daemons.py::"
    "test_guest_stays_when_the_attribute_daemon_is_killed",
    "monitor-waits-for-libvirt": "suites/failover/test_libvirt.py::"
    "test_guest_stays_when_libvirt_hangs",
    "held-writes-block-the-stop": "suites/quorum/test_all_apart.py",
}
"""The limits in `known_causes.toml` that a test meets in each run. The others depend on a race."""
STAMPS = "--stamps="
LATEST = HOME / "reports" / "latest"


@dataclass(frozen=True)
class Wanted:
    """A finding that a broken cluster must show."""

    rule: str
    subject: str = ""

    def is_met_by(self, finding: Finding) -> bool:
        """Return whether it is this finding."""
        return finding.is_of(*self.rule.split()) and finding.is_about(self.subject)

    def __str__(self) -> str:
        return f"{self.rule} {self.subject}".strip()


@dataclass(frozen=True)
class Proof:
    """How a run on one cluster ended."""

    cluster: str
    wanted: tuple[Wanted, ...]
    """Each must be among the findings, if the cluster is broken on purpose."""
    found: tuple[Finding, ...]
    """The promises that were broken."""
    status: int
    """Exit status of pytest."""
    seconds: float
    gone: tuple[str, ...] = ()
    """The limits of the stack whose tests ran, and did not meet them."""
    untested: tuple[str, ...] = ()
    """The limits whose tests were skipped."""

    @property
    def missing(self) -> tuple[Wanted, ...]:
        """What the run did not show."""
        return tuple(one for one in self.wanted if not any(map(one.is_met_by, self.found)))

    @property
    def holds(self) -> bool:
        """Whether a broken cluster was caught, or the healthy one passed."""
        if self.cluster in (HEALTHY, LIMITS):
            return self.status == Exit.OK and not (self.gone or self.untested)
        return self.status == Exit.FAILED and not self.missing

    @property
    def shown(self) -> str:
        """The finding that was wanted, or the first one, or an empty string."""
        wanted = (found for one in self.wanted for found in self.found if one.is_met_by(found))
        return next(map(sentence, (*wanted, *self.found)), "")

    @property
    def result(self) -> str:
        """`ok`, or what is wrong. An invalid run says nothing about the cluster or the tests."""
        if self.holds:
            return "ok"
        if self.status == Exit.INVALID:
            return "INVALID"
        if self.status == Exit.OK and self.gone:
            return f"GONE; remove {', '.join(self.gone)} from known_causes.toml"
        if self.status == Exit.OK and self.untested:
            return f"NOT TESTED: {', '.join(self.untested)}; run it on the reference"
        return "NOT GREEN" if self.cluster in (HEALTHY, LIMITS) else "NOT CAUGHT"


def wanted_of(change: Change) -> tuple[Wanted, ...]:
    """Return what a broken cluster must show."""
    wanted = [Wanted(number) for number in change.breaks]
    if change.shows:
        wanted.append(Wanted(change.shows, change.of.pattern if change.of else ""))
    return tuple(wanted)


def prove(name: str, wanted: Sequence[Wanted], arguments: Sequence[str]) -> Proof:
    """Run pytest, and return what its verdicts say about the cluster."""
    begin_s = time.monotonic()
    status = run_pytest(arguments, cwd=HOME)
    by_test = stored(LATEST)
    verdicts = by_test.values()
    found = tuple(from_fault(one, finding) for one in verdicts for finding in one.broken)
    met = {breach.cause for one in verdicts for breach in one.breaches}
    unmet = [cause for cause in SURE_LIMITS if name == LIMITS and cause not in met]
    gone = tuple(one for one in unmet if any(test.startswith(SURE_LIMITS[one]) for test in by_test))
    untested = tuple(cause for cause in unmet if cause not in gone)
    proof = Proof(name, tuple(wanted), found, status, time.monotonic() - begin_s, gone, untested)
    print(f"prove: {name}: {proof.result} in {proof.seconds:.0f} s: {proof.shown}", flush=True)
    return proof


def proofs(names: Sequence[str], options: Sequence[str]) -> Iterator[Proof]:
    """Run the tests of these broken clusters, at last on the healthy one.

    If `healthy` is among the names, it gets the tests of all broken clusters.
    """
    changes = [load_change(name) for name in names if name not in (HEALTHY, LIMITS)]
    tested = map(load_change, broken_names()) if HEALTHY in names else changes
    selections = dict.fromkeys(tuple(change.test) for change in tested)
    by_profiles: dict[tuple[str, ...], list[str]] = {}
    for selection in selections:
        profiles = tuple(word for word in selection if word.startswith("--profile="))
        by_profiles.setdefault(profiles, []).extend(tests_of(selection))
    for change in changes:
        yield prove(change.name, wanted_of(change), [*options, *change.test, *_broken(change)])
    if LIMITS in names:
        yield prove(LIMITS, [], [*options, *SURE_LIMITS.values()])
    healthy = [
        prove(HEALTHY, [], [*options, *profiles, *dict.fromkeys(tests)])
        for profiles, tests in by_profiles.items()
    ]
    if worst := min(healthy, key=lambda proof: proof.holds, default=None):
        yield replace(worst, seconds=sum(proof.seconds for proof in healthy))


def stamped(names: Sequence[str], options: Sequence[str]) -> Iterator[Proof]:
    """Yield `proofs`. With `--stamps`, short nights continue each other, the oldest proof first."""
    folders = [Path(word.removeprefix(STAMPS)) for word in options if word.startswith(STAMPS)]
    if not folders:
        yield from proofs(names, options)
        return
    folder = folders[-1]
    folder.mkdir(parents=True, exist_ok=True)
    last_s = {stamp.name: stamp.stat().st_mtime for stamp in folder.iterdir()}
    due = [name for name in names if not is_of_this_week(folder / name)]
    due.sort(key=lambda name: last_s.get(name, 0.0))
    for proof in proofs(due, [w for w in options if not w.startswith(STAMPS)]) if due else ():
        if proof.holds and proof.cluster in due:
            (folder / proof.cluster).touch()
        yield proof


def broken_names() -> list[str]:
    """Return the names of all broken clusters."""
    return sorted(file.stem for file in BROKEN.iterdir())


def tests_of(selection: Sequence[str]) -> list[str]:
    """Return the ids of the tests that these arguments of pytest select.

    Raises:
        InputError: they select none.
    """
    command = [*PYTEST, "--collect-only", "--verbosity=-1", *selection]
    listed = subprocess.run(command, cwd=HOME, check=False, capture_output=True, text=True)
    tests = [line for line in listed.stdout.splitlines() if "::" in line]
    if listed.returncode != Exit.OK or not tests:
        raise InputError(f"test: {' '.join(selection)}: pytest selects no test")
    return tests


def _broken(change: Change) -> list[str]:
    """Return the options of pytest for a broken cluster."""
    return ["--change", change.name, f"--until-broken={','.join(change.breaks)}"]


def table(found: Iterable[Proof]) -> Table:
    """Return a table: broken cluster, caught by, seconds."""
    shown = Table("cluster", "must show", "caught by", "seconds", "")
    for proof in found:
        cells = (
            escape(", ".join(map(str, proof.wanted))),
            escape(proof.shown),
            f"{proof.seconds:.0f}",
        )
        shown.add_row(proof.cluster, *cells, "ok" if proof.holds else f"[red]{proof.result}")
    return shown


def main(arguments: Sequence[str]) -> int:
    """Prove these broken clusters, or all. Return 1 unless all are caught and healthy is green."""
    names = [*takewhile(lambda word: not word.startswith("-"), arguments)]
    options = arguments[len(names) :]
    if {"-h", "--help"} & {*options}:
        print(__doc__)
        return Exit.OK
    known = [*broken_names(), LIMITS, HEALTHY]
    found: list[Proof] = []
    try:
        if unknown := [name for name in names if name not in known]:
            raise InputError(f"no broken cluster {unknown[0]!r}; write one of {', '.join(known)}")
        for proof in stamped(names or known, options):
            found.append(proof)  # noqa: PERF402 - an interrupt keeps those that are done
    except InputError as error:
        print(f"quorate: {error}", file=sys.stderr)
        return Exit.USAGE
    except KeyboardInterrupt:
        Console(width=WIDTH).print(table(found))
        done = {proof.cluster for proof in found}
        left = [name for name in names or known if name not in done] or [HEALTHY]
        command = shlex.join(["python", "-m", "suites.checks.prove", *left, *options])
        print(f"prove: interrupted; to go on: {command}")
        return Exit.INTERRUPTED
    Console(width=WIDTH).print(table(found))
    return int(not all(proof.holds for proof in found))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
