"""The first line of a night's summary: its verdict, its counts, and how much is new."""

from collections.abc import Iterator, Sequence

from quorate.errors import Exit
from quorate.judge.judgement import Verdict
from quorate.night.context import NO_CONTEXT, NightContext
from quorate.night.history import History
from quorate.runs.repeats import REPEAT
from quorate.runs.rows import Row, accepting, answer
from quorate.text import counted


def headline(
    history: History, problems: Sequence[str], context: NightContext = NO_CONTEXT
) -> tuple[Verdict, str]:
    """Return the verdict of the last night, and its sentence. `problems` are not of a test."""
    rows = context.table(history)
    new_reds = {REPEAT.sub("", test) for test in history.newly(Verdict.FAIL)}
    new_reds &= {row.test for row in rows if row.is_open}
    news = len(new_reds) + len(rows_without_line(history, context))
    counts = ", ".join(_counts(history, context))
    counts += f"; {news} NEW" if news else "; nothing new"

    has_valid_result = len(history.having(Verdict.INVALID)) < len(history.last)
    if answer(rows) is Exit.FAILED:
        return Verdict.FAIL, f"Failed: {counts}"
    if answer(rows) or problems or context.stale or not has_valid_result:
        return Verdict.INVALID, f"Incomplete: {counts}"
    if history.having(Verdict.FAIL):
        return Verdict.ACCEPTED, f"Accepted: {counts}, the failures are accepted"
    if history.having(Verdict.ACCEPTED) or context.old_mistakes:
        return Verdict.ACCEPTED, f"Accepted: {counts}"
    return Verdict.PASS, f"Passed: {counts}"


def _counts(history: History, context: NightContext) -> Iterator[str]:
    """Yield the counts of the night's headline, as `3 passed`.

    Passed, failed, invalid and not run are given even if they are 0.
    """
    yield f"{len(history.having(Verdict.PASS))} passed"
    yield f"{len(history.having(Verdict.FAIL))} failed"
    yield f"{len(history.having(Verdict.INVALID))} invalid"
    yield f"{len(history.left)} not run"
    rows = context.table(history)
    further = {
        "still red": len(open_earlier_reds(history, context)),
        "waiting": len(history.waiting),
        "skipped": len(history.skipped),
        "limit": len(history.having(Verdict.LIMIT)),
        "accepted": len(history.having(Verdict.ACCEPTED)),
        "new in the log": len({row.text for row in rows if _is_open_log_line(row)}),
    }
    yield from (f"{count} {words}" for words, count in further.items() if count)
    if context.old_mistakes:
        yield counted(len(context.old_mistakes), "old mistake")


def _is_open_log_line(row: Row) -> bool:
    """Return whether `row` is a new error in a log that nobody has accepted."""
    return row.is_open and row.name.startswith("log:")


def open_earlier_reds(history: History, context: NightContext) -> list[str]:
    """Return the tests that were red earlier, have no valid result tonight, and so fail it."""
    rows = accepting(history.rows_of_unproved_reds(context.accepted), context.accepted)
    failing = {row.test for row in rows if row.is_open}
    return [test for test in history.unproved_reds if REPEAT.sub("", test) in failing]


def rows_without_line(history: History, context: NightContext) -> list[Row]:
    """Return the open rows that the summary's lines on red, invalid or unrun tests omit."""
    listed = {*history.newly(Verdict.FAIL), *history.having(Verdict.INVALID)}
    listed |= {*history.left, *history.unproved_reds}
    listed |= {REPEAT.sub("", test) for test in listed}
    reds = {REPEAT.sub("", test) for test in history.having(Verdict.FAIL)}
    by_name = {}
    for row in context.table(history):
        only_says_red = row.test in reds and row.name.startswith("test:")
        if row.is_open and row.test not in listed and not only_says_red:
            by_name[row.name] = row
    return list(by_name.values())
