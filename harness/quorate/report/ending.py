"""The end of a run on the terminal: the figures of a passed test, a statement for a failed one."""

from collections.abc import Iterable, Iterator
from pathlib import Path

from quorate.judge.judgement import Judgement
from quorate.judge.measures.write_loss import guest_of
from quorate.record.finding import Finding
from quorate.record.rules.promises import with_restart
from quorate.report.entry import Longest, allowed_losses, damaged_stores, longest, unread_stores
from quorate.report.failure import promise_not_kept, statement_of
from quorate.report.sentences import sentence
from quorate.report.verdicts import explanation, told
from quorate.runs.confirmation import how_often

MOST_NEW = 3
"""New log lines that are shown. The page has all."""
WIDTH = 120
"""The most characters of a first line, without the test's name."""
OF_OWN_VM = ("untested.copies", "untested.resync")


def brief(test: str, judged: Judgement, folder: Path) -> Iterator[str]:
    """Yield the lines of a test."""
    head = f"{judged.verdict.upper()} {test.rpartition('::')[2].removeprefix('test_')}"
    if judged.verdict.is_green:
        yield f"{head}: {', '.join(figures(judged))}"
        yield from (f"  {line}" for line in remarks(judged))
    elif statement := statement_of(folder, judged):
        yield ": ".join(filter(None, (head, how_often(folder))))
        yield from (f"  {line}" for line in statement.lines)
    else:
        reason = "".join(told(judged, one) for one in judged.reasons[:1])
        is_long = len(f"{judged.verdict} : {reason}") > WIDTH
        yield from (head, f"  {reason}") if is_long else [": ".join(filter(None, (head, reason)))]


def leading(judged: Judgement, folder: Path) -> list[str]:
    """Return the lines that stand before all else about a failed test; none for another one."""
    statement, often = statement_of(folder, judged), how_often(folder)
    return [*filter(None, (*statement.lines, often and f"It {often}."))] if statement else []


def new_lines(verdicts: Iterable[Judgement]) -> Iterator[str]:
    """Yield the errors in the logs that are neither alarms nor known, each once."""
    found = {str(one.facts.get("key")): one for judged in verdicts for one in judged.new_lines}
    yield from (f"new in the log: {sentence(one)}" for one in [*found.values()][:MOST_NEW])
    if len(found) > MOST_NEW:
        yield f"new in the log: {len(found) - MOST_NEW} more, listed in the report"


def figures(judged: Judgement) -> Iterator[str]:
    """Yield the outage and the writes of the VM that was hit, and whether replicas differ."""
    hit = {guest_of(one.subject) for one in judged.limits if _objective(one).endswith(".hit")}
    outages = [*longest(judged)]
    own = [outage for outage in outages if guest_of(outage.service.split()[0]) in hit]
    if worst := max(own or outages, default=None):
        yield _outage(worst)
    else:
        yield "no outage" if judged.reads or judged.writes else "outage not measured"
    if damaged_stores(judged):
        yield "writes lost"
    elif unread_stores(judged):
        yield "writes not checked"
    elif judged.losses and not any(f"writes to {guest}" in _unwritten(judged) for guest in hit):
        yield "no write lost"
    else:
        yield "writes not tested"
    if judged.differing:
        yield "replicas differ"


def remarks(judged: Judgement) -> Iterator[str]:
    """Yield the lines that follow the figures of a test that is not red."""
    worst = sorted(judged.tolerated, key=lambda one: one.finding.value or 0)
    for text, breach in {explanation(one): one for one in worst}.items():
        yield f"not kept: {promise_not_kept(judged, breach.finding)}"
        yield text
    if damaged_stores(judged):
        yield from (f"lost within its limit: {loss}" for loss in allowed_losses(judged))
    if untested := [*_untested(judged)]:
        yield f"not tested: {'; '.join(untested)}"
    yield from map(sentence, judged.fallbacks)
    if count := len(judged.new_lines):
        yield f"{count} new in the log"


def _objective(limit: Finding) -> str:
    return str(limit.facts.get("objective"))


def _outage(worst: Longest) -> str:
    restart = with_restart(worst.restart_s) if worst.over else ""
    limit = f" (limit {worst.limit_s:g} s{restart})" if worst.limit_s else ""
    what = "outage" if worst.over else "still down when the test ended, after"
    return f"{what} {worst.length} s{limit}"


def _unwritten(judged: Judgement) -> list[str]:
    return [one.subject for one in judged.untested if one.subject.startswith("writes to ")]


def _untested(judged: Judgement) -> Iterator[str]:
    if count := [*judged.invariants.values()].count("not tested"):
        yield f"{count} of {len(judged.invariants)} invariants{_unawaited(judged)}"
    if judged.losses:  # else the figures say it
        yield from _unwritten(judged)
    yield from (sentence(one) for one in judged.untested if one.is_of(*OF_OWN_VM))


def _unawaited(judged: Judgement) -> str:
    for rule, what in (("untested.return", "node's return"), ("untested.end", "settled cluster")):
        if any(finding.is_of(rule) for finding in judged.untested):
            return f" (the {what} was not awaited)"
    return ""
