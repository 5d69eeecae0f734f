"""What the snapshots show of guests and replicas. They are the witness where no agent is."""

from collections.abc import Callable, Iterator
from itertools import groupby
from typing import NamedTuple

from quorate.judge.measures.states import views
from quorate.record.boots import AGENT, Life, lives_of
from quorate.record.events import NodeSample, NodeSurvey
from quorate.record.timeline import Record, once

Sighting = tuple[float, Life, bool]
"""When a snapshot showed a node, in which boot, and whether a fact held there."""


class Streak(NamedTuple):
    """Consecutive snapshots that show a fact on a node."""

    life: Life
    seen_s: list[float]
    gone_s: float | None
    """The time of the node's next snapshot, if there is one."""

    @property
    def certain_until_s(self) -> float:
        """The time until which the fact certainly held.

        The last snapshot may have been taken at any time since the answer before it.
        """
        return self.seen_s[-2:][0]


@once
def agents_see(record: Record, guest: str) -> bool:
    """Return whether the agents tell where a guest runs. Its signs may have been a wrong guess."""
    known = record.topology.guests.get(guest)
    if known is None or known.kind == "vm":
        return record.has_observers(AGENT)
    return any(guest in sample.guests for sample in record.of(NodeSample))


def surveyed(record: Record, holds: Callable[[NodeSurvey], bool]) -> list[Streak]:
    """Return the streaks of consecutive surveys of a node for which `holds` is true."""
    surveys = (survey for survey in record.of(NodeSurvey) if survey.status.boot)
    return _streaks(
        (survey.at_s, Life(survey.node, survey.status.boot), holds(survey)) for survey in surveys
    )


def placements(record: Record, guest: str) -> list[Streak]:
    """Return where and when a guest ran: a VM by its process, any other according to Pacemaker."""
    if record.topology.guests[guest].kind == "vm":
        return surveyed(record, lambda survey: guest in survey.status.guests)
    return _streaks(_sightings_in_views(record, record.topology.guests[guest].resource))


def _sightings_in_views(record: Record, resource: str) -> Iterator[Sighting]:
    """Yield for each view and node whether Pacemaker has `resource` there.

    Pacemaker lists a resource on a lost node until that is fenced, but knows nothing of it.
    """
    for event in views(record):
        instances = [instance for instance in event.view.resources if instance.name == resource]
        if len(instances) > 1 or any(instance.busy or instance.failed for instance in instances):
            continue
        for node, member in event.view.members.items():
            lives = [life for first_s, life in lives_of(record, node) if first_s <= event.at_s]
            if lives and not member.unclean:
                yield event.at_s, lives[-1], any(node in instance.nodes for instance in instances)


def _streaks(sightings: Iterator[Sighting]) -> list[Streak]:
    """Return the consecutive `sightings` of each boot in which the fact held, oldest first."""
    by_node: dict[str, list[Sighting]] = {}
    for at_s, life, holds in sightings:
        by_node.setdefault(life.node, []).append((at_s, life, holds))
    streaks: list[Streak] = []
    for node in sorted(by_node):
        runs = [
            (life, holds, [at_s for at_s, _, _ in run])
            for (life, holds), run in groupby(by_node[node], lambda sighting: sighting[1:])
        ]
        ends_s = [*(seen_s[0] for _, _, seen_s in runs[1:]), None]
        for (life, holds, seen_s), gone_s in zip(runs, ends_s, strict=True):
            if holds:
                streaks.append(Streak(life, seen_s, gone_s))
    return sorted(streaks, key=lambda streak: streak.seen_s[0])
