"""Mistakes in where resources may run."""

from collections.abc import Iterator

from quorate.site.read.cib import (
    INFINITY,
    Resource,
    score,
)
from quorate.site.read.xml import Element
from quorate.site.rules.rule import Hits, meant, rule
from quorate.site.site import Site


def _pings(site: Site) -> dict[str, Resource]:
    """Return the ping resources by the attribute that each sets."""
    return {one.params["name"].text or "pingd": one for one in site.cib.of_type("ping", "pingd")}


def _rules(site: Site) -> Iterator[tuple[Element, Element, set[str]]]:
    """Yield each location with each of its rules, and the attributes that this reads."""
    for location in site.cib.find("constraints/rsc_location"):
        for one in map(site.cib.resolved, location.iterfind("rule")):
            read = {part.get("attribute", "") for part in one.iter("expression")}
            yield location, one, read | {one.get("score-attribute", "")}


@rule("warning")
def ping_stops_everything(site: Site) -> Hits:
    """A ping rule has the score -INFINITY.

    When the targets do not answer any node, as while a router restarts, the resource stops
    everywhere.

    Prefer the better node instead: `rule pingd: defined pingd`, with a multiplier above the
    stickiness.
    """
    pings = {"pingd", *_pings(site)}
    for location, one, read in _rules(site):
        if score(one.get("score")) <= -INFINITY and read & pings:
            yield site.cib.at(one), location.get("id", "")


@rule("warning")
def ping_not_dampened(site: Site) -> Hits:
    """`dampen` is shorter than the time between two pings.

    When all nodes lose the target, one reports it first, and resources move for nothing.

    Make dampen longer than the interval of the monitor.
    """
    for one in site.cib.of_type("ping"):
        dampen = one.params["dampen"]
        for every_s in (op["interval"].seconds() for op in one.monitors):
            if dampen.seconds(5) < every_s:
                yield dampen.place, f"{one.id}: {dampen.seconds(5):g} s, pings every {every_s:g} s"


@rule("warning")
def ping_unused(site: Site) -> Hits:
    """No rule reads the result of a ping resource, or only one node pings.

    Resources do not move to the node that reaches the network.

    Clone the ping resource, and use its attribute in a location rule.
    """
    read = {name for _, _, names in _rules(site) for name in names}
    for name, one in _pings(site).items() if site.cib.whole else ():
        if not one.params["failure_score"] and (name not in read or not one.is_clone):
            yield one.place, f"{one.id} sets {name}"


@rule("warning")
def move_not_cleared(site: Site) -> Hits:
    """A move by hand has left its constraint.

    A ban keeps the resource from that node even at a failover. A preference moves it back as soon
    as the node returns.

    Type `crm_resource --clear --resource ID`.
    """
    for one in site.cib.find("constraints/rsc_location"):
        if one.get("id", "").startswith("cli-") and one.find(".//date_expression") is None:
            yield site.cib.at(one), one.get("id", "")


@rule("warning")
def guest_cannot_fail_over(site: Site) -> Hits:
    """A guest is banned from all nodes but one.

    When that node is lost, the guest stays down.

    Give the node that it prefers a positive score, and ban no other data node.
    """
    own = (one for one in site.guests if not one.meta["remote-node"])  # such a node may be lost
    for guest in own if site.nodes[1:] else ():
        bans = [*filter(None, (site.constraints.ban(guest.id, node) for node in site.nodes))]
        if len(site.nodes) - len(bans) < 2:
            element = site.cib.by_id.get(bans[-1], guest.element)
            yield site.cib.at(element), f"{guest.id}, by {', '.join(bans)}"


@rule("warning")
def node_unknown(site: Site) -> Hits:
    """A location names a node that does not exist.

    Pacemaker ignores it.

    Write the name as `crm_node --list` prints it.
    """
    remote = (name for one in site.resources for name in (one.id, one.meta["remote-node"].text))
    known = {name.lower() for name in (*site.cib.nodes, *remote)}
    for one in site.cib.find("constraints/rsc_location[@node]") if site.cib.nodes else ():
        if (node := one.get("node", "")).lower() not in known:
            yield site.cib.at(one), f"{node}{meant(node, site.nodes)}"


@rule("warning")
def guest_fails_back(site: Site) -> Hits:
    """A guest prefers a node by more than its stickiness.

    When that node returns, the guest moves back: a second outage, at a time that nobody chose.

    Set a resource-stickiness above the preference.
    """
    for guest in site.guests if site.cib.whole else ():
        stickiness, own = guest.meta["resource-stickiness"], site.constraints.locations[guest.id]
        allowed = (node for node in site.nodes if not site.constraints.ban(guest.id, node))
        scores = [sum(one.score for one in own if one.node == node) for node in allowed]
        together = len(guest.parents[0].findall("primitive")) if guest.parents else 1
        if scores and (lead := max(scores) - min(scores)) > stickiness.number * together >= 0:
            yield (
                site.cib.at(max(own, key=lambda one: one.score).element),
                f"{guest.id}: by {lead}, {stickiness}",
            )


@rule("note", "Pacemaker starts a guest that does not fit")
def utilization_ignored(site: Site) -> Hits:
    """Resources state what they need, and Pacemaker ignores it.

    After a failover it starts guests that do not fit, and the kernel may end one of them.

    Give each node its utilization, and then set placement-strategy=utilization.
    """
    option = site.options["placement-strategy"]
    if site.cib.whole and option.is_("", "default") and any(r.utilization for r in site.resources):
        yield option.place, str(option)


@rule("warning")
def memory_short(site: Site) -> Hits:
    """Without one node, the others have too little memory for all guests.

    When that node is lost, guests stay down, or the kernel ends some.

    Add memory, or give the guests that matter a higher priority.
    """
    guests = [guest for guest in site.guests if not guest.is_stopped]
    hosts = [n for n in site.nodes if not all(site.constraints.ban(g.id, n) for g in guests)]
    rooms, needed = {node: site.room_mib(node) for node in hosts}, sum(map(site.memory_mib, guests))
    for node, room in rooms.items() if all(rooms.values()) else ():
        if 0 < (left := sum(rooms.values()) - room) < needed:
            place = site.cib.nodes.get(node, site.options).place
            yield place, f"without {node}: {left} MiB for {needed} MiB"
