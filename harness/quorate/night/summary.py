"""What a night says in the morning: a summary for a mail."""

import shlex
import textwrap
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from datetime import timedelta

from quorate.compare.answer import idle_acceptances
from quorate.errors import Exit, one_line
from quorate.judge.judgement import Verdict
from quorate.night.context import NO_CONTEXT, NightContext, shortened
from quorate.night.headline import headline, open_earlier_reds, rows_without_line
from quorate.night.history import History
from quorate.night.news import NOT_RUN, REASON, STILL_INVALID, news
from quorate.night.points import lasting_harm
from quorate.report.unused_risks import unused_in_tests
from quorate.runs.night import Night
from quorate.runs.rows import answer
from quorate.runs.statement import read_statement
from quorate.runs.test_file import folder_name, suite_of
from quorate.text import counted

NAMED = 3
"""Tests that a line of the summary names."""


def summary(
    history: History, problems: Sequence[str], context: NightContext = NO_CONTEXT
) -> Iterator[str]:
    """Yield a few lines about the last night. The first one can be the subject of a mail."""
    yield _subject_line(history, problems, context)
    if problems:
        yield f"Problems: {'; '.join(problems)}"
    yield f"Compared with: {compared_with(history)}"
    yield from _cluster_lines(history, context)
    yield from _row_lines(history, context)
    yield from _news_lines(history, context)
    yield from _fix_lines(history)
    yield from _waiting_lines(history)
    yield from unused_risks(history, context)
    yield from _how_to_accept(history, context)


def _subject_line(history: History, problems: Sequence[str], context: NightContext) -> str:
    """Return the headline with the date, and with why the cluster is stale, if it is."""
    _, sentence = headline(history, problems, context)
    line = f"{sentence} (Quorate, {history.began:%Y-%m-%d %H:%M})"
    why = textwrap.shorten(why_stale(context), 2 * REASON, placeholder=" …")
    return f"{line}; {why}" if why else line


def _cluster_lines(history: History, context: NightContext) -> Iterator[str]:
    """Yield what has changed since the last good night, and how old the twin's files are."""
    if context.good:
        kinds = (f"{kind}: {', '.join(names)}" for kind, names in context.changed(NAMED).items())
        nothing = "nothing" if context.changes else "not known, its cluster is gone"
        yield f"{changed_since(context.good)}: {'; '.join(kinds) or nothing}"
    if context.files_at:
        age = _in_days(history.began - context.files_at)
        yield f"The twin's files were read: {context.files_at:%Y-%m-%d %H:%M}, {age} ago"


def _row_lines(history: History, context: NightContext) -> Iterator[str]:
    """Yield the open rows that no other line stands for, and the old mistakes of the check."""
    rows = rows_without_line(history, context)
    for standing in dict.fromkeys(row.standing for row in rows):
        texts = [f"[{row.name}] {row.text}" for row in rows if row.standing is standing]
        yield one_line(f"{standing.capitalize()}: {'; '.join(shortened(texts, NAMED))}")
    for row in context.old_mistakes:
        yield one_line(f"Still wrong: [{row.name}] {row.text}")


def _news_lines(history: History, context: NightContext) -> Iterator[str]:
    """Yield a line for each kind of news, as `Newly red: ...`."""
    for title, tests in news(history, context).items():
        if title == NOT_RUN:
            yield _not_run_line(history)
        elif tests or title != STILL_INVALID:
            yield f"{title}: {_first_names(tests) or 'none'}"


def _not_run_line(history: History) -> str:
    """Return the line of the tests that did not run, and how many of them were red."""
    tests = history.left
    names = by_suite(tests) if len(tests) > NAMED else _first_names(tests)
    line = f"{NOT_RUN}: {names or 'none'}"
    reds = set(tests) & set(history.reds)
    return f"{line}; {len(reds)} red when last run" if reds else line


def _first_names(tests: Sequence[str]) -> str:
    """Return the first few `tests` without their files, and the number of the others."""
    return ", ".join(shortened([_without_file(test) for test in tests], NAMED))


def _without_file(test: str) -> str:
    """Return the id `test` without its file."""
    return test.split("::", 1)[-1]


def _fix_lines(history: History) -> Iterator[str]:
    """Yield each fix of the red tests once, those of the new ones first."""
    reds = (*history.newly(Verdict.FAIL), *history.having(Verdict.FAIL), *history.unproved_reds)
    test_by_fix: dict[str, str] = {}
    for test in reds:
        _, point = history.judged[test]
        statement = read_statement(point.run / folder_name(test))
        if statement and statement.fix:
            test_by_fix.setdefault(statement.fix, _without_file(test))
    for fix, test in list(test_by_fix.items())[:NAMED]:
        yield f"Fix for {test}: {fix}"


def _waiting_lines(history: History) -> Iterator[str]:
    """Yield how many tests wait their turn, and which of them are red."""
    if history.waiting:
        yield waiting_tests(history)
    if waiting_reds := [test for test in history.reds if test in history.waiting]:
        yield f"Red, accepted and waiting: {_first_names(waiting_reds)}"


def waiting_tests(history: History) -> str:
    """Return how many tests wait their turn, and how old their results are."""
    last_nights = [history.judged[test][0] for test in history.waiting if test in history.judged]
    notes = []
    if last_nights:
        notes.append(f"the oldest result is {_in_days(history.began - min(last_nights))} old")
    if without_result := len(history.waiting) - len(last_nights):
        notes.append(f"{without_result} without a result yet")
    if never_run := _functions_of(history.waiting) - _functions_of(history.turns):
        notes.append(f"{counted(len(never_run), 'test function')} never run")
    return f"Waiting for their turn: {len(history.waiting)}; {', '.join(notes)}"


def _functions_of(tests: Iterable[str]) -> set[str]:
    """Return the ids of `tests` without their parameters, each once."""
    return {test.partition("[")[0] for test in tests}


def unused_risks(history: History, context: NightContext) -> list[str]:
    """Return the lines about accepted risks that cover nothing in the last night."""
    verdicts = {test: point.judged for test, point in history.last.items()}
    of_rows = idle_acceptances(context.table(history), context.accepted)
    return [*of_rows, *unused_in_tests(context.accepted, verdicts)]


def _how_to_accept(history: History, context: NightContext) -> Iterator[str]:
    """Yield the command that accepts what fails the night, or why there is none."""
    other_rows = rows_without_line(history, context)
    has_failed = answer(context.table(history)) is Exit.FAILED
    if not (history.runs and (other_rows or has_failed)):
        return
    reds = (*history.having(Verdict.FAIL), *open_earlier_reds(history, context))
    failures = [history.judged[test][1] for test in reds]
    for point in failures:
        if harm := lasting_harm(point.judged):
            yield f"Nobody can accept {harm}: fix that first."
            return
    earlier_runs = sorted({point.run for point in failures} - set(history.runs))
    runs = shlex.join(str(run) for run in earlier_runs + history.runs)
    line = f"To accept all this: `quorate accept {runs} --reason 'WHY'`"
    if other_rows:
        line += f"; for one row, add --accept {other_rows[0].exact_name} to the next run"
    yield line


def _in_days(length: timedelta) -> str:
    """Return `length` as `3 days`, or as `less than a day`."""
    days = round(length / timedelta(days=1))
    return counted(days, "day") if days > 0 else "less than a day"


def why_stale(context: NightContext) -> str:
    """Return why the night did not test today's cluster, or an empty string."""
    return f"tested the last cluster: {'; '.join(context.stale)}" if context.stale else ""


def changed_since(good: Night) -> str:
    """Return the heading "Changed since the last good night", with the date of `good`."""
    return f"Changed since the last good night ({good.began:%Y-%m-%d %H:%M})"


def by_suite(tests: Sequence[str]) -> str:
    """Return the number of `tests` in words, with the count of each suite in brackets."""
    counts = ", ".join(
        f"{count} of {name}" for name, count in Counter(map(suite_of, tests)).items()
    )
    return f"{len(tests)} tests ({counts})"


def compared_with(history: History) -> str:
    """Return in words which earlier results the last night of `history` was compared with."""
    if history.accepted:
        return f"the accepted results, the last of run {history.accepted[-1].name}"
    before = "the previous nightly run" if len(history.nights) > 1 else "nothing"
    return f"{before}; `quorate accept RUN` names a run for that"
