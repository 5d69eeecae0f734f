"""The rate to which DRBD throttles a resync while the primary writes."""

import re

from quorate.site.drbd import replication
from quorate.site.read.cib import Resource, score
from quorate.site.site import Site

DEFAULT_KIB, SLOW_BELOW_KIB = 250, 1024
KIB = {"": 1, "k": 1, "m": 2**10, "g": 2**20}


def floor_kib(c_min_rate: str) -> int:
    """Return a value of `c-min-rate` in KiB a second. With 0, DRBD does not throttle."""
    found = re.match(r"(\d+)([kmg]?)", c_min_rate.lower() or str(DEFAULT_KIB))
    return score(found[1]) * KIB[found[2]] if found else 0


def floor_of(site: Site, replica: Resource) -> int:
    """Return that of a resource of Pacemaker; DRBD's default if the files do not have it."""
    drbd = site.drbd_of(replica)
    return floor_kib([*replication.links(site, drbd), drbd][0]["c-min-rate"].value if drbd else "")


def is_slow(kib: int) -> bool:
    """Return whether a real disk would need days at that rate."""
    return 0 < kib < SLOW_BELOW_KIB
