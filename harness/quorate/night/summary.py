"""What a night says in the morning: a summary for a mail."""

import shlex
import textwrap
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path

from quorate.compare.answer import unused
from quorate.errors import Exit, one_line
from quorate.judge.judgement import Judgement, Verdict
from quorate.night.history import History, lasting_harm
from quorate.night.stored import read_run
from quorate.report.unused_risks import unused_in_tests
from quorate.report.verdicts import told
from quorate.risks.risk import Risk
from quorate.runs.confirmation import how_often
from quorate.runs.night import Changes, Night
from quorate.runs.repeats import REPEAT
from quorate.runs.rows import Row, Standing, accepting, answer
from quorate.runs.statement import read_statement
from quorate.runs.test_file import folder_name, suite_of
from quorate.text import counted

NAMED = 3
"""Tests that a line of the summary names."""
REASON = 80
"""Characters of a reason there."""
NOT_RUN, STILL_INVALID = "Not run", "Still invalid"


@dataclass(frozen=True)
class NightContext:
    """What is known about the cluster of the last night."""

    stale: Sequence[str] = ()
    """Why it is not today's."""
    good: Night | None = None
    """The last good night before it."""
    changes: Changes | None = None
    blames: Mapping[str, str] = field(default_factory=dict)
    """For each red test, in the order in which to read them."""
    rows: Sequence[Row] = ()
    """Those that the history does not have."""
    accepted: Sequence[Risk] = ()
    files_at: datetime | None = None
    """When the files of its twin were read."""

    def table(self, history: History) -> list[Row]:
        """Return all rows of the night."""
        earlier_reds = history.rows_of_unproved_reds(self.accepted)
        return accepting([*self.rows, *history.rows, *earlier_reds], self.accepted)

    @property
    def old_mistakes(self) -> list[Row]:
        """The accepted errors of the check and bad forecasts, one row of each name."""
        rows = (row for row in self.rows if row.accepted_by and row.standing != Standing.NOT_WORSE)
        found = {row.name: row for row in rows if row.name.startswith(("check:", "forecast:"))}
        return [*found.values()]

    def changed(self, most: int | None = None) -> dict[str, list[str]]:
        """Return the settings and the packages that differ from those of the last good night."""
        settings, packages = self.changes or ([], [])
        parts = [row.event for row in self.rows if row.name.startswith("part:")]
        versions = [f"{p.name} {p.before or 'none'} to {p.after or 'none'}" for p in packages]
        found = {"settings": parts or settings, "packages": versions}
        return {kind: _first(names, most) for kind, names in found.items() if names}


UNKNOWN = NightContext()


def _first(names: list[str], most: int | None) -> list[str]:
    return [*names[:most], f"and {len(names) - most} more"] if most and names[most:] else names


def headline(
    history: History, problems: Sequence[str], context: NightContext = UNKNOWN
) -> tuple[Verdict, str]:
    """Return the verdict of the last night, and its sentence. `problems` are not of a test."""
    passed, failed, invalid, limits, accepted = (len(history.having(one)) for one in Verdict)
    left = len(history.left)
    counts = f"{passed} passed, {failed} failed, {invalid} invalid, {left} not run"
    if earlier_reds := _open_earlier_reds(history, context):
        counts += f", {len(earlier_reds)} still red"
    if history.waiting:
        counts += f", {len(history.waiting)} waiting"
    if history.skipped:
        counts += f", {len(history.skipped)} skipped"
    counts += f", {limits} limit" * bool(limits) + f", {accepted} accepted" * bool(accepted)
    rows = context.table(history)
    if lines := {row.text for row in rows if row.is_open and row.name.startswith("log:")}:
        counts += f", {len(lines)} new in the log"
    if context.old_mistakes:
        counts += f", {counted(len(context.old_mistakes), 'old mistake')}"
    reds = {REPEAT.sub("", test) for test in history.newly(Verdict.FAIL)}
    new = {row.test for row in rows if row.is_open} & reds
    count = len(new) + len(_other_rows(history, context))
    counts += f"; {count} NEW" if count else "; nothing new"
    if answer(rows) is Exit.FAILED:
        return Verdict.FAIL, f"Failed: {counts}"
    if answer(rows) or problems or context.stale or not (passed or failed or limits or accepted):
        return Verdict.INVALID, f"Incomplete: {counts}"
    if failed or accepted or context.old_mistakes:
        return Verdict.ACCEPTED, f"Accepted: {counts}{', the failures are accepted' * bool(failed)}"
    return Verdict.PASS, f"Passed: {counts}"


def _open_earlier_reds(history: History, context: NightContext) -> list[str]:
    """Return the tests that fail the last night with the result of an earlier one."""
    rows = accepting(history.rows_of_unproved_reds(context.accepted), context.accepted)
    failing = {row.test for row in rows if row.is_open}
    return [test for test in history.unproved_reds if REPEAT.sub("", test) in failing]


def _other_rows(history: History, context: NightContext) -> list[Row]:
    """Return the open rows that no line about red, invalid or left tests stands for."""
    told = (*history.newly(Verdict.FAIL), *history.having(Verdict.INVALID), *history.left)
    told += (*history.unproved_reds,)
    named = {REPEAT.sub("", test) for test in told} | {*told}
    reds = {REPEAT.sub("", test) for test in history.having(Verdict.FAIL)}
    rows = (row for row in context.table(history) if row.is_open and row.test not in named)
    found = (row for row in rows if row.test not in reds or not row.name.startswith("test:"))
    return [*{row.name: row for row in found}.values()]


def news(history: History, context: NightContext = UNKNOWN) -> dict[str, list[str]]:
    """Return the tests to look at, by what has happened to them."""
    reds, new = [*context.blames] or history.having(Verdict.FAIL), history.newly(Verdict.FAIL)
    tests = {row.test for row in history.rows if row.is_open}  # a new VM may share an old failure
    new = [test for test in new if REPEAT.sub("", history.served.get(test, test)) in tests]
    reds.sort(key=lambda test: test in history.served)  # they have no reason of their own
    red, still = [t for t in reds if t in new], [t for t in reds if t not in new]

    def with_reason(test: str) -> str:
        folder = (run := history.last[test].run) / folder_name(test)
        other = history.served.get(test, "").rpartition("::")[2]
        judged = read_run(run).verdicts[test]
        reason = f"the same fault as {other}" if other else _reason(folder, judged)
        is_old = test in still and history.since(test)[0] != history.began
        dates = since(history, test) if is_old else ""
        parts = reason, how_often(folder), context.blames.get(test), dates
        notes = "; ".join(filter(None, parts))
        return f"{test} ({notes})" if notes else test

    def with_last_failure(test: str) -> str:
        _, point = history.judged[test]
        reason = _reason(point.run / folder_name(test), point.judged)
        tonight = "invalid tonight" if test in history.last else "not run tonight"
        return f"{test} ({'; '.join(filter(None, (reason, since(history, test), tonight)))})"

    unproved = [test for test in history.unproved_reds if test not in history.waiting]
    newly_invalid = history.newly(Verdict.INVALID)
    still_invalid = [test for test in history.having(Verdict.INVALID) if test not in newly_invalid]
    is_compared = bool(history.accepted) or len(history.nights) > 1
    return {
        "Newly red" if is_compared else "Red": [*map(with_reason, red)],
        "Still red": [*map(with_reason, still), *map(with_last_failure, unproved)],
        "Newly slow": [
            f"{one.test} ({one.service}: {one.after_s:.0f} s, was {one.before_s:.0f} s)"
            for one in history.slower()
        ],
        "Newly invalid": [*map(with_reason, newly_invalid)],
        STILL_INVALID: [*map(with_reason, still_invalid)],
        NOT_RUN: history.left,
    }


def since(history: History, test: str) -> str:
    """Return since when a test that does not pass has had its verdict, and when it last passed."""
    began, passed = history.since(test)
    last = f"last passed on {passed:%Y-%m-%d}" if passed else "no kept night has a pass"
    return f"since {began:%Y-%m-%d}, {last}"


def summary(
    history: History, problems: Sequence[str], context: NightContext = UNKNOWN
) -> Iterator[str]:
    """Yield a few lines. The first one can be the subject of a mail."""
    first = f"{headline(history, problems, context)[1]} (Quorate, {history.began:%Y-%m-%d %H:%M})"
    why = textwrap.shorten(why_stale(context), 2 * REASON, placeholder=" …")
    yield f"{first}; {why}" if why else first
    if problems:
        yield f"Problems: {'; '.join(problems)}"
    yield f"Compared with: {compared_with(history)}"
    if context.good:
        kinds = (f"{kind}: {', '.join(names)}" for kind, names in context.changed(NAMED).items())
        nothing = "nothing" if context.changes else "not known, its cluster is gone"
        yield f"{changed_since(context.good)}: {'; '.join(kinds) or nothing}"
    if context.files_at:
        age = _age(history.began - context.files_at)
        yield f"The twin's files were read: {context.files_at:%Y-%m-%d %H:%M}, {age} ago"
    others = _other_rows(history, context)
    for standing in dict.fromkeys(row.standing for row in others):
        own = [f"[{row.name}] {row.text}" for row in others if row.standing is standing]
        yield one_line(f"{standing.capitalize()}: {'; '.join(_first(own, NAMED))}")
    for row in context.old_mistakes:
        yield one_line(f"Still wrong: [{row.name}] {row.text}")
    yield from _news_lines(history, context)
    yield from _fixes(history)
    if history.waiting:
        yield waiting_tests(history)
    if old := [test.split("::", 1)[-1] for test in history.reds if test in history.waiting]:
        yield f"Red, accepted and waiting: {', '.join(_first(old, NAMED))}"
    yield from unused_risks(history, context)
    if history.runs and (others or answer(context.table(history)) is Exit.FAILED):
        one = f"; for one row, add --accept {others[0].name} to the next run" if others else ""
        yield _how_to_accept(history, context, one)


def _news_lines(history: History, context: NightContext) -> Iterator[str]:
    for title, tests in news(history, context).items():
        if title == STILL_INVALID and not tests:
            continue
        names = _first([test.split("::", 1)[-1] for test in tests], NAMED)
        shown = by_suite(tests) if tests[NAMED:] and title == NOT_RUN else ", ".join(names)
        reds = len({*tests} & {*history.reds}) if title == NOT_RUN else 0
        yield f"{title}: {shown or 'none'}" + (f"; {reds} red when last run" if reds else "")


def unused_risks(history: History, context: NightContext) -> list[str]:
    """Return the lines about accepted risks that cover nothing in the last night."""
    verdicts = {test: point.judged for test, point in history.last.items()}
    of_rows = unused(context.table(history), context.accepted)
    return [*of_rows, *unused_in_tests(context.accepted, verdicts)]


def _how_to_accept(history: History, context: NightContext, other_way: str) -> str:
    reds = (*history.having(Verdict.FAIL), *_open_earlier_reds(history, context))
    failures = [history.judged[test][1] for test in reds]
    harms = (lasting_harm(point.judged) for point in failures)
    if harm := next(filter(None, harms), ""):
        return f"Nobody can accept {harm}: fix that first."
    earlier_runs = sorted({point.run for point in failures} - {*history.runs})
    command = f"quorate accept {shlex.join(map(str, earlier_runs + history.runs))} --reason 'WHY'"
    return f"To accept all this: `{command}`{other_way}"


def _fixes(history: History) -> Iterator[str]:
    """Yield each fix of tonight's red tests once, those of the new ones first."""
    tests: dict[str, str] = {}
    reds = (*history.newly(Verdict.FAIL), *history.having(Verdict.FAIL), *history.unproved_reds)
    for test in reds:
        statement = read_statement(history.judged[test][1].run / folder_name(test))
        if statement and statement.fix:
            tests.setdefault(statement.fix, test.split("::", 1)[-1])
    for fix, test in [*tests.items()][:NAMED]:
        yield f"Fix for {test}: {fix}"


def _age(length: timedelta) -> str:
    days = max(0, round(length / timedelta(days=1)))
    return f"{days} day{'s' * (days != 1)}" if days else "less than a day"


def why_stale(context: NightContext) -> str:
    """Return why the night did not test today's cluster, or an empty string."""
    return f"tested the last cluster: {'; '.join(context.stale)}" if context.stale else ""


def changed_since(good: Night) -> str:
    """Return the title of what has changed since a good night."""
    return f"Changed since the last good night ({good.began:%Y-%m-%d %H:%M})"


def waiting_tests(history: History) -> str:
    """Return how many tests wait their turn, and how old their results are."""
    nights = [history.judged[test][0] for test in history.waiting if test in history.judged]
    age = _age(history.began - min(nights, default=history.began))
    ages = [f"the oldest result is {age} old"] if nights else []
    if never := len(history.waiting) - len(nights):
        ages.append(f"{never} without a result yet")
    waiting, ran = ({t.partition("[")[0] for t in own} for own in (history.waiting, history.turns))
    if waiting - ran:
        ages.append(f"{counted(len(waiting - ran), 'test function')} never run")
    return f"Waiting for their turn: {len(history.waiting)}; {', '.join(ages)}"


def by_suite(tests: Sequence[str]) -> str:
    """Return how many of these tests each suite has."""
    counts = ", ".join(
        f"{count} of {name}" for name, count in Counter(map(suite_of, tests)).items()
    )
    return f"{len(tests)} tests ({counts})"


def _reason(test: Path, judged: Judgement) -> str:
    """Return the first words of why a test failed, or was invalid."""
    statement = read_statement(test)
    whole = statement.what if statement else "".join(told(judged, f) for f in judged.reasons[:1])
    return textwrap.shorten(whole.partition(". ")[0].rstrip("."), REASON, placeholder=" …")


def compared_with(history: History) -> str:
    """Return what the last night was compared with."""
    if history.accepted:
        return f"the accepted results, the last of run {history.accepted[-1].name}"
    before = "the previous nightly run" if len(history.nights) > 1 else "nothing"
    return f"{before}; `quorate accept RUN` names a run for that"
