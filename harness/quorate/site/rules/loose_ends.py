"""Parts of a cluster that are configured, and that the rest of it does not know of."""

from quorate.site.drbd import replication
from quorate.site.fencing import levels as fencing
from quorate.site.pacemaker import storage_dependencies
from quorate.site.rules.rule import Hit, Hits, rule
from quorate.site.site import Site


@rule("error", explains=["promotion"])
def handler_without_clone(site: Site) -> Hits:
    """DRBD's fence-peer handler needs a promotable clone, and Pacemaker has none for the resource.

    The handler gives up. When a peer is lost, writes stay held, or no survivor becomes primary.

    Where DRBD 9 promotes itself, use its quorum instead: with three hosts, write `quorum
    majority;` in `options`, and then `fencing dont-care;` in `net`. Or let Pacemaker promote it,
    as a promotable clone of `ocf:linbit:drbd`.
    """
    used = {drbd for _, drbd in storage_dependencies.promoters(site)}
    are_known = site.cib.whole and len(site.managed) == len(site.replicas)
    for drbd in site.drbds if are_known else ():
        for link in replication.links(site, drbd):
            if replication.lacks_clone(site, link):
                unless = "" if drbd in used else "unless this cluster does not use it"
                yield Hit(link.handler.place, link.stated(link.handler.name), unless=unless)


@rule("warning")
def replica_unused(site: Site) -> Hits:
    """Pacemaker promotes a replica that nothing is known to use.

    It is probably the second disk of a VM. Pacemaker may promote it on another node, or too late.
    Then the VM does not start.

    For what uses it, add in crmsh `colocation ID inf: USER CLONE:Promoted` and `order OTHER
    Mandatory: CLONE:promote USER:start`. If they run apart now, USER moves.
    """
    links = (*site.constraints.orders.all, *site.constraints.colocations.all)
    tied = {end.id for link in links for end in link[:2]}
    tied |= {disk.id for _, disk in storage_dependencies.storage(site)}
    has_users = any(one.type in storage_dependencies.ON_DISKS for one in site.resources)
    for one in site.replicas if site.cib.whole and has_users else ():
        if one.is_promotable and one.id not in tied:
            names = {"CLONE": one.top, "ID": f"with-{one.top}", "OTHER": f"after-{one.top}"}
            yield one.place, f"no constraint names {one.top}", names


@rule("error", explains=["fencing"])
def fence_agent_as_service(site: Site) -> Hits:
    """A fence agent is configured as an ordinary resource.

    pcs refuses that, and Pacemaker finds no such agent. It fences no node.

    Create it with `pcs stonith create`, or in crmsh with the class `stonith:`.
    """
    for one in fencing.as_services(site):
        yield one.place, f"{one.id} has the agent {one.type}, without the class stonith"
