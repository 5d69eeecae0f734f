"""SBD: fencing by a watchdog, with or without a shared disk. See sbd(8)."""

import re
from math import ceil

from quorate.site.once import once
from quorate.site.read.cib import Resource, Value, Values
from quorate.site.read.source import Place
from quorate.site.site import Site
from quorate.survival.fence_setup import trusts_watchdog


@once
def settings(site: Site) -> list[Values]:
    """Return the settings in each copy of /etc/default/sbd. The last line of a name counts."""
    copies = []
    for source in site.files.of("sbd"):
        lines = source.matches(r"(?:export +)?(SBD_\w+)=(.*)")
        values = [Value(line[1], line[2].strip("\"' "), place) for place, line in lines]
        copies.append(Values(Place(source.name), reversed(values)))
    return copies


def watchdog_timeouts(site: Site) -> list[tuple[Place, float]]:
    """Return the watchdog's timeout in seconds: on each disk, or else in each copy of the file."""
    values = on_disks(site, "watchdog") or [copy["SBD_WATCHDOG_TIMEOUT"] for copy in settings(site)]
    return [(value.place, value.seconds(5)) for value in values]


def watchdog_s(site: Site) -> int:
    """Return the longest timeout of a watchdog, or SBD's default."""
    return ceil(max((seconds for _, seconds in watchdog_timeouts(site)), default=5))


def msgwait_s(site: Site, device: Resource) -> int:
    """Return how long a device waits for SBD: as its disks say, or else as sbd(8) advises."""
    waits_s = (value.number for value in on_disks(site, "msgwait"))
    return max(waits_s, default=2 * watchdog_s(site)) if "sbd" in device.type else 0


def on_disks(site: Site, timeout: str) -> list[Value]:
    """Return a `timeout`, such as `msgwait`, from the header of each disk that was read."""
    headers = {
        disk: disk_header
        for running in site.running.values()
        for disk, disk_header in running.sbd_disks.items()
        if disk_header
    }
    return [header[timeout] for header in headers.values() if header[timeout]]


def settings_on(site: Site, node: str) -> Values:
    """Return the settings in the file of a node that was read."""
    copies = (
        copy for copy in settings(site) if copy.place.file.startswith(site.running[node].folder)
    )
    return next(copies, Values(site.running[node].place("daemons")))


def options_on(site: Site, node: str) -> Value:
    """Return SBD_OPTS in a node's own file."""
    copies = (copy for copy in settings(site) if site.owner_of(copy.place.file) == node)
    return next(copies, Values(site.options.place))["SBD_OPTS"]


def running_options(site: Site, node: str) -> Value:
    """Return the name that a node's SBD runs with, as an option; if that is unknown, SBD_OPTS."""
    lines = site.running[node].lines("sbd-slots", r"-n \S+") if node in site.running else ()
    return next(
        (Value("SBD_OPTS", line[0], place) for place, line in lines), options_on(site, node)
    )


def is_used(site: Site) -> bool:
    """Return whether the cluster's fencing relies on SBD."""
    by_disk = any(
        resource.is_fence_device and "sbd" in resource.type for resource in site.resources
    )
    return not site.options["stonith-enabled"].off and (by_disk or is_trusted(site))


def disks(site: Site, node: str) -> list[str]:
    """Return the disks that SBD and its fence devices use on `node`, which was read."""
    devices = (resource for resource in site.resources if resource.is_fence_device)
    parameters = (device.params for device in devices if "sbd" in device.type)
    values = [settings_on(site, node)["SBD_DEVICE"]]
    values += [params["devices"] or params["sbd_device"] for params in parameters]
    paths = (path for value in values for path in re.findall(r"/[^\s;,]+", value.text))
    return [*dict.fromkeys(paths)] if is_used(site) else []


def cannot_write(site: Site, node: str) -> bool:
    """Return whether a node is known to lack the majority of the disks, which a fencing needs."""
    headers = site.running[node].sbd_disks.values() if node in site.running else ()
    return bool(headers) and 2 * sum(map(bool, headers)) <= len(headers)


def waited_s(site: Site) -> float:
    """Return how long Pacemaker waits for a watchdog; 0 if it does not, or no file says."""
    option = site.options["stonith-watchdog-timeout"]
    if option.text.startswith("-"):
        return max((2 * seconds for _, seconds in watchdog_timeouts(site)), default=0)
    return option.seconds()


def is_trusted(site: Site) -> bool:
    """Return whether a lost node counts as fenced after a wait."""
    return trusts_watchdog(lambda name: site.options[name].text)
