"""The runs of one test before and after a change, as its outcome with rows."""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from quorate.compare.both_sides import BothSides, never_recovered
from quorate.compare.clock_rates import rate_mismatch
from quorate.compare.one_test import RUNS_FOR_A_RACE, is_clean, unknown
from quorate.judge.judgement import Judgement, Verdict
from quorate.record.finding import Finding
from quorate.record.rules.catalogue import sentence
from quorate.runs.repeats import lines_of, lines_of_all, valid
from quorate.runs.rows import Row, Standing

CLEAN = Judgement(verdict=Verdict.PASS)


@dataclass(frozen=True)
class Outcome:
    """The verdicts of a test, and the promises that the changed cluster broke newly or further."""

    test: str
    before: tuple[Verdict, ...]
    after: tuple[Verdict, ...]
    broken: tuple[Finding, ...] = ()
    """Empty if no run before the change is valid: the same promises may have been broken then."""
    comparable: bool = True
    """Whether both sides have a verdict about the cluster, at the same clock rate."""
    rates: str = ""
    """The clock rates of both sides, if repeats were left out because of them."""
    new_lines: tuple[str, ...] = ()
    """Errors in the logs of all repeats after the change, and of no run of this test before it."""
    rows: tuple[Row, ...] = ()

    @property
    def worse(self) -> bool:
        """Whether a row of this test fails the gate."""
        return any(row.standing is Standing.WORSE for row in self.rows)


def outcome_of(
    test: str,
    before: Sequence[Judgement],
    after: Sequence[Judgement],
    *,
    once: bool = False,
    by_share: bool = False,
) -> Outcome:
    """Compare the runs of `test` `before` a change with those `after` it.

    With `once`, a clean run needs none before it. With `by_share`, a promise is also worse if it
    breaks in more of the runs. A night cannot tell that: it keeps only some earlier failures.
    """
    old_verdicts = tuple(run.verdict for run in before)
    new_verdicts = tuple(run.verdict for run in after)
    if once and not valid(before) and all(map(is_clean, valid(after))):
        before = [CLEAN]
    if not (valid(before) and valid(after)):
        why = f"no valid run {'before' if valid(after) else 'after'} the change"
        doubts = [sentence(doubt) for run in (*after, *before) for doubt in run.doubts]
        row = unknown(test, ": ".join([why, *doubts[:1]]))
        return Outcome(test, old_verdicts, new_verdicts, comparable=False, rows=(row,))
    both = BothSides(test, valid(before), valid(after), by_share=by_share)
    promises = [*both.promise_rows()]
    lines = sorted(lines_of_all(after) - lines_of(before))
    if all(map(never_recovered, both.before)):  # they never came to where these would show
        lines = []
    rows = [*(row for row, _ in promises), *map(both.new_error_row, lines)]
    rows += both.replica_rows()
    return Outcome(
        test,
        old_verdicts,
        new_verdicts,
        tuple(finding for row, finding in promises if row.standing is Standing.WORSE),
        comparable=bool(both.timed),
        rates=rate_mismatch(before, after),
        new_lines=tuple(lines),
        rows=(*rows, *both.evidence_rows(rows)),
    )


def pooled_rows(outcomes: Collection[Outcome], served: Collection[str] = ()) -> Iterator[Row]:
    """Yield the rows of all tests. An error that is new in several of them needs fewer repeats.

    A test that another one's fault has `served` is no run of its own.
    """
    runs_by_line = Counter[str]()
    for outcome in outcomes:
        if outcome.test not in served:
            sides = (outcome.before, outcome.after)
            valid_runs = min(len(side) - side.count(Verdict.INVALID) for side in sides)
            runs_by_line.update(dict.fromkeys(outcome.new_lines, valid_runs))
    sure_lines = {line for line, count in runs_by_line.items() if count >= RUNS_FOR_A_RACE}
    for outcome in outcomes:
        for row in _rows_to_show(outcome.rows):
            yield replace(row, may_be_chance=False) if row.subject in sure_lines else row


def _rows_to_show(rows: Sequence[Row]) -> list[Row]:
    """Return the `rows` of a test. If one is open, none calls the whole test not worse."""
    is_open = any(row.is_open for row in rows)
    return [row for row in rows if row.is_open or not (is_open and row.name.startswith("test:"))]
