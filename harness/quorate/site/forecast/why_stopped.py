"""Why the scheduler runs a resource nowhere. It gives no reasons, so this looks for them."""

from collections.abc import Iterator
from itertools import combinations
from typing import NamedTuple

from quorate.site.fencing import levels as fencing
from quorate.site.forecast.simulation import State
from quorate.site.pacemaker import locations
from quorate.site.pacemaker.node_attributes import has_state
from quorate.site.read.cib import Resource
from quorate.site.read.constraints import End
from quorate.site.site import Site

LEFT_BEHIND = ("cli-", "drbd-fence-by-handler")
"""How the ids of the bans begin that programs set."""


class Why(NamedTuple):
    """Why a resource runs nowhere."""

    text: str
    causes: tuple[str, ...] = ()
    """`fencing`, `quorum`, `unmanaged`, `standby`, `ban`, `failures`, or a kind of obstacle."""
    ban: str = ""
    """The id of a constraint that keeps it from a node."""


def why_not_started(site: Site, resource: Resource, now: State) -> Why:
    """Return why a resource does not run before anything has happened."""
    if fencing.is_on(site) and not (fencing.devices(site) or fencing.by_watchdog(site)):
        return Why("fencing is on, and there is no fence device", ("fencing",))
    is_quorate = not has_state(site) or site.cib.root.get("have-quorum") in ("1", "true")
    if not (is_quorate or site.options["no-quorum-policy"].is_("ignore")):
        return Why("no quorum", ("quorum",))
    return why_down(site, resource, now)


def why_down(site: Site, resource: Resource, state: State) -> Why:
    """Return the most general reason why `resource` runs nowhere in `state`."""
    if is_unmanaged(site, resource):
        return Why("not managed", ("unmanaged",))
    if not state.usable:
        return Why("no other node is online and out of standby", ("standby",))
    ends = [
        End(resource.id, resource.is_promotable),
        *site.constraints.firm_colocations.leaders(resource.id),
    ]
    members = [node for node in state.usable if node in site.nodes] or state.usable
    bars = {node: next(_reasons_against_node(site, ends, node, state), None) for node in members}
    if not (free := [node for node, bar in bars.items() if not bar]):
        return _join_reasons(site, [*dict.fromkeys(filter(None, bars.values()))])
    if not any(_has_capacity(site, resource, node, state) for node in free):
        return Why("no node has the capacity")
    return Why(next(_unmet_dependencies(site, resource, state)))


def _join_reasons(site: Site, bars: list[Why]) -> Why:
    """Return one reason that joins `bars`, the reasons that keep a resource from each node.

    An arbitrator's ban is no mistake. So a ban comes last, and is blamed only if it is alone.
    """
    bars = sorted(bars, key=lambda bar: bar.causes == ("ban",))
    text = ", ".join(bar.text for bar in bars)
    if other_causes := [cause for bar in bars for cause in bar.causes if cause != "ban"]:
        return Why(text, tuple(dict.fromkeys(other_causes)))
    bans = [bar.ban for bar in bars if bar.ban]
    left_behind = [ban for ban in bans if ban.startswith(LEFT_BEHIND)]
    deliberate = {ban for ban in bans if site.cib.by_id[ban].get("resource-discovery")}
    blamed = left_behind or [*{*bans} - deliberate]
    return Why(text, ("ban",), blamed[0] if len(blamed) == 1 else "")


def _unmet_dependencies(site: Site, resource: Resource, state: State) -> Iterator[str]:
    """Yield what else may keep `resource` down although a node is free, the likeliest first."""

    def nodes(end: End) -> set[str]:
        """Return the nodes on which the resource of `end` runs in the role of `end`."""
        return {*(state.running if end.promoted else state.active).get(end.id, ())}

    for end in site.constraints.requirements.leaders(resource.id):
        if end.id != resource.id and not nodes(end):
            yield f"needs {end.id}"
    leaders = (link.leader for link in site.constraints.firm_colocations.of(resource.id))
    for first, second in combinations(leaders, 2):
        if nodes(first).isdisjoint(nodes(second)):
            yield f"needs {first.id} and {second.id}, and nothing keeps these on one node"
    if resource.is_promotable:
        yield "no other copy has a score for its promotion"
    yield "Pacemaker finds no node; `crm_simulate --show-scores` has its scores"


def is_unmanaged(site: Site, resource: Resource) -> bool:
    """Return whether Pacemaker leaves a resource as it is."""
    in_maintenance = site.options["maintenance-mode"].on or resource.meta["maintenance"].on
    return in_maintenance or resource.meta["is-managed"].off


def _reasons_against_node(site: Site, ends: list[End], node: str, state: State) -> Iterator[Why]:
    """Yield what keeps any of the resources in `ends` from `node`."""
    bans = (locations.ban(site, end.id, node, promoted=end.promoted) for end in ends)
    for ban in filter(None, bans):
        yield Why(f"{ban} rules out {node}", ("ban",), ban if ban in site.cib.by_id else "")
    if node in site.cib.nodes and site.cib.nodes[node].attributes["maintenance"].on:
        yield Why(f"{node} is in maintenance", ("unmanaged",))
    for end in ends:
        if obstacle := state.obstacles.get((end.id, node)):
            yield Why(obstacle.why, (obstacle.kind,))
        if (end.id, node) in site.cib.failed:
            yield Why(f"{end.id} has failed too often on {node}", ("failures",))
        for other, constraint in site.constraints.apart.get(end.id, {}).items():
            if node in state.running.get(other, ()):
                yield Why(f"{constraint} keeps it away from {other} on {node}")


def _has_capacity(site: Site, resource: Resource, node: str, state: State) -> bool:
    """Return whether the utilization of `node` has room for `resource` beside what runs there."""
    if site.options["placement-strategy"].is_("", "default") or node not in site.cib.nodes:
        return True
    users = [resource]
    users += [other for other in site.resources if node in state.active.get(other.id, ())]
    capacity = site.cib.nodes[node].utilization
    return all(
        sum(user.utilization[name].number for user in users) <= capacity[name].number
        for name in resource.utilization
    )
