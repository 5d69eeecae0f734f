"""SBD: fencing by a watchdog, with or without a shared disk. See sbd(8)."""

from math import ceil

from quorate.site.once import once
from quorate.site.read.cib import Resource, Value, Values
from quorate.site.read.source import Place
from quorate.site.site import Site


@once
def settings(site: Site) -> list[Values]:
    """Return the settings in each copy of /etc/default/sbd. The last line of a name counts."""
    found = []
    for source in site.files.of("sbd"):
        lines = source.matches(r"(?:export +)?(SBD_\w+)=(.*)")
        values = [Value(line[1], line[2].strip("\"' "), place) for place, line in lines]
        found.append(Values(Place(source.name), reversed(values)))
    return found


def watchdog_timeouts(site: Site) -> list[tuple[Place, float]]:
    """Return the watchdog's timeout in each copy, in seconds."""
    values = (one["SBD_WATCHDOG_TIMEOUT"] for one in settings(site))
    return [(value.place, value.seconds(5)) for value in values]


def watchdog_s(site: Site) -> int:
    """Return the longest timeout of a watchdog, or SBD's default."""
    return ceil(max((seconds for _, seconds in watchdog_timeouts(site)), default=5))


def msgwait_s(site: Site, device: Resource) -> int:
    """Return how long a device waits for SBD. Only the disk knows, so it is as sbd(8) advises."""
    return 2 * watchdog_s(site) if "sbd" in device.type else 0


def waited_s(site: Site) -> float:
    """Return how long Pacemaker waits for a watchdog; 0 if it does not, or no file says."""
    option = site.options["stonith-watchdog-timeout"]
    if option.text.startswith("-"):
        return max((2 * seconds for _, seconds in watchdog_timeouts(site)), default=0)
    return option.seconds()


def is_trusted(site: Site) -> bool:
    """Return whether a lost node counts as fenced after a wait. The cluster sets have-watchdog."""
    waits = site.options["stonith-watchdog-timeout"].seconds()
    return bool(waits) and not site.options["have-watchdog"].off
