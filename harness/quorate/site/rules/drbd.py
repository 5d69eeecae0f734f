"""Mistakes in how DRBD replicates and treats its disks. See drbd.conf(5)."""

import re
from collections.abc import Iterator
from functools import partial
from itertools import product

from quorate.site.drbd import replication, resync
from quorate.site.edits.drbd import drbd_option
from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.read.drbd import Drbd, devices_in
from quorate.site.read.sections import Directive
from quorate.site.rules import proofs
from quorate.site.rules.drbd_hits import doubt_about, option_hit
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.rules.shared_values import Use, clashes
from quorate.site.site import Site

DISCARDS = re.compile(r"discard-(younger|older|least|local|remote|node|secondary)|violently")
SAFE_AFTER_SPLIT_BRAIN = frozendict(
    {
        "after-sb-0pri": "discard-zero-changes",
        "after-sb-1pri": "consensus",
        "after-sb-2pri": "disconnect",
    }
)
PROTOCOL_C = FixLabel(
    "Acknowledge a write only when both disks have it", "Each write waits for the peer's disk."
)
KEEP_BOTH_SIDES = FixLabel("Keep DRBD from discarding writes after a split brain")
FLUSH = FixLabel(
    "Flush the disk's cache", "Writes are slower. A cache with a battery does not need it."
)
DETACH = FixLabel("Detach a disk that fails")
DROP_SLOW_PEER = FixLabel("Let DRBD disconnect a secondary after three timeouts of its disk")
RESYNC_RATE = FixLabel(
    "Keep a resync at 30 MiB/s or more, a third of a link of 1 Gbit/s",
    "A resync takes that from the writes of the VMs. For a slower link or disk, it is too much.",
)


@rule("error", fix=PROTOCOL_C)
def protocol_refused(site: Site) -> Hits:
    """DRBD refuses an option together with the protocol.

    `drbdadm` accepts the file, but the replicas never connect. Two primaries need protocol C,
    `resource-and-stonith` needs B or C, and `on-congestion` needs A.

    Write `protocol C;` in `net`, and delete `on-congestion` there.
    """
    for drbd in site.drbds:
        for link in drbd.connections or [drbd]:
            if option := link.against_protocol:
                yield Hit(
                    link[option].place,
                    f"{link.stated(option)}, with protocol {link.protocol}",
                    Subject(drbd.name, part=option),
                    unless=doubt_about(site, link, "protocol"),
                    edits=partial(_protocol_c, site, drbd),
                )


@rule("error", fix=PROTOCOL_C)
def replication_asynchronous(site: Site) -> Hits:
    """DRBD acknowledges a write before it is on the peer's disk.

    With protocol A, a power cut of the primary loses acknowledged writes. With protocol B, a power
    cut of both nodes does.

    Write `protocol C;` in `net`.
    """
    for drbd, link in replication.resources_with_links(site):
        if link.is_asynchronous:
            yield option_hit(link, "protocol", partial(_protocol_c, site, drbd))


def _protocol_c(site: Site, drbd: Drbd) -> Edits:
    """Yield the edits that set protocol C for `drbd`, and remove `on-congestion`."""
    yield from drbd_option(site, drbd, "net", "on-congestion", "")
    yield from drbd_option(site, drbd, "net", "protocol", "C")


@rule("error", stops="nothing", fix=KEEP_BOTH_SIDES)
def split_brain_discards(site: Site) -> Hits:
    """DRBD solves a split brain by throwing writes away.

    It chooses the side to discard by its role, or by the age or amount of its writes. Nobody can
    save that side's data first.

    Write `after-sb-0pri discard-zero-changes; after-sb-1pri consensus; after-sb-2pri disconnect;`
    in `net`. These lose nothing.
    """
    for drbd, link in replication.resources_with_links(site):
        for option, safe_policy in SAFE_AFTER_SPLIT_BRAIN.items():
            if DISCARDS.match(link[option].value):
                yield Hit(
                    link[option].place,
                    f"{option} {link.word(option)}",
                    Subject(part=drbd.name),
                    state=f"{option} {link.word(option)}",
                    related=(drbd.name,),
                    edits=partial(drbd_option, site, drbd, "net", option, safe_policy),
                )


@rule("error", fix=FLUSH)
def flushes_off(site: Site) -> Hits:
    """DRBD does not flush the disk's cache.

    Unless a battery protects that cache, a power cut loses writes, and the replicas differ
    unnoticed.

    Write `disk-flushes yes; md-flushes yes;` in `disk`, or accept this risk and name the
    battery.
    """
    for drbd, option in product(site.drbds, ("disk-flushes", "md-flushes")):
        if drbd[option].value == "no":
            place, text = drbd[option].place, f"{option} no"
        elif old_form := drbd[f"no-{option}"]:
            place, text = old_form.place, old_form.name
        else:
            continue
        edits = partial(_flushes_on, site, drbd, option)
        yield Hit(
            place, text, Subject(part=drbd.name), state=option, related=(drbd.name,), edits=edits
        )


def _flushes_on(site: Site, drbd: Drbd, option: str) -> Edits:
    """Return the edits that set the flush `option` of `drbd` to `yes`."""
    if drbd[f"no-{option}"]:
        raise ByHand("it is in the syntax of DRBD 8.3")
    return drbd_option(site, drbd, "disk", option, "yes")


@rule("error", stops="nothing", fix=DETACH)
def disk_errors_passed_on(site: Site) -> Hits:
    """DRBD keeps a disk that fails.

    Its errors may reach the file system or the guest, although the peer has good data.

    Write `on-io-error detach;` in `disk`.
    """
    for drbd in site.drbds:
        entry = drbd["on-io-error"]
        if entry.value == "pass_on":
            edits = partial(drbd_option, site, drbd, "disk", "on-io-error", "detach")
            yield Hit(entry.place, str(entry), Subject(part=drbd.name), edits=edits)


@rule("error")
def replicas_collide(site: Site) -> Hits:
    """Two replicas have one port, device or disk.

    drbdadm refuses the files, or both write to the same blocks.

    Give each resource its own `device`, `disk` and port, and each host its own `address`.
    """
    uses: list[Use] = []
    for drbd in site.drbds:
        for host_section in drbd.section.all("on"):
            uses += _uses_on_host(drbd, host_section)
    return clashes(uses)


def _uses_on_host(drbd: Drbd, section: Directive) -> Iterator[Use]:
    """Yield the disk, the devices and the port that `drbd` takes on the host of `section`."""
    host = section.value
    disks = [
        disk for disk in (*section.all("disk"), *drbd.section.all("disk")) if "/" in disk.value
    ]
    paths = list(devices_in(section) or drbd.devices)
    if disks:
        paths.insert(0, disks[0].value.partition(" ")[0])
    for path in paths:
        yield Use(f"{path} on {host}", drbd.name, drbd.place, drbd.name, host)
    address = section["address"]
    endpoint = re.search(r"\S+:\d+", address.value)
    if endpoint and "127.0.0.1" not in address.value:  # DRBD Proxy
        yield Use(endpoint[0], f"{drbd.name} on {host}", address.place, drbd.name, host)


@rule("warning", "A disk that hangs under a secondary", fix=DROP_SLOW_PEER)
def slow_peer_holds_writes(site: Site) -> Hits:
    """A secondary whose disk hangs blocks the writes of its primary for a long time.

    DRBD waits for `ko-count` times `timeout`, and for ever if `ko-count` is 0. With the default of
    7, writes were held for 110 s in the lab, and for 51 s with 3.

    Write `ko-count 3;` in `net`.
    """
    for drbd, link in replication.resources_with_links(site):
        if link.tells("ko-count") and not 0 < link["ko-count"].number(7) < 7:
            edits = partial(drbd_option, site, drbd, "net", "ko-count", "3")
            yield option_hit(link, "ko-count", edits)


@rule(
    "warning", "A resynchronisation stops", fix=RESYNC_RATE, proved_by=proofs.RETURN_AFTER_POWER_CUT
)
def resync_slow(site: Site) -> Hits:
    """A resynchronisation nearly stops while the primary writes.

    Since DRBD 8.4 its speed then falls to `c-min-rate`, whatever `resync-rate` says. At the default
    of 250 KiB/s, 100 GiB have no second copy for five days.

    Allow about a third of what the disks and the link can do; for 1 Gbit/s, `c-min-rate 30M;` in
    `disk`.
    """
    for drbd, link in replication.resources_with_links(site):
        if link.tells("c-min-rate") and resync.is_slow(resync.floor_kib(link["c-min-rate"].value)):
            edits = partial(drbd_option, site, drbd, "disk", "c-min-rate", "30M")
            yield option_hit(link, "c-min-rate", edits)
