"""Fence devices that report success, and leave the node running."""

from quorate.site.fencing import levels as fencing
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site


@rule("error")
def fence_action_leaves_node_on(site: Site) -> Hits:
    """A fence device runs an action that does not switch the node off.

    The agent reports success, so Pacemaker tries no later level. If the node only hangs or is cut
    off, its resources then run twice. `diag` only sends an interrupt.

    Type `crm_resource -r DEVICE -d PARAMETER`. For a kernel dump, put the device into one level
    with fence_kdump instead, and add a later level that switches the node off.
    """
    for node_fencing in fencing.of_each(site).values():
        for device, action in fencing.idle_devices(site, node_fencing):
            yield Hit(
                action.place,
                f"{device.id}: {action}",
                Subject(device.id, part=action.name),
                state=action.text.lower(),
                names={"DEVICE": device.id, "PARAMETER": action.name},
            )
