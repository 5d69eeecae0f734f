"""Whether Corosync keeps its quorum when a node is lost. See votequorum(5)."""

from collections.abc import Collection

from quorate.site.names import node_named
from quorate.site.read.corosync import addresses, name_of
from quorate.site.site import Site


def device_host(site: Site) -> str:
    """Return the node that runs the server of the quorum device, or "" if it is another machine."""
    host = site.corosync.device["net"]["host"].value.lower()
    for listed in site.corosync.nodes:
        if host in (entry.value.lower() for entry in addresses(listed)):
            return name_of(listed)
    node = node_named(host, site.nodes)
    in_other_domain = "." in host and "." in node and host != node.lower()
    return "" if in_other_domain else node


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


def stays_quorate(site: Site, online: Collection[str], lost: str) -> bool:
    """Return whether the others that are online have quorum without a node."""
    corosync, left = site.corosync, {*site.nodes} & {*online} - {lost}
    device_is_lost = device_host(site) == lost or bool(device_refusal(site))
    if corosync.votes and len(left) == len(site.nodes) - 1 and not device_is_lost:
        known = site.cib.nodes.get(lost)
        return corosync.is_quorate_without({lost, known.id if known else lost})
    if len(site.nodes) == 2 and left and not corosync.device:  # Corosync 1 has no `two_node`
        return "openais" not in site.options["cluster-infrastructure"].text
    own = {name_of(node): node["quorum_votes"].number(1) for node in corosync.nodes}
    votes = sum(own.get(node, 1) for node in left)
    return 2 * (votes + (0 if device_is_lost else corosync.device_votes)) > site.votes
