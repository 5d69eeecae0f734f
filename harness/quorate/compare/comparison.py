"""The comparison of runs before and after a change: verdicts, promises, and what is left of limits.

Runs are compared in pairs, and so are the repeats of a test in them. If they ran in turn, a machine
that becomes slower meanwhile slows both sides.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from itertools import chain
from pathlib import Path

from quorate.compare.clock_rates import matching
from quorate.compare.margins import Margin, margins
from quorate.compare.measures import Measure, compared
from quorate.compare.one_test import (
    Outcome as Outcome,
    earlier,
    outcome_of,
    pooled_rows,
)
from quorate.compare.story import Proof
from quorate.compare.warnings import new_warnings
from quorate.errors import InputError
from quorate.judge.judgement import Judgement
from quorate.risks.risk import Risk
from quorate.runs.junit import cases
from quorate.runs.repeats import REPEAT, lines_of, plain_name
from quorate.runs.results import verdicts
from quorate.runs.rows import Row, Standing, accepting
from quorate.runs.run_folder import had_longer_timers
from quorate.runs.statement import read_statement
from quorate.runs.test_file import by_current_ids, folder_name
from quorate.runs.versions import Package, packages_of

Pair = tuple[Path | None, Path]
"""The folders of a run before the change, if there was one, and of one after it."""


@dataclass(frozen=True)
class Comparison:
    """What a change did to the cluster."""

    outcomes: tuple[Outcome, ...]
    measures: tuple[Measure, ...]
    margins: tuple[Margin, ...]
    warnings: tuple[str, ...]
    """Warnings in the journals that only the changed cluster gives."""
    packages: tuple[Package, ...] = ()
    rows: tuple[Row, ...] = ()
    """The table that gives the answer."""
    proofs: tuple[Proof, ...] = ()
    """For a change of a cluster's files: what has become of the findings of the check."""

    def with_rows(self, rows: Iterable[Row], accepted: Collection[Risk]) -> Comparison:
        """Return the comparison with further rows, and with those that a person accepts."""
        return replace(self, rows=tuple(accepting([*rows, *self.rows], accepted)))


def compare(pairs: Sequence[Pair], *, once: bool = False) -> Comparison:
    """Compare the stored verdicts of these runs.

    With `once`, tests have run before the change only to explain a result after it.

    Raises:
        InputError: only one run of a pair has the timers of production.
    """
    for one, other in pairs:
        if one and had_longer_timers(one) != had_longer_timers(other):
            why = "one has the longer timers that emulation had up to 0.8.0; run it again"
            raise InputError(f"{one} and {other}: {why}")
    judged = ((own_verdicts(before) if before else {}, own_verdicts(run)) for before, run in pairs)
    sides = [(by_current_ids(before, after), after) for before, after in judged]
    names = {plain_name(test): REPEAT.sub("", test) for side in chain(*sides) for test in side}
    afters = {run: after for (_, run), (_, after) in zip(pairs, sides, strict=True)}
    old, new = by_test(before for before, _ in sides), by_test(afters.values())
    seen, outcomes = lines_of(chain(*old.values())), {}
    for test in sorted(new if once else names):
        before = earlier(test, after := new.get(test, []), old)
        outcomes[test] = outcome_of(names[test], before, after, seen, once=once)
    shared = {test: names[test] for test, one in outcomes.items() if one.comparable and test in old}
    without_fault = {REPEAT.sub("", test) for run in afters for test in served(run)}
    rows = pooled_rows(outcomes.values(), without_fault)
    return Comparison(
        tuple(outcomes.values()),
        tuple(compared(((by_test([one]), by_test([other])) for one, other in sides), names)),
        tuple(
            margins(
                (one for test in shared for one in matching(old[test], new[test])),
                (one for test in shared for one in matching(new[test], old[test])),
            )
        ),
        tuple(new_warnings(shared, [one for one, _ in pairs if one], [one for _, one in pairs])),
        tuple(one for pair in pairs[-1:] for one in packages_of(*pair)),
    ).with_rows((_with_cause(row, pairs) for row in rows), ())


def _with_cause(row: Row, pairs: Sequence[Pair]) -> Row:
    """Give a worse row the cause and the fix of its test's failure."""
    runs = (after for _, after in pairs if row.standing is Standing.WORSE)
    if found := next(
        filter(None, (read_statement(run / folder_name(row.test)) for run in runs)), None
    ):
        return replace(row, cause=found.cause, fix=found.fix)
    return row


def own_verdicts(run: Path) -> dict[str, Judgement]:
    """Return the verdicts of a run. A test that another one's fault has served gets all of that."""
    found = verdicts(run)
    return found | {test: found[other] for test, other in served(run).items() if other in found}


def served(run: Path) -> dict[str, str]:
    """Return, for a test that had no fault of its own, the one in which it was judged."""
    found = (case for case in cases(run) if case.judged_in)
    return {case.test: f"{case.test.rpartition('::')[0]}::{case.judged_in}" for case in found}


def by_test(runs: Iterable[dict[str, Judgement]]) -> dict[str, list[Judgement]]:
    """Return the verdicts of all repeats of each test, by its plain name."""
    found: dict[str, list[Judgement]] = {}
    for test, judged in chain.from_iterable(run.items() for run in runs):
        found.setdefault(plain_name(test), []).append(judged)
    return found
