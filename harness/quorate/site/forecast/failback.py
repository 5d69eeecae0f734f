"""What moves back when a lost node returns, and the scores behind it."""

from collections.abc import Collection
from typing import NamedTuple

from quorate.site.forecast import simulation
from quorate.site.forecast.simulation import State
from quorate.site.pacemaker import locations, node_attributes
from quorate.site.read.cib import Resource
from quorate.site.read.constraints import End
from quorate.site.read.xml import Element
from quorate.site.site import Site


class Preference(NamedTuple):
    """By how much a resource prefers its best node to its worst one."""

    resource: Resource
    node: str
    lead: int
    constraint: Element


def preference(site: Site, end: End) -> Preference | None:
    """Return the node that the resource of `end` prefers, and by how much; None if all are equal.

    For a promoted `end`, that is the preference of the promoted role.
    """
    lasting = [
        location
        for location in locations.scores_of(site, end.id)
        if (end.promoted or not location.promoted) and _is_lasting(site, location.element)
    ]
    scores = {
        node: 0
        for node in site.nodes
        if not locations.ban(site, end.id, node, promoted=end.promoted)
    }
    counted = [location for location in lasting if location.node in scores]
    for location in counted:
        scores[location.node] += location.score
    if len({*scores.values()}) < 2:
        return None
    best = max(scores, key=scores.__getitem__)
    strongest = max(counted, key=lambda location: abs(location.score))
    lead = scores[best] - min(scores.values())
    return Preference(site.cib.resources[end.id], best, lead, strongest.element)


def _is_lasting(site: Site, location: Element) -> bool:
    """Return whether `location` holds whatever the health of a node is.

    A score for a good link or a good replica is no preference for a node.
    """
    read = {name for rule in location.iterfind("rule") for name in node_attributes.read_by(rule)}
    return read.isdisjoint(node_attributes.when_healthy(site))


def companion_preferences(site: Site, resource: Resource) -> list[Preference]:
    """Return the preferences of the others that a resource runs with, the strongest first."""
    ends = (
        end for end in site.constraints.companions.leaders(resource.id) if end.id != resource.id
    )
    single = (end for end in ends if end.promoted or not site.cib.resources[end.id].is_clone)
    preferences = filter(None, (preference(site, end) for end in single))
    return sorted(preferences, key=lambda stated: -stated.lead)


def after_loss(site: Site, now: State, node: str, moved: Collection[str]) -> list[str]:
    """Return which of the `moved` resources go back to the lost `node` when that node returns.

    Raises:
        tools.Failed: crm_simulate gives no result.
    """
    if not any(_may_return(site, site.cib.resources[name], node) for name in moved):
        return []
    without = simulation.state_after_event(site, now, lost=[node], standby=(), quorum=True)
    again = simulation.state_after_return(site, now, without, node).running
    return [name for name in moved if node in again.get(name, ())]


def draws_back(site: Site, resource: Resource, node: str) -> bool:
    """Return whether a resource that runs elsewhere goes to a node that returns.

    Raises:
        tools.Failed: crm_simulate gives no result.
    """
    now = simulation.present(site)
    without = simulation.state_after_event(site, now, lost=(), standby=[node], quorum=True)
    if not without.running.get(resource.id):
        return False
    return node in simulation.state_after_return(site, now, without, node).running.get(
        resource.id, ()
    )


def _may_return(site: Site, resource: Resource, node: str) -> bool:
    """Return whether `resource` may go back to `node`, so that the scheduler must be asked.

    Without a preference, only a resource with no stickiness moves, to balance the nodes.
    """
    preferred = preference(site, End(resource.id, resource.is_promotable))
    stickiness = resource.meta["resource-stickiness"].number
    if preferred and preferred.node == node:
        return resource.is_promotable or preferred.lead > stickiness or stickiness <= 0
    return stickiness <= 0 and not resource.is_clone
