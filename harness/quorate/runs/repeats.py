"""The repeats of a test: how long its outages and phases took in each."""

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from quorate.judge.judgement import Judgement, Service, Verdict
from quorate.record.test_names import REPEAT as REPEAT
from quorate.runs.test_file import folder_name


class Length(NamedTuple):
    """Length of an outage or phase in one repeat. A lower bound if it was not over."""

    seconds: float
    over: bool = True


PIECE_OF_TRACE = re.compile(
    r"""kernel:\ \s*(
        "echo\ \S+\ > | (Not\ t|T)ainted\b | CPU:\ .*\ Comm: | task:\S+\ +state: | </?[A-Z]+>$
        | (Hardware\ name|Call\ Trace|Modules\ linked\ in|Workqueue|Code):
        | (R[A-Z\d\#]{1,2}|[CD]R[\d\#]|[CFG]S|PKRU):\ +[\da-f\#]  # registers
        | (\?\ )?[\w.\#]+\+[\w\#]+/[\w\#]+  # a call
    )""",
    re.VERBOSE,
)
"""A line that follows the first one of a trace of the kernel, also with `#` for its numbers."""


def plain_name(test: str) -> str:
    """Return the name that all repeats of a test have in common, in a run of any release."""
    return folder_name(REPEAT.sub("", test))


def valid(verdicts: Iterable[Judgement]) -> list[Judgement]:
    """Return `verdicts` without the invalid ones: an unfit lab says nothing."""
    return [judged for judged in verdicts if judged.verdict is not Verdict.INVALID]


def repeated(judged: Mapping[str, Judgement]) -> dict[str, list[Judgement]]:
    """Return the valid verdicts in `judged`, grouped by the name that repeats have in common."""
    groups: dict[str, list[Judgement]] = {}
    for name, verdict in judged.items():
        groups.setdefault(REPEAT.sub("", name), []).extend(valid([verdict]))
    return {name: repeats for name, repeats in groups.items() if repeats}


def lengths(repeats: Iterable[Judgement]) -> dict[str, list[Length]]:
    """Return the length of each outage and phase in each repeat, by its name."""
    by_name: dict[str, list[Length]] = {}
    for judged in repeats:
        for name, length in measures(judged).items():
            by_name.setdefault(name, []).append(length)
    return by_name


def measures(judged: Judgement) -> dict[str, Length]:
    """Return how long each outage, phase and detection took, by name.

    Examples of names: `web reads: fault → fenced`, `alpha detection`.
    """
    kinds = {"reads": judged.reads, "writes": judged.writes}
    by_name = {}
    for node, seconds in judged.detections_s.items():
        by_name[f"{node} detection"] = Length(seconds)
    for kind, services in kinds.items():
        for name, service in services.items():
            for suffix, length in _lengths_of(service):
                by_name[f"{name} {kind}{suffix}"] = length
    return by_name


def _lengths_of(service: Service) -> Iterator[tuple[str, Length]]:
    """Yield the longest outage of `service`, their sum and each phase, with a name's suffix."""
    outages = service.outages
    over = all(outage.over for outage in outages)
    yield ", longest", Length(max((outage.length_s for outage in outages), default=0.0), over)
    yield ", in all", Length(sum(outage.length_s for outage in outages), over)
    yield from ((f": {phase.phase}", Length(phase.length_s)) for phase in service.phases)


def lines_of(verdicts: Iterable[Judgement]) -> set[str]:
    """Return the new log lines in any of `verdicts`, with `#` for numbers and ids."""
    return {str(line.facts["key"]) for judged in verdicts for line in judged.new_lines}


def lines_of_all(repeats: Iterable[Judgement]) -> set[str]:
    """Return the new log lines that each of the valid `repeats` has; of a trace, the first."""
    lines_by_repeat = [lines_of([judged]) for judged in valid(repeats)] or [set()]
    return {line for line in set.intersection(*lines_by_repeat) if not PIECE_OF_TRACE.match(line)}
