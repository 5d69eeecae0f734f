"""The end of a run on the terminal: the figures of a passed test, a statement for a failed one."""

from collections.abc import Iterable, Iterator
from pathlib import Path

from quorate.judge.judgement import Judgement
from quorate.judge.measures.write_loss import guest_of
from quorate.record.finding import Finding
from quorate.record.rules.promises import with_restart
from quorate.report.entry import (
    Longest,
    allowed_losses,
    damaged_stores,
    longest_outages,
    unread_stores,
)
from quorate.report.failure import promise_not_kept, statement_of
from quorate.report.sentences import sentence
from quorate.report.verdicts import explanation, first_reason
from quorate.runs.confirmation import how_often

MOST_NEW = 3
"""New log lines that are shown. The page has all."""
WIDTH = 120
"""The most characters of a first line, without the test's name."""
OF_OWN_VM = ("untested.copies", "untested.resync")


def brief(test: str, judged: Judgement, folder: Path) -> Iterator[str]:
    """Yield the lines with which a run reports the result of `test`."""
    head = f"{judged.verdict.upper()} {test.rpartition('::')[2].removeprefix('test_')}"
    if judged.verdict.is_green:
        yield f"{head}: {', '.join(figures(judged))}"
        yield from (f"  {line}" for line in remarks(judged))
    elif statement := statement_of(folder, judged):
        often = how_often(folder)
        yield f"{head}: {often}" if often else head
        yield from (f"  {line}" for line in statement.lines)
    elif not (reason := first_reason(judged)):
        yield head
    elif len(f"{judged.verdict} : {reason}") > WIDTH:
        yield head
        yield f"  {reason}"
    else:
        yield f"{head}: {reason}"


def leading(judged: Judgement, folder: Path) -> list[str]:
    """Return the opening lines of a failed test's report: what failed, why, and how often.

    A test that has not failed has none.
    """
    statement = statement_of(folder, judged)
    if not statement:
        return []
    lines = [line for line in statement.lines if line]
    if often := how_often(folder):
        lines.append(f"It {often}.")
    return lines


def new_lines(verdicts: Iterable[Judgement]) -> Iterator[str]:
    """Yield the errors in the logs that are neither alarms nor known, each once."""
    by_key = {
        str(finding.facts.get("key")): finding
        for judged in verdicts
        for finding in judged.new_lines
    }
    yield from (f"new in the log: {sentence(finding)}" for finding in [*by_key.values()][:MOST_NEW])
    if len(by_key) > MOST_NEW:
        yield f"new in the log: {len(by_key) - MOST_NEW} more, listed in the report"


def figures(judged: Judgement) -> Iterator[str]:
    """Yield the outage and the writes of the VM that was hit, and whether replicas differ."""
    hit_guests = {
        guest_of(limit.subject)
        for limit in judged.limits
        if _objective_name(limit).endswith(".hit")
    }
    outages = [*longest_outages(judged)]
    outages_of_hit = [outage for outage in outages if outage.guest in hit_guests]
    if worst := max(outages_of_hit or outages, default=None):
        yield _outage_text(worst)
    else:
        yield "no outage" if judged.reads or judged.writes else "outage not measured"
    if damaged_stores(judged):
        yield "writes lost"
    elif unread_stores(judged):
        yield "writes not checked"
    elif judged.losses and not any(
        f"writes to {guest}" in _untested_writes(judged) for guest in hit_guests
    ):
        yield "no write lost"
    else:
        yield "writes not tested"
    if judged.differing:
        yield "replicas differ"


def remarks(judged: Judgement) -> Iterator[str]:
    """Yield the notes on a green test: tolerated breaches, untested parts and new log lines."""
    worst = sorted(judged.tolerated, key=lambda breach: breach.finding.value or 0)
    for text, breach in {explanation(tolerated): tolerated for tolerated in worst}.items():
        yield f"not kept: {promise_not_kept(judged, breach.finding)}"
        yield text
    if damaged_stores(judged):
        yield from (f"lost within its limit: {loss}" for loss in allowed_losses(judged))
    if untested := [*_untested_parts(judged)]:
        yield f"not tested: {'; '.join(untested)}"
    yield from map(sentence, judged.fallbacks)
    if count := len(judged.new_lines):
        yield f"{count} new in the log"


def _objective_name(limit: Finding) -> str:
    """Return the name of the objective to which the finding `limit` belongs."""
    return str(limit.facts.get("objective"))


def _outage_text(worst: Longest) -> str:
    """Return the length of the outage `worst`, with its limit."""
    restart = with_restart(worst.restart_s) if worst.over else ""
    limit = f" (limit {worst.limit_s:g} s{restart})" if worst.limit_s else ""
    what = "outage" if worst.over else "still down when the test ended, after"
    return f"{what} {worst.length} s{limit}"


def _untested_writes(judged: Judgement) -> list[str]:
    """Return `writes to NAME` for each guest to which no client wrote."""
    return [
        finding.subject for finding in judged.untested if finding.subject.startswith("writes to ")
    ]


def _untested_parts(judged: Judgement) -> Iterator[str]:
    """Yield what a green test has not covered."""
    if count := [*judged.invariants.values()].count("not tested"):
        yield f"{count} of {len(judged.invariants)} invariants{_not_awaited_suffix(judged)}"
    if judged.losses:  # else the figures say it
        yield from _untested_writes(judged)
    yield from (sentence(finding) for finding in judged.untested if finding.is_of(*OF_OWN_VM))


def _not_awaited_suffix(judged: Judgement) -> str:
    """Return, in brackets, what the test did not wait for; or ""."""
    for rule, what in (("untested.return", "node's return"), ("untested.end", "settled cluster")):
        if any(finding.is_of(rule) for finding in judged.untested):
            return f" (the {what} was not awaited)"
    return ""
