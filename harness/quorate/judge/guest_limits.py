"""The limits for one guest in a test, and the events that put them on record."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from pydantic import Field

from quorate.judge.derived_limits import LONGEST_S
from quorate.judge.waits import RESTARTED
from quorate.plan.strict_yaml import StrictModel
from quorate.record.events import (
    Access,
    Event,
    LossObjective,
    OutageObjective,
    PhaseObjective,
    RedundancyObjective,
)

LENGTH = f"seconds above 0, at most {LONGEST_S}, as 45 or 1.5"
OUTAGES, REDUNDANCY = ("reads.longest_s", "writes.longest_s"), "redundant_again_s"
ADAPTED = frozenset({*OUTAGES, "phases.answer_s", REDUNDANCY})
"""The limits that depend on what a guest is, unless the user has written them."""
COUNT = "a whole number from 0 to 1000"


class OutageLimits(StrictModel):
    """Limits for the outages of one service."""

    longest_s: float = Field(gt=0, le=LONGEST_S, description=LENGTH)
    """Limit for the longest outage (RTO)."""
    further: int = Field(ge=0, le=1000, description=COUNT)
    """Limit for the number of other outages."""
    further_s: float = Field(ge=0, le=LONGEST_S, description=f"seconds from 0 to {LONGEST_S}")
    """Limit for the sum of the other outages."""


class PhaseLimits(StrictModel):
    """Limits for the phases of a failover, each named by the moment that ends it."""

    membership_s: float | None = Field(default=None, gt=0, le=LONGEST_S, description=LENGTH)
    fenced_s: float | None = Field(default=None, gt=0, le=LONGEST_S, description=LENGTH)
    promoted_s: float | None = Field(default=None, gt=0, le=LONGEST_S, description=LENGTH)
    started_s: float | None = Field(default=None, gt=0, le=LONGEST_S, description=LENGTH)
    answer_s: float | None = Field(default=None, gt=0, le=LONGEST_S, description=LENGTH)


class BystanderLimits(StrictModel):
    """Limits for a guest that was not hit."""

    reads: OutageLimits
    writes: OutageLimits
    """For each store."""
    lost_writes: int = Field(ge=0, le=1000, description=COUNT)
    """Limit for lost acknowledged writes of a guest (RPO). It is 0 with synchronous replication."""


class HitLimits(BystanderLimits):
    """Limits for the guest under test, on the victim."""

    phases: PhaseLimits | None = None
    """For the outage of its reads."""
    redundant_again_s: float | None = Field(
        default=None, gt=0, le=86400, description="seconds above 0, at most 86400"
    )
    """Limit for the time from the last lift until both replicas of the guest are good again."""


class FaultLimits(StrictModel):
    """Limits for one class of fault."""

    hit: HitLimits
    bystander: BystanderLimits | None = None
    """None if a bystander must stay unaffected."""


@dataclass(frozen=True)
class GuestObjective:
    """Limits for one guest in a test, with the name that the report shows.

    Example:
        probe.require(objectives.power_cut.hit)
    """

    name: str
    """Class of fault and the guest's part in it, for example `power_cut.hit`."""
    limits: BystanderLimits
    stated: frozenset[str] = field(default=ADAPTED, kw_only=True, compare=False)
    """Of the limits in `ADAPTED`, those that you have written."""
    allowances: Mapping[str, Mapping[str, float]] = field(
        default_factory=dict, kw_only=True, compare=False
    )
    """For reads and writes of an own VM: the parts of the limit that need evidence."""

    def events_for(self, guest: str) -> Iterator[Event]:
        """Yield the events that store these limits in the record, as objectives for `guest`."""
        services: dict[Access, OutageLimits] = {
            "reads": self.limits.reads,
            "writes": self.limits.writes,
        }
        for service, allowed in services.items():
            limits = {**allowed.model_dump(), **self.allowances.get(service, {})}
            yield OutageObjective(name=self.name, guest=guest, service=service, **limits)
        yield LossObjective(name=self.name, guest=guest, most=self.limits.lost_writes)
        if isinstance(self.limits, HitLimits):
            yield from self._events_of_hit(guest, self.limits)

    def of_outages(self) -> GuestObjective:
        """Return this objective without phases and redundancy, which fit only a single fault."""
        limits = {name: getattr(self.limits, name) for name in BystanderLimits.model_fields}
        return replace(self, limits=BystanderLimits(**limits))

    def of_own_vm(self, restart_s: int) -> GuestObjective:
        """Return this objective for the user's own VM. A limit that the user wrote stays.

        A real server logs each read, so its reads may wait while its writes are held. Its stop,
        its boot and its resync take their own time. The judge grants only what it has seen.
        """
        is_restarted = self.name.removesuffix(".hit") in RESTARTED
        writes_s = self.limits.writes.longest_s
        longest_s = min(LONGEST_S, writes_s + restart_s) if is_restarted else writes_s
        limits = self.limits.model_dump(exclude_none=True)
        allowances = {access: {"restart_s": 0.0} for access in ("reads", "writes")}
        for key in ADAPTED - self.stated:
            section, _, name = key.rpartition(".")
            if key in OUTAGES:
                held_s = max(0, writes_s - limits[section][name])
                allowances[section] = {"restart_s": longest_s - writes_s, "held_s": held_s}
                limits[section][name] = longest_s
            else:
                limits.get(section, limits).pop(name, None)
        return replace(self, limits=self.limits.model_validate(limits), allowances=allowances)

    def _events_of_hit(self, guest: str, limits: HitLimits) -> Iterator[Event]:
        """Yield the objectives for the phases and the redundancy of a `guest` that a fault hits."""
        phases = limits.phases.model_dump(exclude_none=True) if limits.phases else {}
        for key, longest_s in phases.items():
            ends_with = key.removesuffix("_s")
            yield PhaseObjective(
                name=self.name, guest=guest, ends_with=ends_with, longest_s=longest_s
            )
        if longest_s := limits.redundant_again_s:
            yield RedundancyObjective(
                name=self.name, guest=guest, longest_s=longest_s, stated=REDUNDANCY in self.stated
            )
