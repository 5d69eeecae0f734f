"""The one question before a step: who has quorum, what runs where, can a replica diverge?"""

from __future__ import annotations

from collections.abc import Callable, Collection

from quorate.programs.safe.aftermath import Aftermath
from quorate.programs.safe.cutting import if_cut
from quorate.programs.safe.hindrances import Hindrances
from quorate.programs.safe.leaving import if_back, if_lose, if_standby, if_stop
from quorate.programs.safe.members import Members
from quorate.programs.safe.moving import if_move, if_remove, service_named
from quorate.programs.safe.outputs import PROMOTED
from quorate.programs.safe.scheduler import Simulation
from quorate.programs.safe.shell import Ask, Unanswered

STEPS: dict[str, tuple[Callable[..., Aftermath], str]] = {
    "standby": (if_standby, "NODE"),
    "stop": (if_stop, "NODE"),
    "back": (if_back, "NODE"),
    "lose": (if_lose, "NODE"),
    "cut": (if_cut, "NODE LINK"),
    "move": (if_move, "RESOURCE NODE"),
    "remove": (if_remove, "RESOURCE [FILE]"),
}
FORMS = ", ".join(f"{step} {form}" for step, (_, form) in STEPS.items())


def is_step(step: str, *words: str) -> bool:
    """Return whether `step` with its `words` has one of the `FORMS`."""
    if step not in STEPS:
        return False
    _, form = STEPS[step]
    most = len(form.split())
    least = most - form.count("[")
    return least <= len(words) <= most


def foresee(nodes: Members, step: str, *words: str) -> Aftermath:
    """Return the forecast for `step` with its `words`, reusing the answers that `nodes` have."""
    if not is_step(step, *words):
        raise Unanswered(f"there is no such step; choose one of {FORMS}")
    forecast_step, form = STEPS[step]
    values = [*words]
    if "NODE" in form:
        place = form.split().index("NODE")
        values[place] = node = nodes.named(words[place])
        if node not in nodes.online and step != "back":
            raise Unanswered(f"{node} is offline")
    return forecast_step(nodes, *values)


def forecast(asker: Ask, step: str, *words: str) -> Aftermath:
    """Return who has quorum after a step, what runs where, and what harm it does.

    Raises:
        Unanswered: says what is missing for an answer.
    """
    return foresee(Members(asker), step, *words)


def why_not(asker: Ask, resource: str, candidates: Collection[str]) -> str:
    """Return why the scheduler puts `resource` on none of `candidates`, or "" if it does.

    Raises:
        Unanswered: says what is missing for an answer.
    """
    nodes, name = Members(asker), resource.removesuffix(PROMOTED)
    ending = PROMOTED if resource.endswith(PROMOTED) else ""
    services = [primitive + ending for primitive in service_named(nodes, name)]
    result = Simulation(nodes, nodes.cib)
    for service in services:
        if set(candidates).isdisjoint(result.runs.get(service, ())):
            return Hindrances(result).why_not(service, candidates)
    return ""
