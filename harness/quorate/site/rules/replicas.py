"""Mistakes in how Pacemaker starts and watches DRBD."""

from functools import partial

from quorate.site.drbd import replica_states, replication, tiebreakers
from quorate.site.edits.cib import cib_value, has_setting
from quorate.site.edits.constraints import added_constraint
from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.names import quotable
from quorate.site.pacemaker import locations
from quorate.site.read.cib import PROMOTED, Resource
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.monitors import ADD_MONITORS, missing_monitors
from quorate.site.rules.rule import rule
from quorate.site.rules.spelling import question
from quorate.site.site import Site
from quorate.site.takeover import obstacles

PROMOTABLE = FixLabel(
    "Make the replica's clone promotable, with notifications",
    "The replica is promoted, and what waits for it starts.",
)
NOT_ON_NODE = FixLabel("Keep the replica from the node that has no disk for it")
ALL_REPLICAS = FixLabel(
    "Start the replica on each of its hosts",
    "A replica that has been down is synchronised, which loads the disks.",
)
KNOWN_RESOURCE = FixLabel(
    "Name the DRBD resource as its file does", "If the replica runs, it restarts with its users."
)


@rule("error", fix=PROMOTABLE)
def replica_not_promotable(site: Site) -> Hits:
    """A replica is not in a promotable clone with notifications.

    DRBD's agent refuses to start.

    If it is in no clone, make one. With pcs, type `pcs resource promotable ID meta notify=true`.
    With crmsh, type `crm configure clone NEW ID meta promotable=true notify=true`. If it is in a
    clone already, type `crm_resource -r CLONE --meta -p notify -v true` and `crm_resource -r CLONE
    --meta -p promotable -v true`.
    """
    for replica in site.replicas:
        is_notified = replica.meta["notify"].on or replica.params["ignore_missing_notifications"].on
        if not replica.is_promotable and site.cib.whole:
            place, text, part = replica.place, f"{replica.id} is not promotable", "promotable"
        elif replica.is_promotable and not is_notified:
            place = site.cib.at(replica.parents[-1])
            text, part = f"{replica.id}: {replica.meta['notify']}", "notify"
        else:
            continue
        yield Hit(
            place,
            text,
            Subject(replica.id, part=part),
            names={
                "ID": replica.id,
                "NEW": None if replica.is_clone else f"{replica.id}-clone",
                "CLONE": replica.top if replica.is_clone else None,
            },
            edits=partial(_promotable_clone, site, replica) if replica.is_clone else None,
        )


def _promotable_clone(site: Site, replica: Resource) -> Edits:
    """Yield the edits that make the clone of `replica` promotable, with notifications."""
    yield from cib_value(site, "meta", replica.top, "notify", "true")
    if not replica.is_promotable:
        yield from cib_value(site, "meta", replica.top, "promotable", "true")


@rule("warning", fix=ADD_MONITORS)
def role_not_monitored(site: Site) -> Hits:
    """A promotable resource is monitored in one role only.

    A monitor without a role does not run on the promoted copy. Pacemaker misses a failure in the
    other role, and promotes by old scores.

    Write `op monitor interval=29s role=Promoted` and `op monitor interval=31s role=Unpromoted`.
    """
    for resource in site.resources:
        watches_promoted = {monitor["role"].is_(*PROMOTED) for monitor in resource.monitors}
        if resource.is_promotable and len(watches_promoted) == 1:
            role = "unpromoted" if True in watches_promoted else "promoted"
            yield Hit(
                resource.monitors[0].place,
                f"{resource.id}: none when {role}",
                Subject(resource.id, part=role),
                edits=partial(missing_monitors, site, resource),
            )


@rule("error", fix=NOT_ON_NODE)
def replica_on_node_without_disk(site: Site) -> Hits:
    """Pacemaker may start a replica on a node that has none.

    When a data node is lost, the replica fails to start on the arbitrator. A failed stop there gets
    that node fenced, too.

    Ban it from that node. With pcs, type `pcs constraint location add ID CLONE NODE -INFINITY
    resource-discovery=never`. With crmsh, type `crm configure location ID CLONE
    resource-discovery=never -inf: NODE`.
    """
    if not site.cib.whole:
        return
    for obstacle in obstacles.lasting(site):
        replica, node = obstacle.resource, obstacle.node
        if obstacle.kind == "no replica" and locations.may_be_chosen(site, replica, node):
            yield Hit(
                replica.place,
                f"{replica.id} on {node}",
                Subject(replica.id, node),
                names={"ID": f"{replica.top}-not-on-{node}", "CLONE": replica.top, "NODE": node},
                edits=partial(_ban, site, replica.top, node),
            )


def _ban(site: Site, clone: str, node: str) -> Edits:
    """Yield the edit that adds a location constraint which bans `clone` from `node`."""
    ban = {"rsc": clone, "node": node, "score": "-INFINITY"}
    if has_setting(site, "resource-discovery"):
        ban["resource-discovery"] = "never"
    yield added_constraint(site, "rsc_location", f"{clone}-not-on-{node}", ban)


@rule("warning", explains=["promotion"], fix=ALL_REPLICAS)
def replica_not_started(site: Site) -> Hits:
    """Pacemaker starts fewer copies of a DRBD resource than it has hosts in the cluster.

    Unless something else brings it up there, the other copy is never in sync and cannot take over.
    A tiebreaker that is not up has no vote.

    Let each host run it: `crm_resource -r CLONE --meta -p clone-max -v HOSTS`. Ban only the role
    Promoted from a node that shall not serve. The tiebreaker NODE may bring it up by itself
    instead: type `systemctl enable --now drbd` there.
    """
    for replica in site.replicas:
        if replica.is_promotable and not replication.disk_moves(site, replica):
            yield from _unstarted_copies(site, replica)


def _unstarted_copies(site: Site, replica: Resource) -> Hits:
    """Yield a hit if clone-max of `replica` is below its number of hosts, and one for each ban."""
    hosts: list[str] = []
    lone_tiebreakers: list[str] = []
    if drbd := site.drbd_of(replica):
        outside = tiebreakers.outside_pacemaker(site, replica, drbd)
        self_starting = [node for node in outside if tiebreakers.starts_at_boot(site, drbd, node)]
        hosts = [
            node for node in replication.hosts_by_node(site, drbd) if node not in self_starting
        ]
        lone_tiebreakers = [node for node in hosts if node in outside]
    clone_max = replica.meta["clone-max"]
    wanted = len(hosts) or 2
    if clone_max and clone_max.number < wanted:
        tiebreaker = lone_tiebreakers[0] if lone_tiebreakers else None
        yield Hit(
            clone_max.place,
            f"{replica.id}: {clone_max} for {wanted} hosts",
            Subject(replica.id, part="clone-max"),
            state=f"{clone_max.number} of {wanted}",
            names={"CLONE": replica.top, "HOSTS": str(wanted), "NODE": tiebreaker},
            edits=partial(_more_copies, site, replica, wanted, lone_tiebreakers),
        )
    for node in hosts:
        if ban := locations.ban(site, replica.id, node):
            names = {"CLONE": None, "NODE": node if node in lone_tiebreakers else None}
            text = f"{replica.id}: {ban} rules out {node}"
            yield Hit(replica.place, text, Subject(replica.id, node), names=names)


def _more_copies(site: Site, replica: Resource, count: int, lone_tiebreakers: list[str]) -> Edits:
    """Return the edits that set clone-max of the clone of `replica` to `count`."""
    if lone_tiebreakers:
        raise ByHand("a tiebreaker may also start without Pacemaker")
    return cib_value(site, "meta", replica.top, "clone-max", count)


@rule("error")
def drbd_holds_writes(site: Site) -> Hits:
    """A primary of DRBD holds or refuses its writes now.

    Its services hang or fail, although Pacemaker shows them as started.

    Without its quorum, it needs a connection to another host: repair the link, or bring that host
    up. If it waits for a fencing, the kernel's log has the result of the fence-peer handler. Do not
    force it to go on while another node may be primary.
    """
    for (name, node), view in replica_states.latest_views(site).items():
        if view.held and view.role == "Primary":
            reasons = ", ".join(dict.fromkeys(view.held))
            what = "has lost DRBD's quorum" if "quorum" in reasons else "does not write"
            replica = replication.id_in_cib(site, name)
            text = f"{replica}: {node or 'the primary'} {what} ({reasons})"
            yield Hit(view.local.place, text, Subject(replica, node), state=reasons)


@rule("warning", explains=["unknown"], fix=KNOWN_RESOURCE)
def drbd_resource_unknown(site: Site) -> Hits:
    """DRBD's files lack a resource that Pacemaker manages.

    Unless it is in a file that was not given, the replica starts nowhere.

    Use a name from `drbdadm sh-resources`: `crm_resource -r ID -p drbd_resource -v NAME`. If the
    replica runs, that restarts it and its users.
    """
    if not any(drbd.hosts for drbd in site.drbds):
        return
    for replica in site.replicas:
        if site.drbd_of(replica):
            continue
        written = replica.params["drbd_resource"]
        meant = obstacles.meant_drbd(site, replica)
        yield Hit(
            written.place,
            f"{replica.id}: {written}{question(meant)}",
            Subject(replica.id),
            state=quotable(written.text),
            meant=meant,
            names={"ID": replica.id, "NAME": meant},
            edits=partial(cib_value, site, "param", replica.id, "drbd_resource", meant)
            if meant
            else None,
        )
