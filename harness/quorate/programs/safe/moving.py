"""What happens if a service is moved or removed."""

from __future__ import annotations

import re
from collections.abc import Iterator
from copy import deepcopy
from shlex import quote
from xml.etree.ElementTree import SubElement

from quorate.programs.safe.aftermath import (
    Aftermath,
    Harm,
    stopped_services,
    with_restarts,
    with_same_members,
)
from quorate.programs.safe.arrivals import unstartable
from quorate.programs.safe.disturbances import interrupted_services
from quorate.programs.safe.hindrances import Hindrances
from quorate.programs.safe.layout import Layout
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import (
    PROMOTED,
    parse_xml,
    placement,
    service_in_words,
)
from quorate.programs.safe.scheduler import Simulation, with_pair
from quorate.programs.safe.shell import Unanswered


def service_named(nodes: Members, resource: str) -> list[str]:
    """Return the primitives of `resource`. Raises Unanswered if Pacemaker has no such resource."""
    if not (services := Layout(nodes.cib).services(resource)):
        raise Unanswered(f"Pacemaker has no resource {resource}")
    return services


def if_move(nodes: Members, resource: str, node: str) -> Aftermath:
    """Return the forecast for `crm_resource --move` of `resource` to `node`."""
    cib, services = deepcopy(nodes.cib), service_named(nodes, resource)
    rule = {"id": f"cli-prefer-{resource}", "rsc": resource, "node": node, "score": "INFINITY"}
    if services[0] + PROMOTED in placement(nodes.status):
        is_old = re.fullmatch(r"pacemaker-([12]\..*|3\.[0-6])", cib.get("validate-with", ""))
        services = [service + PROMOTED for service in services]
        rule["role"] = "Master" if is_old else "Promoted"
        rule["rsc"] = Layout(cib).around(services[0])[0]
    for constraints in cib.iterfind("configuration/constraints"):
        cleared = rule["id"], f"cli-ban-{resource}-on-{node}"
        constraints[:] = [
            constraint for constraint in constraints if constraint.get("id") not in cleared
        ]
        SubElement(constraints, "rsc_location", rule)
    result = Simulation(nodes, cib)
    harms = [*stopped_services(nodes, result, [node]), *unstartable(nodes, result)]
    for service in services:
        if node not in result.runs.get(service, [node]):
            why = Hindrances(result).why_not(service, [node])
            text = f"{service_in_words(service)} would not move to {node}: {why}"
            stays = Harm("stays", service.partition(":")[0], text)
            return with_same_members(nodes, result.runs, [stays, *harms])
    answer = with_same_members(nodes, result.runs, harms)
    return with_restarts(answer, interrupted_services(nodes, [result], (), node), is_planned=False)


def if_remove(nodes: Members, resource: str, file: str = "") -> Aftermath:
    """Return the forecast for a stop of `resource`, and then for the configuration in `file`."""
    removed, cib = service_named(nodes, resource), nodes.cib
    for name, value in (("target-role", "Stopped"), ("maintenance", "false")):
        cib = with_pair(cib, f".//resources//*[@id='{resource}']", "meta_attributes", name, value)
    results = [Simulation(nodes, cib)]
    if file:
        new = parse_xml(nodes.run(f"cat -- {quote(file)}"), file)
        cib = deepcopy(results[0].cib)
        if (configuration := next(new.iter("configuration"), None)) is None:
            raise Unanswered(f"{file} has no <configuration>")
        cib[:] = [configuration, *cib.iterfind("status")]
        results.append(Simulation(nodes, cib))
    harms: dict[str, Harm] = {}
    for result in results:
        for harm in bystanders(nodes, result, removed):
            if harm.subject not in removed:
                harms.setdefault(harm.subject, harm)
    return with_same_members(nodes, results[-1].runs, [*harms.values()])


def bystanders(nodes: Members, result: Simulation, removed: list[str]) -> Iterator[Harm]:
    """Yield a harm for each service that the end of the `removed` ones stops, moves or restarts.

    The replica of a removed service may change its role.
    """
    yield from stopped_services(nodes, result, nodes.online)
    before, interrupted = placement(nodes.status), result.interrupted()
    used = {tie.leader for tie in Layout(nodes.cib).ties if tie.follower in removed}
    for service, places in before.items():
        name, after = service.removesuffix(PROMOTED), result.runs.get(service, places)
        if set(places) - set(after) and (name == service or service not in used):
            yield Harm(
                "disturbs", name, f"{service_in_words(service)} would move to {' and '.join(after)}"
            )
        elif service in interrupted:
            yield Harm("disturbs", name, f"{name} would restart")
    for tie in result.layout.ties:
        name = tie.follower.removesuffix(PROMOTED)
        if tie.leader in removed and tie.how != "apart" and name not in before:
            text = f"{name} is stopped now, but needs {tie.leader} ({tie.source})"
            yield Harm("disturbs", name, text)
