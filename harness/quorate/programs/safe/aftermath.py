"""The answer to the question before a step."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from typing import NamedTuple

from quorate.programs.safe.hindrances import Hindrances
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import PROMOTED, placement
from quorate.programs.safe.scheduler import Simulation


class Harm(NamedTuple):
    """Something bad that follows a step. docs/runbook.md has the kinds."""

    kind: str
    subject: str
    text: str


class Aftermath(NamedTuple):
    """The cluster after a step. `before` and `after` have the nodes of each service.

    `restarts` has the services that are interrupted on a node that stays.
    """

    quorate: list[str]
    fenced: list[str]
    before: dict[str, list[str]]
    after: dict[str, list[str]]
    harms: list[Harm]
    restarts: tuple[str, ...] = ()


def stopped_services(nodes: Members, result: Simulation, left: Collection[str]) -> Iterator[Harm]:
    """Yield a harm for each service that runs now, and in `result` on none of the nodes `left`."""
    for service in placement(nodes.status):
        if service in result.runs:
            continue
        name = service.removesuffix(PROMOTED)
        if name == service:
            kind, fate = "stops", "stop"
        elif name in result.runs:
            kind, fate = "promotion", "not be promoted"
        else:
            continue  # the stop of the resource itself says enough
        why = Hindrances(result).why_not(service, left)
        yield Harm(kind, name, f"{name} would {fate}: {why}")


def with_same_members(nodes: Members, after: dict[str, list[str]], harms: list[Harm]) -> Aftermath:
    """Return a forecast with the placement `after` and `harms`, in which no node comes or goes."""
    is_quorate = nodes.status.find("summary/current_dc[@with_quorum='true']") is not None
    quorate = nodes.online if is_quorate else []
    return Aftermath(quorate, [], placement(nodes.status), after, harms)


def with_restarts(answer: Aftermath, restarts: Iterable[Harm], *, is_planned: bool) -> Aftermath:
    """Return `answer` with the `restarts` on the way. They are harms if the step `is_planned`."""
    interruptions = list(restarts)
    names = tuple(dict.fromkeys(harm.subject for harm in interruptions))
    harms = list(answer.harms)
    if is_planned:
        harms += interruptions
    return answer._replace(restarts=names, harms=harms)
