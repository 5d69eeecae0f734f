"""Where a node runs otherwise than its files say, or will after its next boot. See `drift/`."""

from quorate.site.corosync import votes
from quorate.site.coverage import unanswered_probes
from quorate.site.drift import boot, corosync, drbd, nodes, resources
from quorate.site.rules.drifts import hits_of_drifts
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import Severity, rule
from quorate.site.site import Site


@rule("warning", explains=["quorum"])
def corosync_not_reloaded(site: Site) -> Hits:
    """Corosync runs with other values than corosync.conf has.

    The next boot of the node loads the file. The node then differs from the others, and may not
    join.

    If the file is right, copy it to all nodes and type `corosync-cfgtool -R`. A value that still
    differs needs a restart of Corosync on all nodes at once. Else undo the edit on NODE.
    """
    return hits_of_drifts(corosync.not_loaded(site))


@rule("error")
def ring_name_unknown(site: Site) -> Hits:
    """A node cannot resolve the name of a ring in corosync.conf.

    Corosync runs on with the old address, and fails at its next start.

    Write the address of NAME in /etc/hosts on NODE, or in corosync.conf on all nodes.
    """
    return hits_of_drifts(corosync.unknown_names(site))


@rule("error", explains=["quorum"])
def votes_not_of_nodes(site: Site) -> Hits:
    """The running Corosync expects other votes than the nodes and the quorum device have.

    With too many, as after a node was removed from the file, the loss of a node takes the quorum.
    With too few, both sides of a split can have it.

    Type `corosync-cfgtool -R` if the file has changed, and then `corosync-quorumtool -e VOTES`.
    """
    quorum = site.corosync.quorum
    may_fall = quorum["last_man_standing"].number(0) or quorum["allow_downscale"].number(0)
    if not site.votes:
        return
    for _, tally in votes.counted(site):
        unlisted = 0 if site.corosyncs or not tally.device_place else max(1, tally.device_votes)
        wanted = site.votes + unlisted
        if tally.expected > wanted or (tally.expected < wanted and not may_fall):
            text = f"it expects {tally.expected} votes, and there are {wanted}"
            state = f"{tally.expected} for {wanted}"
            yield Hit(tally.place, text, state=state, names={"VOTES": str(wanted)})


@rule("error", explains=["quorum"])
def quorum_device_silent(site: Site) -> Hits:
    """The quorum device gives a node no vote.

    When the other node is lost, this one has no quorum.

    On NODE, type `systemctl restart corosync-qdevice`. If that does not help,
    `corosync-qdevice-tool -s` shows whether it reaches its server.
    """
    for node, tally in votes.counted(site):
        if (site.corosync.device or tally.device_place) and not tally.device_votes:
            text = f"{node or 'a node'} has {tally.total} of {tally.expected} votes"
            yield Hit(
                tally.device_place or tally.place, text, Subject(node=node), names={"NODE": node}
            )


@rule("warning", explains=["promotion"])
def drbd_not_adjusted(site: Site) -> Hits:
    """DRBD runs with other options than its files have.

    The next start of the replica loads the files. If the peer then differs, they do not connect.

    If the file is right, type `drbdadm adjust NAME` on NODE. That may reconnect the replicas. Else
    undo the edit.
    """
    return hits_of_drifts(drbd.not_loaded(site))


@rule("error")
def replicas_unequal(site: Site) -> Hits:
    """Two replicas are up to date, and yet differ: a verification has found that.

    After a failover, the resource gets other data in those blocks.

    On the secondary, type `drbdadm disconnect NAME` and then `drbdadm connect NAME`. That copies
    the primary's blocks. Then look for the cause, such as bad memory or a bad disk.
    """
    return hits_of_drifts(drbd.unequal_blocks(site))


@rule("error")
def drbd_module_missing(site: Site) -> Hits:
    """The kernel that boots next lacks DRBD's module, or has another major version of it.

    After a fencing or a reboot the node has no replica, and nothing can fail over to it.

    Install the module for that kernel on NODE. With DKMS, install the kernel's headers and type
    `dkms autoinstall -k KERNEL`. `modinfo -k KERNEL drbd` must then show the version that runs.
    """
    return hits_of_drifts(boot.drbd_module(site))


@rule("warning")
def unit_not_enabled(site: Site) -> Hits:
    """A node does not start at its boot what it needs in the cluster.

    After a fencing or a reboot it does not join, or cannot take over.

    On NODE, type `COMMAND`.
    """
    return hits_of_drifts(boot.not_enabled(site))


@rule("warning")
def cluster_started_by_hand(site: Site) -> Hits:
    """Pacemaker starts at the boot of no node.

    A node that was fenced stays out until the administrator comes, and so does the whole cluster
    after a blackout. With two nodes, many want that.

    If the node shall join by itself, type `systemctl enable pacemaker` on NODE.
    """
    return hits_of_drifts(boot.started_by_hand(site))


@rule("warning")
def versions_differ(site: Site) -> Hits:
    """A part of the stack is older on one node than on another.

    An older Pacemaker or Corosync may not join again once it has left. A VM may not migrate to an
    older QEMU.

    Finish the upgrade: put NODE into standby, and upgrade it.
    """
    return hits_of_drifts(nodes.other_versions(site))


@rule("error")
def daemon_stopped(site: Site) -> Hits:
    """Corosync, Pacemaker or SBD does not run on a node.

    Without the first two, the node takes nothing over. Without SBD, it counts as fenced while it
    runs.

    On NODE, type `systemctl start DAEMON`. SBD starts only with Corosync: put NODE into standby,
    and type `systemctl enable SERVICE` and `systemctl restart corosync` there.
    """
    return hits_of_drifts(nodes.stopped_daemons(site))


@rule("error", explains=["fencing"])
def sbd_disk_unreadable(site: Site) -> Hits:
    """A node cannot read the header on a disk of SBD.

    The monitor of the fence device may fail. Without most of the disks, the node fences nobody.

    On NODE, `sbd -d DISK dump` shows the error. Restore the path to the disk. If its header is gone
    on all nodes, create it again with the timeouts of the other disks.
    """
    return hits_of_drifts(nodes.sbd_disks(site))


@rule("error")
def sbd_timeouts_differ(site: Site) -> Hits:
    """The timeouts of SBD contradict each other.

    A node that hangs may count as fenced before its watchdog has reset it.

    Give all disks and nodes the same watchdog timeout, and each disk twice that as msgwait. A new
    header needs a stopped cluster: `sbd -d DISK -1 WATCHDOG -4 MSGWAIT create`.
    """
    return hits_of_drifts(nodes.sbd_timeouts(site))


@rule("warning")
def disk_full(site: Site) -> Hits:
    """A file system of a node is full.

    Pacemaker cannot save its configuration, and agents cannot write their files. A stop that fails
    gets the node fenced.

    Make room on NODE; `du -xh --max-depth=2 FOLDER` shows what takes it.
    """
    return hits_of_drifts(nodes.full_disks(site))


def _severity_of_changed_guests(site: Site) -> Severity:
    """Return "error" if a VM runs with a disk that its definition lacks, or else "warning"."""
    return "error" if resources.lose_disks(site) else "warning"


@rule("warning", in_use=_severity_of_changed_guests)
def guest_not_as_defined(site: Site) -> Hits:
    """A VM runs with other disks, networks or memory than its definition has.

    A failover starts it from the definition. It then lacks what was attached to it. If a backup has
    left it on a snapshot, it starts with old data.

    Write what `virsh dumpxml GUEST` shows on NODE in FILE, on all nodes. If the file is right,
    restart the VM when that suits you.
    """
    return hits_of_drifts(resources.not_as_defined(site))


@rule("error", explains=["unreached"])
def bridge_not_connected(site: Site) -> Hits:
    """The bridge of a VM leads nowhere on one node.

    The VM starts there and Pacemaker shows it as started, but no client reaches it.

    On NODE, `ip link show master BRIDGE` lists its ports. Add the port, or fix its link.
    """
    return hits_of_drifts(resources.loose_bridges(site))


@rule("warning")
def file_differs_on_node(site: Site) -> Hits:
    """A server's configuration, a resource agent or Corosync's key is not the same on all nodes.

    The server may not start after a failover, or may serve something else. With another key,
    Corosync does not join after its next start.

    Compare FILE on NODE and on OTHER, and copy the right one to all nodes.
    """
    return hits_of_drifts(resources.other_contents(site))


@rule("note")
def not_seen(site: Site) -> Hits:
    """A node was not read, or it is not known whether a resource finds there what it needs.

    The forecast supposes that all is well there. For `quorate monitor`, the status is UNKNOWN.

    Read all nodes, as root. What no node can tell, accept after you have tested it.
    """
    return hits_of_drifts(unanswered_probes.gaps(site))
