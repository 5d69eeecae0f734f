"""Corosync's votes, from a site's files and from what its nodes have counted."""

from collections.abc import Collection, Mapping
from functools import partial

from quorate.site.corosync.networks import aliases, listed
from quorate.site.names import node_named
from quorate.site.once import once
from quorate.site.read.corosync import addresses, name_of
from quorate.site.read.sections import Directive
from quorate.site.site import Site
from quorate.survival.corosync_outputs import Tally, tallies
from quorate.survival.votes import TIE_BREAKER, TWO_NODE, Votes

UNNAMED = 2**32
"""Ids from here on stand for those that no file has."""


@once
def device_host(site: Site) -> str:
    """Return the node that runs the server of the quorum device, or "" if it is another machine."""
    for host in _device_names(site):
        for section in site.corosync.nodes:
            if host in (entry.value.lower() for entry in addresses(section)):
                return name_of(section)
        node = node_named(host, site.nodes)
        in_other_domain = "." in host and "." in node and host != node.lower()
        if node and not in_other_domain:
            return node
    if device_resource(site):
        return ""
    for node, running in site.running.items():
        if any(running.lines("qnetd", "own$")):  # the server's address is one of this node's
            return node
    return ""


@once
def device_resource(site: Site) -> str:
    """Return the cluster's own VM or address at which the quorum device's server is, or ""."""
    names = _device_names(site)
    server_macs = {
        line[1]
        for running in site.running.values()
        for _, line in running.lines("qnetd", r"card (\S+)")
    }
    for guest in site.guests:
        definition = site.definition_of(guest)
        macs = definition.root.iterfind("devices/interface/mac") if definition else ()
        has_card = any(mac.get("address", "").lower() in server_macs for mac in macs)
        guest_name = definition.name if definition else guest.id
        if has_card or any(node_named(name, [guest_name]) for name in names):
            return guest.id
    floating = site.cib.of_type("IPaddr", "IPaddr2")
    return next((address.id for address in floating if address.params["ip"].is_(*names)), "")


def _device_names(site: Site) -> list[str]:
    """Return the names and the address of the quorum device's server; none without a device."""
    host = site.corosync.device["net"]["host"].value
    return aliases(site, host) if host else []


def device_refusal(site: Site) -> str:
    """Return why corosync-qdevice does not start, or ""."""
    device, nodes = site.corosync.device, site.corosync.nodes
    if not device["net"] or device["net"]["algorithm"].value not in ("", "ffsplit"):
        return ""
    if (votes := device["votes"].number(1)) != 1:
        return f"ffsplit with {votes} votes for the device"
    if any(node["quorum_votes"].number(1) != 1 for node in nodes):
        return "ffsplit with a node that has not 1 vote"
    return ""


def stays_quorate(
    site: Site, online: Collection[str], active: Mapping[str, Collection[str]], lost: str
) -> bool:
    """Return whether the others have quorum without `lost`. `active` has each resource's nodes."""
    corosync, survivors = site.corosync, {*site.nodes} & ({*online} - {lost})
    runs_server = lost in (device_host(site), *active.get(device_resource(site), ()))
    server = lost if runs_server else ""
    if counts := [(node, tally) for node, tally in counted(site) if node != lost]:
        return not all(_why_no_quorum(site, node, tally, lost, server) for node, tally in counts)
    if len(site.nodes) == 2 and survivors and not (corosync.votes or corosync.device):
        return "openais" not in site.options["cluster-infrastructure"].text  # it has no `two_node`
    votes = _configured_votes(site)
    ids = _member_ids(site, votes.of, {})
    absent = {ids.get(node) for node in site.nodes if node not in survivors and node != lost}
    votes = votes._replace(
        of={member: count for member, count in votes.of.items() if member not in absent},
        device=0 if device_refusal(site) else votes.device,
    )
    return not votes.lack_without([ids.get(lost, "")], server=server)


@once
def counted(site: Site) -> list[tuple[str, Tally]]:
    """Return the last vote count in each collected status, with its node ("" if unknown)."""
    counts = []
    for status in site.files.states:
        lines = ((place, line[0]) for place, line in status.matches(".+"))
        if in_status := tallies(lines):
            counts.append((site.node_of(status.name), in_status[-1]))
    return counts


def lacks_quorum_without(site: Site, node: str) -> bool:
    """Return whether the files give the others no quorum without `node`, while all else is well."""
    votes = _configured_votes(site)
    ids = _member_ids(site, votes.of, {})
    ids |= {name_of(section): _id_of(site, section) for section in site.corosync.nodes}
    return bool(votes.lack_without([ids.get(node, "")]))


def _why_no_quorum(site: Site, asked: str, tally: Tally, lost: str, server: str) -> str:
    """Return why the `tally` of the node `asked` gives no quorum without `lost`; or ""."""
    size = len(site.corosync.nodes or site.nodes)
    votes = Votes.counted(tally, size, partial(_setting, site, asked))
    members = _with_implied_members(site, tally.members, tally.total - tally.device_votes)
    lost_id = _member_ids(site, members, tally.ids).get(lost, "")
    return votes._replace(of=members).lack_without([lost_id], server=server)


def _configured_votes(site: Site) -> Votes:
    """Return the votes and the quorum options that corosync.conf gives the cluster."""
    corosync = site.corosync
    device_votes = max(0, corosync.device_votes)
    listed_votes = {_id_of(site, node): node["quorum_votes"].number(1) for node in corosync.nodes}
    flags = [TWO_NODE] if corosync.two_node and not corosync.device else []
    if corosync.quorum["auto_tie_breaker"].number(0):
        flags = [TIE_BREAKER]
    size, setting = len(corosync.nodes or site.nodes), partial(_setting, site, "")
    quorum = 1 if TWO_NODE in flags and len(listed_votes) == 2 else 0  # whatever votes they have
    members = _with_implied_members(site, listed_votes, site.votes - device_votes)
    return Votes(members, site.votes, size, flags, setting, device_votes, quorum=quorum)


def _id_of(site: Site, section: Directive) -> str:
    """Return the id in a node's `section` of corosync.conf, or one that stands for it."""
    position = next(number for number, node in enumerate(site.corosync.nodes) if node is section)
    return str(section["nodeid"].number(0) or 2 * UNNAMED + position)


def _with_implied_members(site: Site, known: dict[str, int], total: int) -> dict[str, int]:
    """Return the `known` votes by id, and more members so that they add up to `total`.

    Each further node gets one vote, and one last member gets the rest.
    """
    missing = total - sum(known.values())
    further_nodes = max(0, min(missing, len(site.nodes) - len(known)))
    shares = [1] * further_nodes
    if missing > further_nodes:
        shares.append(missing - further_nodes)
    return known | {str(UNNAMED + number): votes for number, votes in enumerate(shares)}


def _member_ids(site: Site, members: Collection[str], by_name: dict[str, str]) -> dict[str, str]:
    """Return the Corosync id among `members` for each node of `site`.

    A node whose id no file tells takes one that is left.
    """
    ids = {}
    for node in site.nodes:
        section, in_cib = listed(site, node), site.cib.nodes.get(node)
        candidates = (
            _id_of(site, section) if section else "",
            in_cib.id if in_cib else "",
            by_name.get(node, ""),
        )
        if member := next((candidate for candidate in candidates if candidate in members), ""):
            ids[node] = member
    unnamed_nodes = [node for node in site.nodes if node not in ids]
    spare_members = [member for member in members if member not in ids.values()]
    return ids | dict(zip(unnamed_nodes, spare_members, strict=False))


def _setting(site: Site, node: str, key: str) -> str:
    """Return the value of `key` as `node` has loaded it, or else as the file has it."""
    if node in site.running and site.running[node].corosync:
        return site.running[node].corosync[key].text
    entry = site.corosync.file
    for name in key.split("."):
        entry = entry[name]
    return entry.value
