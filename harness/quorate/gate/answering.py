"""The rows of a gate, as a pure function of its results so far."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from quorate.compare.comparison import Comparison, Reused, compare_results
from quorate.compare.one_test import unknown
from quorate.compare.story import accepted_breaches
from quorate.gate.proving import STEPS
from quorate.gate.results import Results, Side
from quorate.gate.wanted import Purpose, Wanted, WantedRun
from quorate.risks.risk import Risk
from quorate.runs.rows import Row, Standing, has_failed

MOVE_FAILS = "this move fails on the twin; the report of its test says why"


@dataclass(frozen=True)
class Answering:
    """What a gate knows beside its results."""

    wanted: Wanted
    checked_rows: Sequence[Row] = ()
    """The rows that needed no lab."""
    accepted: Collection[Risk] = ()
    has_minutes: bool = False
    """With `--minutes`, a test that does not decide needs no result."""

    def standing(self, results: Results) -> tuple[Comparison, list[WantedRun]]:
        """Return the comparison of `results`, and the runs that are still missing.

        Each missing run that could change the answer has an unknown row. So no results give a pass
        that further runs could take back.
        """
        comparison = self._compared(results)
        missing = self.wanted.missing(results, comparison.rows)
        if has_failed(comparison.rows) and self.wanted.ends_at_failure:
            return _without_unknown_tests(comparison), missing
        awaited = [run for run in missing if self._is_needed(run)]
        rows = [_unsure(row, awaited) for row in comparison.rows]
        rows += self._rows_without_result(results)
        rows += _pending_rows(awaited, rows)
        return replace(comparison, rows=()).with_rows(rows, self.accepted), missing

    def _compared(self, results: Results) -> Comparison:
        """Return the comparison of both sides in `results`, with the rows of check and proofs."""
        choice, proving = self.wanted.choice, self.wanted.proving
        after = results.of_side(Side.CHANGED)
        before = [result for result in results.of_side(Side.UNCHANGED) if result.test != STEPS]
        comparison = compare_results(before, after, once=not choice.is_named)
        rows = [*self.checked_rows, *proving.rows(results)]
        failed_moves = [move for move in choice.moves if results.failures(Side.CHANGED, move)]
        rows += (
            replace(unknown(move, MOVE_FAILS), standing=Standing.WORSE) for move in failed_moves
        )
        rows += accepted_breaches(result.judged for result in after if result.judged)
        return replace(comparison, reused=tuple(_reused(results))).with_rows(rows, self.accepted)

    def _is_needed(self, run: WantedRun) -> bool:
        """Return whether the answer has to wait for `run`."""
        is_extra = run.purpose is Purpose.TEST_CHANGE and not any(
            test.id == run.chosen_test for test in self.wanted.choice.deciding
        )
        return run.decides and not (is_extra and self.has_minutes)

    def _rows_without_result(self, results: Results) -> Iterator[Row]:
        """Yield the tests that have ended without a verdict.

        One that does not decide may be skipped, if it is skipped without the change too.
        """
        choice = self.wanted.choice
        for test in choice.chosen:
            has_verdict = any(result.judged for result in results.of_test(Side.CHANGED, test.id))
            if has_verdict or not results.is_over(Side.CHANGED, test.id):
                continue
            why = results.why_skipped(Side.CHANGED, test.id)
            old_test = choice.without_change(test.id)
            is_skipped_on_both = why and results.why_skipped(Side.UNCHANGED, old_test)
            if test in choice.deciding or not is_skipped_on_both:
                yield unknown(test.id, f"skipped: {why}" if why else "not run")


def _without_unknown_tests(comparison: Comparison) -> Comparison:
    """Return the `comparison` of a failed gate without the tests that have not had their turn."""
    rows = (row for row in comparison.rows if not (row.test and row.standing is Standing.UNKNOWN))
    return replace(comparison, rows=tuple(rows))


def _unsure(row: Row, awaited: Sequence[WantedRun]) -> Row:
    """Return `row` as unknown if one of the `awaited` runs can still settle it."""
    is_unsure = row.may_be_chance or row.standing is Standing.UNKNOWN
    if is_unsure and any(run.chosen_test == row.test for run in awaited):
        return replace(row, standing=Standing.UNKNOWN, is_pending=True)
    return row


def _pending_rows(awaited: Sequence[WantedRun], rows: Sequence[Row]) -> list[Row]:
    """Return a row for each test of the `awaited` runs that has no open one among `rows`."""
    has_row = {row.test for row in rows if row.is_open}
    pending: dict[str, Row] = {}
    for run in awaited:
        if run.chosen_test == STEPS:
            row = Row("steps", Standing.UNKNOWN, "the written steps have not run yet")
        elif run.number == 1 and run.side is Side.CHANGED:
            row = unknown(run.chosen_test, "not run yet")
        else:
            row = unknown(run.chosen_test, f"run {run.number} on the {run.side} cluster is missing")
        if run.chosen_test not in has_row:
            pending.setdefault(run.chosen_test, replace(row, is_pending=True))
    return [*pending.values()]


def _reused(results: Results) -> Iterator[Reused]:
    """Yield an entry with verdict, date and run for each reused result in `results`."""
    for side, stored in results.reused.items():
        for result in stored:
            if result.verdict and result.file:
                date = f"{result.file.began.astimezone():%Y-%m-%d %H:%M}"
                yield Reused(result.test, side, result.verdict, date, result.run.name)
