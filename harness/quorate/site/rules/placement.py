"""Mistakes in where resources may run."""

from collections.abc import Callable

from quorate.site.forecast import failback
from quorate.site.names import quotable
from quorate.site.pacemaker import locations, node_attributes
from quorate.site.read.cib import INFINITY, Resource
from quorate.site.read.constraints import End
from quorate.site.rules.rule import Hits, meant, rule
from quorate.site.site import Site

NAME_NODES = {"constraints/rsc_location": "node", "fencing-topology/*": "target"}
"""The elements that name a node, and their attribute."""
SET_BY_AGENT = ("cpu", "host_memory", "hv_memory")
"""The utilization attributes that VirtualDomain gives a VM by default."""


@rule("warning", explains=["move"])
def move_not_cleared(site: Site) -> Hits:
    """A move by hand has left its constraint.

    A ban keeps the resource from that node even at a failover. A preference moves it back as soon
    as the node returns.

    Type `crm_resource --clear --resource ID`. With little stickiness, the resource may move back at
    once.
    """
    for one in site.cib.find("constraints/rsc_location"):
        if one.get("id", "").startswith("cli-") and one.find(".//date_expression") is None:
            yield site.cib.at(one), one.get("id", ""), {"ID": one.get("rsc", "")}


@rule("error", stops="nothing")
def guest_cannot_fail_over(site: Site) -> Hits:
    """A guest is banned from all nodes but one.

    When that node is lost, the guest stays down.

    Give the node that it prefers a positive score, and ban no other data node: `cibadmin --delete
    -X '<rsc_location id="ID"/>'`.
    """
    own = (one for one in site.guests if not one.meta["remote-node"])  # such a node may be lost
    for guest in own if site.nodes[1:] else ():
        bans = [*filter(None, (locations.ban(site, guest.id, node) for node in site.nodes))]
        if len(site.nodes) - len(bans) < 2:
            element = site.cib.by_id.get(bans[-1], guest.element)
            yield (
                site.cib.at(element),
                f"{guest.id}, by {', '.join(bans)}",
                {"ID": _only_ban(site, bans)},
            )


def _only_ban(site: Site, bans: list[str]) -> str:
    """Of several, one may be that of an arbitrator, which must stay."""
    return bans[0] if len({*bans}) == 1 and bans[0] in site.cib.by_id else ""


@rule("warning")
def node_unknown(site: Site) -> Hits:
    """A location or a fencing level names a node that does not exist.

    Pacemaker ignores it.

    Write the name as `crm_node --list` prints it. The resource may then move.
    """
    remote = (name for one in site.resources for name in (one.id, one.meta["remote-node"].text))
    known = {name.lower() for name in (*site.cib.nodes, *remote)}
    for path, name in NAME_NODES.items() if site.cib.nodes else ():
        for one in site.cib.find(f"{path}[@{name}]"):
            if (node := one.get(name, "")).lower() not in (*known, "*"):
                yield site.cib.at(one), f"{node}{meant(node, site.nodes)}"


@rule("warning")
def guest_fails_back(site: Site) -> Hits:
    """A guest, or what it runs with, prefers a node by more than the stickiness.

    When that node returns, the guest moves back: a second outage, at a time that nobody chose.

    Make the stickiness higher than the preference: `crm_resource -r ID --meta -p
    resource-stickiness -v SCORE`.
    """
    for guest in site.guests if site.cib.whole else ():
        stickiness, own = (
            guest.meta["resource-stickiness"],
            failback.preference(site, End(guest.id)),
        )
        together = len(guest.parents[0].findall("primitive")) if guest.parents else 1
        if not (own and own.lead > stickiness.number * together >= 0):
            own = _followed_back(site, guest)
        if own:
            through = "" if own.resource is guest else f", as it runs with {own.resource.top}"
            enough = "INFINITY" if 2 * own.lead >= INFINITY else str(2 * own.lead)
            text = f"{guest.id}: by {own.lead}{through}, {stickiness}"
            yield site.cib.at(own.constraint), text, {"ID": guest.id, "SCORE": enough}


def _followed_back(site: Site, guest: Resource) -> failback.Preference | None:
    """Return the preference of another resource, such as its disk, that takes a guest back."""
    stronger = failback.of_companions(site, guest)
    return next((one for one in stronger if failback.draws(site, guest, one.node)), None)


@rule("warning", "Pacemaker starts a guest that does not fit")
def utilization_ignored(site: Site) -> Hits:
    """Resources state what they need, and Pacemaker ignores it.

    After a failover it starts guests that do not fit, and the OOM killer may kill one of them.

    First give each node every attribute that a resource needs, or that resource stops. For VMs:
    `crm_attribute --node NODE --utilization -n hv_memory -v MIB`, `crm_attribute --node NODE
    --utilization -n host_memory -v MIB` and `crm_attribute --node NODE --utilization -n cpu -v
    1000`, since VMs share the CPUs of a node. Last, type `crm_attribute -n
    placement-strategy -v utilization`. A VM that does not fit then moves or stops.
    """
    option = site.options["placement-strategy"]
    if site.cib.whole and option.is_("", "default") and any(r.utilization for r in site.resources):
        names = {name for resource in site.resources for name in _utilization(site, resource)}
        yield option.place, f"{option}; resources need {', '.join(sorted(map(quotable, names)))}"


@rule("error", "Pacemaker starts a guest that does not fit")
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
        if missing := sorted(map(quotable, _utilization(site, resource) - offered)):
            names = {"NAME": missing[0]} if len(missing) == 1 else {}
            yield resource.place, f"{resource.id}: {', '.join(missing)}", names


def _utilization(site: Site, resource: Resource) -> set[str]:
    """Return the attributes that a resource needs. In a running cluster its agent has set them."""
    names = {name for name, amount in resource.utilization.items() if amount.number}
    if resource.type == "VirtualDomain" and not node_attributes.has_state(site):
        names |= {n for n in SET_BY_AGENT if not resource.params[f"autoset_utilization_{n}"].off}
    return names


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


def _shortages(site: Site, size_mib: Callable[[Resource], int]) -> Hits:
    guests = [guest for guest in site.guests if not guest.is_stopped]
    hosts = [n for n in site.nodes if not all(locations.ban(site, g.id, n) for g in guests)]
    rooms, needed = {node: site.room_mib(node) for node in hosts}, sum(map(size_mib, guests))
    for node, room in rooms.items() if all(rooms.values()) else ():
        if 0 < (left := sum(rooms.values()) - room) < needed:
            place = site.cib.nodes.get(node, site.options).place
            yield place, f"without {node}: {left} MiB for {needed} MiB"
