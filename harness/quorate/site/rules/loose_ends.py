"""Parts of a cluster that are configured, and that the rest of it does not know of."""

from dataclasses import replace

from quorate.site.drbd import replication
from quorate.site.fencing import levels as fencing
from quorate.site.pacemaker import storage_dependencies
from quorate.site.rules.drbd_hits import option_hit
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site


@rule("error", explains=["promotion"])
def handler_without_clone(site: Site) -> Hits:
    """DRBD's fence-peer handler needs a promotable clone, and Pacemaker has none for the resource.

    The handler gives up. When a peer is lost, writes stay held, or no survivor becomes primary.

    Where DRBD 9 promotes itself, use its quorum instead: with three hosts, write `quorum
    majority;` in `options`, and then `fencing dont-care;` in `net`. Or let Pacemaker promote it,
    as a promotable clone of `ocf:linbit:drbd`.
    """
    if not site.cib.whole or len(site.managed) != len(site.replicas):
        return
    used = {drbd for _, drbd in storage_dependencies.promoters(site)}
    for drbd, link in replication.resources_with_links(site):
        if replication.lacks_clone(site, link):
            unless = "" if drbd in used else "unless this cluster does not use it"
            yield replace(option_hit(link, link.handler.name), unless=unless)


@rule("warning")
def replica_unused(site: Site) -> Hits:
    """Pacemaker promotes a replica that nothing is known to use.

    It is probably the second disk of a VM. Pacemaker may promote it on another node, or too late.
    Then the VM does not start.

    Tie it to the resource that uses it, whose id stands for USER. If they run apart now, USER
    moves. With pcs, type `pcs constraint colocation add USER with Promoted CLONE && pcs constraint
    order promote CLONE then start USER`. With crmsh, type `crm configure colocation ID inf: USER
    CLONE:Promoted && crm configure order OTHER Mandatory: CLONE:promote USER:start`.
    """
    if not (site.cib.whole and site.cib.of_type(*storage_dependencies.ON_DISKS)):
        return
    tied = {disk.id for _, disk in storage_dependencies.storage(site)}
    for link in (*site.constraints.orders.all, *site.constraints.colocations.all):
        tied |= {link.follower.id, link.leader.id}
    for replica in site.replicas:
        if replica.is_promotable and replica.id not in tied:
            clone = replica.top
            names = {"CLONE": clone, "ID": f"with-{clone}", "OTHER": f"after-{clone}"}
            yield Hit(replica.place, f"no constraint names {clone}", Subject(clone), names=names)


@rule("error", explains=["fencing"])
def fence_agent_as_service(site: Site) -> Hits:
    """A fence agent is configured as an ordinary resource.

    pcs refuses that, and Pacemaker finds no such agent. It fences no node.

    Create it again as a fence device. With pcs, the command for that is `pcs stonith create`. With
    crmsh, its agent has the class `stonith:`.
    """
    for resource in fencing.as_services(site):
        text = f"{resource.id} has the agent {resource.type}, without the class stonith"
        yield Hit(resource.place, text, Subject(resource.id))
