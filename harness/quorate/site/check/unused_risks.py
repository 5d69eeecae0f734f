"""The accepted risks that cover nothing, as lines for a person.

One file serves all commands. So each command names the entries that are meant for it and cover
nothing, and those whose rule no command has.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from enum import Enum, auto

from quorate.errors import one_line
from quorate.risks.risk import Risk
from quorate.site.rules.catalogue import RULES as CHECK_RULES
from quorate.site.rules.spelling import nearly, question
from quorate.text import named
lazy from quorate.judge.cause_names import cause_names
lazy from quorate.record.rules.catalogue import RULES as JUDGE_RULES

PLAIN_ROWS = ("change", "limits", "steps", "twin")
"""The rows of the gate whose names have no colon."""
BLIND_ALERTS = ("node-silent", "not-read")
"""The alerts of `monitor` which say that it has not seen the cluster."""


class Reader(Enum):
    """What holds an entry against its findings."""

    CHECK = auto()
    TESTS = auto()
    ROWS = auto()


def is_known_cause(rule: str) -> bool:
    """Return whether `rule` is the name of a known cause of a failed test."""
    return rule in cause_names()


def readers_of(risk: Risk) -> set[Reader]:
    """Return which of the check, the tests and the table rows make use of the accepted `risk`.

    Nothing reads an entry whose rule is misspelt.
    """
    if ":" in risk.rule or risk.rule in PLAIN_ROWS:
        return {Reader.ROWS}
    readers = set()
    if risk.rule in JUDGE_RULES or is_known_cause(risk.rule):
        readers.add(Reader.TESTS)
    is_only_for_tests = readers and (risk.finding or tests_named_by(risk))
    if risk.rule in CHECK_RULES and not is_only_for_tests:
        readers.add(Reader.CHECK)
    return readers


def misspelt_risks(risks: Iterable[Risk]) -> Iterator[str]:
    """Yield a line for each of `risks` whose rule no command has."""
    for risk in dict.fromkeys(risks):
        if risk.rule in BLIND_ALERTS:
            yield _covers_nothing(risk, "nobody can accept that a node is not read")
        elif risk.rule not in CHECK_RULES and not readers_of(risk):
            rules = [*CHECK_RULES, *JUDGE_RULES, *cause_names()]
            way_out = question(nearly(risk.rule, rules)) or "; write the name that the output gives"
            yield _covers_nothing(risk, f"there is no such rule{way_out}")


def unused_in_check(risks: Sequence[Risk], subjects: Mapping[str, Sequence[str]]) -> Iterator[str]:
    """Yield a line for each of `risks` that names none of the `subjects` of the broken rules."""
    yield from misspelt_risks(risks)
    for risk in dict.fromkeys(risks):
        broken = subjects.get(risk.rule, ())
        if risk.rule not in CHECK_RULES or any(risk.is_about(risk.rule, name) for name in broken):
            continue
        readers = readers_of(risk)
        if broken and Reader.CHECK in readers:
            choice = named([*dict.fromkeys(broken)], 4).replace(", ", " or ")
            yield _covers_nothing(risk, f"the rule's findings have the subject {choice}")
        elif readers == {Reader.CHECK}:
            yield _covers_nothing(risk, "the rule finds nothing here")


def unused_in_rows(risks: Sequence[Risk], rows: Collection[str]) -> Iterator[str]:
    """Yield a line for each of `risks` that is meant for a row, and names none of `rows`."""
    for risk in dict.fromkeys(risks):
        if readers_of(risk) != {Reader.ROWS}:
            continue
        if risk.rule not in rows:
            hint = question(nearly(risk.rule, rows))
            yield _covers_nothing(risk, f"no row has that name{hint}")
        elif not risk.is_about(risk.rule, ""):
            way_out = "remove `subject` and `finding`, and write the name that follows --accept"
            yield _covers_nothing(risk, f"a row has only a name; {way_out}")


def tests_named_by(risk: Risk) -> set[str]:
    """Return the names in the subject of `risk` that are those of tests."""
    return {name for name in risk.names if name.startswith("test_")}


def _covers_nothing(risk: Risk, why: str) -> str:
    """Return the line that says that `risk` covers no finding, and `why`."""
    return one_line(f"The accepted risk {risk.label} covers nothing: {why}")
