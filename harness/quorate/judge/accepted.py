"""How an accepted risk names a broken promise of a test, and whether one covers it.

An entry has up to four keys for that: `rule`, `subject`, `finding` and `bound`. `quorate accept`
writes all four, so that another VM, wait, log line or state is another finding.
"""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple
from zlib import crc32

from pydantic import JsonValue

from quorate.judge.invariants.error_lines import ErrorLine
from quorate.judge.invariants.log_errors import MOST_SHOWN, failing_lines
from quorate.judge.judgement import Breach
from quorate.judge.measures.write_loss import guest_of
from quorate.record.events import ClusterView, Failure
from quorate.record.finding import Finding
from quorate.record.test_names import names_of_test
from quorate.record.timeline import Record
from quorate.risks.risk import Risk, accepting, as_name, never_accepted, why_not_accepted

NAME_OR_FIGURE = re.compile(
    r"(?P<figure>\b0x[0-9a-f]+|\b[0-9a-f]{8}(?:-?[0-9a-f]{4}){3}-?[0-9a-f]{12}\b|\d+)"
    r"|(?P<name>[^\W\d](?:[^\W\d]|-)*\d{0,3}(?!\d))"
)
"""The digits of a name, as of `vda1` or `pcmk-2`, stay. Other figures differ from run to run."""
LONGEST_DETAIL = 240
"""Characters. A longer detail ends with a checksum of the whole."""
INCIDENTAL_FACTS = ("node", "journal", "gentle", "after_s")
"""The node is a name of the subject. The others tell only who saw it, or when."""


class Acceptance(NamedTuple):
    """Whether the cluster's owner accepts a broken promise."""

    is_accepted: bool
    note: str
    """The reason of the entry that covers it, or else why one that names it does not count."""


def acceptance_of(record: Record, finding: Finding, cause: str) -> Acceptance:
    """Return whether a risk of `record` covers `finding`, by its known `cause` or by its rule."""
    risks = record.opened.risks
    if never_accepted(finding.rule) or not risks:
        return Acceptance(is_accepted=False, note="")
    subject, value, day = subject_of(record, finding), bounded_value(finding), record.opened.day
    why_not = ""
    for rule in (cause, finding.rule) if cause else (finding.rule,):
        detail = detail_of(record, finding, rule)
        if risk := accepting(risks, rule, subject, value, day, detail):
            note = risk.justification
            is_wide = rule == finding.rule and not risk.finding and not finding.is_of("limit")
            if is_wide and detail:
                note += f"; the entry has no `finding`, so it covers each {_kind_of(finding)}"
            return Acceptance(is_accepted=True, note=note)
        why_not = why_not or why_not_accepted(risks, rule, subject, value, day, detail)
    return Acceptance(is_accepted=False, note=why_not)


def is_covered_today(breach: Breach, risks: Sequence[Risk]) -> bool:
    """Return whether one of `risks` would cover the stored `breach`, if it happened again today."""
    if never_accepted(breach.finding.rule):
        return False
    value = bounded_value(breach.finding)
    return any(
        accepting(risks, rule, breach.subject, value, finding=breach.detail)
        for rule in (breach.rule, breach.finding.rule)
    )


def _kind_of(finding: Finding) -> str:
    """Return in words what `finding` is: a failed wait, a log line or a state."""
    if finding.is_of("expected"):
        return "failed wait or assertion"
    return "log line" if finding.is_of("I9.line", "I9.more") else "state"


def subject_of(record: Record, finding: Finding) -> str:
    """Return the names by which a risk can mean `finding`: what it is about, and its test."""
    guest = guest_of(finding.subject)
    names = [finding.subject, guest, str(finding.facts.get("node") or "")]
    if disk := record.topology.disks.get(guest):
        names.append(disk.name)
    names += map(as_name, names_of_test(record.opened.test))
    return ",".join(dict.fromkeys(name for name in names if name and "," not in name))


def bounded_value(finding: Finding) -> float | None:
    """Return the figure of `finding` that the `bound` of a risk limits.

    A wait or an outage that never ended has none, so no bound covers it.
    """
    if finding.is_of("I11.reads", "I11.writes", "I9.retried"):
        return finding.length_s
    if finding.value is not None and not has_few_other_outages(finding):
        return finding.value + float(str(finding.facts.get("further_s", 0)))
    return finding.value


def has_few_other_outages(finding: Finding) -> bool:
    """Return whether `finding` meets the limits for all outages but the longest one."""
    facts = {name: fact for name, fact in finding.facts.items() if isinstance(fact, int | float)}
    return all(
        facts.get(name, 0) <= facts.get(f"most_{name}", 0) for name in ("further", "further_s")
    )


def detail_of(record: Record, finding: Finding, rule: str) -> str:
    """Return what tells `finding` from the others of its subject, in an entry for `rule`.

    It is the same in each run that shows the same, and is the entry's key `finding`.

    Example:
        detail_of(record, finding, "I9.line")  # "WARNING: CPU: # PID: # at mm/slab.c:#"
    """
    parts = []
    if rule != finding.rule:  # a known cause may explain several rules
        parts.append(finding.rule)
    if "," in finding.subject:  # it cannot be a name of the subject
        parts.append(finding.subject)
    if finding.is_of("expected"):
        parts += _unmet_condition(record, finding)
    elif finding.is_of("I9.line"):
        parts.append(_logged_text(record, finding))
    elif finding.is_of("I9.more"):
        parts += sorted(_line_pattern(alike[0]) for alike in failing_lines(record)[MOST_SHOWN:])
    else:
        parts += _states(finding)
    detail = " ".join("; ".join(parts).split())
    if len(detail) > LONGEST_DETAIL:
        return f"{detail[:LONGEST_DETAIL]}... {crc32(detail.encode(errors='replace')):08x}"
    return detail


def _unmet_condition(record: Record, finding: Finding) -> Iterator[str]:
    """Yield the condition of a failed wait, its missing parts, and the operations that had failed.

    An assertion has no condition, so its message stands for it.
    """
    reason = str(finding.facts.get("reason", ""))
    failure = next((event for event in record.of(Failure) if event.reason == reason), None)
    if not (failure and failure.unmet):
        yield _without_figures(reason)
        return
    yield failure.unmet.sentence
    yield from (f"missing: {part}" for part in sorted(_missing_parts(failure)))
    views = [event.view for event in record.of(ClusterView) if event.at_s <= failure.at_s]
    if views:
        yield from sorted(f"failed: {_without_figures(text)}" for text in views[-1].failures)


def _missing_parts(failure: Failure) -> set[str]:
    """Return the parts of the awaited condition that did not hold in `failure`."""
    unmet = failure.unmet
    return set(unmet.missing) - {unmet.sentence} if unmet else set()


def _logged_text(record: Record, finding: Finding) -> str:
    """Return the whole line of `finding` without its figures. The finding has only its start."""
    start = str(finding.facts.get("text", "")).removesuffix("…")
    for line, *_ in failing_lines(record):
        if line.who == finding.subject and line.text.strip().startswith(start):
            return _without_figures(line.text)
    return _without_figures(start)


def _line_pattern(line: ErrorLine) -> str:
    """Return the program and the text of `line`, with `#` for its figures."""
    return f"{line.who}: {_without_figures(line.text)}"


def _without_figures(text: str) -> str:
    """Return `text` with `#` for each figure that is no part of a name."""
    return NAME_OR_FIGURE.sub(lambda match: match["name"] or "#", text)


def _states(finding: Finding) -> Iterator[str]:
    """Yield the facts of `finding` that are no figures, as `state failed`."""
    for name, fact in sorted(finding.facts.items()):
        if fact and not isinstance(fact, int | float) and name not in INCIDENTAL_FACTS:
            yield f"{name} {_as_words(fact)}"


def _as_words(fact: JsonValue) -> str:
    """Return `fact` as text. The items of a list or mapping are sorted."""
    if isinstance(fact, dict):
        return " ".join(f"{key}={value}" for key, value in sorted(fact.items()))
    if isinstance(fact, list):
        return " ".join(sorted(map(str, fact)))
    return str(fact)
