"""The tests of the last night that a person should look at, each with its reason."""

import textwrap
from functools import partial
from pathlib import Path

from quorate.judge.judgement import Judgement, Verdict
from quorate.night.context import NO_CONTEXT, NightContext
from quorate.night.history import History
from quorate.night.stored import read_run
from quorate.report.verdicts import format_finding
from quorate.runs.confirmation import how_often
from quorate.runs.repeats import REPEAT
from quorate.runs.statement import read_statement
from quorate.runs.test_file import folder_name

REASON = 80
"""Characters of a test's reason."""
NOT_RUN = "Not run"
STILL_INVALID = "Still invalid"


def news(history: History, context: NightContext = NO_CONTEXT) -> dict[str, list[str]]:
    """Return the tests that need attention, under headings such as "Newly red"."""
    reds = list(context.blames) or history.having(Verdict.FAIL)
    reds.sort(key=lambda test: test in history.served)  # they have no reason of their own
    new_reds = _new_reds(history)
    unproved = [test for test in history.unproved_reds if test not in history.waiting]
    newly_invalid = history.newly(Verdict.INVALID)
    still_invalid = [test for test in history.having(Verdict.INVALID) if test not in newly_invalid]
    is_compared = bool(history.accepted) or len(history.nights) > 1

    with_reason = partial(_with_reason, history, context)
    still_red = [with_reason(test, with_dates=True) for test in reds if test not in new_reds]
    still_red += (_with_last_failure(history, test) for test in unproved)
    return {
        "Newly red" if is_compared else "Red": [
            with_reason(test) for test in reds if test in new_reds
        ],
        "Still red": still_red,
        "Newly slow": [
            f"{slow.test} ({slow.service}: {slow.after_s:.0f} s, was {slow.before_s:.0f} s)"
            for slow in history.slower()
        ],
        "Newly invalid": [with_reason(test) for test in newly_invalid],
        STILL_INVALID: [with_reason(test) for test in still_invalid],
        NOT_RUN: history.left,
    }


def _new_reds(history: History) -> set[str]:
    """Return the newly red tests that have an open row. A new VM may share an old failure."""
    with_open_row = {row.test for row in history.rows if row.is_open}
    return {
        test
        for test in history.newly(Verdict.FAIL)
        if REPEAT.sub("", history.served.get(test, test)) in with_open_row
    }


def _with_reason(
    history: History, context: NightContext, test: str, *, with_dates: bool = False
) -> str:
    """Return `test` with why it has not passed in the last night."""
    run = history.last[test].run
    folder = run / folder_name(test)
    if served_by := history.served.get(test):
        reason = f"the same fault as {served_by.rpartition('::')[2]}"
    else:
        reason = _short_reason(folder, read_run(run).verdicts[test])
    is_old = with_dates and history.since(test)[0] != history.began
    dates = since(history, test) if is_old else ""
    return _with_notes(test, reason, how_often(folder), context.blames.get(test), dates)


def _with_last_failure(history: History, test: str) -> str:
    """Return `test` with why it failed in an earlier night."""
    _, point = history.judged[test]
    reason = _short_reason(point.run / folder_name(test), point.judged)
    tonight = "invalid tonight" if test in history.last else "not run tonight"
    return _with_notes(test, reason, since(history, test), tonight)


def _with_notes(test: str, *notes: str | None) -> str:
    """Return `test` with those `notes` that are not empty, as `test (one; two)`."""
    text = "; ".join(note for note in notes if note)
    return f"{test} ({text})" if text else test


def _short_reason(folder: Path, judged: Judgement) -> str:
    """Return the first words of why the test in `folder` failed, or was invalid."""
    if statement := read_statement(folder):
        whole = statement.what
    else:
        whole = format_finding(judged, judged.reasons[0]) if judged.reasons else ""
    first_sentence = whole.partition(". ")[0].rstrip(".")
    return textwrap.shorten(first_sentence, REASON, placeholder=" …")


def since(history: History, test: str) -> str:
    """Return since when a test that does not pass has had its verdict, and when it last passed."""
    began, passed = history.since(test)
    last = f"last passed on {passed:%Y-%m-%d}" if passed else "no kept night has a pass"
    return f"since {began:%Y-%m-%d}, {last}"
