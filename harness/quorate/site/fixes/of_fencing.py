"""Fixes of fence devices, and of how Pacemaker uses them."""

from quorate.site.drbd import replication
from quorate.site.fixes.fix import ByHand, Edits, Price, recipe
from quorate.site.fixes.settings import constraint, meta, name, option, value, without
from quorate.site.rules.hit import Hit
from quorate.site.site import Site


@recipe("fencing-off")
def switch_on(site: Site, hit: Hit) -> Edits:
    """Switch fencing on, and repeat a fencing until it succeeds.

    First test each device with `stonith_admin --reboot NODE`, in standby: with a broken one,
    nothing fails over. A node that is away now may be fenced at once.
    """
    if not any(one.is_fence_device for one in site.resources):
        raise ByHand("the cluster has no fence device")
    yield from never_give_up.make(site, hit)
    yield from option(site, "stonith-enabled", "true")


@recipe("fencing-gives-up")
def never_give_up(site: Site, _: Hit) -> Edits:
    """Repeat a fencing until it succeeds."""
    return option(site, "stonith-max-attempts", "INFINITY")


@recipe("startup-fencing-off")
def startup_fencing(site: Site, _: Hit) -> Edits:
    """Fence a node that was never seen.

    A node that is away now, and was not seen since the cluster's start, is fenced at once.
    """
    return option(site, "startup-fencing", "")


@recipe("fence-device-stopped")
def start_device(site: Site, hit: Hit) -> Edits:
    """Start the fence device.

    A fencing that has waited for the device begins at once.
    """
    device = name(hit, "DEVICE")
    return meta(site, device, site.cib.resources[device].meta["target-role"], "Started")


@recipe("fence-device-banned")
def allow_device(site: Site, hit: Hit) -> Edits:
    """Let another node use the fence device.

    A fencing that has waited for the device begins at once.
    """
    if ban := hit.names.get("BAN"):
        yield without(site, ban)
        return
    device = name(hit, "DEVICE")
    for node in (one for one in site.nodes if one != name(hit, "NODE")):
        where = {"rsc": device, "node": node, "score": "0"}
        yield constraint(site, "rsc_location", f"{device}-on-{node}", where)


@recipe("fence-device-missing", "fence-device-for-any-node")
def list_node(site: Site, hit: Hit) -> Edits:
    """Tell Pacemaker which nodes the fence device switches.

    Only the names suggest that. Test it with `stonith_admin --reboot NODE`, in standby.
    """
    device = name(hit, "DEVICE")
    if hosts := hit.names.get("LIST"):
        yield from value(site, "param", device, hosts, name(hit, "NODES"))
    else:
        yield from value(site, "param", device, "pcmk_host_list", name(hit, "NODE"))
        yield from value(site, "param", device, "pcmk_host_check", "")


@recipe("fence-race")
def delay_one_device(site: Site, hit: Hit) -> Edits:
    """Let the first node survive when the two lose sight of each other.

    After a power cut of that node, the failover takes 15 s longer.
    """
    if hit.names:
        return value(site, "param", name(hit, "DEVICE"), "pcmk_delay_base", name(hit, "SECONDS"))
    return value(site, "param", hit.text.partition(":")[0], "pcmk_delay_max", 15)


@recipe("priority-delay-short")
def priority_delay(site: Site, hit: Hit) -> Edits:
    """Let the node with the important resources survive a split.

    After a power cut of that node, the failover takes longer by as much.
    """
    if any(link.handler_wait_s for link in replication.links(site)):
        raise ByHand("crm-fence-peer.sh and the promotion must first wait longer")
    return option(site, "priority-fencing-delay", name(hit, "SECONDS"))


@recipe("fence-delay-too-long", "sbd-outlasts-fencing")
def fencing_timeout(site: Site, hit: Hit) -> Edits:
    """Give a fencing more time than its device waits."""
    if limit := hit.names.get("LIMIT"):
        yield Price("The fence device restarts.")
        yield from value(site, "param", name(hit, "DEVICE"), limit, name(hit, "LONGER"))
    else:
        yield from option(site, "stonith-timeout", name(hit, "SECONDS"))


@recipe("fence-action-parameter")
def reboot_action(site: Site, hit: Hit) -> Edits:
    """State the fence device's action where Pacemaker looks for it.

    The fence device restarts.
    """
    return _renamed(site, name(hit, "DEVICE"), "action", "pcmk_reboot_action")


@recipe("fence-option-misplaced")
def device_parameter(site: Site, hit: Hit) -> Edits:
    """Give the fence device its own parameter for the option.

    The value was ignored so far, and takes effect.
    """
    return _renamed(site, name(hit, "DEVICE"), name(hit, "OPTION"), name(hit, "PARAMETER"))


def _renamed(site: Site, device: str, old: str, new: str) -> Edits:
    params = site.cib.resources[device].params
    if not params[new]:
        yield from value(site, "param", device, new, params[old].text)
    yield from value(site, "param", device, old, "")


@recipe("unfencing-missing")
def unfencing(site: Site, hit: Hit) -> Edits:
    """Give each node its SCSI key when it joins.

    Pacemaker unfences each node, and restarts the resources there.
    """
    return value(site, "meta", name(hit, "DEVICE"), "provides", "unfencing")
