"""The comparison of runs before and after a change: verdicts, promises, and what is left of limits.

The repeats of a test are compared in pairs. If they ran in turn, a machine that becomes slower
meanwhile slows both sides.
"""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from quorate.compare.clock_rates import runs_with_shared_rate
from quorate.compare.margins import Margin, margins
from quorate.compare.measures import Measure, paired_measures
from quorate.compare.one_test import earlier
from quorate.compare.outcome import Outcome, outcome_of, pooled_rows
from quorate.compare.story import Proof
from quorate.compare.warnings import new_warnings
from quorate.errors import InputError
from quorate.judge.judgement import Judgement
from quorate.risks.risk import Risk
from quorate.runs.repeats import REPEAT, plain_name
from quorate.runs.result_store import StoredResult, results_of
from quorate.runs.rows import Row, Standing, accepting
from quorate.runs.run_folder import had_longer_timers
from quorate.runs.statement import read_statement
from quorate.runs.test_file import by_current_ids
from quorate.runs.versions import Package, packages_of

Pair = tuple[Path | None, Path]
"""The folders of a run before the change, if there was one, and of one after it."""


@dataclass(frozen=True)
class Reused:
    """A result that an earlier gate or night has stored."""

    test: str
    side: str
    """`changed` or `unchanged`."""
    verdict: str
    date: str
    """When the test began, as `2027-01-08 22:15`."""
    run: str
    """The name of its run in `reports`."""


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
    reused: tuple[Reused, ...] = ()
    """The results that this gate did not have to run."""

    def with_rows(self, rows: Iterable[Row], accepted: Collection[Risk]) -> Comparison:
        """Return the comparison with further rows, and with those that a person accepts."""
        return replace(self, rows=tuple(accepting([*rows, *self.rows], accepted)))


def compare(pairs: Sequence[Pair], *, once: bool = False) -> Comparison:
    """Compare all verdicts in the runs of `pairs`, as `compare_results` does.

    Raises:
        InputError: only one run of a pair has the timers of production.
    """
    for old_run, new_run in pairs:
        if old_run and had_longer_timers(old_run) != had_longer_timers(new_run):
            why = "one has the longer timers that emulation had up to 0.8.0; run it again"
            raise InputError(f"{old_run} and {new_run}: {why}")
    new_runs = dict.fromkeys(new_run for _, new_run in pairs)
    after = [result for run in new_runs for result in results_of(run)]
    current_ids = {result.test for result in after}
    before: list[StoredResult] = []
    for old_run in (old_run for old_run, _ in pairs if old_run):
        by_id = by_current_ids({result.test: result for result in results_of(old_run)}, current_ids)
        before += [replace(result, test=test) for test, result in by_id.items()]
    return compare_results(before, after, once=once)


def compare_results(
    before: Sequence[StoredResult], after: Sequence[StoredResult], *, once: bool = False
) -> Comparison:
    """Compare the results `before` a change with those `after` it.

    With `once`, a test has run before the change only to explain its result after it.
    """
    ids = {plain_name(result.test): REPEAT.sub("", result.test) for result in (*before, *after)}
    old, new = _verdicts_by_test(before), _verdicts_by_test(after)
    outcomes = {}
    for name in sorted(new if once else old | new):
        runs_after = new.get(name, [])
        runs_before = earlier(name, runs_after, old)
        outcomes[name] = outcome_of(ids[name], runs_before, runs_after, once=once, by_share=True)
    shared = {name: ids[name] for name in outcomes if outcomes[name].comparable and name in old}
    served = {REPEAT.sub("", result.test) for result in after if result.is_served}
    rows = [_with_cause(row, after) for row in pooled_rows(outcomes.values(), served)]
    timed_before = [
        judged for name in shared for judged in runs_with_shared_rate(old[name], new[name])
    ]
    timed_after = [
        judged for name in shared for judged in runs_with_shared_rate(new[name], old[name])
    ]
    packages = packages_of(before[-1].run if before else None, after[-1].run) if after else ()
    comparison = Comparison(
        outcomes=tuple(outcomes.values()),
        measures=tuple(paired_measures(old, new, ids)),
        margins=tuple(margins(timed_before, timed_after)),
        warnings=tuple(new_warnings(shared, before, after)),
        packages=tuple(packages),
    )
    return comparison.with_rows(rows, ())


def _verdicts_by_test(results: Iterable[StoredResult]) -> dict[str, list[Judgement]]:
    """Return the verdicts of `results` by their test's plain name."""
    return by_test({result.test: result.judged} for result in results if result.judged)


def _with_cause(row: Row, after: Sequence[StoredResult]) -> Row:
    """Give a worse `row` the cause and the fix of its test's failure."""
    if row.standing is not Standing.WORSE:
        return row
    for result in after:
        is_of_row = plain_name(result.test) == plain_name(row.test)
        if is_of_row and (statement := read_statement(result.folder)):
            return replace(row, cause=statement.cause, fix=statement.fix)
    return row


def by_test(runs: Iterable[dict[str, Judgement]]) -> dict[str, list[Judgement]]:
    """Return the verdicts of all repeats of each test in `runs`, by the test's plain name."""
    verdicts: dict[str, list[Judgement]] = {}
    for run in runs:
        for test, judged in run.items():
            verdicts.setdefault(plain_name(test), []).append(judged)
    return verdicts
