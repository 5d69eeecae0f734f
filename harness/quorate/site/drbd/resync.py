"""The rate to which DRBD throttles a resync while the primary writes."""

import re

from quorate.site.drbd import replication
from quorate.site.read.cib import Resource, score
from quorate.site.site import Site

DEFAULT_KIB, SLOW_BELOW_KIB = 250, 1024
KIB = {"": 1, "k": 1, "m": 2**10, "g": 2**20}


def floor_kib(c_min_rate: str) -> int:
    """Return a value of `c-min-rate` in KiB a second. With 0, DRBD does not throttle."""
    amount = re.match(r"(\d+)([kmg]?)", c_min_rate.lower() or str(DEFAULT_KIB))
    return score(amount[1]) * KIB[amount[2]] if amount else 0


def replica_floor_kib(site: Site, replica: Resource) -> int:
    """Return `c-min-rate` of `replica` in KiB a second; DRBD's default if no file has it."""
    drbd = site.drbd_of(replica)
    if not drbd:
        return DEFAULT_KIB
    links = replication.links(site, drbd)
    options = links[0] if links else drbd
    return floor_kib(options["c-min-rate"].value)


def is_slow(kib: int) -> bool:
    """Return whether the resync of a real disk would need days at `kib` KiB a second."""
    return 0 < kib < SLOW_BELOW_KIB
