"""Mistakes that keep a lost node from being fenced."""

import re
from collections.abc import Collection

from quorate.site.drbd import replication
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.names import node_named, quotable
from quorate.site.pacemaker import storage_dependencies
from quorate.site.read import status
from quorate.site.read.cib import Resource, Value
from quorate.site.remedy import Names
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site, short
from quorate.survival.fencing import Cause, Defect

LISTS = ("pcmk_host_list", "pcmk_host_map", "hostlist", "hostname")


def _unfenced(site: Site, *causes: Cause) -> Hits:
    """Yield the defects that leave a node without any fencing."""
    for node, own in fencing.of_each(site).items():
        for defect in () if own.works else own.defects:
            if defect.cause in causes:
                yield defect.place, f"for {node}: {defect.text}", _names(site, node, defect)


def _names(site: Site, node: str, defect: Defect) -> Names:
    is_ban = defect.ban in site.cib.by_id
    others = [other for other in site.nodes if other != node]
    names = {"NODE": node, "DEVICE": defect.device, "BAN": defect.ban if is_ban else None}
    opt_in = {"OTHER": others[0], "ID": f"{defect.device}-on-{others[0]}"} if others else {}
    return names | opt_in | ({"OTHER": None} if is_ban else {})


def _defects(site: Site, cause: Cause) -> Hits:
    """Yield the defects of one kind, also where another device would do."""
    for node, own in fencing.of_each(site).items():
        for defect in (defect for defect in own.defects if defect.cause == cause):
            yield defect.place, defect.text, _names(site, node, defect)


def _relies_on_drbd(site: Site) -> bool:
    """Return whether all data is on DRBD, and its quorum lets only one node write."""
    used = dict(storage_dependencies.promoters(site))
    if not used or not {*site.replicas} <= used.keys():
        return False
    on_drbd = (
        _follows(site, one, used) for one in site.cib.of_type(*storage_dependencies.ON_DISKS)
    )
    voting = (len(one.hosts) > 2 and replication.has_quorum_rule(one) for one in used.values())
    return all(voting) and all(on_drbd)


def _follows(site: Site, one: Resource, leaders: Collection[Resource]) -> bool:
    own = site.constraints.requirements.leaders(one.id)
    return one in leaders or any(site.cib.resources[end.id] in leaders for end in own)


@rule("error")
def fencing_off(site: Site) -> Hits:
    """Fencing is off.

    When a node hangs or the nodes lose sight of each other, a resource starts a second time while
    it still runs. Two copies of a guest or a file system destroy their data, or let it diverge.

    Give each node a fence device. Put one node at a time into standby, and test it with
    `stonith_admin --reboot NODE`. Then type `crm_attribute -n stonith-enabled -v true`.
    """
    if (option := site.options["stonith-enabled"]).off and not _relies_on_drbd(site):
        yield option.place, str(option)


@rule("error")
def fencing_left_to_drbd(site: Site) -> Hits:
    """Fencing is off, and only DRBD's quorum protects the data.

    LINBIT documents this design, and the replicas do not diverge. But a node that hangs or is cut
    off may keep its IP addresses, VMs and services while they start elsewhere. A stop that fails
    blocks the resource until the administrator comes.

    Add fence devices. Or else let DRBD reboot a node that loses its quorum: write
    `quorum-lost "echo b > /proc/sysrq-trigger";` in `handlers`.
    """
    if (option := site.options["stonith-enabled"]).off and _relies_on_drbd(site):
        yield option.place, f"{option}, with DRBD's quorum"


@rule("error", explains=["fencing"])
def fence_device_missing(site: Site) -> Hits:
    """A node has no fence device.

    When it is lost, Pacemaker waits for its fencing for ever, and its resources stay down. Without
    any device, Pacemaker starts nothing.

    List all nodes of a device, exactly as `crm_node --list` prints them: `crm_resource -r DEVICE -p
    LIST -v NODES`. If the node has no device at all, add one.
    """
    if fencing.is_on(site) and not (site.cib.whole or fencing.devices(site)):
        for place, text in (
            one for own in site.files.states for one in status.no_fence_device(own)
        ):
            yield place, text, {"DEVICE": None}
    names = {name.lower() for name in (*site.nodes, *site.cib.nodes, *site.cib.resources)}
    astray = [one for one in fencing.devices(site) if {*fence_device.listed(one)} - names]
    for node, own in fencing.of_each(site).items() if site.cib.whole else ():
        if own.works or own.defects or fencing.as_services(site):
            continue
        shared = [d for d in fencing.devices(site) if not fence_device.is_for_one_machine(d)]
        named = [one for one in fencing.devices(site) if short(node) in one.id.lower()]
        suspects = named or astray or shared
        lists = [(one, one.params[name]) for one in suspects for name in LISTS if one.params[name]]
        for one, value in lists:
            text = f'{node} is not in {value.name}="{quotable(value.text)}" of {one.id}'
            nodes = _with_node(site, one, value, node, is_its_own=one in named)
            yield value.place, text, {"DEVICE": one.id, "LIST": value.name, "NODES": nodes}
        if not lists:
            yield site.cib.nodes.get(node, site.options).place, node, {"DEVICE": None}


def _with_node(site: Site, device: Resource, hosts: Value, node: str, *, is_its_own: bool) -> str:
    """Return a list of hosts that has a node, or "" if the device may be another node's."""
    if quotable(hosts.text) != " ".join(hosts.text.split()):
        return ""
    is_map = hosts.name == "pcmk_host_map"
    entries = re.findall(r"[^\s;]+" if is_map else r"[^\s,;]+", hosts.text)
    names = [entry.partition(":")[0] for entry in entries]
    fixed = [
        node + entry.removeprefix(name) if node_named(name, site.nodes) == node else entry
        for name, entry in zip(names, entries, strict=True)
    ]
    if fixed != entries:
        return (";" if is_map else ",").join(fixed)
    if fence_device.is_for_one_machine(device):
        return node if is_its_own and not is_map else ""
    return "" if is_map else ",".join([*entries, node])


@rule("error", explains=["fencing"])
def node_cannot_be_fenced(site: Site) -> Hits:
    """None of a node's fence devices can switch it off after a power cut.

    Pacemaker waits for the fencing for ever, and the node's resources stay down.

    Give the node a level with a device that cuts its power: `pcs stonith level add 2 NODE SWITCH`,
    or `fencing_topology` in crmsh. Remove a level that cannot work. Put the node into standby, and
    test it with `stonith_admin --reboot NODE`. With SBD, the device of the last level may be
    "watchdog".
    """
    yield from _unfenced(site, "helper", "other") if site.cib.whole else ()


@rule("error", explains=["fencing"])
def fence_device_stopped(site: Site) -> Hits:
    """A fence device is stopped.

    Pacemaker does not use it. When its node is lost, that node's resources stay down.

    Type `crm_resource -r DEVICE --meta -p target-role -v Started`.
    """
    if fencing.of_each(site):
        yield from _unfenced(site, "stopped")
    elif all(one.is_stopped for one in fencing.devices(site)):
        for one in fencing.devices(site):
            yield one.meta["target-role"].place, one.id, {"DEVICE": one.id}


@rule("error", explains=["fencing"])
def fence_device_banned(site: Site) -> Hits:
    """No other node may use the fence device of a node.

    A node uses a device only if it may run it, with a score of 0 or more. So nobody can fence the
    lost node, and its resources stay down.

    Keep a device only from the node that it fences: `cibadmin --delete -X '<rsc_location
    id="BAN"/>'`. With symmetric-cluster=false, add `location ID DEVICE 0: OTHER` in crmsh, and the
    same for each other node.
    """
    yield from _unfenced(site, "banned")


@rule("error", explains=["fencing"])
def fence_devices_swapped(site: Site) -> Hits:
    """A fence device cuts the power of another node.

    When a node is lost, the survivor is switched off, and the lost one counts as fenced.

    Map each node to its own plug. Put one node at a time into standby, and test it with
    `stonith_admin --reboot NODE`.
    """
    yield from _defects(site, "swapped")


@rule("error", explains=["fencing"])
def fence_plug_missing(site: Site) -> Hits:
    """A fence device is for a node that its host map lacks.

    The agent gets the node's name for a plug, does not find it, and the fencing fails.

    Map each node that the device switches, and no other: `crm_resource -r DEVICE -p pcmk_host_map
    -v 'NODE1:PLUG1;NODE2:PLUG2'`.
    """
    yield from _defects(site, "no plug")


@rule("error", explains=["fencing"])
def fence_level_broken(site: Site) -> Hits:
    """A fencing level names a device that does not exist.

    That level always fails. Pacemaker tries no device outside the levels of a node.

    Write the id of a fence device; `stonith_admin --list-registered` has them.
    """
    for level in site.cib.find("fencing-topology/*") if site.cib.whole else ():
        for name in {*level.get("devices", "").replace(",", " ").split()} - {
            *site.cib.resources,
            "watchdog",
        }:
            yield site.cib.at(level), name


@rule("error", explains=["fencing"])
def fence_agent_for_tests(site: Site) -> Hits:
    """A node's only fence agent needs the node itself, needs the administrator, or does nothing.

    A node that hangs or has lost its network is not switched off.

    Use a switched socket, the node's management controller, or SBD. `stonith_admin
    --list-installed` has the agents.
    """
    yield from _unfenced(site, "for tests")
    for own in fencing.of_each(site).values():
        if all(one.type in fence_device.PRETEND for one in own.devices):
            yield from ((one.place, f"{one.id}: {one.type}") for one in own.devices)


@rule("error", explains=["fencing"])
def fence_delay_too_long(site: Site) -> Hits:
    """A fence agent waits for as long as a fencing may take.

    Each fencing times out before the agent acts.

    Write pcmk_delay_base instead of delay, or type `crm_attribute -n stonith-timeout -v SECONDS`.
    Raise the device's own timeout: `crm_resource -r DEVICE -p LIMIT -v LONGER`.
    """
    for device in fencing.devices(site):
        for one in fencing.too_slow(site, device):
            seconds, own = f"{one.wait_s + 60:.0f}", fencing.own_timeout(site, device)
            of_device = {"SECONDS": None, "DEVICE": device.id, "LIMIT": own, "LONGER": seconds}
            yield one.place, one.text, of_device if own else {"SECONDS": seconds, "LIMIT": None}


@rule("warning", "A guest stays down when the fence device refuses")
def fencing_gives_up(site: Site) -> Hits:
    """Pacemaker gives up a fencing after ten attempts or fewer.

    If a device refuses while it restarts, they are used up quickly: after 26 s in the lab. Guests
    then stay down until the next recheck, by default for 15 minutes.

    Type `crm_attribute -n stonith-max-attempts -v INFINITY` (Pacemaker 1.1.17 and later).
    """
    option = site.options["stonith-max-attempts"]
    if site.cib.whole and fencing.devices(site) and option.number <= 10:
        yield option.place, str(option)


@rule("error")
def startup_fencing_off(site: Site) -> Hits:
    """A node that was never seen is not fenced.

    A node that boots without its network starts resources that still run on the other one.

    Type `crm_attribute -n startup-fencing --delete`.
    """
    if (option := site.options["startup-fencing"]).off and fencing.is_on(site):
        yield option.place, str(option)
