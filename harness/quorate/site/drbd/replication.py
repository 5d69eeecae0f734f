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
    """Return the host name in `drbd` for each member; nothing if the names do not fit together."""
    return _match_names((*site.nodes,), (*drbd.hosts,))


@lru_cache(maxsize=256)
def _match_names(nodes: tuple[str, ...], hosts: tuple[str, ...]) -> dict[str, str]:
    """Return the one of `hosts` that each of `nodes` means; nothing if fewer than two fit."""
    matches = {}
    for node in nodes:
        host = node_named(node, hosts)
        if host and node_named(host, nodes) == node:
            matches[node] = host
    return matches if len(matches) > 1 else {}


def data_hosts(site: Site, drbd: Drbd) -> list[str]:
    """Return the hosts of `drbd` that may take over: no tiebreaker, none outside the cluster."""
    hosts = [*hosts_by_node(site, drbd).values()]
    if not hosts or not (site.cib.nodes or len(site.corosync.nodes) == len(site.nodes)):
        # No file lists the members. A distant replica is the one that is not fenced or waited for.
        near = [link for link in drbd.connections if link.fences] or drbd.connections
        near = [link for link in near if not link.is_asynchronous] or near
        hosts = [host for host in drbd.hosts if any(host in link.hosts for link in near)]
    return [host for host in hosts if host not in drbd.diskless]


@once
def _data_links(site: Site) -> dict[Drbd, list[Options]]:
    """Return the connections between the data hosts of each DRBD resource."""
    by_drbd: dict[Drbd, list[Options]] = {}
    for drbd in site.drbds:
        hosts = {*data_hosts(site, drbd)}
        if drbd.section["stacked-on-top-of"]:  # its peer is another site
            by_drbd[drbd] = []
        elif drbd.connections:
            by_drbd[drbd] = [link for link in drbd.connections if {*link.hosts} <= hosts]
        else:
            by_drbd[drbd] = [drbd]
    return by_drbd


def links(site: Site, *drbds: Drbd) -> list[Options]:
    """Return the options of each connection between data hosts, in `drbds` or in all resources."""
    return [link for drbd in drbds or site.drbds for link in _data_links(site)[drbd]]


def resources_with_links(site: Site) -> list[tuple[Drbd, Options]]:
    """Return a pair of resource and connection for each connection between data hosts."""
    return [(drbd, link) for drbd in site.drbds for link in _data_links(site)[drbd]]


def id_in_cib(site: Site, name: str) -> str:
    """Return Pacemaker's id for the DRBD resource `name`, or else `name`."""
    ids = {replica.params["drbd_resource"].text: replica.id for replica in site.replicas}
    return ids.get(name, name)


def is_version_9(site: Site, drbd: Drbd) -> bool:
    """Return whether `drbd` runs on DRBD 9: by the loaded module, or else by its syntax."""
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
    """Return the DRBD resources in the kernel of each collected node, by node and by name."""
    shown = {node: running.outputs.get("drbdsetup-show") for node, running in site.running.items()}
    return {node: drbd_show.resources(source) for node, source in shown.items() if source}


def file_on(site: Site, name: str, node: str) -> Drbd | None:
    """Return the DRBD resource `name` as the collected files of `node` have it, or None."""
    if node not in site.running:
        return None
    for copy in site.drbd_copies:
        if copy.name == name and copy.place.file.startswith(site.running[node].folder):
            return copy
    return None


def in_effect(site: Site, options: Options, node: str) -> Options:
    """Return the DRBD `options` with the values that are in effect on `node` now.

    The kernel keeps what it has loaded. A handler is looked up in the node's file at each call.
    """
    resource = loaded(site).get(node, {}).get(options.name)
    if not resource:
        return options
    values = {}
    for name, occurrences in resource.options.items():
        is_same_everywhere = len({option.entry.value for option in occurrences}) == 1
        if is_same_everywhere:
            values[name] = occurrences[0].entry
    if (in_file := file_on(site, options.name, node)) and not in_file.all(
        "fence-peer", "outdate-peer"
    ):
        values |= {name: in_file[name] for name in ("fence-peer", "outdate-peer")}
    return options.with_values(values)


def disk_moves(site: Site, replica: Resource) -> bool:
    """Return whether a copy of `replica` moves between nodes: on shared storage, or stacked."""
    if drbd := site.drbd_of(replica):
        return bool(drbd.section["floating"] or drbd.section["stacked-on-top-of"])
    return any(not link.follower.promoted for link in site.constraints.colocations.of(replica.id))


def peers(drbd: Drbd, host: str) -> set[str]:
    """Return the hosts of `drbd` that `host` has a connection to."""
    return {end for link in drbd.connections if host in link.hosts for end in link.hosts} - {host}


def has_quorum_rule(drbd: Drbd) -> bool:
    """Return whether the quorum settings of `drbd` let at most one side of a split have quorum."""
    voters = len({*drbd.hosts} - drbd.diskless) or 2
    host_options = [options for host, options in drbd.on.items() if host not in drbd.diskless] or [
        drbd
    ]
    is_majority = (
        2 * replicas_needed(options.word("quorum"), voters) > voters for options in host_options
    )
    return sum(is_majority) >= min(2, len(host_options))


def lacks_quorum(drbd: Drbd, host: str, lost: set[str], options: Options | None = None) -> str:
    """Return why `host` has no DRBD quorum without the hosts `lost`, or "".

    `options` take the place of those in the files.
    """
    options = options or drbd.on[host]
    disks, clients = set(drbd.hosts) - drbd.diskless, drbd.diskless
    reached = {host, *peers(drbd, host)} - lost
    reach = Reach(len(disks), len(reached & disks), len(clients), len(reached & clients))
    return lack_of_drbd_quorum(
        reach, options.word("quorum"), options.word("quorum-minimum-redundancy")
    )


def handler_of(site: Site, link: Options, node: str = "") -> Handler:
    """Return the fence-peer handler of `link`: on `node`, or else with the oldest drbd-utils."""
    drbd = next((resource for resource in site.drbds if resource.name == link.name), None)
    return Handler(
        link.handler.value if link.fences else "",
        is_wrapper=installed_wrappers.is_called(site, link),
        is_drbd_9=bool(drbd and is_version_9(site, drbd)),
        pacemaker=versions.pacemaker(site),
        drbd_utils=versions.drbd_utils(site, node),
    )


def lacks_clone(site: Site, link: Options) -> bool:
    """Return whether the fence-peer handler of `link` looks in vain for its resource in the CIB."""
    command = link.handler.value if link.fences and site.cib.whole else ""
    asks_cib = "crm-fence-peer" in command or (command and installed_wrappers.is_called(site, link))
    has_master_id = "master-id" in command or " -i " in command
    return bool(asks_cib) and not has_master_id and link.name not in _drbd_names_in_cib(site)


@once
def _drbd_names_in_cib(site: Site) -> set[str]:
    """Return the names of the DRBD resources that Pacemaker manages."""
    return {replica.param("drbd_resource") for replica in site.replicas}


def misreads_cib(site: Site, link: Options) -> bool:
    """Return whether DRBD's script is too old for the node states of the site's Pacemaker."""
    return handler_of(site, link).misreads_cib
