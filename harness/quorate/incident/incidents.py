"""The incidents in some evidence, each with the chains of all that went wrong in it."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from math import inf

from quorate.incident.beginning import first_event
from quorate.incident.chain import Chain, Link
from quorate.incident.course import Outcome, Step, outcomes, steps_taken
from quorate.incident.evidence import Evidence
from quorate.incident.line import Line
from quorate.incident.messages import Fact, Kind
from quorate.incident.symptoms import all_chains
from quorate.site.read.source import Place

IDLE_S, BUSY_S = 60.0, 600.0
"""So long a silence ends an incident: if Pacemaker has finished, and if it may still be waiting."""
BACKGROUND = (
    *(Kind.ATTRIBUTE, Kind.HALTED, Kind.MEMBERS, Kind.LINK_UP, Kind.ABSENT, Kind.STARTING),
    *(Kind.QUORUM_IGNORED, Kind.CARD_GONE, Kind.LIBVIRT_STOPPED, Kind.LIBVIRT_STARTED),
    Kind.REPAIRED,
)
EVENTS = (
    *(Kind.LOST, Kind.FENCED, Kind.BEGUN, Kind.FAILED, Kind.DIED, Kind.SPLIT_BRAIN, Kind.DROPPED),
    *(Kind.REPLICA, Kind.CRASHED, Kind.BOOTED, Kind.PAUSED, Kind.VM_DIED, Kind.LINK_DOWN),
    Kind.UNEQUAL,
)
"""Each of these is news, also if the same has happened before."""
WAITING = (Kind.BEGUN, Kind.FENCE_ASKED, Kind.FENCE_DELAYED, Kind.UNCLEAN, Kind.TOKEN_LOST)


@dataclass(frozen=True)
class Incident:
    """Trouble, from its first sign until the cluster came to rest."""

    first: Link
    from_s: float
    until_s: float
    chains: list[Chain]
    """The gravest first."""
    steps: list[Step]
    outcomes: list[Outcome]
    new: dict[Chain, list[Line]] = field(default_factory=dict)
    """What was new just before the first chain, and before each one without a cause."""


def incidents(evidence: Evidence, from_s: float = -inf, until_s: float = inf) -> Iterator[Incident]:
    """Yield the incidents of a period, the newest first.

    What the administrator has ordered, and went well, is none. Nor is lesser trouble that a later
    incident has as its cause.
    """
    explained: set[Place] = set()
    for begin_s, end_s in reversed(list(_periods_with_news(evidence))):
        if begin_s > until_s or end_s < from_s:
            continue
        chains = all_chains(evidence, begin_s, end_s)
        if chains and not all(chain.place in explained and chain.is_lesser for chain in chains):
            explained.update(link.place for chain in chains for link in chain.links)
            yield _incident_of(evidence, chains, begin_s, end_s)


def _periods_with_news(evidence: Evidence) -> Iterator[tuple[float, float]]:
    """Yield the periods of trouble, but not those in which the scheduler only repeats itself."""
    known: set[tuple[object, ...]] = set()
    for period in _episodes(evidence.facts):
        facts = {
            (fact.kind, fact.node, fact.resource, fact.action)
            for fact in evidence.facts_between(*period)
        }
        if facts - known or any(kind in EVENTS for kind, *_ in facts):
            yield period
        known |= facts


def _episodes(facts: Iterable[Fact]) -> list[tuple[float, float]]:
    """Return the periods in which `facts` follow each other without a long silence."""
    periods: list[tuple[float, float]] = []
    waits: set[tuple[str, str]] = set()
    for fact in (fact for fact in facts if fact.kind not in BACKGROUND and not fact.is_of_stranger):
        if periods and fact.at_s - periods[-1][1] <= (BUSY_S if waits else IDLE_S):
            periods[-1] = periods[-1][0], fact.at_s
        else:
            periods.append((fact.at_s, fact.at_s))
            waits.clear()
        if fact.kind in WAITING and fact.action not in ("monitor", "probe"):
            waits.add((fact.node, fact.resource))
        elif fact.kind in (Kind.SUCCEEDED, Kind.FAILED, Kind.FENCED):
            waits.discard((fact.node, fact.resource))
        elif fact.kind is Kind.IDLE:
            waits.clear()
    return periods


def _incident_of(
    evidence: Evidence, chains: list[Chain], from_s: float, until_s: float
) -> Incident:
    """Return the incident of `chains`. It begins with their first link, or the step before it."""
    links = [link for chain in chains for link in chain.links[::-1]]
    recent = [link for link in links if (link.at_s or 0) >= from_s - IDLE_S] or links[-1:]
    first = min(recent, key=lambda link: link.at_s or from_s)
    at_s = first.at_s or from_s
    taken = [step for step in steps_taken(evidence, from_s, until_s) if step.until_s >= at_s - 0.5]
    first = first_event(evidence, first, taken)
    begin_s = min([first.at_s or at_s, *(step.from_s for step in taken)])
    end_s = max([*(link.at_s or at_s for link in recent), *(step.until_s for step in taken)])
    return Incident(
        first, begin_s, end_s, chains, taken, outcomes(evidence, begin_s - 0.5, until_s)
    )
