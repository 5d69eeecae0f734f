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
    """Parse `content`, a stored verdict of this release or of an earlier one.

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
            _from_format_3(old), (_Gap(finding=finding) for finding in _parse_findings(old.gaps))
        )
    if isinstance(keys, dict) and "reasons" in keys:
        return _from_format_1(_First.model_validate_json(content))
    return Judgement.model_validate_json(content)


def _with_gaps(judged: Judgement, gaps: Iterable[_Gap]) -> Judgement:
    """Return `judged` with the verdicts of its gaps, as far as they are known without a record."""
    breaches = tuple(
        breach for breach in map(_breach_of_gap, gaps) if breach.verdict is not Verdict.PASS
    )
    broken = [finding for finding in judged.broken if finding.rule != "gap_closed"]
    has_closed = judged.verdict is Verdict.FAIL and judged.broken and not broken
    verdicts = [Verdict.PASS if has_closed else judged.verdict]
    verdicts += (breach.verdict for breach in breaches)
    broken += (breach.finding for breach in breaches if breach.verdict is Verdict.FAIL)
    is_invalid = judged.verdict is Verdict.INVALID
    worst = Verdict.INVALID if is_invalid else min(verdicts, key=WORST.index)
    return judged.model_copy(
        update={"verdict": worst, "broken": (*broken,), "breaches": breaches or judged.breaches}
    )


def _breach_of_gap(gap: _Gap) -> Breach:
    """Return `gap` as a breach with the known cause that its words name, or else as accepted."""
    why = gap.why or str(gap.finding.facts.get("text"))
    causes = [cause for cause in TABLE if cause.why in why]
    causes.sort(key=lambda cause: (not gap.finding.is_of(*cause.rules.split()), bool(cause.faults)))
    if causes:
        cause = causes[0]
        known = {"cause": cause.name, "why": cause.why, "fix": cause.fix}
        return Breach(finding=gap.finding, verdict=cause.verdict, **known)
    risk = f"{why} (known_gap in the test)"
    return Breach(finding=gap.finding, verdict=Verdict.ACCEPTED, why=why, fix=gap.remedy, risk=risk)


def _from_format_3(old: _Third) -> Judgement:
    """Convert `old`, a verdict of format 3, to a judgement of this release."""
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
        broken=_parse_findings(old.broken),
        doubts=_as_doubts(old.unfit),
        causes=_parse_findings(old.causes),
        losses={**old.losses},
        limits=tuple(map(_parse_limit, old.limits)),
        performance=tuple(_convert_performance(level) for level in old.performance),
        **{name: getattr(old, name) for name in same_keys},
    )


def _convert_performance(old: _Performance) -> Performance:
    """Convert `old`, the figures under one fault in format 3, to those of this release."""
    same = {name: getattr(old, name) for name in type(old).model_fields if name != "gave"}
    return Performance(gave=_parse_findings(old.gave), **same)


def _from_format_1(old: _First) -> Judgement:
    """Convert `old`, a verdict of format 1, to a judgement of this release."""
    invalid = old.verdict is Verdict.INVALID
    return Judgement(
        format=1,
        verdict=old.verdict,
        broken=() if invalid else _parse_findings(old.reasons),
        doubts=_as_doubts(old.reasons) if invalid else (),
        reads={
            guest: _convert_service(outages, old.phases.get(guest, ()))
            for guest, outages in old.outages.items()
        },
        connections={guest: _convert_service(outages) for guest, outages in old.refusals.items()},
        echoes={guest: _convert_service(outages) for guest, outages in old.silences.items()},
        acknowledged=old.acknowledged,
        losses={**old.losses},
    )


def _convert_service(longest: _Length | None, phases: Iterable[_Phase] = ()) -> Service:
    """Return a service of format 1, which has only its `longest` outage and the `phases`."""
    outages = [Outage(after_s=None, **longest.model_dump())] if longest else []
    renamed = (phase.model_dump() for phase in phases)
    return Service(
        outages=tuple(outages),
        phases=tuple(Phase(distinct=phase.pop("told_apart"), **phase) for phase in renamed),
    )


def _parse_findings(texts: Iterable[str]) -> tuple[Finding, ...]:
    """Return each of the stored sentences `texts` as a finding."""
    return tuple(map(_parse_finding, texts))


def _parse_finding(text: str) -> Finding:
    """Return the sentence `text` as a finding, with its rule and subject if they can be read."""
    if text.endswith(": missed") and LIMIT.match(text):
        return Finding.model_validate(_parse_limit(text).model_dump(exclude={"met"}))
    match = INVARIANT.match(text)
    known = {"rule": match["rule"], "subject": match["subject"]} if match else {"rule": "former"}
    return Finding(facts={"text": text}, **known)


def _as_doubts(texts: Iterable[str]) -> tuple[Doubt, ...]:
    """Return each of the stored sentences `texts` as a doubt that keeps its words."""
    return tuple(Doubt(rule="former", facts={"text": text}) for text in texts)


def _parse_limit(text: str) -> Measured:
    """Parse `text`, the stored line of an objective. Only a time limit gives figures."""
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
