"""Fixes of DRBD's options."""

from quorate.site.drbd import replication
from quorate.site.fixes.fix import ByHand, Edits, recipe
from quorate.site.fixes.of_handlers import SCRIPTS
from quorate.site.fixes.settings import drbd_option, drbds_of
from quorate.site.rules.hit import Hit
from quorate.site.site import Site


def _set(site: Site, hit: Hit, section: str, setting: str, new: str) -> Edits:
    for drbd in drbds_of(site, hit):
        yield from drbd_option(site, drbd, section, setting, new)


@recipe("slow-peer-holds-writes")
def ko_count(site: Site, hit: Hit) -> Edits:
    """Drop a secondary whose disk hangs after three timeouts."""
    return _set(site, hit, "net", "ko-count", "3")


@recipe("lost-peer-noticed-late", "promotion-ends-before-drbd")
def ping_int(site: Site, hit: Hit) -> Edits:
    """Let DRBD notice a lost peer before Corosync does.

    A link that is silent for about 2 s is dropped, and DRBD fences. DRBD's manual wants `ping-int`
    above `timeout`.
    """
    for drbd in drbds_of(site, hit):
        if not (drbd.fences or replication.has_quorum_rule(drbd)):
            raise ByHand("DRBD must first fence")
    return _set(site, hit, "net", "ping-int", "1")


@recipe("resync-slow")
def resync_rate(site: Site, hit: Hit) -> Edits:
    """Keep a resync at 30 MiB/s or more, a third of a link of 1 Gbit/s."""
    return _set(site, hit, "disk", "c-min-rate", "30M")


@recipe("split-brain-discards")
def keep_both_sides(site: Site, hit: Hit) -> Edits:
    """Let no split brain throw writes away."""
    safe = {"0": "discard-zero-changes", "1": "consensus", "2": "disconnect"}
    setting = hit.text.split()[0]
    return _set(site, hit, "net", setting, safe[setting[-4]])


@recipe("split-brain-unnoticed")
def notify(site: Site, hit: Hit) -> Edits:
    """Mail a split brain to root."""
    return _set(site, hit, "handlers", "split-brain", f"{SCRIPTS}/notify-split-brain.sh root")


@recipe("disk-errors-passed-on")
def detach(site: Site, hit: Hit) -> Edits:
    """Detach a disk that fails."""
    return _set(site, hit, "disk", "on-io-error", "detach")


@recipe("flushes-off")
def flush(site: Site, hit: Hit) -> Edits:
    """Flush the disk's cache.

    Writes are slower. A cache with a battery does not need it.
    """
    if hit.text.startswith("no-"):
        raise ByHand("it is in the syntax of DRBD 8.3")
    return _set(site, hit, "disk", hit.text.split()[0], "yes")


@recipe("replication-asynchronous", "protocol-refused")
def protocol_c(site: Site, hit: Hit) -> Edits:
    """Acknowledge a write only when both disks have it.

    Each write waits for the peer's disk.
    """
    for drbd in drbds_of(site, hit):
        yield from drbd_option(site, drbd, "net", "on-congestion", "")
        yield from drbd_option(site, drbd, "net", "protocol", "C")


@recipe("drbd-timeouts-contradict")
def timeouts_in_order(site: Site, hit: Hit) -> Edits:
    """Put DRBD's timeouts back to their defaults.

    A link that needed longer timeouts is dropped sooner.
    """
    for setting, usual in (("ping-timeout", "5"), ("timeout", "60"), ("connect-int", "10")):
        for drbd in (one for one in drbds_of(site, hit) if one[setting]):
            yield from drbd_option(site, drbd, "net", setting, usual)


@recipe("second-primary-allowed")
def one_primary(site: Site, hit: Hit) -> Edits:
    """Let DRBD refuse a second primary.

    A VM can no longer be migrated live by hand.
    """
    return _set(site, hit, "net", "allow-two-primaries", "")


@recipe("promoted-at-boot")
def no_promotion_at_boot(site: Site, hit: Hit) -> Edits:
    """Leave each promotion to Pacemaker."""
    return _set(site, hit, "startup", "become-primary-on", "")
