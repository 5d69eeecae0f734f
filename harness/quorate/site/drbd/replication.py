"""DRBD within a cluster: which connections a failover depends on, and who keeps DRBD's quorum."""

from functools import lru_cache

from quorate.site import versions
from quorate.site.drbd import installed_wrappers
from quorate.site.names import node_named
from quorate.site.once import once
from quorate.site.read import drbd_show
from quorate.site.read.cib import Resource
from quorate.site.read.drbd import Drbd, Options
from quorate.site.site import Site
from quorate.survival.drbd_handler import Handler
from quorate.survival.drbd_quorum import Reach, lack_of_drbd_quorum, replicas_needed


def hosts_by_node(site: Site, drbd: Drbd) -> dict[str, str]:
    """Return DRBD's name for each member; nothing if the names do not fit together."""
    return _by_node((*site.nodes,), (*drbd.hosts,))


@lru_cache(maxsize=256)
def _by_node(nodes: tuple[str, ...], hosts: tuple[str, ...]) -> dict[str, str]:
    found = {node: host for node in nodes if (host := node_named(node, hosts))}
    found = {node: host for node, host in found.items() if node_named(host, nodes) == node}
    return found if len(found) > 1 else {}


def data_hosts(site: Site, drbd: Drbd) -> list[str]:
    """Return the hosts that may take over: no tiebreaker, and no replica outside the cluster."""
    hosts = [*hosts_by_node(site, drbd).values()]
    if not hosts or not (site.cib.nodes or len(site.corosync.nodes) == len(site.nodes)):
        # No file lists the members. A distant replica is the one that is not fenced or waited for.
        near = [one for one in drbd.connections if one.fences] or drbd.connections
        near = [one for one in near if not one.is_asynchronous] or near
        hosts = [host for host in drbd.hosts if any(host in one.hosts for one in near)]
    return [host for host in hosts if host not in drbd.diskless]


@once
def _links(site: Site) -> dict[Drbd, list[Options]]:
    found: dict[Drbd, list[Options]] = {}
    for drbd in site.drbds:
        hosts = {*data_hosts(site, drbd)}
        if drbd.section["stacked-on-top-of"]:  # its peer is another site
            found[drbd] = []
        elif drbd.connections:
            found[drbd] = [one for one in drbd.connections if {*one.hosts} <= hosts]
        else:
            found[drbd] = [drbd]
    return found


def links(site: Site, *drbds: Drbd) -> list[Options]:
    """Return the connections between data hosts: of some resources, or else of all."""
    return [link for drbd in drbds or site.drbds for link in _links(site)[drbd]]


def resources_with_links(site: Site) -> list[tuple[Drbd, Options]]:
    """Return each connection between data hosts, after its resource."""
    return [(drbd, link) for drbd in site.drbds for link in _links(site)[drbd]]


def id_in_cib(site: Site, name: str) -> str:
    """Return Pacemaker's id for the DRBD resource `name`, or else `name`."""
    ids = {replica.params["drbd_resource"].text: replica.id for replica in site.replicas}
    return ids.get(name, name)


def is_version_9(site: Site, drbd: Drbd) -> bool:
    """Return whether a resource runs on DRBD 9: by the loaded module, or else by its syntax."""
    loaded = versions.drbd(site)
    return loaded >= (9,) if loaded else drbd.is_version_9


def is_version_in_doubt(site: Site, drbd: Drbd) -> bool:
    """Return whether only the scripts of `drbd` show its version, and contradict each other."""
    if versions.drbd(site) or drbd.has_syntax_of_9 or not drbd.is_version_9:
        return False
    is_script_of_8 = drbd.word("fence-peer").endswith("fence-peer.sh")
    return is_script_of_8 or installed_wrappers.is_called(site, drbd)


def may_be_8_3(site: Site, drbd: Drbd) -> bool:
    """Return whether `drbd` may run on DRBD 8.3: by the loaded module, or else by its syntax."""
    if loaded_version := versions.drbd(site):
        return loaded_version < (8, 4)
    return drbd.has_syntax_of_8_3 and not drbd.is_version_9


def other_spellings(site: Site, drbd: Drbd) -> dict[str, str]:
    """Return the name in `drbd` of each node that Pacemaker spells differently."""
    return {node: host for node, host in hosts_by_node(site, drbd).items() if host != node}


@once
def loaded(site: Site) -> dict[str, dict[str, drbd_show.LoadedResource]]:
    """Return the resources in the kernel of each node that was read."""
    shown = {node: own.outputs.get("drbdsetup-show") for node, own in site.running.items()}
    return {node: drbd_show.resources(source) for node, source in shown.items() if source}


def file_on(site: Site, name: str, node: str) -> Drbd | None:
    """Return a resource as the files of a node that was read have it."""
    own = (one for one in site.drbd_copies if one.name == name and node in site.running)
    return next((one for one in own if one.place.file.startswith(site.running[node].folder)), None)


def in_effect(site: Site, options: Options, node: str) -> Options:
    """Return options as a node works with them now.

    The kernel keeps what it has loaded. A handler is looked up in the node's file at each call.
    """
    resource = loaded(site).get(node, {}).get(options.name)
    if not resource:
        return options
    values = {
        name: each[0].entry
        for name, each in resource.options.items()
        if len({one.entry.value for one in each}) == 1
    }
    if (own := file_on(site, options.name, node)) and not own.all("fence-peer", "outdate-peer"):
        values |= {name: own[name] for name in ("fence-peer", "outdate-peer")}
    return options.with_values(values)


def disk_moves(site: Site, replica: Resource) -> bool:
    """Return whether one copy moves between the nodes: on shared storage, or on another replica."""
    if drbd := site.drbd_of(replica):
        return bool(drbd.section["floating"] or drbd.section["stacked-on-top-of"])
    return any(not link.follower.promoted for link in site.constraints.colocations.of(replica.id))


def peers(drbd: Drbd, host: str) -> set[str]:
    """Return the hosts that one has a connection to."""
    return {end for one in drbd.connections if host in one.hosts for end in one.hosts} - {host}


def has_quorum_rule(drbd: Drbd) -> bool:
    """Return whether two parts of a resource can never both have DRBD's quorum."""
    voters = len({*drbd.hosts} - drbd.diskless) or 2
    own = [one for host, one in drbd.on.items() if host not in drbd.diskless] or [drbd]
    is_majority = (2 * replicas_needed(one.word("quorum"), voters) > voters for one in own)
    return sum(is_majority) >= min(2, len(own))


def lacks_quorum(drbd: Drbd, host: str, lost: set[str], own: Options | None = None) -> str:
    """Return why a host has no quorum after others were lost, or "". `own` are its options."""
    own, disks, clients = own or drbd.on[host], {*drbd.hosts} - drbd.diskless, drbd.diskless
    reached = {host, *peers(drbd, host)} - lost
    reach = Reach(len(disks), len(reached & disks), len(clients), len(reached & clients))
    return lack_of_drbd_quorum(reach, own.word("quorum"), own.word("quorum-minimum-redundancy"))


def handler_of(site: Site, link: Options, node: str = "") -> Handler:
    """Return the fence-peer handler of a connection: on a node, or else with the oldest tools."""
    drbd = next((one for one in site.drbds if one.name == link.name), None)
    return Handler(
        link.handler.value if link.fences else "",
        is_wrapper=installed_wrappers.is_called(site, link),
        is_drbd_9=bool(drbd and is_version_9(site, drbd)),
        pacemaker=versions.pacemaker(site),
        drbd_utils=versions.drbd_utils(site, node),
    )


def lacks_clone(site: Site, link: Options) -> bool:
    """Return whether the handler of a connection looks in vain for its resource in the CIB."""
    command = link.handler.value if link.fences and site.cib.whole else ""
    asks_cib = "crm-fence-peer" in command or (command and installed_wrappers.is_called(site, link))
    is_told = "master-id" in command or " -i " in command
    return bool(asks_cib) and not is_told and link.name not in _in_cib(site)


@once
def _in_cib(site: Site) -> set[str]:
    return {one.param("drbd_resource") for one in site.replicas}


def misreads_cib(site: Site, link: Options) -> bool:
    """Return whether DRBD's script is too old for the node states of the site's Pacemaker."""
    return handler_of(site, link).misreads_cib
