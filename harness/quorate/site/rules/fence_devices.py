"""Fence devices that work only with luck."""

import re
from functools import partial

from quorate.site.edits.cib import cib_value, renamed_parameter
from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.names import quotable
from quorate.site.pacemaker import locations
from quorate.site.read.cib import Resource, score
from quorate.site.remedy import Code, Names
from quorate.site.rules import proofs
from quorate.site.rules.fencing import NAME_ITS_NODES
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site
from quorate.survival.fence_device import IDLE_ACTIONS

REBOOT_ACTION = FixLabel(
    "State the fence device's action where Pacemaker looks for it", "The fence device restarts."
)
UNFENCING = FixLabel(
    "Give each node its SCSI key when it joins",
    "Pacemaker unfences each node, and restarts the resources there.",
)


@rule("error", stops="nothing")
def fence_device_shares_power(site: Site) -> Hits:
    """A node is fenced only by its own management controller (BMC, IPMI).

    When the node loses all power, so does the controller. The fencing fails, and nothing fails over
    until the administrator confirms it.

    Add a second fence device that does not need the node's power: a switched socket (PDU), or SBD.
    Then make it the node's last fencing level, with its id for SWITCH. With pcs, type `pcs stonith
    level add 1 NODE CONTROLLER`. With pcs, type `pcs stonith level add NEXT NODE SWITCH`. With
    crmsh, type `crm configure fencing_topology LEVELS`. With crmsh, type `echo 'fencing_topology
    UPDATED' | crm configure load update -` to replace levels that exist.
    """
    controllers = [
        (node, device)
        for node, node_fencing in fencing.of_each(site).items()
        for device in node_fencing.devices
        if fence_device.is_on_board(device) and node_fencing.shares_power
    ]
    new_levels = {
        node: f"{_levels_in_crmsh(site, node) or device.id} SWITCH" for node, device in controllers
    }
    topology = _names_for_topology(site, new_levels)
    for node, device in controllers:
        indexes = [score(level.get("index")) for level in fencing.levels_of(site, node)]
        names = {
            "NODE": node,
            "CONTROLLER": None if indexes else device.id,
            "NEXT": str(max(indexes, default=1) + 1),
        }
        yield Hit(
            device.place,
            f"{device.id}: {device.type}",
            Subject(device.id, part=node),
            related=(node,),
            names={**names, **topology},
        )


def _levels_in_crmsh(site: Site, node: str) -> str:
    """Return the fencing levels of `node` as crmsh writes them; "" if it has none."""
    return " ".join(level.get("devices", "") for level in fencing.levels_of(site, node))


def _names_for_topology(site: Site, new_levels: dict[str, str]) -> Names:
    """Return the names for the command of crmsh that gives some nodes `new_levels`.

    crmsh has the levels of all nodes in one statement, and refuses to create that a second time.
    """
    by_node = {node: _levels_in_crmsh(site, node) for node in site.nodes} | new_levels
    line = " ".join(f"{node}: {levels}" for node, levels in by_node.items() if levels)
    used, unused = "LEVELS", "UPDATED"
    if site.cib.find("fencing-topology"):
        used, unused = unused, used
    if re.fullmatch(r"[\w:,. -]+", line):
        return {used: Code(line), unused: None}
    return {unused: None}


@rule("note", fix=REBOOT_ACTION)
def fence_action_parameter(site: Site) -> Hits:
    """A fence device has the parameter `action`.

    Pacemaker passes the action itself. Depending on its version, this one replaces it or is
    ignored.

    To keep its effect, type `crm_resource -r DEVICE -p pcmk_reboot_action -v ACTION`. Then type
    `crm_resource -r DEVICE -d action`.
    """
    for device in fencing.devices(site):
        action = device.params["action"]
        if action and not action.is_(*IDLE_ACTIONS):  # nobody should keep such an effect
            yield Hit(
                action.place,
                f"{device.id}: {action}",
                Subject(device.id),
                state=quotable(action.text),
                names={"DEVICE": device.id, "ACTION": quotable(action.text)},
                edits=partial(renamed_parameter, site, device, "action", "pcmk_reboot_action"),
            )


@rule("warning")
def spare_fence_device_unusable(site: Site) -> Hits:
    """One of a node's fence devices or levels cannot be used. Another one can.

    When that other one fails too, the node is not fenced.

    Fix what the finding names, or remove the device. With pcs, type `pcs stonith delete DEVICE`.
    With crmsh, type `crm configure delete DEVICE`.
    """
    for node, node_fencing in fencing.of_each(site).items():
        for defect in node_fencing.defects:
            if node_fencing.works and defect.cause in ("stopped", "banned", "other"):
                yield Hit(
                    defect.place,
                    f"for {node}: {defect.text}",
                    Subject(defect.device, node),
                    state=defect.cause,
                    names={"DEVICE": defect.device},
                )


@rule("warning")
def fence_plug_by_name(site: Site) -> Hits:
    """A fence agent that wants the number of a plug or of a VM gets the node's name.

    Unless the device knows that name, each fencing fails, and the node's resources stay down.

    Map each node that the device switches, and no other: `crm_resource -r DEVICE -p pcmk_host_map
    -v 'NODE1:101;NODE2:102'`.
    """
    for node, node_fencing in fencing.of_each(site).items():
        for device in node_fencing.devices:
            if fencing.gets_name_for_number(device, node):
                text = f"{device.id}: {device.type} has no number for {node}"
                yield Hit(device.place, text, Subject(device.id, node), names={"DEVICE": device.id})


@rule("error", fix=NAME_ITS_NODES, proved_by=proofs.POWER_CUT)
def fence_device_for_any_node(site: Site) -> Hits:
    """A fence device switches one machine, and Pacemaker may use it for several nodes.

    The wrong machine is then switched off, and the lost node counts as fenced.

    Name its node: `crm_resource -r DEVICE -p pcmk_host_list -v NODE`. Remove pcmk_host_check.
    """
    for device in filter(fence_device.is_for_one_machine, fencing.devices(site)):
        nodes = [node for node in site.nodes if _may_be_used_for(site, device, node)]
        targets = fencing.targets(site, device)
        is_open = len(nodes) > max(1, len(fence_device.listed(device)))
        is_guess = not set(nodes) <= set(targets)
        if device.params and fencing.has_sure_names(site) and (is_open or is_guess):
            target = targets[0] if len(targets) == 1 else ""
            yield Hit(
                device.place,
                f"{device.id}, for {' and '.join(nodes)}",
                Subject(device.id, nodes[0]),
                state="+".join(nodes),
                related=tuple(nodes),
                names={"DEVICE": device.id, "NODE": target},
                edits=partial(_only_for_node, site, device, target),
            )


def _may_be_used_for(site: Site, device: Resource, node: str) -> bool:
    """Return whether Pacemaker may choose `device` to fence `node`, and another node can run it."""
    levels = [level.get("devices", "").split(",") for level in fencing.levels_of(site, node)]
    if device.is_stopped or (levels and not any(device.id in level for level in levels)):
        return False
    executors = set(locations.allowed(site, device.id)) - {node}
    return bool(executors) and fencing.accepts(site, device, node)


def _only_for_node(site: Site, device: Resource, node: str) -> Edits:
    """Yield the edits that restrict the fence device `device` to `node` with pcmk_host_list."""
    if not node:
        raise ByHand
    yield from cib_value(site, "param", device.id, "pcmk_host_list", node)
    yield from cib_value(site, "param", device.id, "pcmk_host_check", "")


@rule("error")
def fence_cuts_one_supply(site: Site) -> Hits:
    """A node has plugs in two switched sockets, and each alone counts as its fencing.

    With two power supplies the node goes on running, while its resources start elsewhere.

    Put both devices in one fencing level, and remove each level that has only one of them. With
    pcs, type `pcs stonith level add 1 NODE DEVICES`. With crmsh, type `crm configure
    fencing_topology LEVELS`. With crmsh, type `echo 'fencing_topology UPDATED' | crm configure load
    update -` to replace levels that exist.
    """
    sockets_by_node = {}
    for node, node_fencing in fencing.of_each(site).items():
        alone = (level[0] for level in node_fencing.levels if len(level) == 1)
        sockets = [device for device in alone if fence_device.SOCKETS.search(device.type)]
        with_plug = (socket for socket in sockets if fence_device.plug(socket, node))
        if len(set(map(fence_device.address, with_plug))) > 1:
            sockets_by_node[node] = sockets
    levels = {
        node: ",".join(socket.id for socket in sockets) for node, sockets in sockets_by_node.items()
    }
    for node, sockets in sockets_by_node.items():
        yield Hit(
            sockets[-1].place,
            f"{node}: {' or '.join(socket.id for socket in sockets)}",
            Subject(sockets[0].id, node),
            names={"NODE": node, "DEVICES": levels[node], **_names_for_topology(site, levels)},
        )


@rule("warning", fix=UNFENCING)
def unfencing_missing(site: Site) -> Hits:
    """A device fences by SCSI reservations, and does not provide unfencing.

    A node that joins or returns may not get its key, and then cannot write to the disks.

    Type `crm_resource -r DEVICE --meta -p provides -v unfencing`. Pacemaker then unfences each
    node, and restarts the resources there.
    """
    for device in fencing.devices(site):
        if device.type in fence_device.RESERVATIONS and not device.meta["provides"].is_(
            "unfencing"
        ):
            yield Hit(
                device.place,
                f"{device.id}: {device.type}",
                Subject(device.id),
                names={"DEVICE": device.id},
                edits=partial(cib_value, site, "meta", device.id, "provides", "unfencing"),
            )
