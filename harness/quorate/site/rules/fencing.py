"""Mistakes that keep a lost node from being fenced: no fencing, or no device for the node."""

import re
from collections.abc import Collection
from functools import partial

from quorate.site.drbd import replication
from quorate.site.edits.cib import cib_value, cluster_option, has_setting
from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.names import node_named, quotable
from quorate.site.pacemaker import storage_dependencies
from quorate.site.read import status
from quorate.site.read.cib import Resource, Value
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site, short

LISTS = ("pcmk_host_list", "pcmk_host_map", "hostlist", "hostname")
SWITCH_ON = FixLabel(
    "Switch fencing on, and repeat a fencing until it succeeds",
    "First test each device with `stonith_admin --reboot NODE`, in standby: with a broken one, "
    "nothing fails over. A node that is away now may be fenced at once.",
)
NAME_ITS_NODES = FixLabel(
    "Tell Pacemaker which nodes the fence device switches",
    "Only the names suggest which node that is. Afterwards, put the node into standby, and test "
    "the device with `stonith_admin --reboot NODE`.",
)


def _relies_on_drbd(site: Site) -> bool:
    """Return whether all data is on DRBD, and its quorum lets only one node write."""
    promoters = dict(storage_dependencies.promoters(site))
    if not promoters or not set(site.replicas) <= promoters.keys():
        return False
    if not all(
        len(drbd.hosts) > 2 and replication.has_quorum_rule(drbd) for drbd in promoters.values()
    ):
        return False
    users_of_disks = site.cib.of_type(*storage_dependencies.ON_DISKS)
    return all(_follows(site, user, promoters) for user in users_of_disks)


def _follows(site: Site, resource: Resource, leaders: Collection[Resource]) -> bool:
    """Return whether `resource` is one of `leaders`, or cannot run without one of them."""
    required = site.constraints.requirements.leaders(resource.id)
    return resource in leaders or any(site.cib.resources[end.id] in leaders for end in required)


@rule("error", fix=SWITCH_ON, proved_by=proofs.ISOLATION)
def fencing_off(site: Site) -> Hits:
    """Fencing is off.

    When a node hangs or the nodes lose sight of each other, a resource starts a second time while
    it still runs. Two copies of a guest or a file system destroy their data, or let it diverge.

    Give each node a fence device. Put one node at a time into standby, and test it with
    `stonith_admin --reboot NODE`. Then type `crm_attribute -n stonith-enabled -v true`.
    """
    option = site.options["stonith-enabled"]
    if option.off and not _relies_on_drbd(site):
        yield Hit(option.place, str(option), edits=partial(_fencing_on, site))


def _fencing_on(site: Site) -> Edits:
    """Yield the edits that set stonith-enabled, and let Pacemaker retry a fencing for ever."""
    if not any(resource.is_fence_device for resource in site.resources):
        raise ByHand("the cluster has no fence device")
    if has_setting(site, "stonith-max-attempts"):
        yield from cluster_option(site, "stonith-max-attempts", "INFINITY")
    yield from cluster_option(site, "stonith-enabled", "true")


@rule("error")
def fencing_left_to_drbd(site: Site) -> Hits:
    """Fencing is off, and only DRBD's quorum protects the data.

    LINBIT documents this design, and the replicas do not diverge. But a node that hangs or is cut
    off may keep its IP addresses, VMs and services while they start elsewhere. A stop that fails
    blocks the resource until the administrator comes.

    Add fence devices. Or else let DRBD reboot a node that loses its quorum: write
    `quorum-lost "echo b > /proc/sysrq-trigger";` in `handlers`.
    """
    option = site.options["stonith-enabled"]
    if option.off and _relies_on_drbd(site):
        yield Hit(option.place, f"{option}, with DRBD's quorum")


@rule("error", explains=["fencing"], fix=NAME_ITS_NODES, proved_by=proofs.POWER_CUT)
def fence_device_missing(site: Site) -> Hits:
    """A node has no fence device.

    When it is lost, Pacemaker waits for its fencing for ever, and its resources stay down. Without
    any device, Pacemaker starts nothing.

    List all nodes of a device, exactly as `crm_node --list` prints them: `crm_resource -r DEVICE -p
    LIST -v NODES`. If the node has no device at all, add one.
    """
    if site.cib.whole:
        for node, node_fencing in fencing.of_each(site).items():
            if not (node_fencing.works or node_fencing.defects or fencing.as_services(site)):
                yield from _lists_without(site, node)
    elif fencing.is_on(site) and not fencing.devices(site):
        for source in site.files.states:
            for place, text in status.no_fence_device(source):
                yield Hit(place, text, names={"DEVICE": None})


def _lists_without(site: Site, node: str) -> Hits:
    """Yield a hit for each fence device's host list that probably should name `node`.

    Without such a list, yield one hit for the node itself.
    """
    devices = fencing.devices(site)
    known_names = {name.lower() for name in (*site.nodes, *site.cib.nodes, *site.cib.resources)}
    named_after_node = [device for device in devices if short(node) in device.id.lower()]
    with_unknown_hosts = [
        device for device in devices if set(fence_device.listed(device)) - known_names
    ]
    for_several = [device for device in devices if not fence_device.is_for_one_machine(device)]
    suspects = named_after_node or with_unknown_hosts or for_several
    host_lists = [
        (device, device.params[name])
        for device in suspects
        for name in LISTS
        if device.params[name]
    ]
    for device, hosts in host_lists:
        new_hosts = _list_with_node(
            site, device, hosts, node, is_its_own=device in named_after_node
        )
        yield Hit(
            hosts.place,
            f'{node} is not in {hosts.name}="{quotable(hosts.text)}" of {device.id}',
            Subject(device.id, node),
            names={"DEVICE": device.id, "LIST": hosts.name, "NODES": new_hosts},
            edits=partial(cib_value, site, "param", device.id, hosts.name, new_hosts)
            if new_hosts
            else None,
        )
    if not host_lists:
        place = site.cib.nodes.get(node, site.options).place
        yield Hit(place, node, Subject(node=node), names={"DEVICE": None})


def _list_with_node(
    site: Site, device: Resource, hosts: Value, node: str, *, is_its_own: bool
) -> str:
    """Return the host list `hosts` of `device` corrected to name `node`; "" if that is unsafe.

    It is unsafe, for example, if `device` may be another node's.
    """
    if quotable(hosts.text) != " ".join(hosts.text.split()):
        return ""
    is_map = hosts.name == "pcmk_host_map"
    entries = re.findall(r"[^\s;]+" if is_map else r"[^\s,;]+", hosts.text)
    respelt = []
    for entry in entries:
        name, colon, plug = entry.partition(":")
        respelt.append(f"{node}{colon}{plug}" if node_named(name, site.nodes) == node else entry)
    if respelt != entries:
        return (";" if is_map else ",").join(respelt)
    if is_map:
        return ""
    if fence_device.is_for_one_machine(device):
        return node if is_its_own else ""
    return ",".join([*entries, node])
