"""The resources that make up one service: a client needs all of them."""

from quorate.existing.target import top_of
from quorate.record.status import Pacemaker
from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.site.takeover.servers import ADDRESSES, may_serve


def tied_to(site: Site, name: str) -> list[Resource]:
    """Return the enabled resources that are grouped or firmly colocated with resource `name`.

    That includes the resource itself, what it must run with, and what must run with it.
    """
    leaders, resources = site.constraints.firm_colocations.leaders, site.cib.resources
    group = site.cib.members(top_of(resources[name]))
    tied = [*group, *(resources[leader.id] for leader in leaders(name))]
    for resource in site.resources:
        leader_ids = [leader.id for leader in leaders(resource.id)]
        if name in leader_ids:
            tied.append(resource)
    return [resource for resource in dict.fromkeys(tied) if not resource.is_stopped]


def ordered_after(site: Site, name: str) -> list[Resource]:
    """Return the servers that start after the address `name`, but are tied to no address."""
    addresses = {part.id for part in tied_to(site, name) if part.type in ADDRESSES}
    servers = []
    for resource in site.resources:
        if not may_serve(resource) or resource.is_clone:
            continue
        starts_after = {leader.id for leader in site.constraints.orders.leaders(resource.id)}
        if not addresses & starts_after:
            continue
        if not any(part.type in ADDRESSES for part in tied_to(site, resource.id)):
            servers.append(resource)
    return servers


def serving_node(site: Site, view: Pacemaker, name: str) -> str:
    """Return the node of a resource if all that is tied to it runs there; else ""."""
    running: set[tuple[str, str]] = set()
    for resource in view.resources:
        if not (resource.failed or resource.busy):
            resource_id = resource.name.partition(":")[0]
            running.update((resource_id, node) for node in resource.nodes)
    node = next((node for resource_id, node in running if resource_id == name), "")
    runs_whole = all((part.id, node) in running for part in tied_to(site, name))
    return node if runs_whole else ""
