"""Mistakes in DRBD's own files. See drbd.conf(5)."""

import re
from itertools import combinations, product

from quorate.site.drbd import replication, resync
from quorate.site.names import quotable
from quorate.site.read.drbd import Options, devices_in
from quorate.site.read.source import Place
from quorate.site.remedy import Code
from quorate.site.rules.rule import Hit, Hits, rule, shared
from quorate.site.site import Site

DISCARDS = re.compile(r"discard-(younger|older|least|local|remote|node)|violently")
ADD_COMMON = "unless the `common` section has it: add /etc/drbd.d/global_common.conf"


def lack(site: Site, link: Options, name: str, place: Place, text: str = "") -> Hit:
    """Return a hit that rests on an option. If that is not there, a missing file may have it."""
    is_collected = any(site.files.on_node(node) for node in site.nodes)
    mains = (f for f in site.read.drbd_files if f["global"] or f.place.file.endswith("drbd.conf"))
    if link[name] or link.common or is_collected or any(not main["include"] for main in mains):
        return Hit(place, text or link.stated(name))
    return Hit(place, text or f"{link.name}: no {name}", unless=ADD_COMMON)


@rule("error", stops="divergence")
def drbd_does_not_fence(site: Site) -> Hits:
    """DRBD has neither a fencing policy nor a quorum.

    A primary that has lost its peer goes on alone. If it fails then, the peer may be promoted with
    old data, and acknowledged writes are lost.

    Install the script of `quorate fence-peer` on each node. Write `fence-peer
    "/usr/local/sbin/fence-peer";` and `after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";` in
    `handlers`, and then `fencing resource-and-stonith;` in `disk`. DRBD 9 has the policy in `net`,
    and calls its own `.9.sh` scripts in `fence-peer` and `unfence-peer`.
    """
    for drbd in (one for one in site.drbds if not replication.has_quorum_rule(one)):
        for link in replication.links(site, drbd):
            if link.tells("fencing") and not link.fences:
                yield lack(site, link, "fencing", link["fencing"].place)


@rule("error", "An isolated primary", stops="splits")
def isolated_primary_writes(site: Site) -> Hits:
    """A primary that is cut off acknowledges writes until it is fenced.

    These writes are missing after the failover. `resource-only` holds no write, and DRBD's script
    for 8.4 takes its peer for fenced although its own node has no quorum.

    With DRBD 8.4, type `quorate fence-peer > FILE`, on each node `install FILE /usr/local/sbin/`,
    and write `fence-peer "/usr/local/sbin/fence-peer";` in `handlers`. Write `fencing
    resource-and-stonith;`, and type `drbdadm adjust all` on each node.
    """
    one_side_acts = site.votes > 2 or bool(site.corosync.quorum["auto_tie_breaker"].number(0))
    for drbd in (one for one in site.drbds if not replication.has_quorum_rule(one)):
        is_8 = not replication.is_version_9(site, drbd)
        names = {"FILE": "fence-peer" if is_8 else None}
        for link in (link for link in replication.links(site, drbd) if link.fences):
            if link["fencing"].value == "resource-only" and not link.two_primaries:
                yield link["fencing"].place, link.stated("fencing"), names
            elif is_8 and one_side_acts and link.word("fence-peer").endswith("/crm-fence-peer.sh"):
                yield link.handler.place, link.stated("fence-peer"), names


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
        hosts = replication.data_hosts(site, drbd)
        for lost, host in product(drbd.hosts, hosts):
            if host != lost and (why := replication.lacks_quorum(drbd, host, {lost})):
                yield drbd.on[host]["quorum"].place, f"{drbd.name}, without {lost}: {why}"


@rule("error", explains=["promotion"])
def replicas_not_connected(site: Site) -> Hits:
    """Two nodes with a replica have no connection.

    DRBD does not forward writes. While one of them is primary, the other one has old data and
    cannot take over.

    Connect each pair: `connection-mesh { hosts HOSTS; }`.
    """
    for drbd in site.drbds if site.cib.nodes else ():
        for one, other in combinations(replication.data_hosts(site, drbd), 2):
            if other not in replication.peers(drbd, one):
                hosts = Code(quotable(" ".join(drbd.hosts)))
                yield drbd.place, f"{drbd.name}: {one} and {other}", {"HOSTS": hosts}


@rule("error", stops="divergence")
def two_primaries_go_on(site: Site) -> Hits:
    """Two primaries go on writing when they lose each other.

    Each loss of the link is a split brain, and the writes of one side must be thrown away.

    Write `fencing resource-and-stonith;`.
    """
    for one in replication.links(site):
        if one.two_primaries and one["fencing"].value == "resource-only":
            yield one["fencing"].place, one.stated("fencing")


@rule("error")
def protocol_refused(site: Site) -> Hits:
    """DRBD refuses an option together with the protocol.

    `drbdadm` accepts the file, but the replicas never connect. Two primaries need protocol C,
    `resource-and-stonith` needs B or C, and `on-congestion` needs A.

    Write `protocol C;` in `net`, and delete `on-congestion` there.
    """
    for drbd in site.drbds:
        for one in drbd.connections or [drbd]:
            if name := one.against_protocol:
                text = f"{one.stated(name)}, with protocol {one.protocol}"
                yield lack(site, one, "protocol", one[name].place, text)


@rule("error")
def replication_asynchronous(site: Site) -> Hits:
    """DRBD acknowledges a write before it is on the peer's disk.

    With protocol A, a power cut of the primary loses acknowledged writes; with B, one of both
    nodes.

    Write `protocol C;` in `net`.
    """
    for one in replication.links(site):
        if one.is_asynchronous:
            yield one["protocol"].place, one.stated("protocol")


@rule("error", stops="nothing")
def split_brain_discards(site: Site) -> Hits:
    """DRBD solves a split brain by throwing writes away.

    It chooses by role, age or amount, and nobody can look at the losing side first.

    Write `after-sb-0pri discard-zero-changes; after-sb-1pri consensus; after-sb-2pri disconnect;`
    in `net`. These lose nothing.
    """
    for one in replication.links(site):
        for entry in (one[f"after-sb-{number}pri"] for number in range(3)):
            if DISCARDS.match(entry.value) or entry.value == "discard-secondary":
                yield entry.place, f"{entry.name} {one.word(entry.name)}"


@rule("error")
def flushes_off(site: Site) -> Hits:
    """DRBD does not flush the disk's cache.

    Unless a battery protects that cache, a power cut loses writes, and the replicas differ
    unnoticed.

    Write `disk-flushes yes; md-flushes yes;` in `disk`, or accept this risk and name the
    battery.
    """
    for one, name in product(site.drbds, ("disk-flushes", "md-flushes")):
        if entry := one[name] if one[name].value == "no" else one[f"no-{name}"]:
            yield entry.place, f"{name} no" if entry.name == name else entry.name


@rule("error", stops="nothing")
def disk_errors_passed_on(site: Site) -> Hits:
    """DRBD keeps a disk that fails.

    Its errors may reach the file system or the guest, although the peer has good data.

    Write `on-io-error detach;` in `disk`.
    """
    entries = (one["on-io-error"] for one in site.drbds)
    yield from ((entry.place, str(entry)) for entry in entries if entry.value == "pass_on")


@rule("error")
def replicas_collide(site: Site) -> Hits:
    """Two replicas have one port, device or disk.

    drbdadm refuses the files, or both write to the same blocks.

    Give each resource its own `device`, `disk` and port, and each host its own `address`.
    """
    uses = []
    for one in site.drbds:
        for on in one.section.all("on"):
            disks = [e for e in (*on.all("disk"), *one.section.all("disk")) if "/" in e.value]
            names = (
                *(disk.value.partition(" ")[0] for disk in disks[:1]),
                *(devices_in(on) or one.devices),
            )
            uses += [(f"{name} on {on.value}", one.name, one.place) for name in names]
            if "127.0.0.1" not in (address := on["address"]).value:  # DRBD Proxy
                endpoint = "".join(re.findall(r"\S+:\d+", address.value)[:1])
                uses.append((endpoint, f"{one.name} on {on.value}", address.place))
    yield from shared(uses)


@rule("warning", "A disk that hangs under a secondary")
def slow_peer_holds_writes(site: Site) -> Hits:
    """A secondary whose disk hangs holds the writes of its primary for long.

    DRBD waits for `ko-count` times `timeout`, and with 0 for ever. With the default of 7, writes
    were held for 110 s in the lab, and for 51 s with 3.

    Write `ko-count 3;` in `net`.
    """
    for one in replication.links(site):
        if one.tells("ko-count") and not 0 < one["ko-count"].number(7) < 7:
            yield one["ko-count"].place, one.stated("ko-count")


@rule("warning", "A resynchronisation stops")
def resync_slow(site: Site) -> Hits:
    """A resynchronisation nearly stops while the primary writes.

    Since DRBD 8.4 it falls to `c-min-rate`, whatever `resync-rate` says. At the default of 250
    KiB/s, 100 GiB have no second copy for five days.

    Allow about a third of what the disks and the link can do; for 1 Gbit/s, `c-min-rate 30M;` in
    `disk`.
    """
    for one in replication.links(site):
        if one.tells("c-min-rate") and resync.is_slow(resync.floor_kib(one["c-min-rate"].value)):
            yield one["c-min-rate"].place, one.stated("c-min-rate")
