"""Missing constraints, where no parameter proves that one resource needs the other."""

from quorate.site import needs
from quorate.site.read.constraints import End
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site


@rule("warning")
def order_probably_missing(site: Site) -> Hits:
    """A resource runs with some storage, and does not wait for it.

    If its data is there, it starts too early at a failover. At a move the storage cannot stop, and
    the node is fenced.

    In a group, put the storage first. Else type `pcs constraint order STORAGE then USER`, or in
    crmsh `order ID Mandatory: STORAGE USER`.
    """
    for user, disk in needs.likely_storage(site) if site.cib.whole else ():
        if End(disk.id) not in site.constraints.orders.leaders(user.id):
            yield user.place, f"{user.id} runs with {disk.id}"


@rule("warning")
def colocation_probably_missing(site: Site) -> Hits:
    """A resource waits for some storage, and may run on another node.

    If its data is there, it fails as soon as Pacemaker parts them.

    Type `pcs constraint colocation add USER with STORAGE`, or in crmsh `colocation ID inf: USER
    STORAGE`. If they run apart now, USER moves.
    """
    for user, disk in needs.likely_storage(site) if site.cib.whole else ():
        if not disk.is_clone and End(disk.id) not in site.constraints.companions.leaders(user.id):
            yield user.place, f"{user.id} starts after {disk.id}"


@rule("warning")
def daemon_order_missing(site: Site) -> Hits:
    """The cluster runs the daemon of a VM or a container, which does not wait for it.

    The daemon can stop under it, with an optional order also during a live migration. Then its stop
    fails, and the node is fenced.

    Type `pcs constraint order DAEMON then USER`, or in crmsh `order ID Mandatory: DAEMON USER`.
    For a cloned daemon, name the clone.
    """
    constraints = site.constraints
    for user, daemons in needs.hypervisors(site) if site.cib.whole else ():
        migrates = user.meta["allow-migrate"].on
        leaders = (constraints.firm_orders if migrates else constraints.orders).leaders(user.id)
        if not any(End(daemon.id) in leaders for daemon in daemons):
            yield user.place, f"{user.id} needs {daemons[0].id}"
