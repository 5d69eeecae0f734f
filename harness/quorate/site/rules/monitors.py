"""Mistakes in the monitors of resources."""

from functools import partial
from itertools import combinations

from quorate.site import versions
from quorate.site.edits.cib import operation
from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.read.cib import PROMOTED, Resource
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

ADD_MONITORS = FixLabel("Monitor the resource, in each of its roles")


@rule("error", stops="nothing", fix=ADD_MONITORS, proved_by=proofs.KILLED_QEMU)
def monitor_missing(site: Site) -> Hits:
    """A resource has no monitor.

    When it fails, Pacemaker goes on showing it as started, and does nothing.

    Add `op monitor interval=30s timeout=60s`.
    """
    for resource in site.resources:
        if resource.monitors or "sbd" in resource.type:
            continue
        if resource.is_fence_device:
            unless = "it fences without"
        else:
            unless = "" if site.cib.whole else "unless the rest of the configuration adds one"
        edits = partial(missing_monitors, site, resource)
        yield Hit(resource.place, resource.id, Subject(resource.id), unless=unless, edits=edits)


def missing_monitors(site: Site, resource: Resource) -> Edits:
    """Yield the edits that give `resource` a monitor in each of its roles."""
    stated = [op for op in resource.operations if op["name"].is_("monitor")]
    if len(stated) != len(resource.monitors):
        raise ByHand("it has a monitor that is switched off")
    if not resource.is_promotable:
        interval = "60s" if resource.is_fence_device else "30s"
        yield from operation(site, resource, f"monitor/{interval}", timeout="60s")
        return
    watches_promoted = {monitor["role"].is_(*PROMOTED) for monitor in resource.monitors}
    taken_s = {monitor["interval"].seconds() for monitor in resource.monitors}
    free_s = (seconds for seconds in range(29, 99, 2) if seconds not in taken_s)
    for is_promoted, role in zip((True, False), versions.roles(site), strict=True):
        if is_promoted not in watches_promoted:
            yield from operation(
                site, resource, f"monitor/{next(free_s)}s", role=role, timeout="60s"
            )


@rule("error")
def monitors_share_interval(site: Site) -> Hits:
    """Two monitors of a resource have one interval.

    Pacemaker tells them apart by it, and ignores one.

    Give each role another interval, as `interval=29s` and `interval=31s`.
    """
    for resource in site.resources:
        if resource.element.get("template"):
            continue
        for first, second in combinations(resource.monitors, 2):
            interval = second["interval"]
            if first["interval"].seconds() == interval.seconds():
                subject = Subject(resource.id, part=f"{interval.seconds():g}s")
                yield Hit(second.place, f"{resource.id}: {interval}", subject)
