"""What a step interrupts on the way, on the nodes that it should not concern."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from quorate.programs.safe.aftermath import Harm
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import PROMOTED, pairs, placement, service_in_words
from quorate.programs.safe.scheduler import Simulation, with_pair

HIGH_SCORE = "10000"


def interrupted_services(
    nodes: Members, results: list[Simulation], gone: Collection[str] = (), arriving: str = ""
) -> Iterator[Harm]:
    """Yield each service that is stopped on a node that stays, though it runs afterwards.

    One that moves to the `arriving` node does what the step is for.
    """
    after = results[-1].runs
    halts = {halt for result in results for halt in result.halts()}
    for service, places in placement(nodes.status).items():
        if service not in after:
            continue
        new = [node for node in after[service] if node not in places]
        for node in places:
            # The stop of a resource says enough; its demotion needs no second sentence.
            stops_wholly = service.endswith(PROMOTED) and (service.partition(":")[0], node) in halts
            if node in gone or (service, node) not in halts or stops_wholly:
                continue
            if node in after[service]:
                fate, cause = f"restart on {node}", _order_behind(results, service)
            elif arriving in new:
                continue
            else:
                fate = f"move from {node} to {' and '.join(new)}" if new else f"stop on {node}"
                cause = "its resource-stickiness does not hold it, or a constraint moves it"
            text = f"{service_in_words(service)} would {fate}"
            if cause:
                text += f": {cause}"
            yield Harm("disturbs", service.removesuffix(PROMOTED), text)


def interrupted_by_new_scores(
    nodes: Members, result: Simulation, gone: Collection[str]
) -> Iterator[Harm]:
    """Yield what is interrupted if each replica that starts in `result` gets a high score.

    A replica that starts on another node gets a score there, which may draw the promoted role.

    Nobody knows that score yet, so it counts as the highest that DRBD's agent gives.
    """
    before = placement(nodes.status)
    cib, new = result.cib, []
    for role, places in before.items():
        if not role.endswith(PROMOTED) or set(places) <= set(gone):
            continue
        name = role.removesuffix(PROMOTED)
        for node in result.runs.get(name, ()):
            if node not in before[name]:
                path = f"configuration/nodes/node[@uname='{node}']"
                cib = with_pair(cib, path, "instance_attributes", f"master-{name}", HIGH_SCORE)
                new.append(f"{name} on {node}")
    if new:
        case = f", if {' and '.join(new)} gets a high promotion score"
        for harm in interrupted_services(nodes, [Simulation(nodes, cib, gone)], gone):
            yield harm._replace(text=harm.text.partition(": ")[0] + case)


def _order_behind(results: list[Simulation], service: str) -> str:
    """Return in words the first order by which `service` waits for one that starts or stops."""
    layout = results[-1].layout
    touched = {name for result in results for _, name, _ in result.actions()}

    def clone_of(member: str) -> str:
        """Return the id of the clone that contains `member`, or ""."""
        top = layout.around(member)[0]
        return top if layout.resources[top].tag in ("clone", "master") else ""

    names = (service, service.removesuffix(PROMOTED))
    for tie in layout.ties:
        is_order = tie.how == "after" or tie.source.startswith("the group")
        if is_order and tie.follower in names and tie.leader.removesuffix(PROMOTED) in touched:
            cause, clone = (
                f"{tie.source} orders it after {service_in_words(tie.leader)}",
                clone_of(service),
            )
            if clone and clone_of(tie.leader) not in ("", clone):
                interleave = pairs(layout.resources[clone]).get("interleave", "").lower()
                if interleave not in ("true", "yes", "on", "y", "1"):
                    return f"{cause}, and {clone} lacks interleave=true"
            return cause
    return ""
