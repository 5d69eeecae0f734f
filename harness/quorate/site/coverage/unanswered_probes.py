"""What `quorate collect` could not read of the nodes. None of it counts as sound."""

from collections.abc import Iterator

from quorate.site.corosync import votes
from quorate.site.drbd import replication
from quorate.site.drift import bridges, mounts
from quorate.site.drift.drift import Drift
from quorate.site.fencing import status as fence_status
from quorate.site.names import quotable
from quorate.site.pacemaker import locations
from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.site.takeover import reachability, unmet_requirements, vm_parts
from quorate.text import named

COMMANDS = {
    "corosync-quorumtool": "corosync-quorumtool -s",
    "corosync-cfgtool": "corosync-cfgtool -s",
    "drbdsetup-show": "drbdsetup show",
    "drbd-version": "cat /proc/drbd",
    "parsers": "drbdadm sh-resources` or `corosync -t",
    "kernels": "modinfo drbd",
    "packages": "dpkg-query` or `rpm",
    "pacemakerd-features": "pacemakerd --features",
    "fstab": "findmnt --fstab",
    "network": "the network's files",
    "links": "ip link",
    "routes": "ip route",
    "names": "getent ahosts",
    "qnetd": "ip neighbour",
    "units": "systemctl show",
    "firewall": "nft list ruleset",
    "all-routes": "ip route",
    "sockets": "ss -l",
    "starts": "the servers' own tests",
    "fence-status": "the fence agents",
    "digests": "sha256sum",
    "paths": "stat",
    "sbd-dump": "sbd dump",
    "sbd-slots": "sbd list",
    "virsh-capabilities": "virsh capabilities",
    "virsh-net-list": "virsh net-list",
}
"""The command behind an output, where its name does not tell."""
UNASKED = {"volume": "its storage pool", "network disk on": "its disk on the network"}
NOT_READ = "was not read; name it among the hosts"
WHOLE_NODE = "not read"
"""The part of a subject that stands for a node of which nothing was read."""
AS_ROOT = "collect as root, or with --sudo"


def failures(site: Site) -> Iterator[str]:
    """Yield what was asked of a node and not answered, each with the way out."""
    for source in site.files.of("unreadable"):
        if paths := source.text.strip().splitlines():
            yield f"{source.name}: could not read {named(paths)}; {AS_ROOT}"
    for node, running in site.running.items():
        failed = [*running.failed, *_not_understood(site, node)]
        if commands := [f"`{COMMANDS.get(name, name)}`" for name in failed]:
            yield f"{node}: no answer from {named(commands)}; try it there, and {AS_ROOT}"
        hidden = [quotable(path) for path, seen in running.paths.items() if seen.state == "hidden"]
        if hidden:
            yield f"{node}: could not look for {named(hidden)}; {AS_ROOT}"
    members = [node for node in site.running if not site.running[node].is_stopped("pacemakerd")]
    if members and site.cibs and site.cib.root.find("status/node_state") is None:
        yield f"{members[0]}: no answer from `cibadmin -Q`; try it there, and {AS_ROOT}"


def _not_understood(site: Site, node: str) -> Iterator[str]:
    """Yield the outputs that are there, and in which their reader finds nothing."""
    running = site.running[node]
    has_drbd = "resource" in getattr(running.outputs.get("drbdsetup-show"), "text", "")
    read = {
        "corosync-cmapctl": running.corosync,
        "drbdsetup-show": replication.loaded(site).get(node) or not has_drbd,
        "packages": running.packages,
        "links": running.interfaces,
        "units": running.units,
        "sockets": running.sockets.devices,
    }
    yield from (name for name, content in read.items() if name in running.outputs and not content)
    has_votes = running.corosync["quorum.provider"] and "corosync-quorumtool" not in running.failed
    if has_votes and all(asked != node for asked, _ in votes.counted(site)):
        yield "corosync-quorumtool"


def gaps(site: Site) -> Iterator[Drift]:
    """Yield the members that were not read, and the needs of resources that no output tells."""
    yield from (*mounts.unseen(site), *bridges.unseen(site))
    for barrier in reachability.barriers(site):
        if not barrier.is_sure:
            owner = barrier.resource.id
            text = f"whether clients of {owner} pass {barrier.why}"
            yield Drift(barrier.place, barrier.node, text, owner=owner, part=barrier.why)
    for answer in fence_status.answers(site).values():
        if answer.code in fence_status.TOO_SLOW:
            text = f"whether {answer.device} lets {answer.asker} fence {answer.target}"
            why = answer.said.replace("no message", "it has not answered in time")
            yield Drift(
                answer.place,
                answer.asker,
                f"{text}: {why}",
                owner=answer.device,
                part=answer.target,
            )
    if not site.running:
        return
    for node in site.nodes:
        if node not in site.running:
            place = site.cib.nodes.get(node, site.options).place
            yield Drift(place, node, f"{node} {NOT_READ}", part=WHOLE_NODE)
            continue
        for resource in site.resources:
            unknown = _unknown_needs(site, resource, node)
            if unknown and locations.may_be_chosen(site, resource, node):
                text = f"whether {resource.id} finds {named(unknown)} on {node}"
                yield Drift(resource.place, node, text, owner=resource.id, part="+".join(unknown))


def _unknown_needs(site: Site, resource: Resource, node: str) -> list[str]:
    """Return what `resource` needs on `node`, and no output of that node tells."""
    unknown = [*unmet_requirements.unasked(site, resource, node)]
    nouns = (part.need.noun for part in vm_parts.of(site, resource) if part.answer == "unknown")
    unknown += (UNASKED[noun] for noun in nouns if noun in UNASKED)
    if site.running[node].facts(resource.id, "failed"):
        unknown.append("what its start needs")
    if resource.type == "VirtualDomain" and not site.definition_of(resource):
        unknown.append("what its definition names")
    return unknown
