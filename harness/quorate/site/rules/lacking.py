"""What a node lacks of that which a resource needs there. `quorate collect` asks the nodes."""

from collections.abc import Iterator
from itertools import product

from quorate.site.corosync.networks import member_at
from quorate.site.fencing import levels as fencing
from quorate.site.pacemaker import locations, node_dependencies
from quorate.site.remedy import Code, Names
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site
from quorate.site.takeover import migration, obstacles, start_requirements
from quorate.site.takeover.obstacles import Obstacle


def obstacles_of_kind(site: Site, *kinds: str) -> Iterator[Obstacle]:
    """Yield the obstacles of some `kinds`, on the nodes that Pacemaker may choose."""
    for obstacle in obstacles.lasting(site):
        if obstacle.kind in kinds and locations.may_be_chosen(
            site, obstacle.resource, obstacle.node
        ):
            yield obstacle


def obstacle_hit(obstacle: Obstacle, names: Names) -> Hit:
    """Return the hit of `obstacle`, with `names` and its node for the remedy."""
    resource = obstacle.resource
    return Hit(
        obstacle.place or resource.params["config"].place,
        f"{resource.id}: {obstacle.why}",
        Subject(resource.id, obstacle.node, obstacle.name or obstacle.why),
        names={"NODE": obstacle.node, **names},
    )


@rule("error", explains=["file"])
def file_missing_on_node(site: Site) -> Hits:
    """A node that may run a resource lacks its file or its disk.

    At a failover to that node the start fails, and the resource stays down.

    On a node that has it, type `scp -p FILE NODE:FILE`. A disk such as DISK must not be copied: put
    it on DRBD or on shared storage, or take it out of the resource.
    """
    for obstacle in obstacles_of_kind(site, "file"):
        path = obstacle.name
        definition = start_requirements.definition_on(site, obstacle.resource, obstacle.node)
        if path.startswith(("/dev/", "/sys/")) or (definition and path in definition.disks):
            yield obstacle_hit(obstacle, {"FILE": None, "DISK": path})
        else:
            yield obstacle_hit(obstacle, {"FILE": path, "DISK": None})


@rule("error", explains=["interface", "network"])
def network_missing_on_node(site: Site) -> Hits:
    """A node that may run a resource lacks its bridge, its interface or its libvirt network.

    At a failover to that node the start fails, and the resource stays down.

    Make INTERFACE on NODE as the other nodes have it, in the network's files, so that it comes back
    after a boot. On NODE, type `virsh net-start NETWORK` and `virsh net-autostart NETWORK`.
    """
    for obstacle in obstacles_of_kind(site, "interface"):
        yield obstacle_hit(obstacle, {"INTERFACE": obstacle.name, "NETWORK": None})
    for obstacle in obstacles_of_kind(site, "network"):
        yield obstacle_hit(obstacle, {"INTERFACE": None, "NETWORK": obstacle.name})


@rule("error", explains=["fencing", "program"])
def program_missing_on_node(site: Site) -> Hits:
    """A node lacks the agent, the unit or the daemon of a resource that it may run.

    At a failover to that node the resource stays down. Without a fence agent, the node cannot
    fence.

    Install PROGRAM on NODE as the other nodes have it. On NODE, type `systemctl unmask UNIT`. On
    NODE, type `systemctl enable --now DAEMON`. Then type `crm_resource --refresh --resource ID`.
    """
    nothing = dict.fromkeys(("PROGRAM", "UNIT", "DAEMON"))
    for obstacle in obstacles_of_kind(site, "program"):
        unit = site.running[obstacle.node].units.get(obstacle.name)
        if obstacle.name == "libvirtd":
            word = "DAEMON"
        elif unit and unit["LoadState"].is_("masked"):
            word = "UNIT"
        else:
            word = "PROGRAM"
        yield obstacle_hit(obstacle, nothing | {word: obstacle.name, "ID": obstacle.resource.id})
    for node, node_fencing in fencing.of_each(site).items():
        for defect in node_fencing.defects:
            if defect.cause == "not installed":
                agent = Code(f"the agent of {defect.device}")
                yield Hit(
                    defect.place,
                    f"{defect.device}, for {node}: {defect.text}",
                    Subject(defect.device, node, "fence agent"),
                    names=nothing
                    | {"PROGRAM": agent, "NODE": Code("each node"), "ID": defect.device},
                )


@rule("error", explains=["hardware"])
def guest_does_not_fit_node(site: Site) -> Hits:
    """A node that may run a VM lacks its machine type, its CPU, its memory, or KVM.

    At a failover to that node the start fails, and the VM stays down.

    Give NODE what the line names, as by the same QEMU or by virtualization in its firmware. Or ask
    for less in FILE: `virsh domcapabilities` on NODE shows what it has.
    """
    for obstacle in obstacles_of_kind(site, "hardware"):
        yield obstacle_hit(obstacle, {"FILE": obstacle.resource.params["config"].text})


@rule("warning")
def migration_refused(site: Site) -> Hits:
    """A VM that may migrate live runs with something that another node lacks.

    Its migration fails, so a standby or a move restarts it.

    Give NODE what the line names. Or write a machine type and a CPU model that all nodes have in
    FILE, and restart the VM with `crm_resource --restart --resource ID`.
    """
    blocked = {(obstacle.resource, obstacle.node) for obstacle in obstacles.lasting(site)}
    for guest, node in product(start_requirements.running_guests(site), site.running):
        if not guest.meta["allow-migrate"].on or (guest, node) in blocked:
            continue
        why = migration.refusal(site, guest, node)
        if why and locations.may_be_chosen(site, guest, node):
            yield Hit(
                guest.place,
                f"{guest.id}, to {node}: {why}",
                Subject(guest.id, node),
                state=why,
                names={"NODE": node, "FILE": guest.params["config"].text, "ID": guest.id},
            )


@rule("error", explains=["not included"])
def drbd_file_not_included(site: Site) -> Hits:
    """No `include` of drbd.conf matches a file with a resource, or with the `common` section.

    drbdadm does not know what it says. The replica neither starts nor is promoted on that node, or
    it loses its options and handlers.

    Write `include "FILE";` in /etc/drbd.conf, or give the file a name that a pattern there matches.
    """
    for left_out in site.read.not_included:
        if not (left_out.resources or left_out.has_only_common):
            continue
        content = " and ".join(left_out.resources) or "`common`"
        file = left_out.file.place.file
        separator = "drbd.d/" if "drbd.d/" in file else "/"
        path = f"drbd.d/{file.rpartition(separator)[2]}"
        patterns = " or ".join(f'"{pattern.partition(" ")[0]}"' for pattern in left_out.patterns)
        yield Hit(
            left_out.file.entries[0].place,
            f"{path} has {content}, and drbd.conf includes {patterns or 'nothing'}",
            Subject(next(iter(left_out.resources), ""), part=path),
            names={"FILE": path},
        )


@rule("error", explains=["lost node"], stops="nothing")
def resource_needs_node(site: Site) -> Hits:
    """A resource relies on one node of the cluster, wherever it runs.

    When that node is lost, so is the resource's server, or the target of the ping that places it.
    The resource then stays down, though another node is well.

    Ping a host outside the cluster, such as the router: `crm_resource -r PING -p host_list -v
    ROUTER`. Give ID a server outside the cluster, or one with an address that fails over.
    """
    for user, server in node_dependencies.served_by_members(site):
        text = f"{user.id} has its server on {server}"
        yield Hit(user.place, text, Subject(user.id, server), names={"PING": None, "ID": user.id})
    for attribute, ping in node_dependencies.pings(site).items():
        members = [member_at(site, host) for host in node_dependencies.targets(ping)]
        if members and all(members) and node_dependencies.readers(site, attribute):
            yield Hit(
                ping.params["host_list"].place,
                f"{ping.id} pings only {' and '.join(dict.fromkeys(members))}",
                Subject(ping.id, members[0]),
                names={"PING": ping.id, "ID": None},
            )
