"""What Pacemaker's scheduler does when a running cluster gets another configuration."""

from collections.abc import Iterator
from copy import deepcopy
from dataclasses import dataclass
from typing import Literal

from lxml import etree

from quorate.site.forecast import digests
from quorate.site.forecast.simulation import State, next_state, settle
from quorate.site.pacemaker.node_attributes import has_state
from quorate.site.pacemaker.scheduler_input import prepared
from quorate.site.read.cib import Resource
from quorate.site.read.xml import Element
from quorate.site.site import Site
from quorate.survival.cib_edits import add_set
from quorate.survival.transitions import MOST_TRANSITIONS

Verb = Literal["stops", "demoted", "restarts", "moves", "migrates", "reloads", "promoted", "starts"]
"""The worst first."""


@dataclass(frozen=True)
class Action:
    """What happens to a resource.

    The nodes of a promotable one are those where it is promoted; for a restart or a reload, all.
    """

    resource: str
    what: Verb
    before: tuple[str, ...]
    after: tuple[str, ...]


def follow_change(new: Site, old: Site, now: State) -> tuple[State, list[Action]]:
    """Give the cluster `old` in the state `now` the configuration of `new`, until it comes to rest.

    Return that state, and the actions on the way. A resource without stickiness may move again
    when all run, because the nodes then have another load.

    Raises:
        tools.Failed: the scheduler gives no result.
    """
    then = _state_after_change(new, old, now)
    actions = [*_actions(new, old, now, then)]
    actions += _restarts_after_reloads(new, then, actions)
    for _ in range(MOST_TRANSITIONS):
        if (then.running, then.active) == (now.running, now.active):
            break
        later = next_state(new, then)
        further = [action for action in _actions(new, new, then, later) if action not in actions]
        if not further:
            break
        actions += further
        now, then = then, later
    return then, actions


def _state_after_change(new: Site, old: Site, now: State) -> State:
    """Return the state in which `old` runs all that it can with the configuration of `new`."""
    root, running = etree.fromstring(prepared(new, with_state=False)), etree.fromstring(now.cib)
    root.set("have-quorum", running.get("have-quorum", "1"))
    _take_status(
        root, running, _transient_attributes(etree.fromstring(prepared(old, with_state=False)))
    )
    if has_state(old):
        _restore_rules(root, new)
    reloaded = {name for name, done in now.actions.items() if "reload" in done}
    digests.note_changes(root, new, old, reloaded)
    return settle(new, etree.tostring(root))


def _actions(new: Site, old: Site, now: State, then: State) -> Iterator[Action]:
    """Yield the action, such as a move, of each resource between the states `now` and `then`."""
    for name, resource in (old.cib.resources | new.cib.resources).items():
        before, after = tuple(now.running.get(name, ())), tuple(then.running.get(name, ()))
        done = then.actions.get(name, set())
        if before == after:
            what = _verb_in_place(done)
            before = after = tuple(then.active.get(name, ()))
        else:
            what = _verb_for_new_nodes(resource, before, after, done)
        if what:
            yield Action(name, what, before, after)


def _restarts_after_reloads(site: Site, then: State, actions: list[Action]) -> list[Action]:
    """Return the restart of each resource that starts after a promoted one which `actions` reload.

    Pacemaker records a reload as a start. If it plans anew before the next monitor, it promotes the
    resource again. The new parameter itself causes that if a probe has found the resource running.
    """
    reloaded = {action.resource for action in actions if action.what == "reloads"}
    acted_on = {action.resource for action in actions}
    restarts = []
    for name, nodes in then.running.items():
        leaders = site.constraints.firm_orders.leaders(name)
        follows_reloaded = any(leader.promoted and leader.id in reloaded for leader in leaders)
        if nodes and follows_reloaded and name not in acted_on:
            restarts.append(Action(name, "restarts", tuple(nodes), tuple(nodes)))
    return restarts


def _verb_in_place(done: set[str]) -> Verb | None:
    """Return what the actions `done` mean for a resource that keeps its nodes."""
    if done & {"restart", "recover", "re-promote"} or {"stop", "start"} <= done:
        return "restarts"
    return "reloads" if "reload" in done else None


def _verb_for_new_nodes(
    resource: Resource, before: tuple[str, ...], after: tuple[str, ...], done: set[str]
) -> Verb | None:
    """Return what the actions `done` mean for a `resource` whose nodes have changed."""
    if not done:  # a resource that is removed in maintenance mode goes on running
        return None
    if {*after} < {*before}:
        return "demoted" if resource.is_promotable and "stop" not in done else "stops"
    if resource.is_promotable:
        return "promoted"
    if {*after} > {*before}:
        return "starts"
    return "migrates" if "migrate" in done else "moves"


def _take_status(root: Element, running: Element, known: dict[str, str]) -> None:
    """Give each node in `root` its state in `running`.

    Only new agents report what they would after a boot. `known` has the attributes of the old.
    """
    status = root.findall("status")[0]
    booted = {node_state.get("uname"): node_state for node_state in status.iterfind("node_state")}
    for state in running.findall("status/*"):
        if (fresh := booted.get(state.get("uname"))) is not None:
            state.set("id", fresh.get("id", ""))
            reported = {
                name: text
                for name, text in _transient_attributes(fresh).items()
                if name not in known
            }
            if state.find("transient_attributes") is None:
                etree.SubElement(state, "transient_attributes", id=state.get("id", ""))
            add_set(state.findall("transient_attributes")[0], "instance_attributes", reported)
            status.remove(fresh)
        status.append(state)
    for node in running.findall("configuration/nodes/node"):
        if node.get("uname") not in booted and node.get("type") != "remote":
            _drain(root, node)


def _restore_rules(root: Element, new: Site) -> None:
    """Put the location rules of `new` back into the CIB `root`, where `prepared` disarmed them.

    After a boot, a rule on an unknown attribute bans nothing. A real state has the attribute.
    """
    for location in root.iterfind("configuration/constraints/rsc_location"):
        for rule in location.findall("rule"):
            location.replace(rule, deepcopy(new.cib.by_id.get(rule.get("id", ""), rule)))


def _drain(root: Element, node: Element) -> None:
    """Add the removed `node` to `root` in standby, because it first gives up its resources."""
    copy = etree.SubElement(root.findall("configuration/nodes")[0], "node")
    name = node.get("uname", "")
    copy.attrib.update({"id": f"removed-{name}", "uname": name})
    add_set(copy, "instance_attributes", {"standby": "on"})
    for state in root.iterfind("status/node_state"):
        if state.get("uname") == name:
            state.set("id", f"removed-{name}")


def _transient_attributes(element: Element) -> dict[str, str]:
    """Return the transient node attributes below `element`, by their names."""
    pairs = element.iterfind(".//transient_attributes//nvpair")
    return {pair.get("name", ""): pair.get("value", "") for pair in pairs}
