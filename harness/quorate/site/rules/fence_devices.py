"""Fence devices that work only with luck."""

import re

from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.names import quotable
from quorate.site.pacemaker import locations
from quorate.site.read.cib import Resource
from quorate.site.remedy import Code
from quorate.site.rules.rule import Hit, Hits, rule
from quorate.site.site import Site


@rule("error", stops="splits")
def fence_race(site: Site) -> Hits:
    """Two nodes fence each other after the same delay.

    When they lose sight of each other, both may be switched off.

    Delay the device of the node that shall survive by 15 s more than the other one: `crm_resource
    -r DEVICE -p pcmk_delay_base -v SECONDS`. With one device for both, set pcmk_delay_max instead.
    priority-fencing-delay works only if a resource has a priority.
    """
    first = {node: level for node in fencing.of_each(site) if (level := _first_level(site, node))}
    if site.votes != 2 or len(first) != 2 or site.corosync.quorum["auto_tie_breaker"].number(0):
        return
    devices = {one for level in first.values() for one in level}
    delays = {sum(fence_device.delay_s(one, node) for one in own) for node, own in first.items()}
    varies = any(
        fence_device.longest_delay_s(one, node) > fence_device.delay_s(one, node)
        for node, own in first.items()
        for one in own
    )
    # Most switched sockets take one login at a time.
    common = (one for one in devices if all(one in own for own in first.values()))
    in_turn = any(fence_device.SOCKETS.search(one.type) for one in common)
    if len(delays) == 1 and not (varies or in_turn or _by_priority(site)):
        # One device is delayed, whichever place is read. That of the first node is as good as any.
        delayed = next(iter(first.values()))[0]
        seconds = f"{delayed.params['pcmk_delay_base'].seconds() + 15:.0f}"
        names = {"DEVICE": delayed.id, "SECONDS": seconds} if len(devices) > 1 else {}
        for one in devices if all(map(_races, devices)) else ():
            unless = "" if site.cib.whole else "unless the rest of the configuration has a delay"
            yield Hit(one.params["delay"].place, f"{one.id}: {max(delays):g} s", names, (), unless)


def _first_level(site: Site, node: str) -> list[Resource]:
    """If no device works, a stopped one counts: it will race as soon as it is started."""
    own = fencing.of_each(site)[node]
    stopped = [
        d for d in fencing.devices(site) if d.is_stopped and node in fencing.targets(site, d)
    ]
    return own.levels[0] if own.levels else stopped[:1]


def _races(device: Resource) -> bool:
    """A disk lets one side win, and so may a heuristic. Some files are cut down to the ids."""
    is_shown = bool(device.params) or not fence_device.is_on_board(device)
    return is_shown and device.type not in (*fence_device.RESERVATIONS, *fence_device.HELPERS)


def _by_priority(site: Site) -> bool:
    """priority-fencing-delay does nothing unless a resource has a priority."""
    has_priority = any(one.meta["priority"].number > 0 for one in site.resources)
    return has_priority and bool(site.options["priority-fencing-delay"].seconds())


@rule("warning")
def priority_delay_short(site: Site) -> Hits:
    """priority-fencing-delay is no longer than the delay of a fence device.

    When the nodes lose each other, the one with the important resources may be fenced first.

    Make it twice as long: `crm_attribute -n priority-fencing-delay -v SECONDS`. If DRBD calls
    crm-fence-peer.sh itself, first raise its `--timeout` and that of the promotion by as much.
    """
    option = site.options["priority-fencing-delay"]
    for node, own in fencing.of_each(site).items() if _by_priority(site) else ():
        for one in own.devices:
            if (delay_s := fence_device.longest_delay_s(one, node)) >= option.seconds():
                text = f"{option}, and {one.id} waits up to {delay_s:g} s"
                yield option.place, text, {"SECONDS": f"{2 * delay_s:.0f}"}


@rule("error", stops="nothing")
def fence_device_shares_power(site: Site) -> Hits:
    """A node is fenced only by its own management controller.

    When the node loses all power, so does the controller. The fencing fails, and nothing fails over
    until the administrator confirms it.

    Add a switched socket or SBD as a later level. Type `pcs stonith level add 1 NODE CONTROLLER`
    and `pcs stonith level add 2 NODE SWITCH`. In crmsh, one line has all nodes: `fencing_topology
    LEVELS`.
    """
    found = [
        (node, one)
        for node, own in fencing.of_each(site).items()
        for one in filter(fence_device.is_on_board, own.devices)
        if own.shares_power
    ]
    levels = _topology(site, {node: f"{one.id} SWITCH" for node, one in found})
    for node, one in found:
        yield one.place, f"{one.id}: {one.type}", {"NODE": node, "CONTROLLER": one.id, **levels}


def _topology(site: Site, new: dict[str, str]) -> dict[str, str]:
    """Return the levels of all nodes as crmsh writes them, with `new` ones for some."""
    old = {
        node: " ".join(one.get("devices", "") for one in fencing.levels_of(site, node))
        for node in site.nodes
    }
    line = " ".join(f"{node}: {levels}" for node, levels in (old | new).items() if levels)
    return {"LEVELS": Code(line)} if re.fullmatch(r"[\w:,. -]+", line) else {}


@rule("note")
def fence_action_parameter(site: Site) -> Hits:
    """A fence device has the parameter `action`.

    Pacemaker passes the action itself. Depending on its version, this one replaces it or is
    ignored.

    To keep its effect, type `crm_resource -r DEVICE -p pcmk_reboot_action -v ACTION`. Then type
    `crm_resource -r DEVICE -d action`.
    """
    for one in fencing.devices(site):
        if action := one.params["action"]:
            yield (
                action.place,
                f"{one.id}: {action}",
                {"DEVICE": one.id, "ACTION": quotable(action.text)},
            )


@rule("warning")
def spare_fence_device_unusable(site: Site) -> Hits:
    """One of a node's fence devices or levels cannot be used. Another one can.

    When that other one fails too, the node is not fenced.

    Fix what the line names, or remove the device: `pcs stonith delete DEVICE`, or
    `crm configure delete DEVICE`.
    """
    for node, own in fencing.of_each(site).items():
        for one in own.defects if own.works else ():
            if one.cause in ("stopped", "banned", "other"):
                yield one.place, f"for {node}: {one.text}", {"DEVICE": one.device}


@rule("warning")
def fence_plug_by_name(site: Site) -> Hits:
    """A fence agent that wants the number of a plug or of a VM gets the node's name.

    Unless the device knows that name, each fencing fails, and the node's resources stay down.

    Map each node that the device switches, and no other: `crm_resource -r DEVICE -p pcmk_host_map
    -v 'NODE1:101;NODE2:102'`.
    """
    for node, own in fencing.of_each(site).items():
        for one in (one for one in own.devices if fencing.gets_name_for_number(one, node)):
            yield one.place, f"{one.id}: {one.type} has no number for {node}", {"DEVICE": one.id}


@rule("error")
def fence_device_for_any_node(site: Site) -> Hits:
    """A fence device switches one machine, and Pacemaker may use it for several nodes.

    The wrong machine is then switched off, and the lost node counts as fenced.

    Name its node: `crm_resource -r DEVICE -p pcmk_host_list -v NODE`. Remove pcmk_host_check.
    """
    for one in filter(fence_device.is_for_one_machine, fencing.devices(site)):
        nodes = [node for node in site.nodes if _may_be_used(site, one, node)]
        is_open = len(nodes) > max(1, len(fence_device.listed(one)))
        is_guess = not {*nodes} <= {*fencing.targets(site, one)}
        if one.params and fencing.has_sure_names(site) and (is_open or is_guess):
            meant = fencing.targets(site, one)
            names = {"DEVICE": one.id, "NODE": meant[0] if len(meant) == 1 else ""}
            yield one.place, f"{one.id}, for {' and '.join(nodes)}", names


def _may_be_used(site: Site, device: Resource, node: str) -> bool:
    levels = [one.get("devices", "").split(",") for one in fencing.levels_of(site, node)]
    if device.is_stopped or (levels and not any(device.id in level for level in levels)):
        return False
    others = {*locations.allowed(site, device.id)} - {node}
    return bool(others) and fencing.accepts(site, device, node)


@rule("error")
def fence_cuts_one_supply(site: Site) -> Hits:
    """A node has plugs in two switched sockets, and each alone counts as its fencing.

    With two power supplies the node goes on running, while its resources start elsewhere.

    Put both devices in one level: `pcs stonith level add 1 NODE DEVICES`. In crmsh, one line has
    all nodes: `fencing_topology LEVELS`.
    """
    found = {}
    for node, own in fencing.of_each(site).items():
        alone = [level[0] for level in own.levels if len(level) == 1]
        sockets = [one for one in alone if fence_device.SOCKETS.search(one.type)]
        if len({fence_device.address(d) for d in sockets if fence_device.plug(d, node)}) > 1:
            found[node] = sockets
    ids = {node: ",".join(one.id for one in sockets) for node, sockets in found.items()}
    for node, sockets in found.items():
        names = {"NODE": node, "DEVICES": ids[node], **_topology(site, ids)}
        yield sockets[-1].place, f"{node}: {ids[node].replace(',', ' or ')}", names


@rule("warning")
def unfencing_missing(site: Site) -> Hits:
    """A device fences by SCSI reservations, and does not provide unfencing.

    A node that joins or returns may not get its key, and then cannot write to the disks.

    Type `crm_resource -r DEVICE --meta -p provides -v unfencing`. Pacemaker then unfences each
    node, and restarts the resources there.
    """
    for one in fencing.devices(site):
        if one.type in fence_device.RESERVATIONS and not one.meta["provides"].is_("unfencing"):
            yield one.place, f"{one.id}: {one.type}", {"DEVICE": one.id}
