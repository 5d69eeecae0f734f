"""Mistakes in how Pacemaker manages DRBD."""

import re
from itertools import product

from quorate.site.read.cib import (
    PROMOTED,
    score,
)
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site, short

LOCAL = ("ext2", "ext3", "ext4", "xfs", "btrfs")


@rule("error")
def replica_not_promotable(site: Site) -> Hits:
    """A replica is not in a promotable clone with notifications.

    DRBD's agent refuses to start.

    Put it in a clone with promotable=true and notify=true.
    """
    for one in site.replicas:
        if not one.is_promotable and site.cib.whole:
            yield one.place, f"{one.id} is not promotable"
        told = one.meta["notify"].on or one.params["ignore_missing_notifications"].on
        if one.is_promotable and not told:
            yield site.cib.at(one.parents[-1]), f"{one.id}: {one.meta['notify']}"


@rule("warning")
def role_not_monitored(site: Site) -> Hits:
    """A promotable resource is monitored in one role only.

    A monitor without a role does not run on the promoted copy. Pacemaker misses a failure in the
    other role, and promotes by old scores.

    Add a monitor for role=Promoted and one for role=Unpromoted, with different intervals.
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

    Ban the clone from that node with -INFINITY and resource-discovery=never.
    """
    for (replica, drbd), (name, node) in product(site.managed, site.cib.nodes.items()):
        hosts = {*map(short, drbd.hosts)} & {*map(short, site.nodes)}
        follows = site.constraints.colocations.of(replica.id)
        kept = follows or site.constraints.ban(replica.id, name) or node.attributes["standby"].on
        if site.cib.whole and len(hosts) > 1 and short(name) not in hosts and not kept:
            yield replica.place, f"{replica.id} on {name}"


@rule("error")
def second_primary_refused(site: Site) -> Hits:
    """Pacemaker promotes two replicas, and DRBD allows one primary.

    The second promotion fails each time.

    Set `allow-two-primaries yes` with `fencing resource-and-stonith`, or promoted-max=1.
    """
    for replica, drbd in site.managed:
        if replica.meta["promoted-max"].number > 1 and not drbd.two_primaries:
            yield drbd.place, drbd.stated("allow-two-primaries")


@rule("warning")
def second_primary_allowed(site: Site) -> Hits:
    """DRBD allows two primaries, and Pacemaker needs one.

    DRBD no longer refuses a second copy of a guest when a fencing or a person errs.

    Remove `allow-two-primaries`.
    """
    for replica, drbd in site.managed:
        if replica.is_promotable and replica.meta["promoted-max"].number < 2 and drbd.two_primaries:
            yield drbd["allow-two-primaries"].place, drbd.name


@rule("warning")
def promoted_at_boot(site: Site) -> Hits:
    """DRBD's own service promotes a replica that Pacemaker manages.

    If that service runs at boot, a node that returns alone becomes primary with old data.

    Remove `become-primary-on`.
    """
    entries = (drbd["become-primary-on"] for _, drbd in site.managed)
    yield from ((entry.place, str(entry)) for entry in entries if entry)


@rule("warning", "A guest stays down when Pacemaker is stopped")
def handler_outlasts_promotion(site: Site) -> Hits:
    """DRBD's fence-peer handler may wait for as long as a promotion may take, or longer.

    After `systemctl stop pacemaker` on the primary, it waits for all of that time. The promotion
    times out, and the node that still serves is fenced. In the lab, a guest was out for over 387 s.

    Give `op promote` more time than the handler's `--timeout`, and put a node into standby before
    you stop Pacemaker.
    """
    for replica, drbd in site.managed:
        handler, limit_s = drbd["fence-peer"], replica.timeout_s("promote")
        found = re.search(r"(?:--timeout[= ]| -t )(\d+)", handler.value)
        wait_s = score(found[1]) if found else 90
        used = "crm-fence-peer" in handler.value and drbd["fencing"].value.startswith("resource")
        if used and wait_s >= limit_s:
            yield handler.place, f"{replica.id}: waits {wait_s} s, of {limit_s:g} s"


@rule("error")
def replica_fenced(site: Site) -> Hits:
    """DRBD's handler has banned the promotion on the other node.

    Nothing fails over until the replicas are in sync, and this constraint is gone.

    Connect the replicas. If both are UpToDate and it stays, delete it and mend the unfence handler.
    """
    for one in site.cib.find("constraints/rsc_location"):
        if (name := one.get("id", "")).startswith("drbd-fence-by-handler"):
            yield site.cib.at(one), name


@rule("warning")
def migration_needs_two_primaries(site: Site) -> Hits:
    """A guest may migrate live, but its storage is active on one node only.

    A move stops and starts it, or fails.

    Remove allow-migrate, or make its storage active on both nodes.
    """
    for guest, disk in site.storage:
        single = disk.meta["promoted-max"].number < 2 if disk.is_promotable else not disk.is_clone
        if single and (allowed := guest.meta["allow-migrate"]).on and guest.is_guest:
            yield allowed.place, f"{guest.id} on {disk.id}"


@rule("error")
def local_file_system_cloned(site: Site) -> Hits:
    """A file system for one node is in a clone.

    Mounted twice from one disk, it is destroyed. The agent refuses to start, unless it is forced.

    Use GFS2 or OCFS2, or take it out of the clone.
    """
    for one in site.cib.of_type("Filesystem"):
        if one.is_clone and one.params["fstype"].is_(*LOCAL):
            yield one.params["fstype"].place, f"{one.id}: {one.params['fstype']}"
