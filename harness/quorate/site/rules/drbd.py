"""Mistakes in DRBD's own files. See drbd.conf(5)."""

import re
from itertools import product

from quorate.site.read.cib import (
    score,
)
from quorate.site.rules.rule import Hits, rule, shared
from quorate.site.site import Site

DISCARDS = re.compile(r"discard-(younger|older|least|local|remote|node)|violently")
FENCES = ("resource-only", "resource-and-stonith")
KIB = {"": 1, "k": 1, "m": 2**10, "g": 2**20}


@rule("error")
def drbd_does_not_fence(site: Site) -> Hits:
    """DRBD has neither a fencing policy nor a quorum.

    A primary that has lost its peer goes on alone. If it fails then, the peer may be promoted with
    old data, and acknowledged writes are lost.

    Set `fencing resource-and-stonith`, with crm-fence-peer.sh and crm-unfence-peer.sh as handlers.
    """
    for one in site.drbds:
        if one["fencing"].value not in FENCES and one["quorum"].value in ("", "off"):
            yield one["fencing"].place, one.stated("fencing")


@rule("error")
def fence_handler_missing(site: Site) -> Hits:
    """DRBD has a fencing policy, but no program for it.

    When the peer is lost, writes stay held, or the survivor is not promoted.

    Set `fence-peer "/usr/lib/drbd/crm-fence-peer.sh";` in `handlers`, and install it on each node.
    """
    for one in site.drbds:
        if one["fencing"].value in FENCES and not one.all("fence-peer", "outdate-peer"):
            yield one["fencing"].place, one.stated("fence-peer")
    for source in site.files.of("missing"):
        yield from ((at, f"{found[0]} cannot be run") for at, found in source.matches(".+"))


@rule("error")
def unfence_handler_missing(site: Site) -> Hits:
    """Nothing removes the constraint that DRBD's fence-peer handler sets.

    After the first loss of the link, the peer is never promoted again. The next failover fails.

    Call crm-unfence-peer.sh in `after-resync-target`, or with DRBD 9 in `unfence-peer`.
    """
    for one in site.drbds:
        undoes = one["unfence-peer"] or "unfence" in one["after-resync-target"].value
        if one["fencing"].value in FENCES and "crm-fence" in one["fence-peer"].value and not undoes:
            yield one["fence-peer"].place, one.stated("after-resync-target")


@rule("error")
def two_primaries_go_on(site: Site) -> Hits:
    """Two primaries go on writing when they lose each other.

    Each loss of the link is a split brain, and the writes of one side must be thrown away.

    Set `fencing resource-and-stonith`.
    """
    for one in site.drbds:
        if one.two_primaries and one["fencing"].value == "resource-only":
            yield one["fencing"].place, one.stated("fencing")


@rule("warning")
def replication_asynchronous(site: Site) -> Hits:
    """DRBD acknowledges a write before it is on the peer's disk.

    With protocol A, a power cut of the primary loses acknowledged writes; with B, one of both
    nodes.

    Set `protocol C`.
    """
    for one in site.drbds:
        if one["protocol"].value.upper() in ("A", "B") and len(one.hosts) == 2:
            yield one["protocol"].place, one.stated("protocol")


@rule("warning")
def split_brain_discards(site: Site) -> Hits:
    """DRBD solves a split brain by throwing writes away.

    It chooses by role, age or amount, and nobody can look at the losing side first.

    Set `disconnect`; `discard-zero-changes` and then `consensus` lose nothing either.
    """
    for one in site.drbds:
        for entry in (one[f"after-sb-{number}pri"] for number in range(3)):
            if DISCARDS.match(entry.value) or entry.value == "discard-secondary":
                yield entry.place, str(entry)


@rule("note")
def split_brain_unnoticed(site: Site) -> Hits:
    """DRBD tells nobody of a split brain.

    The data then has one copy until someone looks, or until the next failure.

    Set `split-brain "/usr/lib/drbd/notify-split-brain.sh root";` in `handlers`.
    """
    yield from ((d.place, d.stated("split-brain")) for d in site.drbds if not d["split-brain"])


@rule("warning")
def flushes_off(site: Site) -> Hits:
    """DRBD does not flush the disk's cache.

    Unless a battery protects that cache, a power cut loses writes, and the replicas differ
    unnoticed.

    Remove the option, or switch this rule off and name the battery.
    """
    for one, name in product(site.drbds, ("disk-flushes", "md-flushes")):
        if entry := one[name] if one[name].value == "no" else one[f"no-{name}"]:
            yield entry.place, str(entry)


@rule("warning")
def disk_errors_passed_on(site: Site) -> Hits:
    """DRBD keeps a disk that fails.

    Its errors may reach the file system or the guest, although the peer has good data.

    Set `on-io-error detach`.
    """
    entries = (one["on-io-error"] for one in site.drbds)
    yield from ((entry.place, str(entry)) for entry in entries if entry.value == "pass_on")


@rule("error")
def replicas_collide(site: Site) -> Hits:
    """Two replicas have one port, device or disk.

    drbdadm refuses the files, or both write to the same blocks.

    Give each resource its own, and each host its own address.
    """
    uses = []
    for one in site.drbds:
        for on in one.section.all("on"):
            disks = [e for e in (*on.all("disk"), *one.section.all("disk")) if "/" in e.value]
            names = (*(disk.value for disk in disks[:1]), *one.devices)
            uses += [(f"{name} on {on.value}", one.name, one.place) for name in names]
            if "127.0.0.1" not in (address := on["address"]).value:  # DRBD Proxy
                uses.append((address.value, f"{one.name} on {on.value}", address.place))
    yield from shared(uses)


@rule("warning")
def drbd_timeouts_contradict(site: Site) -> Hits:
    """DRBD's time-outs contradict each other.

    Its manual wants `timeout` below `connect-int`. With a longer `ping-timeout`, a dead peer is
    noticed later than a slow one.

    Keep ping-timeout < timeout < connect-int. The first two count tenths of a second.
    """
    for one in site.drbds:
        ping, wait, connect = one["ping-timeout"], one["timeout"], one["connect-int"]
        times_s = ping.number(5) / 10, wait.number(60) / 10, connect.number(10)
        if not times_s[0] < times_s[1] < times_s[2]:
            text = "ping-timeout {:g} s, timeout {:g} s, connect-int {:g} s".format(*times_s)
            yield (wait or connect or ping).place, text


@rule("note", "A disk that hangs under a secondary")
def slow_peer_holds_writes(site: Site) -> Hits:
    """A secondary whose disk hangs holds the writes of its primary for long.

    DRBD waits for `ko-count` times `timeout`, and with 0 for ever. With the default of 7, writes
    were held for 110 s in the lab, and for 51 s with 3.

    Set `ko-count 3`.
    """
    for one in site.drbds:
        if not 0 < one["ko-count"].number(7) < 7:
            yield one["ko-count"].place, one.stated("ko-count")


@rule("note", "Pacemaker promotes a replica before")
def lost_peer_noticed_late(site: Site) -> Hits:
    """DRBD misses a lost peer later than Corosync does.

    The first promotion can fail. With the default of 10 s, the promotion took 12.6 s in the lab
    instead of 7.7 s.

    Set `ping-int 2`, or less.
    """
    for one in site.drbds:
        if 1000 * one["ping-int"].number(10) > 2.2 * site.corosync.token_ms:
            yield one["ping-int"].place, one.stated("ping-int")


@rule("note", "A resynchronisation stops")
def resync_slow(site: Site) -> Hits:
    """A resynchronisation nearly stops while the primary writes.

    Since DRBD 8.4 it falls to `c-min-rate`, whatever `resync-rate` says. At the default of 250
    KiB/s, 100 GiB have no second copy for five days.

    Set `c-min-rate` to about a third of what the disks and the link can do.
    """
    for one in site.drbds:
        found = re.match(r"(\d+)([kmg]?)", one["c-min-rate"].value.lower() or "250")
        if found and 0 < score(found[1]) * KIB[found[2]] < KIB["m"]:
            yield one["c-min-rate"].place, one.stated("c-min-rate")
