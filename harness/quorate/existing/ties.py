"""The resources that make up one service: a client needs all of them."""

from quorate.existing.target import top_of
from quorate.record.status import Pacemaker
from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.site.takeover.servers import ADDRESSES, may_serve


def tied_to(site: Site, name: str) -> list[Resource]:
    """Return a resource with its group, with what it must run with, and what must run with it."""
    leaders, resources = site.constraints.firm_colocations.leaders, site.cib.resources
    group = site.cib.members(top_of(resources[name]))
    followers = (each for each in site.resources if name in (e.id for e in leaders(each.id)))
    found = dict.fromkeys((*group, *(resources[end.id] for end in leaders(name)), *followers))
    return [each for each in found if not each.is_stopped]


def ordered_after(site: Site, name: str) -> list[Resource]:
    """Return the servers that start after an address, and that nothing keeps with any address."""
    tied = tied_to(site, name)
    addresses = {each.id for each in tied if each.type in ADDRESSES}
    others = (each for each in site.resources if may_serve(each) and not each.is_clone)
    return [
        each
        for each in others
        if addresses & {end.id for end in site.constraints.orders.leaders(each.id)}
        and not any(part.type in ADDRESSES for part in tied_to(site, each.id))
    ]


def serving_node(site: Site, view: Pacemaker, name: str) -> str:
    """Return the node of a resource if all that is tied to it runs there; else ""."""
    sound = (each for each in view.resources if not (each.failed or each.busy))
    running = {(each.name.partition(":")[0], node) for each in sound for node in each.nodes}
    node = next((node for each, node in running if each == name), "")
    return node if all((each.id, node) in running for each in tied_to(site, name)) else ""
