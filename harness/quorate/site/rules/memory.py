"""Guests that do not fit on the nodes, and a Pacemaker that does not know their sizes."""

from collections.abc import Callable
from functools import partial

from quorate.site.edits.cib import cib_value, cluster_option
from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.edits.node_files import nodes_with_vms
from quorate.site.names import quotable
from quorate.site.pacemaker import locations, node_attributes
from quorate.site.read.cib import Resource
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import MEMORY, Site
from quorate.survival.node_memory import host_mib, in_gib, with_qemu_mib

SET_BY_AGENT = ("cpu", "host_memory", "hv_memory")
"""The utilization attributes that VirtualDomain gives a VM by default."""
ANY_CPUS = 1000
"""VMs share a node's CPUs, so their number must keep none from starting."""
PLACE_BY_MEMORY = FixLabel(
    "Start a VM only on a node that has the memory for it",
    "A VM that fits nowhere stops. A sixteenth of a node's memory, at least 2 GiB, stays free.",
)
DOES_NOT_FIT = "Pacemaker starts a guest that does not fit"


@rule("warning", DOES_NOT_FIT, fix=PLACE_BY_MEMORY, proved_by=proofs.ALL_GUESTS_ON_ONE_NODE)
def utilization_ignored(site: Site) -> Hits:
    """Resources have utilization attributes, but the placement-strategy ignores them.

    After a failover Pacemaker starts guests that do not fit, and the OOM killer may kill one of
    them.

    First give each node every attribute that a resource needs, or that resource stops. For VMs,
    type `crm_attribute --node NODE --utilization -n hv_memory -v MIB`, `crm_attribute --node NODE
    --utilization -n host_memory -v MIB` and `crm_attribute --node NODE --utilization -n cpu -v
    1000`. The last value is high, because VMs share the CPUs of a node. Last, type `crm_attribute
    -n placement-strategy -v utilization`. A VM that does not fit then moves or stops.
    """
    option = site.options["placement-strategy"]
    is_stated = any(resource.utilization for resource in site.resources)
    if site.cib.whole and is_stated and option.is_("", "default"):
        needed = {
            name for resource in site.resources for name in _needed_attributes(site, resource)
        }
        text = f"{option}; resources need {', '.join(sorted(map(quotable, needed)))}"
        yield Hit(option.place, text, edits=partial(_placement_by_memory, site))


@rule("error", DOES_NOT_FIT, fix=PLACE_BY_MEMORY, proved_by=proofs.ALL_GUESTS_ON_ONE_NODE)
def utilization_missing(site: Site) -> Hits:
    """A resource needs a utilization attribute that no node has.

    It fits nowhere, and Pacemaker stops it. By default, VirtualDomain gives each VM `cpu`,
    `host_memory` and `hv_memory` as soon as it runs.

    For each node and attribute, type `crm_attribute --node NODE --utilization -n NAME -v AMOUNT`.
    """
    counts = site.options["placement-strategy"].is_("utilization", "balanced", "minimal")
    if not (counts and site.cib.whole and site.cib.nodes) or site.cib.of_type("NodeUtilization"):
        return
    offered = {name for node in site.cib.nodes.values() for name in node.utilization}
    for resource in site.resources:
        if missing := sorted(map(quotable, _needed_attributes(site, resource) - offered)):
            yield Hit(
                resource.place,
                f"{resource.id}: {', '.join(missing)}",
                Subject(resource.id, part="+".join(missing)),
                names={"NAME": missing[0]} if len(missing) == 1 else {},
                edits=partial(_placement_by_memory, site),
            )


def _needed_attributes(site: Site, resource: Resource) -> set[str]:
    """Return the attributes that `resource` needs. In a running cluster its agent has set them."""
    names = {name for name, amount in resource.utilization.items() if amount.number}
    if resource.type == "VirtualDomain" and not node_attributes.has_state(site):
        for name in SET_BY_AGENT:
            if not resource.params[f"autoset_utilization_{name}"].off:
                names.add(name)
    return names


def _placement_by_memory(site: Site) -> Edits:
    """Yield the edits that give the nodes their missing capacities, and place by utilization."""
    for node, known in site.cib.nodes.items():
        for name in sorted(_attributes_needed_on(site, node) - known.utilization.keys()):
            yield from cib_value(site, "utilization", node, name, _capacity(site, node, name))
    if site.options["placement-strategy"].is_("", "default"):
        yield from cluster_option(site, "placement-strategy", "utilization")


def _attributes_needed_on(site: Site, node: str) -> set[str]:
    """Return the attributes that resources need of `node`. An arbitrator needs none of a VM."""
    needed: set[str] = set()
    for resource in site.resources:
        if (
            resource.is_guest
            and node in site.nodes
            and node not in nodes_with_vms(site, [resource])
        ):
            continue
        needed |= {name for name, amount in resource.utilization.items() if amount}
        if resource.type == "VirtualDomain":
            needed.update(SET_BY_AGENT)
    return needed


def _capacity(site: Site, node: str, attribute: str) -> int:
    """Return the value that `node` should get for the utilization `attribute`: CPUs or MiB."""
    if attribute == "cpu":
        return ANY_CPUS
    if attribute not in MEMORY:
        raise ByHand(f"only you know how much {attribute} a node has")
    utilization = site.cib.nodes[node].utilization
    stated_mib = [utilization[name].number for name in MEMORY if utilization[name]]
    total_mib = site.meminfo(node, "MemTotal") >> 10
    room_mib = stated_mib[0] if stated_mib else total_mib - max(2048, total_mib // 16)
    if room_mib <= 0:
        raise ByHand(f"the memory of {node} is not known; `quorate collect` reads it")
    return room_mib


@rule("error")
def memory_short(site: Site) -> Hits:
    """Without one node, the others have too little memory for all guests.

    When that node is lost, guests stay down, or the OOM killer kills some.

    Add memory, or let the guests that matter start first: `crm_resource -r ID --meta -p priority -v
    10`.
    """
    return _shortages(site, site.memory_mib)


@rule("warning")
def memory_overcommitted(site: Site) -> Hits:
    """Without one node, the others have too little memory for the maximum of all guests.

    A guest boots with its `<memory>`, and shrinks to `<currentMemory>` only when its balloon driver
    runs. If the guests take more after a failover, the OOM killer kills some. VirtualDomain also
    reports the maximum as the utilization.

    Add memory, or lower the maximum in the definitions of the guests.
    """
    guests = (guest for guest in site.guests if not guest.is_stopped)
    if any(site.memory_mib(guest) < site.maximum_mib(guest) for guest in guests):
        yield from _shortages(site, site.maximum_mib)


@rule("warning", stops="nothing", proved_by=proofs.ALL_GUESTS_ON_ONE_NODE)
def memory_tight(site: Site) -> Hits:
    """Without one node, the guests leave the others too little memory for the host and QEMU.

    After a failover, the survivor swaps, or the OOM killer kills a guest. The check counts a
    sixteenth of the RAM for the host, usually at least 2 GiB, and over 64 MiB for each QEMU.

    Add memory, or make a guest smaller. If a node's utilization is not all of its RAM, write a line
    such as "MemTotal: 48 GiB" into a file named meminfo, in a folder with the node's name.
    """
    guests, hosts = _guests_and_hosts(site)
    sizes_mib = [mib for guest in guests if (mib := site.memory_mib(guest))]
    if not (sizes_mib and all(map(site.room_mib, hosts))):
        return
    for lost in hosts:
        survivors = [node for node in hosts if node != lost]
        if sum(sizes_mib) > sum(map(site.room_mib, survivors)):
            continue  # that is memory-short
        rams_mib = [site.ram_mib(node) for node in survivors]
        lack_mib = sum(map(with_qemu_mib, sizes_mib)) + sum(map(host_mib, rams_mib)) - sum(rams_mib)
        if lack_mib > 0:
            sizes = f"{in_gib(sum(rams_mib))} for {in_gib(sum(sizes_mib))} of guests"
            yield Hit(
                site.cib.nodes.get(lost, site.options).place,
                f"without {lost}: {sizes}, {in_gib(lack_mib)} too little",
                Subject(node=lost),
                value=lack_mib,
            )


def _guests_and_hosts(site: Site) -> tuple[list[Resource], list[str]]:
    """Return the guests that are meant to run, and the nodes that may run any of them."""
    guests = [guest for guest in site.guests if not guest.is_stopped]
    hosts = [
        node
        for node in site.nodes
        if not all(locations.ban(site, guest.id, node) for guest in guests)
    ]
    return guests, hosts


def _shortages(site: Site, size_mib: Callable[[Resource], int]) -> Hits:
    """Yield each node without which the others lack room for guests of the size `size_mib`."""
    guests, hosts = _guests_and_hosts(site)
    rooms_mib = {node: site.room_mib(node) for node in hosts}
    if not all(rooms_mib.values()):
        return
    needed_mib = sum(map(size_mib, guests))
    for lost, lost_mib in rooms_mib.items():
        left_mib = sum(rooms_mib.values()) - lost_mib
        if 0 < left_mib < needed_mib:
            yield Hit(
                site.cib.nodes.get(lost, site.options).place,
                f"without {lost}: {left_mib} MiB for {needed_mib} MiB",
                Subject(node=lost),
                value=needed_mib - left_mib,
            )
