"""What DRBD 8.4 and DRBD 9 take in their files."""

from collections.abc import Mapping
from typing import NamedTuple

from quorate.plan.twin import DRBD, DRBD_9

OPTIONS = {
    "options": "on-no-data-accessible",
    "startup": "wfc-timeout degr-wfc-timeout outdated-wfc-timeout wait-after-sb",
    "disk": """on-io-error fencing disk-barrier disk-flushes disk-drain md-flushes resync-rate
        al-extents al-updates discard-zeroes-if-aligned disable-write-same c-plan-ahead
        c-delay-target c-fill-target c-max-rate c-min-rate disk-timeout read-balancing
        rs-discard-granularity""",
    "net": """protocol timeout max-epoch-size max-buffers unplug-watermark connect-int ping-int
        sndbuf-size rcvbuf-size ko-count allow-two-primaries after-sb-0pri after-sb-1pri
        after-sb-2pri always-asbp rr-conflict ping-timeout data-integrity-alg tcp-cork on-congestion
        congestion-fill congestion-extents csums-alg csums-after-crash-only verify-alg use-rle
        socket-check-timeout""",
    "handlers": "fence-peer after-resync-target",
}
"""By section, as `drbdsetup-84 xml-help` lists them."""
NEW_IN_9 = {
    "options": """auto-promote auto-promote-timeout quorum on-no-quorum quorum-minimum-redundancy
        on-suspended-primary-outdated twopc-timeout twopc-retry-timeout peer-ack-window
        peer-ack-delay max-io-depth""",
    "net": "fencing allow-remote-read",
    "handlers": "unfence-peer",
}
QUORUM = ("quorum", "on-no-quorum", "quorum-minimum-redundancy")


class Dialect(NamedTuple):
    """The options and the scripts of one version of DRBD."""

    version: str
    file: str
    """The twin's file in this dialect."""
    section: dict[str, str]
    """The section of each option."""
    scripts: tuple[str, ...]
    """The fence-peer handlers of drbd-utils."""


def _section_by_option(options: Mapping[str, str]) -> dict[str, str]:
    """Return the section of each option, given the `options` of each section."""
    return {name: within for within, names in options.items() for name in names.split()}


OF_8_4 = Dialect(
    "8.4", DRBD, _section_by_option(OPTIONS), ("crm-fence-peer.sh", "stonith_admin-fence-peer.sh")
)
OF_9 = Dialect(
    "9",
    DRBD_9,
    OF_8_4.section | _section_by_option(NEW_IN_9),
    ("crm-fence-peer.9.sh", *OF_8_4.scripts),
)
