"""Fixes that add, replace or delete a constraint."""

from quorate.site import versions
from quorate.site.fixes.fix import ByHand, Edit, Edits, recipe
from quorate.site.fixes.settings import constraint, name, without
from quorate.site.names import nearest, node_named
from quorate.site.rules.hit import Hit
from quorate.site.site import Site

LOCATION = ("rsc", "rsc-pattern", "role", "score", "resource-discovery")
"""The attributes of a location without a rule, beside its id and its node."""


def _other(hit: Hit) -> str:
    """Return what the user of `hit` depends on."""
    return next(filter(None, map(hit.names.get, ("CLONE", "DAEMON", "SERVER"))), "") or name(
        hit, "STORAGE"
    )


def _wrong(site: Site, hit: Hit, tag: str) -> list[Edit]:
    """Return the edit that deletes the constraint at the place of `hit`, if one is there."""
    found = [one for one in site.cib.find(f"constraints/{tag}") if site.cib.at(one) == hit.place]
    if found[1:]:
        raise ByHand("several constraints are in that line")
    return [without(site, one.get("id", "")) for one in found]


def _apart(site: Site, user: str, other: str) -> None:
    if site.cib.root.xpath("//group[*/@id=$one][*/@id=$other]", one=user, other=other):
        raise ByHand("both are in one group")


@recipe("order-missing", "order-after-start", "order-probably-missing", "daemon-order-missing")
def start_after(site: Site, hit: Hit) -> Edits:
    """Start the resource after what it needs."""
    user, first = name(hit, "USER"), _other(hit)
    _apart(site, user, first)
    action = "promote" if hit.names.get("CLONE") else "start"
    order = {"first": first, "first-action": action, "then": user, "then-action": "start"}
    yield constraint(site, "rsc_order", name(hit, "ID"), order)


@recipe("order-promotes-user")
def start_after_promotion(site: Site, hit: Hit) -> Edits:
    """Let the order name the start of the resource."""
    first, user = name(hit, "CLONE"), name(hit, "USER")
    order = {"first": first, "first-action": "promote", "then": user, "then-action": "start"}
    yield constraint(site, "rsc_order", f"{user}-after-{first}", order)
    yield without(site, hit.text)


@recipe("stop-order-missing")
def stop_before(site: Site, hit: Hit) -> Edits:
    """Stop the resource before its storage."""
    action = "demote" if hit.names.get("CLONE") else "stop"
    order = {"first": name(hit, "USER"), "first-action": "stop", "then": _other(hit)}
    order |= {"then-action": action, "symmetrical": "false"}
    yield constraint(site, "rsc_order", name(hit, "ID"), order)


@recipe("colocation-missing", "colocation-probably-missing", "address-apart-from-service")
def run_together(site: Site, hit: Hit) -> Edits:
    """Run the resource where that is which it needs.

    If they run apart now, one of them moves.
    """
    user, role = hit.names.get("ADDRESS") or name(hit, "USER"), versions.roles(site)[0]
    _apart(site, user, _other(hit))
    tie = {"score": "INFINITY", "rsc": user, "with-rsc": _other(hit)}
    tie["with-rsc-role"] = role if hit.names.get("CLONE") else ""
    yield constraint(site, "rsc_colocation", name(hit, "ID"), tie)
    yield from _wrong(site, hit, "rsc_colocation") if "in any role" in hit.text else ()


@recipe("dependency-optional")
def mandatory(site: Site, hit: Hit) -> Edits:
    """Make the constraint mandatory.

    If the resource runs without its storage now, it stops or moves.
    """
    deleted, old = without(site, hit.text), site.cib.by_id[hit.text]
    ends = (key for key in map(str, old.keys()) if key.startswith(("first", "then", "rsc", "with")))
    kept = {key: old.get(key, "") for key in ends}
    kept |= {"score": "INFINITY"} if old.tag == "rsc_colocation" else {}
    yield constraint(site, old.tag, f"{hit.text}-mandatory", kept)
    yield deleted


@recipe("replica-on-node-without-disk")
def not_on_node(site: Site, hit: Hit) -> Edits:
    """Keep the replica from the node that has no disk for it."""
    ban = {"rsc": name(hit, "CLONE"), "node": name(hit, "NODE"), "score": "-INFINITY"}
    yield constraint(site, "rsc_location", name(hit, "ID"), ban | {"resource-discovery": "never"})


@recipe("node-unknown")
def known_node(site: Site, hit: Hit) -> Edits:
    """Spell the node's name as Pacemaker does.

    The constraint was ignored so far. It may move or stop the resource.
    """
    for deleted in _wrong(site, hit, "rsc_location"):
        old = site.cib.by_id[deleted.name]
        alike = [one for one in site.nodes if nearest(old.get("node", ""), [one])]
        node = node_named(old.get("node", ""), site.nodes) or (alike[0] if len(alike) == 1 else "")
        if not node:
            raise ByHand("the name does not tell which node is meant")
        kept = {key: old.get(key, "") for key in LOCATION} | {"node": node}
        yield constraint(site, old.tag, f"{deleted.name}-{node}", kept)
        yield deleted


@recipe("move-not-cleared")
def clear_move(site: Site, hit: Hit) -> Edits:
    """Delete the constraint that a move has left.

    With little stickiness, the resource moves back at once.
    """
    yield without(site, hit.text)


@recipe("guest-cannot-fail-over")
def lift_ban(site: Site, hit: Hit) -> Edits:
    """Delete the ban of the VM.

    The ban may have had a reason, such as a licence. With little stickiness, the VM moves.
    """
    yield without(site, name(hit, "ID"))
