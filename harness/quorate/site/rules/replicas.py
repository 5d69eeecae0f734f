"""Mistakes in how Pacemaker manages DRBD."""

from quorate.site.drbd import replica_states, replication, tiebreakers
from quorate.site.pacemaker import locations, storage_dependencies
from quorate.site.read.cib import (
    PROMOTED,
)
from quorate.site.rules.drbd import lack
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site
from quorate.site.takeover import obstacles

LOCAL = ("ext2", "ext3", "ext4", "xfs", "btrfs")


@rule("error")
def replica_not_promotable(site: Site) -> Hits:
    """A replica is not in a promotable clone with notifications.

    DRBD's agent refuses to start.

    Type `pcs resource promotable ID meta notify=true`, or in crmsh `clone NEW ID meta
    promotable=true notify=true`. If it is in a clone already, type `crm_resource -r CLONE --meta -p
    notify -v true` and `crm_resource -r CLONE --meta -p promotable -v true`.
    """
    for one in site.replicas:
        names = {"ID": one.id, "NEW": f"{one.id}-clone", "CLONE": one.top}
        ways = names | {"NEW" if one.is_clone else "CLONE": None}
        if not one.is_promotable and site.cib.whole:
            yield one.place, f"{one.id} is not promotable", ways
        told = one.meta["notify"].on or one.params["ignore_missing_notifications"].on
        if one.is_promotable and not told:
            yield site.cib.at(one.parents[-1]), f"{one.id}: {one.meta['notify']}", ways


@rule("warning")
def role_not_monitored(site: Site) -> Hits:
    """A promotable resource is monitored in one role only.

    A monitor without a role does not run on the promoted copy. Pacemaker misses a failure in the
    other role, and promotes by old scores.

    Write `op monitor interval=29s role=Promoted` and `op monitor interval=31s role=Unpromoted`.
    """
    for one in (one for one in site.resources if one.is_promotable):
        roles = {op["role"].is_(*PROMOTED) for op in one.monitors}
        if len(roles) == 1:
            yield one.monitors[0].place, f"{one.id}: none when {'un' * roles.pop()}promoted"


@rule("error")
def replica_on_node_without_disk(site: Site) -> Hits:
    """Pacemaker may start a replica on a node that has none.

    When a data node is lost, the replica fails to start on the arbitrator. A failed stop there gets
    that node fenced, too.

    Ban it from that node: `pcs constraint location add ID CLONE NODE -INFINITY
    resource-discovery=never`, or in crmsh `location ID CLONE resource-discovery=never -inf: NODE`.
    """
    for kind, one, node, *_ in obstacles.lasting(site) if site.cib.whole else ():
        if kind == "no replica" and locations.may_be_chosen(site, one, node):
            names = {"ID": f"{one.top}-not-on-{node}", "CLONE": one.top, "NODE": node}
            yield one.place, f"{one.id} on {node}", names


@rule("warning", explains=["promotion"])
def replica_not_started(site: Site) -> Hits:
    """Pacemaker starts fewer copies of a DRBD resource than it has hosts in the cluster.

    Unless something else brings it up there, the other copy is never in sync and cannot take over.
    A tiebreaker that is not up has no vote.

    Let each host run it: `crm_resource -r CLONE --meta -p clone-max -v HOSTS`. Ban only the role
    Promoted from a node that shall not serve. The tiebreaker NODE may bring it up by itself
    instead: type `systemctl enable --now drbd` there.
    """
    for one in (one for one in site.replicas if one.is_promotable):
        drbd, most = site.drbd_of(one), one.meta["clone-max"]
        if replication.disk_moves(site, one):
            continue
        outside = tiebreakers.outside_pacemaker(site, one, drbd) if drbd else []
        hosts = replication.hosts_by_node(site, drbd) if drbd else {}
        nodes = [
            n
            for n in hosts
            if not (drbd and n in outside and tiebreakers.starts_at_boot(site, drbd, n))
        ]
        unstarted = next((node for node in nodes if node in outside), None)
        if most and most.number < (wanted := len(nodes) if hosts else 2):
            names = {"CLONE": one.top, "HOSTS": str(wanted), "NODE": unstarted}
            yield most.place, f"{one.id}: {most} for {wanted} hosts", names
        for node in nodes:
            if ban := locations.ban(site, one.id, node):
                names = {"CLONE": None, "NODE": node if node in outside else None}
                yield one.place, f"{one.id}: {ban} rules out {node}", names


@rule("error")
def drbd_holds_writes(site: Site) -> Hits:
    """A primary of DRBD holds or refuses its writes now.

    Its services hang or fail, although Pacemaker shows them as started.

    Without its quorum, it needs a connection to another host: repair the link, or bring that host
    up. If it waits for a fencing, the kernel's log has the result of the fence-peer handler. Do not
    force it to go on while another node may be primary.
    """
    ids = {replica.params["drbd_resource"].text: replica.id for replica in site.replicas}
    for (name, node), view in replica_states.latest_views(site).items():
        if view.held and view.role == "Primary":
            states = ", ".join(dict.fromkeys(view.held))
            what = "has lost DRBD's quorum" if "quorum" in states else "does not write"
            yield (
                view.local.place,
                f"{ids.get(name, name)}: {node or 'the primary'} {what} ({states})",
            )


@rule("warning", explains=["unknown"])
def drbd_resource_unknown(site: Site) -> Hits:
    """DRBD's files lack a resource that Pacemaker manages.

    Unless it is in a file that was not given, the replica starts nowhere.

    Use a name from `drbdadm sh-resources`: `crm_resource -r ID -p drbd_resource -v NAME`. If the
    replica runs, that restarts it and its users.
    """
    for one in site.replicas if any(drbd.hosts for drbd in site.drbds) else ():
        if not site.drbd_of(one):
            name, other = one.params["drbd_resource"], obstacles.meant_drbd(site, one)
            question = f"; did you mean {other}?" if other else ""
            yield name.place, f"{one.id}: {name}{question}", {"ID": one.id, "NAME": other}


@rule("error")
def second_primary_refused(site: Site) -> Hits:
    """Pacemaker promotes two replicas, and DRBD allows one primary.

    The second promotion fails each time.

    Set `fencing resource-and-stonith` and then `allow-two-primaries yes`, or promoted-max=1.
    """
    for replica, drbd in site.managed:
        links = replication.links(site, drbd) or [drbd]
        if replica.meta["promoted-max"].number > 1 and not any(one.two_primaries for one in links):
            yield lack(site, links[0], "allow-two-primaries", drbd.place)


@rule("warning")
def second_primary_allowed(site: Site) -> Hits:
    """DRBD allows two primaries, and Pacemaker needs one.

    DRBD no longer refuses a second copy of a guest when a fencing or the administrator errs.

    Remove `allow-two-primaries`.
    """
    for replica, drbd in site.managed:
        if replica.is_promotable and replica.meta["promoted-max"].number < 2:
            links = (link for link in replication.links(site, drbd) if link.two_primaries)
            yield from ((link["allow-two-primaries"].place, drbd.name) for link in links)


@rule("warning")
def promoted_at_boot(site: Site) -> Hits:
    """DRBD's own service promotes a replica that Pacemaker manages.

    If that service runs at boot, a node that returns alone becomes primary with old data.

    Remove `become-primary-on`.
    """
    for _, drbd in site.managed:
        if entry := drbd["become-primary-on"]:
            yield entry.place, f"{entry.name} {drbd.word(entry.name)}"


@rule("error", explains=["handler"])
def replica_fenced(site: Site) -> Hits:
    """DRBD's handler has banned the promotion on the other node.

    Nothing fails over until the replicas are in sync, and this constraint is gone.

    Connect the replicas: `drbdadm adjust all`. If both are UpToDate and the ban stays, fix the
    unfence handler, and type `cibadmin --delete -X '<rsc_location id="ID"/>'`.
    """
    for one in site.cib.find("constraints/rsc_location"):
        if (name := one.get("id", "")).startswith("drbd-fence-by-handler"):
            yield site.cib.at(one), name, {"ID": name}


@rule("warning")
def migration_needs_two_primaries(site: Site) -> Hits:
    """A guest may migrate live, but its storage is active on one node only.

    A move stops and starts it, or fails.

    Type `crm_resource -r ID --meta -p allow-migrate -v false`, or make its storage active on both
    nodes.
    """
    for guest, disk in storage_dependencies.storage(site) + storage_dependencies.likely_storage(
        site
    ):
        single = disk.meta["promoted-max"].number < 2 if disk.is_promotable else not disk.is_clone
        if single and (allowed := guest.meta["allow-migrate"]).on and guest.is_guest:
            yield allowed.place, f"{guest.id} on {disk.id}", {"ID": guest.id}


@rule("error")
def local_file_system_cloned(site: Site) -> Hits:
    """A file system for one node is in a clone.

    Mounted twice from one disk, it is destroyed. The agent refuses to start, unless it is forced.

    Use GFS2 or OCFS2, or take it out of the clone. If each node has a disk of its own, type
    `crm_resource -r ID -p force_clones -v true`. That restarts it and its users.
    """
    for one in site.cib.of_type("Filesystem"):
        is_bind = {"bind", "rbind"} & {*one.params["options"].text.split(",")}
        is_replicated = one.params["device"].text.startswith("/dev/drbd")
        is_meant = is_bind or (one.params["force_clones"].on and not is_replicated)
        if one.is_clone and one.params["fstype"].is_(*LOCAL) and not is_meant:
            yield one.params["fstype"].place, f"{one.id}: {one.params['fstype']}", {"ID": one.id}
