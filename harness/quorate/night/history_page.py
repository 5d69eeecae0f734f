"""The page of all nights."""

from collections import Counter
from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import NamedTuple

from quorate.compare.answer import table_cells
from quorate.judge.judgement import Verdict
from quorate.night.context import NO_CONTEXT, NightContext
from quorate.night.headline import headline
from quorate.night.history import History
from quorate.night.news import NOT_RUN, news, since
from quorate.night.summary import (
    by_suite,
    changed_since,
    compared_with,
    unused_risks,
    waiting_tests,
    why_stale,
)
from quorate.report.page import write_page
from quorate.runs.test_file import suite_of

TROUBLED = "Did not pass in every night"


class Trend(NamedTuple):
    """The longest outage of a service in one test, over the nights."""

    service: str
    lengths_s: dict[int, float]
    """By the number of the night, from 0."""
    before_s: float | None


def write_history(
    history: History, problems: Sequence[str], page: Path, context: NightContext = NO_CONTEXT
) -> None:
    """Write the page of all nights.

    Raises:
        LabError: it cannot be written.
    """
    write_page(
        "history",
        page,
        history=history,
        problems=problems,
        headline=headline(history, problems, context),
        rows=list(table_cells(context.deciding_rows(history))),
        reference=compared_with(history),
        news=news(history, context),
        unused_risks=unused_risks(history, context),
        stale=why_stale(context),
        since=context.good and changed_since(context.good),
        changed=context.changed(),
        is_known=bool(context.changes),
        waiting=history.waiting and waiting_tests(history),
        by_suite=by_suite,
        dates=partial(since, history),
        suites=list(_counts_by_suite(history)),
        groups=_grouped_tests(history),
        troubled=TROUBLED,
        trends={test: [*_trends(history, test)] for test in history.tests},
    )


def _counts_by_suite(history: History) -> Iterator[tuple[str, ...]]:
    """Yield the rows of a table with the counts of each suite in the last night."""
    columns = {
        "Passed": history.having(Verdict.PASS),
        "Limit": history.having(Verdict.LIMIT),
        "Accepted": history.having(Verdict.ACCEPTED),
        "Failed": history.having(Verdict.FAIL),
        "Invalid": history.having(Verdict.INVALID),
        NOT_RUN: history.left,
        "Skipped": sorted(history.skipped),
    }
    counts = [Counter(map(suite_of, tests)) for tests in columns.values()]
    yield "Suite", *columns
    for suite in sorted({suite for column in counts for suite in column}):
        yield suite, *(str(column[suite]) for column in counts)


def _grouped_tests(history: History) -> dict[str, list[str]]:
    """Return the tests of all nights: first those that have not always passed, then by suite."""
    groups: dict[str, list[str]] = {TROUBLED: []}
    for test in history.tests:
        verdicts = {results[test].verdict for results in history.nights.values() if test in results}
        title = suite_of(test) if verdicts == {Verdict.PASS} else TROUBLED
        groups.setdefault(title, []).append(test)
    return {title: tests for title, tests in groups.items() if tests}


def _trends(history: History, test: str) -> Iterator[Trend]:
    """Yield the trend of each service that has had an outage in `test`."""
    lengths_by_service: dict[str, dict[int, float]] = {}
    for number, results in enumerate(history.nights.values()):
        if test in results:
            for service, length_s in results[test].outages_s.items():
                lengths_by_service.setdefault(service, {})[number] = length_s
    before = history.green_before(test)
    for service, lengths_s in lengths_by_service.items():
        if any(lengths_s.values()):
            yield Trend(service, lengths_s, before.outages_s.get(service) if before else None)
