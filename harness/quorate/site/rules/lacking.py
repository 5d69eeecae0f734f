"""What a node lacks of that which a resource needs there. `quorate collect` asks the nodes."""

from collections.abc import Iterator

from quorate.site.corosync.networks import member_at
from quorate.site.fencing import levels as fencing
from quorate.site.pacemaker import locations, node_dependencies
from quorate.site.read.source import Place
from quorate.site.remedy import Code
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site
from quorate.site.takeover import migration, obstacles, start_requirements
from quorate.site.takeover.obstacles import Obstacle


def lacked(site: Site, *kinds: str) -> Iterator[tuple[Obstacle, Place, str]]:
    """Yield the obstacles of some kinds on the nodes that may be chosen, with place and text."""
    for one in obstacles.lasting(site):
        if one.kind in kinds and locations.may_be_chosen(site, one.resource, one.node):
            yield (
                one,
                one.place or one.resource.params["config"].place,
                f"{one.resource.id}: {one.why}",
            )


@rule("error", explains=["file"])
def file_missing_on_node(site: Site) -> Hits:
    """A node that may run a resource lacks its file or its disk.

    At a failover to that node the start fails, and the resource stays down.

    On a node that has it, type `scp -p FILE NODE:FILE`. A disk such as DISK must not be copied: put
    it on DRBD or on shared storage, or take it out of the resource.
    """
    for one, place, text in lacked(site, "file"):
        definition = start_requirements.definition_on(site, one.resource, one.node)
        is_disk = one.name.startswith(("/dev/", "/sys/")) or (
            definition and one.name in definition.disks
        )
        file, disk = (None, one.name) if is_disk else (one.name, None)
        yield place, text, {"FILE": file, "DISK": disk, "NODE": one.node}


@rule("error", explains=["interface", "network"])
def network_missing_on_node(site: Site) -> Hits:
    """A node that may run a resource lacks its bridge, its interface or its libvirt network.

    At a failover to that node the start fails, and the resource stays down.

    Make INTERFACE on NODE as the other nodes have it, in the network's files, so that it comes back
    after a boot. On NODE, type `virsh net-start NETWORK` and `virsh net-autostart NETWORK`.
    """
    for one, place, text in lacked(site, "interface", "network"):
        interface, network = (one.name, None) if one.kind == "interface" else (None, one.name)
        yield place, text, {"INTERFACE": interface, "NETWORK": network, "NODE": one.node}


@rule("error", explains=["fencing", "program"])
def program_missing_on_node(site: Site) -> Hits:
    """A node lacks the agent, the unit or the daemon of a resource that it may run.

    At a failover to that node the resource stays down. Without a fence agent, the node cannot
    fence.

    Install PROGRAM on NODE as the other nodes have it. On NODE, type `systemctl unmask UNIT`. On
    NODE, type `systemctl enable --now DAEMON`. Then type `crm_resource --refresh --resource ID`.
    """
    for one, place, text in lacked(site, "program"):
        unit = site.running[one.node].units.get(one.name)
        is_masked = unit and unit["LoadState"].is_("masked")
        word = "DAEMON" if one.name == "libvirtd" else "UNIT" if is_masked else "PROGRAM"
        names = dict.fromkeys(("PROGRAM", "UNIT", "DAEMON")) | {word: one.name}
        yield place, text, names | {"NODE": one.node, "ID": one.resource.id}
    for node, own in fencing.of_each(site).items():
        for defect in (defect for defect in own.defects if defect.cause == "not installed"):
            names = {"PROGRAM": Code(f"the agent of {defect.device}"), "NODE": Code("each node")}
            text = f"{defect.device}, for {node}: {defect.text}"
            yield defect.place, text, names | {"UNIT": None, "DAEMON": None, "ID": defect.device}


@rule("error", explains=["hardware"])
def guest_does_not_fit_node(site: Site) -> Hits:
    """A node that may run a VM lacks its machine type, its CPU, its memory, or KVM.

    At a failover to that node the start fails, and the VM stays down.

    Give NODE what the line names, as by the same QEMU or by virtualization in its firmware. Or ask
    for less in FILE: `virsh domcapabilities` on NODE shows what it has.
    """
    for one, place, text in lacked(site, "hardware"):
        yield place, text, {"NODE": one.node, "FILE": one.resource.params["config"].text}


@rule("warning")
def migration_refused(site: Site) -> Hits:
    """A VM that may migrate live runs with something that another node lacks.

    Its migration fails, so a standby or a move restarts it.

    Give NODE what the line names. Or write a machine type and a CPU model that all nodes have in
    FILE, and restart the VM with `crm_resource --restart --resource ID`.
    """
    stopped = {(one.resource, one.node) for one in obstacles.lasting(site)}
    for guest in (
        one for one in start_requirements.running_guests(site) if one.meta["allow-migrate"].on
    ):
        for node in (node for node in site.running if (guest, node) not in stopped):
            if (why := migration.refusal(site, guest, node)) and locations.may_be_chosen(
                site, guest, node
            ):
                names = {"NODE": node, "FILE": guest.params["config"].text, "ID": guest.id}
                yield guest.place, f"{guest.id}, to {node}: {why}", names


@rule("error", explains=["not included"])
def drbd_file_not_included(site: Site) -> Hits:
    """No `include` of drbd.conf matches a file with a resource, or with the `common` section.

    drbdadm does not know what it says. The replica neither starts nor is promoted on that node, or
    it loses its options and handlers.

    Write `include "FILE";` in /etc/drbd.conf, or give the file a name that a pattern there matches.
    """
    for one in site.read.not_included:
        if content := " and ".join(one.resources) or ("`common`" if one.has_only_common else ""):
            file = one.file.place.file
            path = f"drbd.d/{file.rpartition('drbd.d/' if 'drbd.d/' in file else '/')[2]}"
            words = (pattern.partition(" ")[0] for pattern in one.patterns)
            patterns = " or ".join(f'"{word}"' for word in words) or "nothing"
            text = f"{path} has {content}, and drbd.conf includes {patterns}"
            yield one.file.entries[0].place, text, {"FILE": path}


@rule("error", explains=["lost node"], stops="nothing")
def resource_needs_node(site: Site) -> Hits:
    """A resource relies on one node of the cluster, wherever it runs.

    When that node is lost, so is the resource's server, or the target of the ping that places it.
    The resource then stays down, though another node is well.

    Ping a host outside the cluster, such as the router: `crm_resource -r PING -p host_list -v
    ROUTER`. Give ID a server outside the cluster, or one with an address that fails over.
    """
    for user, server in node_dependencies.on_servers(site):
        yield user.place, f"{user.id} has its server on {server}", {"PING": None, "ID": user.id}
    for name, ping in node_dependencies.pings(site).items():
        members = {host: member_at(site, host) for host in node_dependencies.targets(ping)}
        if members and all(members.values()) and node_dependencies.readers(site, name):
            text = f"{ping.id} pings only {' and '.join(dict.fromkeys(members.values()))}"
            yield ping.params["host_list"].place, text, {"PING": ping.id, "ID": None}
