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
        for entries in site.corosync.nodes:
            if host in (entry.value.lower() for entry in addresses(entries)):
                return name_of(entries)
        node = node_named(host, site.nodes)
        in_other_domain = "." in host and "." in node and host != node.lower()
        if node and not in_other_domain:
            return node
    having = (node for node, own in site.running.items() if any(own.lines("qnetd", "own$")))
    return "" if device_resource(site) else next(having, "")


@once
def device_resource(site: Site) -> str:
    """Return the cluster's own VM or address at which the quorum device's server is, or ""."""
    names = _device_names(site)
    cards = {m[1] for own in site.running.values() for _, m in own.lines("qnetd", r"card (\S+)")}
    for guest in site.guests:
        definition = site.definition_of(guest)
        macs = definition.root.iterfind("devices/interface/mac") if definition else ()
        has_card = any(mac.get("address", "").lower() in cards for mac in macs)
        own_name = definition.name if definition else guest.id
        if has_card or any(node_named(name, [own_name]) for name in names):
            return guest.id
    own = site.cib.of_type("IPaddr", "IPaddr2")
    return next((one.id for one in own if one.params["ip"].is_(*names)), "")


def _device_names(site: Site) -> list[str]:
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
    corosync, left = site.corosync, {*site.nodes} & {*online} - {lost}
    server = lost if lost in (device_host(site), *active.get(device_resource(site), ())) else ""
    if counts := [(node, tally) for node, tally in counted(site) if node != lost]:
        return not all(_lack_by(site, node, tally, lost, server) for node, tally in counts)
    if len(site.nodes) == 2 and left and not (corosync.votes or corosync.device):
        return "openais" not in site.options["cluster-infrastructure"].text  # it has no `two_node`
    votes = _configured(site)
    ids = _ids(site, votes.of, {})
    absent = {ids.get(node) for node in site.nodes if node not in left and node != lost}
    votes = votes._replace(
        of={each: own for each, own in votes.of.items() if each not in absent},
        device=0 if device_refusal(site) else votes.device,
    )
    return not votes.lack_without([ids.get(lost, "")], server=server)


@once
def counted(site: Site) -> list[tuple[str, Tally]]:
    """Return what the running Corosync counts, with the node that was asked ("" if unknown)."""
    return [
        (site.node_of(one.name), last)
        for one in site.files.states
        for last in tallies((place, line[0]) for place, line in one.matches(".+"))[-1:]
    ]


def lacks_quorum_without(site: Site, node: str) -> bool:
    """Return whether the files give the others no quorum, while all else is well."""
    votes = _configured(site)
    by_name = {name_of(entry): _id_of(site, entry) for entry in site.corosync.nodes}
    return bool(votes.lack_without([(_ids(site, votes.of, {}) | by_name).get(node, "")]))


def _lack_by(site: Site, asked: str, tally: Tally, lost: str, server: str) -> str:
    size = len(site.corosync.nodes or site.nodes)
    votes = Votes.counted(tally, size, partial(_setting, site, asked))
    votes = votes._replace(of=_filled(site, tally.members, tally.total - tally.device_votes))
    return votes.lack_without([_ids(site, votes.of, tally.ids).get(lost, "")], server=server)


def _configured(site: Site) -> Votes:
    corosync = site.corosync
    device = max(0, corosync.device_votes)
    of = {_id_of(site, one): one["quorum_votes"].number(1) for one in corosync.nodes}
    flags = [TWO_NODE] if corosync.two_node and not corosync.device else []
    if corosync.quorum["auto_tie_breaker"].number(0):
        flags = [TIE_BREAKER]
    size, setting = len(corosync.nodes or site.nodes), partial(_setting, site, "")
    quorum = int(TWO_NODE in flags and len(of) == 2)  # whatever votes the two have
    of = _filled(site, of, site.votes - device)
    return Votes(of, site.votes, size, flags, setting, device, quorum=quorum)


def _id_of(site: Site, entry: Directive) -> str:
    position = next(n for n, one in enumerate(site.corosync.nodes) if one is entry)
    return str(entry["nodeid"].number(0) or 2 * UNNAMED + position)


def _filled(site: Site, known: dict[str, int], total: int) -> dict[str, int]:
    """Add the members that a total implies: one vote for each node, and one member for the rest."""
    missing = total - sum(known.values())
    single = max(0, min(missing, len(site.nodes) - len(known)))
    shares = [1] * single + [missing - single] * (missing > single)
    return known | {str(UNNAMED + number): votes for number, votes in enumerate(shares)}


def _ids(site: Site, members: Collection[str], by_name: dict[str, str]) -> dict[str, str]:
    """Return the id of each node. One that no file names takes a member that is left over."""
    found = {}
    for node in site.nodes:
        entry, known = listed(site, node), site.cib.nodes.get(node)
        ids = _id_of(site, entry) if entry else "", known.id if known else "", by_name.get(node, "")
        if own := next((each for each in ids if each in members), ""):
            found[node] = own
    spare = (each for each in members if each not in found.values())
    return found | dict(zip([n for n in site.nodes if n not in found], spare, strict=False))


def _setting(site: Site, node: str, key: str) -> str:
    """Return a value as that node has loaded it, or else as the file has it."""
    if node in site.running and site.running[node].corosync:
        return site.running[node].corosync[key].text
    entry = site.corosync.file
    for name in key.split("."):
        entry = entry[name]
    return entry.value
