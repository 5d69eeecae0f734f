"""Mistakes in how many nodes may use some storage, and which of them."""

from dataclasses import replace
from functools import partial

from quorate.site.drbd import replication
from quorate.site.edits.cib import cib_value
from quorate.site.edits.drbd import drbd_option
from quorate.site.edits.fix import FixLabel
from quorate.site.pacemaker import storage_dependencies
from quorate.site.rules.drbd_hits import missing_option_hit
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

LOCAL = ("ext2", "ext3", "ext4", "xfs", "btrfs")
ONE_PRIMARY = FixLabel(
    "Let DRBD refuse a second primary", "A VM can no longer be migrated live by hand."
)
NO_PROMOTION_AT_BOOT = FixLabel("Leave each promotion to Pacemaker")
NO_LIVE_MIGRATION = FixLabel("Move the VM by a stop and a start, as its storage demands")


@rule("error")
def second_primary_refused(site: Site) -> Hits:
    """Pacemaker promotes two replicas, and DRBD allows one primary.

    The second promotion fails each time.

    Set `fencing resource-and-stonith` and then `allow-two-primaries yes`, or promoted-max=1.
    """
    for replica, drbd in site.managed:
        links = replication.links(site, drbd) or [drbd]
        if replica.meta["promoted-max"].number > 1 and not any(
            link.two_primaries for link in links
        ):
            yield replace(
                missing_option_hit(site, links[0], "allow-two-primaries"), place=drbd.place
            )


@rule("warning", fix=ONE_PRIMARY)
def second_primary_allowed(site: Site) -> Hits:
    """DRBD allows two primaries, and Pacemaker needs one.

    DRBD no longer refuses a second copy of a guest when a fencing or the administrator errs.

    Remove `allow-two-primaries`.
    """
    for replica, drbd in site.managed:
        if not replica.is_promotable or replica.meta["promoted-max"].number > 1:
            continue
        for link in replication.links(site, drbd):
            if link.two_primaries:
                edits = partial(drbd_option, site, drbd, "net", "allow-two-primaries", "")
                yield Hit(
                    link["allow-two-primaries"].place, drbd.name, Subject(drbd.name), edits=edits
                )


@rule("warning", fix=NO_PROMOTION_AT_BOOT)
def promoted_at_boot(site: Site) -> Hits:
    """DRBD's own service promotes a replica that Pacemaker manages.

    If that service runs at boot, a node that returns alone becomes primary with old data.

    Remove `become-primary-on`.
    """
    for _, drbd in site.managed:
        if entry := drbd["become-primary-on"]:
            host = drbd.word(entry.name)
            yield Hit(
                entry.place,
                f"{entry.name} {host}",
                Subject(node=host if host in site.nodes else "", part=drbd.name),
                edits=partial(drbd_option, site, drbd, "startup", entry.name, ""),
            )


@rule("error", explains=["handler"])
def replica_fenced(site: Site) -> Hits:
    """DRBD's handler has banned the promotion on the other node.

    Nothing fails over until the replicas are in sync, and this constraint is gone.

    Connect the replicas: `drbdadm adjust all`. If both are UpToDate and the ban stays, fix the
    unfence handler, and type `cibadmin --delete -X '<rsc_location id="ID"/>'`.
    """
    for location in site.cib.find("constraints/rsc_location"):
        ban = location.get("id", "")
        if ban.startswith("drbd-fence-by-handler"):
            spared = str(location.xpath("string(.//expression/@value)"))
            yield Hit(site.cib.at(location), ban, Subject(ban), state=spared, names={"ID": ban})


@rule("warning", fix=NO_LIVE_MIGRATION)
def migration_needs_two_primaries(site: Site) -> Hits:
    """A guest may migrate live, but its storage is active on one node only.

    A move stops and starts it, or fails.

    Type `crm_resource -r ID --meta -p allow-migrate -v false`, or make its storage active on both
    nodes.
    """
    needs = storage_dependencies.storage(site) + storage_dependencies.likely_storage(site)
    for guest, disk in needs:
        if disk.is_promotable:
            is_on_one_node = disk.meta["promoted-max"].number < 2
        else:
            is_on_one_node = not disk.is_clone
        allowed = guest.meta["allow-migrate"]
        if is_on_one_node and allowed.on and guest.is_guest:
            yield Hit(
                allowed.place,
                f"{guest.id} on {disk.id}",
                Subject(guest.id, part=disk.id),
                names={"ID": guest.id},
                edits=partial(cib_value, site, "meta", guest.id, "allow-migrate", "false"),
            )


@rule("error")
def local_file_system_cloned(site: Site) -> Hits:
    """A file system for one node is in a clone.

    Mounted twice from one disk, it is destroyed. The agent refuses to start, unless it is forced.

    Use GFS2 or OCFS2, or take it out of the clone. If each node has a disk of its own, type
    `crm_resource -r ID -p force_clones -v true`. That restarts it and its users.
    """
    for resource in site.cib.of_type("Filesystem"):
        fstype = resource.params["fstype"]
        is_bind = {"bind", "rbind"} & set(resource.params["options"].text.split(","))
        is_replicated = resource.params["device"].text.startswith("/dev/drbd")
        is_meant = is_bind or (resource.params["force_clones"].on and not is_replicated)
        if resource.is_clone and fstype.is_(*LOCAL) and not is_meant:
            text = f"{resource.id}: {fstype}"
            yield Hit(fstype.place, text, Subject(resource.id), names={"ID": resource.id})
