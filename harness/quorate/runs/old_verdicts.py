"""Verdicts that earlier releases stored. Their reasons are sentences, which stay as they were."""

import re
from collections.abc import Iterable

from pydantic import Field, TypeAdapter
from pydantic_core import from_json, to_json

from quorate.judge.judgement import (
    WORST,
    Breach,
    Judgement,
    Outage,
    Phase,
    Service,
    Stored,
    Verdict,
)
from quorate.judge.known_causes import TABLE
from quorate.judge.measures.performance import Latency, Load, Performance
from quorate.judge.results import Measured
from quorate.record.finding import Doubt, Finding

INVARIANT = re.compile(r"(?P<rule>I\d+): (?P<subject>\S*[^\s:,])")
LIMIT = re.compile(
    r"(?P<objective>\S+\.\S+|unaffected) (?P<subject>\S+) (?P<what>[^:]+): "
    r"(longest )?(?P<value>[\d.]+) s of (?P<limit>[\d.]+) s"
)
"""The line of an objective with a time limit, as in `power_cut.hit web reads: longest 12.1 s of 25
s, 0 further of 1`."""
SERVICES = ("reads", "echoes", "writes")


class _Gap(Stored):
    """A broken promise that did not keep a test from passing, up to version 0.8.0."""

    finding: Finding
    why: str = ""
    remedy: str = ""


_GAPS = TypeAdapter(list[_Gap])


class _Performance(Stored):
    fault: str
    length_s: float
    reads: dict[str, Latency]
    writes: dict[str, Latency]
    nodes: dict[str, Load]
    gave: tuple[str, ...]


class _Third(Stored):
    """The verdict of a run with records of format 3."""

    verdict: Verdict
    broken: tuple[str, ...]
    unfit: tuple[str, ...]
    gaps: tuple[str, ...] = ()
    causes: tuple[str, ...]
    reads: dict[str, Service]
    connections: dict[str, Service]
    echoes: dict[str, Service]
    writes: dict[str, Service]
    detections_s: dict[str, float] = Field(default={})
    acknowledged: dict[str, int]
    losses: dict[str, str]
    limits: tuple[str, ...]
    performance: tuple[_Performance, ...] = ()


class _Length(Stored):
    length_s: float
    resolution_s: float
    over: bool


class _Phase(Stored):
    phase: str
    length_s: float
    uncertainty_s: float
    told_apart: bool


class _First(Stored):
    """The verdict of a run with records of format 1. Of each client it has the longest outage."""

    verdict: Verdict
    reasons: tuple[str, ...]
    outages: dict[str, _Length | None]
    refusals: dict[str, _Length | None]
    silences: dict[str, _Length | None]
    phases: dict[str, tuple[_Phase, ...]]
    acknowledged: dict[str, int]
    losses: dict[str, str]


def read_judgement(content: bytes) -> Judgement:
    """Read a stored verdict of this release or of an earlier one.

    Raises:
        ValidationError: it is damaged.
    """
    try:
        keys = from_json(content)
    except ValueError, RecursionError:
        keys = None
    if isinstance(keys, dict) and "doubts" in keys:
        keys.pop("unfit", None)  # it only repeats them
        gaps = _GAPS.validate_json(to_json(keys.pop("gaps", [])))
        return _with_gaps(Judgement.model_validate_json(to_json(keys)), gaps)
    if isinstance(keys, dict) and "unfit" in keys:
        old = _Third.model_validate_json(content)
        return _with_gaps(
            _of_third(old), (_Gap(finding=finding) for finding in _findings(old.gaps))
        )
    if isinstance(keys, dict) and "reasons" in keys:
        return _of_first(_First.model_validate_json(content))
    return Judgement.model_validate_json(content)


def _with_gaps(judged: Judgement, gaps: Iterable[_Gap]) -> Judgement:
    """Return `judged` with the verdicts of its gaps, as far as they are known without a record."""
    breaches = tuple(breach for breach in map(_breach, gaps) if breach.verdict is not Verdict.PASS)
    broken = [finding for finding in judged.broken if finding.rule != "gap_closed"]
    has_closed = judged.verdict is Verdict.FAIL and judged.broken and not broken
    verdicts = [Verdict.PASS if has_closed else judged.verdict]
    verdicts += (breach.verdict for breach in breaches)
    broken += (breach.finding for breach in breaches if breach.verdict is Verdict.FAIL)
    worst = judged.verdict if judged.verdict is Verdict.INVALID else min(verdicts, key=WORST.index)
    return judged.model_copy(
        update={"verdict": worst, "broken": (*broken,), "breaches": breaches or judged.breaches}
    )


def _breach(gap: _Gap) -> Breach:
    why = gap.why or str(gap.finding.facts.get("text"))
    causes = [cause for cause in TABLE if cause.why in why]
    causes.sort(key=lambda cause: (not gap.finding.is_of(*cause.rules.split()), bool(cause.faults)))
    if causes:
        cause = causes[0]
        known = {"cause": cause.name, "why": cause.why, "fix": cause.fix}
        return Breach(finding=gap.finding, verdict=cause.verdict, **known)
    risk = f"{why} (known_gap in the test)"
    return Breach(finding=gap.finding, verdict=Verdict.ACCEPTED, why=why, fix=gap.remedy, risk=risk)


def _of_third(old: _Third) -> Judgement:
    same_keys = (
        "verdict",
        "reads",
        "connections",
        "echoes",
        "writes",
        "detections_s",
        "acknowledged",
    )
    return Judgement(
        format=3,
        broken=_findings(old.broken),
        doubts=_doubts(old.unfit),
        causes=_findings(old.causes),
        losses={**old.losses},
        limits=tuple(map(_limit, old.limits)),
        performance=tuple(_performance(level) for level in old.performance),
        **{name: getattr(old, name) for name in same_keys},
    )


def _performance(old: _Performance) -> Performance:
    same = {name: getattr(old, name) for name in type(old).model_fields if name != "gave"}
    return Performance(gave=_findings(old.gave), **same)


def _of_first(old: _First) -> Judgement:
    invalid = old.verdict is Verdict.INVALID
    return Judgement(
        format=1,
        verdict=old.verdict,
        broken=() if invalid else _findings(old.reasons),
        doubts=_doubts(old.reasons) if invalid else (),
        reads={
            guest: _service(outages, old.phases.get(guest, ()))
            for guest, outages in old.outages.items()
        },
        connections={guest: _service(outages) for guest, outages in old.refusals.items()},
        echoes={guest: _service(outages) for guest, outages in old.silences.items()},
        acknowledged=old.acknowledged,
        losses={**old.losses},
    )


def _service(longest: _Length | None, phases: Iterable[_Phase] = ()) -> Service:
    outages = [Outage(after_s=None, **longest.model_dump())] if longest else []
    renamed = (phase.model_dump() for phase in phases)
    return Service(
        outages=tuple(outages),
        phases=tuple(Phase(distinct=phase.pop("told_apart"), **phase) for phase in renamed),
    )


def _findings(texts: Iterable[str]) -> tuple[Finding, ...]:
    return tuple(map(_finding, texts))


def _finding(text: str) -> Finding:
    """Return a sentence as a finding, with its rule and subject as far as they can be read."""
    if text.endswith(": missed") and LIMIT.match(text):
        return Finding.model_validate(_limit(text).model_dump(exclude={"met"}))
    match = INVARIANT.match(text)
    known = {"rule": match["rule"], "subject": match["subject"]} if match else {"rule": "former"}
    return Finding(facts={"text": text}, **known)


def _doubts(texts: Iterable[str]) -> tuple[Doubt, ...]:
    return tuple(Doubt(rule="former", facts={"text": text}) for text in texts)


def _limit(text: str) -> Measured:
    """Return the line of an objective, with its figures if it has a time limit."""
    met = {"missed": False, "not measured": None}.get(text.rpartition(": ")[2], True)
    match = LIMIT.match(text)
    if match is None:
        return Measured(rule="former", facts={"text": text}, met=met)
    what = match["what"]
    phase = {} if what in SERVICES else {"phase": what}
    return Measured(
        rule=f"limit.{'phase' if phase else what}",
        subject=match["subject"],
        value=float(match["value"]),
        limit=float(match["limit"]),
        facts={"text": text, "objective": match["objective"], **phase},
        met=met,
    )
