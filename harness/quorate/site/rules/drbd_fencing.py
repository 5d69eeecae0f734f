"""Mistakes in what DRBD does when it loses a peer. See `fencing` and `quorum` in drbd.conf(5)."""

from dataclasses import replace
from functools import partial
from itertools import combinations, product

from quorate.site.drbd import replication
from quorate.site.edits.fix import FixLabel
from quorate.site.edits.handlers import fencing_policy_edits
from quorate.site.names import quotable
from quorate.site.remedy import Code
from quorate.site.rules import proofs
from quorate.site.rules.drbd_hits import missing_option_hit, option_hit
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

HOLD_WRITES = FixLabel(
    "Let a DRBD primary that loses its peer hold its writes until the peer is fenced or banned"
)


@rule("error", stops="divergence", fix=HOLD_WRITES, proved_by=proofs.ISOLATION)
def drbd_does_not_fence(site: Site) -> Hits:
    """DRBD has neither a fencing policy nor a quorum.

    A primary that has lost its peer goes on alone. If it fails then, the peer may be promoted with
    old data, and acknowledged writes are lost.

    Install the script of `quorate fence-peer` on each node. Write `fence-peer
    "/usr/local/sbin/fence-peer";` and `after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";` in
    `handlers`, and then `fencing resource-and-stonith;` in `disk`. DRBD 9 has the policy in `net`,
    and calls its own `.9.sh` scripts in `fence-peer` and `unfence-peer`.
    """
    for drbd, link in replication.resources_with_links(site):
        if link.tells("fencing") and not link.fences and not replication.has_quorum_rule(drbd):
            yield missing_option_hit(
                site, link, "fencing", partial(fencing_policy_edits, site, drbd)
            )


@rule("error", "An isolated primary", stops="splits", fix=HOLD_WRITES, proved_by=proofs.ISOLATION)
def isolated_primary_writes(site: Site) -> Hits:
    """A primary that is cut off acknowledges writes until it is fenced.

    These writes are missing after the failover. `fencing resource-only` does not suspend writes,
    and the handler of DRBD 8.4 assumes that the peer is fenced even if its own node has no quorum.

    With DRBD 8.4, type `quorate fence-peer > FILE`, and on each node type `install FILE
    /usr/local/sbin/`. Then write `fence-peer "/usr/local/sbin/fence-peer";` in `handlers`. Write
    `fencing resource-and-stonith;`, and type `drbdadm adjust all` on each node.
    """
    one_side_acts = site.votes > 2 or bool(site.corosync.quorum["auto_tie_breaker"].number(0))
    for drbd, link in replication.resources_with_links(site):
        if not link.fences or replication.has_quorum_rule(drbd):
            continue
        is_8 = not replication.is_version_9(site, drbd)
        if link["fencing"].value == "resource-only" and not link.two_primaries:
            option = "fencing"
        elif is_8 and one_side_acts and link.word("fence-peer").endswith("/crm-fence-peer.sh"):
            option = "fence-peer"
        else:
            continue
        hit = option_hit(link, option, partial(fencing_policy_edits, site, drbd))
        yield replace(hit, names={"FILE": "fence-peer" if is_8 else None})


@rule("error", explains=["promotion"])
def drbd_loses_quorum(site: Site) -> Hits:
    """The loss of one node takes DRBD's own quorum: one of two is no majority.

    The survivor is not promoted, and if it is the primary its I/O stops. Corosync's `two_node` and
    its quorum device do not count here.

    Use `quorum majority;` with a third host that has `disk none;` and a connection to each of the
    others. Or fence instead: `fencing resource-and-stonith;` with its handlers, and then `quorum
    off;`.
    """
    for drbd in site.drbds:
        for lost, host in product(drbd.hosts, replication.data_hosts(site, drbd)):
            if host != lost and (why := replication.lacks_quorum(drbd, host, {lost})):
                text = f"{drbd.name}, without {lost}: {why}"
                yield Hit(drbd.on[host]["quorum"].place, text, Subject(drbd.name, lost))


@rule("error", explains=["promotion"])
def replicas_not_connected(site: Site) -> Hits:
    """Two nodes with a replica have no connection.

    DRBD does not forward writes. While one of them is primary, the other one has old data and
    cannot take over.

    Connect each pair: `connection-mesh { hosts HOSTS; }`.
    """
    if not site.cib.nodes:
        return
    for drbd in site.drbds:
        for host, peer in combinations(replication.data_hosts(site, drbd), 2):
            if peer not in replication.peers(drbd, host):
                yield Hit(
                    drbd.place,
                    f"{drbd.name}: {host} and {peer}",
                    Subject(drbd.name, host, peer),
                    names={"HOSTS": Code(quotable(" ".join(drbd.hosts)))},
                )


@rule("error", stops="divergence", fix=HOLD_WRITES, proved_by=proofs.ISOLATION)
def two_primaries_go_on(site: Site) -> Hits:
    """Two primaries go on writing when they lose each other.

    Each loss of the link is a split brain, and the writes of one side must be thrown away.

    Write `fencing resource-and-stonith;`.
    """
    for drbd, link in replication.resources_with_links(site):
        if link.two_primaries and link["fencing"].value == "resource-only":
            yield option_hit(link, "fencing", partial(fencing_policy_edits, site, drbd))
