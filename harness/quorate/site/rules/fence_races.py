"""Two nodes that fence each other at the same time."""

from functools import partial

from quorate.site.drbd import replication
from quorate.site.edits.cib import bounded, cib_value, cluster_option
from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.read.cib import Resource
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

DELAY_ONE_DEVICE = FixLabel(
    "Let the first node survive when the two lose sight of each other",
    "After a power cut of that node, the failover takes 15 s longer.",
)
PRIORITY_DELAY = FixLabel(
    "Let the node with the important resources survive a split",
    "After a power cut of that node, the failover takes longer by as much.",
)
HEAD_START_S = 15


@rule("error", stops="splits", fix=DELAY_ONE_DEVICE, proved_by=proofs.SPLIT, is_race=True)
def fence_race(site: Site) -> Hits:
    """Two nodes fence each other after the same delay.

    When they lose sight of each other, both may be switched off.

    Delay the device of the node that shall survive by 15 s more than the other one: `crm_resource
    -r DEVICE -p pcmk_delay_base -v SECONDS`. With one device for both, set pcmk_delay_max instead.
    priority-fencing-delay works only if a resource has a priority.
    """
    levels = {node: level for node in fencing.of_each(site) if (level := _first_level(site, node))}
    if site.votes != 2 or len(levels) != 2 or site.corosync.quorum["auto_tie_breaker"].number(0):
        return
    devices = {device for level in levels.values() for device in level}
    delays_s = {
        sum(fence_device.delay_s(device, node) for device in level)
        for node, level in levels.items()
    }
    if len(delays_s) > 1 or _one_side_wins(site, levels) or not all(map(_can_race, devices)):
        return
    # One device is delayed, whichever place is read. That of the first node is as good as any.
    delayed = next(iter(levels.values()))[0]
    if len(devices) > 1:
        seconds = f"{delayed.params['pcmk_delay_base'].seconds() + HEAD_START_S:.0f}"
        names = {"DEVICE": delayed.id, "SECONDS": seconds}
        edits = partial(cib_value, site, "param", delayed.id, "pcmk_delay_base", seconds)
    else:
        names = {}
        edits = partial(cib_value, site, "param", delayed.id, "pcmk_delay_max", HEAD_START_S)
    for device in devices:
        yield Hit(
            device.params["delay"].place,
            f"{device.id}: {max(delays_s):g} s",
            Subject(device.id),
            names=names,
            unless="" if site.cib.whole else "unless the rest of the configuration has a delay",
            edits=edits,
        )


def _first_level(site: Site, node: str) -> list[Resource]:
    """Return the fence devices that Pacemaker tries first for `node`.

    If no device of `node` works, a stopped one counts: it will race as soon as it is started.
    """
    if levels := fencing.of_each(site)[node].levels:
        return levels[0]
    for device in fencing.devices(site):
        if device.is_stopped and node in fencing.targets(site, device):
            return [device]
    return []


def _one_side_wins(site: Site, levels: dict[str, list[Resource]]) -> bool:
    """Return whether chance, a priority or a shared socket decides between the first `levels`."""
    for node, level in levels.items():
        for device in level:
            is_random = fence_device.longest_delay_s(device, node) > fence_device.delay_s(
                device, node
            )
            is_shared = all(device in other for other in levels.values())
            # Most switched sockets take one login at a time.
            if is_random or (is_shared and fence_device.SOCKETS.search(device.type)):
                return True
    return _delays_by_priority(site)


def _can_race(device: Resource) -> bool:
    """Return whether two nodes could fence each other at once with a device such as `device`.

    A disk lets one side win, and so may a heuristic. Some files are cut down to the ids.
    """
    is_shown = bool(device.params) or not fence_device.is_on_board(device)
    return is_shown and device.type not in (*fence_device.RESERVATIONS, *fence_device.HELPERS)


def _delays_by_priority(site: Site) -> bool:
    """Return whether priority-fencing-delay is set, and takes effect.

    It does nothing unless a resource has a priority.
    """
    has_priority = any(resource.meta["priority"].number > 0 for resource in site.resources)
    return has_priority and bool(site.options["priority-fencing-delay"].seconds())


@rule("warning", fix=PRIORITY_DELAY, proved_by=proofs.SPLIT, is_race=True)
def priority_delay_short(site: Site) -> Hits:
    """priority-fencing-delay is no longer than the delay of a fence device.

    When the nodes lose each other, the one with the important resources may be fenced first.

    Make it twice as long: `crm_attribute -n priority-fencing-delay -v SECONDS`. If DRBD calls
    crm-fence-peer.sh itself, first raise its `--timeout` and that of the promotion by as much.
    """
    if not _delays_by_priority(site):
        return
    option = site.options["priority-fencing-delay"]
    for node, node_fencing in fencing.of_each(site).items():
        for device in node_fencing.devices:
            delay_s = fence_device.longest_delay_s(device, node)
            if delay_s >= option.seconds():
                yield Hit(
                    option.place,
                    f"{option}, and {device.id} waits up to {delay_s:g} s",
                    Subject(device.id),
                    names={"SECONDS": f"{2 * delay_s:.0f}"},
                    edits=partial(_priority_delay, site, 2 * delay_s),
                )


def _priority_delay(site: Site, delay_s: float) -> Edits:
    """Return the edits that set priority-fencing-delay to `delay_s`."""
    if any(link.handler_wait_s for link in replication.links(site)):
        raise ByHand("crm-fence-peer.sh and the promotion must first wait longer")
    return cluster_option(site, "priority-fencing-delay", bounded(delay_s))
