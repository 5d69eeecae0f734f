"""The inventory of a site in words: its nodes, votes, fencing, storage and what runs where."""

from collections.abc import Iterator

from quorate.report.forecast_words import MOST
from quorate.site.check.check import Checked
from quorate.site.coverage.not_in_files import assumed
from quorate.site.fencing import levels as fencing
from quorate.site.forecast.simulation import State
from quorate.site.pacemaker import storage_dependencies
from quorate.site.pacemaker.node_attributes import has_state
from quorate.site.secrets import device
from quorate.site.site import Site
from quorate.text import named


def overview(checked: Checked) -> dict[str, str]:
    """Return the inventory of the cluster, a line for each title such as "Nodes" or "Fencing"."""
    site = checked.site
    guests = [guest.id for guest in site.guests]
    lines = {
        "Nodes": [_node_with_state(checked, node) for node in site.nodes],
        "Votes": [*_vote_phrases(site)],
        "Rings": [str(site.corosync.rings)] if site.corosync.totem else [],
        "Fencing": [*_fencing_phrases(site)],
        "Storage": _storage_names(site),
        "Guests": guests or sorted({definition.name for definition in site.definitions}),
        "Others": _other_resources(site),
        "Needs": [f"{user.id} on {disk.id}" for user, disk in storage_dependencies.storage(site)],
    }
    if checked.now:
        lines |= _placement_lines(site, checked.now)
    if assumptions := assumed(site):
        lines["Assumed"] = [assumptions]
    hide = checked.secrets.hide
    return {title: hide(named(names, MOST)) for title, names in lines.items() if names}


def _storage_names(site: Site) -> list[str]:
    """Return the DRBD resources and file systems of `site`, as "DRBD r0" and "ext4 on /dev/x"."""
    drbd_names = [replica.param("drbd_resource") for replica in site.replicas]
    drbd_names += [drbd.name for drbd in site.drbds]
    names = [f"DRBD {drbd_name}" for drbd_name in dict.fromkeys(drbd_names)]
    for mount in site.cib.of_type("Filesystem"):
        shown_device = device(mount.param("device"))
        names.append(f"{mount.param('fstype')} on {shown_device}")
    return names


def _other_resources(site: Site) -> list[str]:
    """Return each primitive that is no VM, fence device or storage, as "ip (IPaddr2)"."""
    names = []
    for resource in site.resources:
        is_storage = resource.type in ("drbd", "Filesystem")
        if not (resource.is_guest or resource.is_fence_device or is_storage):
            names.append(f"{resource.id} ({resource.type})")
    return names


def _placement_lines(site: Site, now: State) -> dict[str, list[str]]:
    """Return the resources in the state `now`, by titles such as "Runs on east" and "Failed"."""
    if has_state(site):
        runs, running = "Runs", now.began.running
    else:
        runs, running = "Would run", now.running
    guest_nodes = sorted({node for nodes in running.values() for node in nodes} - {*site.nodes})
    lines = {}
    for node in (*site.nodes, *guest_nodes):
        lines[f"{runs} on {node}"] = [name for name in sorted(running) if node in running[name]]
    all_ids = [resource.id for resource in site.resources]
    lines[f"{runs} nowhere"] = [name for name in all_ids if name not in running]
    lines["Failed"] = sorted(now.began.failed)
    lines["Pending"] = [*_pending_actions(site, now)] if has_state(site) else []
    return lines


def _pending_actions(site: Site, now: State) -> Iterator[str]:
    """Yield what Pacemaker does next in the state `now`. The forecast starts after that."""
    yield from (f"fence {node}" for node in now.began.to_fence)
    for resource in site.resources:
        before, after = (state.running.get(resource.id, []) for state in (now.began, now))
        start, stop = ("promote", "demote") if resource.is_promotable else ("start", "stop")
        yield from (f"{start} {resource.id} on {node}" for node in after if node not in before)
        if before and not after:
            yield f"{stop} {resource.id}"


def _node_with_state(checked: Checked, name: str) -> str:
    """Return the node `name`, with "(unclean)", "(offline)" or "(standby)" if it is so."""
    known = checked.site.cib.nodes.get(name)
    if checked.now and name in checked.now.began.unclean:
        return f"{name} (unclean)"
    if checked.now and name not in checked.now.online:
        return f"{name} (offline)"
    return f"{name} (standby)" if known and known.attributes["standby"].on else name


def _vote_phrases(site: Site) -> Iterator[str]:
    """Yield the phrases on the votes of `site`, its quorum device and its no-quorum-policy."""
    corosync = site.corosync
    if site.corosyncs:
        yield f"{site.votes} with two_node" if corosync.two_node else f"{site.votes} in all"
        if corosync.device:
            yield f"{corosync.device_votes} of a quorum device"
    if site.cib.whole:
        yield f"without quorum: {site.options['no-quorum-policy'].text or 'stop'}"


def _fencing_phrases(site: Site) -> Iterator[str]:
    """Yield a phrase for each fence device of `site`, and one if it has none or fencing is off."""
    for fence_device in fencing.devices(site):
        nodes = " and ".join(fencing.targets(site, fence_device)) or "no node"
        yield f"{fence_device.type} for {nodes}{' (stopped)' if fence_device.is_stopped else ''}"
    if not fencing.is_on(site):
        yield "off"
    elif fencing.by_watchdog(site):
        yield "watchdog"
    elif not fencing.devices(site):
        yield "no device" if site.cib.whole else "not shown"
