"""The rows that one test gives the table of a night."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from quorate.compare.one_test import unknown
from quorate.compare.outcome import outcome_of
from quorate.judge.accepted import is_covered_today
from quorate.judge.judgement import Judgement, Verdict
from quorate.risks.risk import Risk, never_accepted
from quorate.runs.repeats import valid
from quorate.runs.rows import Row, Standing, row_name


def rows_of_test(test: str, before: list[Judgement], after: list[Judgement]) -> Iterator[Row]:
    """Yield the rows of tonight's results of `test` against its good ones `before`.

    A failure that nobody has accepted is worse, however close it is. A first pass is not.
    """
    is_red = _has_failure(after)
    if not valid(after):
        yield unknown(test, "no valid run")
    elif is_red and not _has_failure(before):
        yield failure_row(test, after, "it fails")
    elif before:
        outcome = outcome_of(test, before, after)
        lacks_times = is_red and not outcome.comparable
        yield from (row for row in outcome.rows if lacks_times or not row.name.startswith("test:"))


def _has_failure(results: Iterable[Judgement]) -> bool:
    """Return whether one of `results` has the verdict FAIL."""
    return any(judged.verdict is Verdict.FAIL for judged in results)


def failure_row(test: str, results: Iterable[Judgement], text: str) -> Row:
    """Return the row of a failed `test`. If it shows what nobody can accept, that is its name."""
    row = replace(unknown(test, text), standing=Standing.WORSE)
    failures = (judged for judged in results if judged.verdict is Verdict.FAIL)
    for finding in (finding for judged in failures for finding in judged.broken):
        if never_accepted(finding.rule):
            return replace(row, name=row_name(finding.rule, finding.subject), rule=finding.rule)
    return row


def are_failures_covered(judged: Judgement, risks: Sequence[Risk]) -> bool:
    """Return whether `risks` cover each failure in `judged`, which is an earlier result."""
    failures = [breach for breach in judged.breaches if breach.verdict is Verdict.FAIL]
    return bool(failures) and all(is_covered_today(breach, risks) for breach in failures)
