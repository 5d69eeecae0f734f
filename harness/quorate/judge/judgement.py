"""The judgement of a test: its verdict, the reasons, and the measures. A run stores it as it is."""

import re
from enum import StrEnum

from pydantic import BaseModel, ConfigDict

from quorate.judge.measures import outage, phases
from quorate.judge.measures.at_stake import AtStake
from quorate.judge.measures.performance import Performance
from quorate.judge.measures.write_loss import Losses
from quorate.judge.results import Measured
from quorate.record.finding import Doubt, Finding
from quorate.risks.risk import Risk


class Verdict(StrEnum):
    """The result of a test."""

    PASS = "pass"
    FAIL = "fail"
    """The cluster broke a promise."""
    INVALID = "invalid"
    """The lab could not run an honest test, so the result says nothing about the cluster."""
    LIMIT = "limit"
    """It broke only promises that no setting of the stack can keep, and within their bounds."""
    ACCEPTED = "accepted"
    """It broke a promise, and the cluster's owner has accepted that risk."""

    @property
    def is_green(self) -> bool:
        """Whether this verdict lets a run exit with 0.

        Only PASS counts as passed.
        """
        return self not in (Verdict.FAIL, Verdict.INVALID)


WORST = (Verdict.FAIL, Verdict.INVALID, Verdict.ACCEPTED, Verdict.LIMIT, Verdict.PASS)


class Stored(BaseModel):
    """A frozen part of a judgement. It accepts no unknown key."""

    model_config = ConfigDict(frozen=True, extra="forbid", strict=True, allow_inf_nan=False)


class Outage(Stored):
    """A period in which a client had no service."""

    after_s: float | None
    """Seconds from the first fault to its beginning; None in a test without a fault."""
    length_s: float
    resolution_s: float
    over: bool

    @classmethod
    def of(cls, measured: outage.Outage) -> Outage:
        """Return a measured outage as it is stored, in seconds with three decimals."""
        return cls(
            after_s=None if measured.after_s is None else round(measured.after_s, 3),
            length_s=round(measured.length.total_seconds(), 3),
            resolution_s=round(measured.resolution.total_seconds(), 3),
            over=measured.over,
        )


class Phase(Stored):
    """The time from one moment of a failover to the next."""

    phase: str
    length_s: float
    uncertainty_s: float
    distinct: bool
    """Whether the first moment certainly came before the second."""

    @classmethod
    def of(cls, measured: phases.Phase) -> Phase:
        """Return a measured phase as it is stored, in seconds with three decimals."""
        return cls(
            phase=f"{measured.begin.what} → {measured.end.what}",
            length_s=round(measured.length.total_seconds(), 3),
            uncertainty_s=round(measured.uncertainty.total_seconds(), 3),
            distinct=measured.distinct,
        )


class Service(Stored):
    """A guest's service, as its clients experienced it."""

    outages: tuple[Outage, ...] = ()
    """All outages, in order."""
    phases: tuple[Phase, ...] = ()
    """The phases of the outage that the fault caused, if any."""


class Breach(Stored):
    """A broken promise, with its known cause and what follows from it."""

    finding: Finding
    verdict: Verdict
    """INVALID if a doubt can explain it."""
    cause: str = ""
    """Its name in the table of known causes."""
    why: str = ""
    fix: str = ""
    """Of a limit: what helps."""
    subject: str = ""
    """The names of which an accepted risk may have some, with commas between them."""
    detail: str = ""
    """What an accepted risk for `rule` has as its `finding`. Since format 11."""
    risk: str = ""
    """Why and by whom it is accepted. If it fails: why the risk that names it does not count."""

    @property
    def rule(self) -> str:
        """The name under which a risk accepts this breach: its known cause, or else its rule."""
        return self.cause or self.finding.rule

    def is_named_by(self, risk: Risk) -> bool:
        """Return whether `risk` names this breach, whatever the risk's last day and bound."""
        if risk.rule == self.rule:
            return risk.is_about(self.rule, self.subject, self.detail)
        return risk.is_about(self.finding.rule, self.subject, risk.finding)


class Judgement(Stored):
    """The verdict of a test with its reasons and measures."""

    format: int = 4
    """That of the release that judged, or before 10 of the record. Before 4, it has sentences."""
    verdict: Verdict
    broken: tuple[Finding, ...] = ()
    """The broken promises that are not `tolerated`; first those that no doubt explains."""
    doubts: tuple[Doubt, ...] = ()
    """What disturbed the test or blinded its observers."""
    untested: tuple[Finding, ...] = ()
    """What the test did not see, because it ended early or its target cannot show it."""
    breaches: tuple[Breach, ...] = ()
    """Each broken promise with its own verdict. Since format 10."""
    causes: tuple[Finding, ...] = ()
    """What was out of order at the end."""
    new_lines: tuple[Finding, ...] = ()
    """Error lines that are neither alarms nor known, each text once."""
    fallbacks: tuple[Finding, ...] = ()
    """The nodes that a second fence device has fenced, after the first one had failed."""
    known_lines: dict[str, int] = {}
    """By reason: the number of error lines that are known, or that a fault or the test expects."""
    clock_rate: float | None = None
    """The working rate of the lab's clock, if the record states it."""
    mean_clock_rate: float | None = None
    """The mean rate of a clock that followed the lab's work; None for a fixed one."""
    fault_s: float | None = None
    """The time of the first fault, else that of the settled cluster."""
    invariants: dict[str, str] = {}
    """By number: `held`, `held in part`, `broken`, `not tested` or `does not apply`."""
    reads: dict[str, Service] = {}
    """By guest."""
    connections: dict[str, Service] = {}
    """By guest, TCP connections."""
    echoes: dict[str, Service] = {}
    """By guest, ICMP echoes."""
    writes: dict[str, Service] = {}
    """By store."""
    detections_s: dict[str, float] = {}
    """By node that a fault hit: seconds until the other nodes excluded it from the cluster."""
    acknowledged: dict[str, int] = {}
    """By store: number of acknowledged writes."""
    at_stake: dict[str, AtStake] = {}
    """By store: the writes that were acknowledged before the fault."""
    remarks: dict[str, str] = {}
    """By service: what else its client found at the end."""
    losses: dict[str, Losses | str] = {}
    """By store that was read at the end. A run of an earlier release has a sentence."""
    limits: tuple[Measured, ...] = ()
    """Each objective, with the measured value and whether it was met."""
    performance: tuple[Performance, ...] = ()
    """Under each fault, in order."""

    @property
    def tolerated(self) -> list[Breach]:
        """The broken promises that are limits of the stack, or accepted."""
        return [breach for breach in self.breaches if breach.verdict.is_green]

    @property
    def differing(self) -> list[str]:
        """The own VMs whose replicas differ without a known cause."""
        guests = [finding.subject for finding in self.untested if finding.is_of("untested.copies")]
        of_format_8 = (
            re.match(r"why the replicas of (\S+)", finding.subject) for finding in self.untested
        )
        return [*guests, *(match[1] for match in of_format_8 if match)]

    @property
    def reasons(self) -> tuple[Finding, ...]:
        """All reasons for the verdict, the decisive ones first."""
        if self.verdict is Verdict.INVALID:
            return (*self.doubts, *self.broken)
        return (*self.broken, *self.doubts)
