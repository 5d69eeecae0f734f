"""What Pacemaker's scheduler does when a running cluster gets another configuration."""

from collections.abc import Iterator
from copy import deepcopy
from dataclasses import dataclass
from typing import Literal

from lxml import etree

from quorate.site.forecast.simulation import State, settle
from quorate.site.pacemaker.node_attributes import has_state
from quorate.site.pacemaker.scheduler_input import prepared
from quorate.site.read.cib import Resource, score
from quorate.site.read.xml import Element
from quorate.site.secrets import MASK
from quorate.site.site import Site
from quorate.survival.cib_edits import add_set

Verb = Literal["stops", "demoted", "restarts", "moves", "migrates", "reloads", "promoted", "starts"]
"""The worst first."""
WITHOUT_STATE = ("notify", "cancel")
"""The operations whose results do not say whether a resource runs."""


@dataclass(frozen=True)
class Action:
    """What happens to a resource. The nodes of a promotable one are those where it is promoted."""

    resource: str
    what: Verb
    before: tuple[str, ...]
    after: tuple[str, ...]


def state_after_change(new: Site, old: Site, now: State) -> State:
    """Return the state that the cluster `old` reaches from `now` with the configuration of `new`.

    Raises:
        tools.Failed: the scheduler gives no result.
    """
    root, running = etree.fromstring(prepared(new, with_state=False)), etree.fromstring(now.cib)
    root.set("have-quorum", running.get("have-quorum", "1"))
    _take_status(
        root, running, _transient_attributes(etree.fromstring(prepared(old, with_state=False)))
    )
    if has_state(old):
        _restore_rules(root, new)
    changed = {
        resource.id
        for resource in new.resources
        if _has_changed(resource, old.cib.resources.get(resource.id))
    }
    for history in root.iterfind("status//lrm_resource"):
        name = history.get("id", "").partition(":")[0]
        if name in changed:
            _outdate(history)
        elif name in new.cib.resources:
            _forget_digests(history)
    return settle(new, etree.tostring(root))


def actions(new: Site, old: Site, now: State, then: State) -> Iterator[Action]:
    """Yield the action, such as a move, of each resource between the states `now` and `then`."""
    for name, resource in (old.cib.resources | new.cib.resources).items():
        before, after = tuple(now.running.get(name, ())), tuple(then.running.get(name, ()))
        done = then.actions.get(name, set())
        if (
            what := _verb_in_place(done)
            if before == after
            else _verb_for_new_nodes(resource, before, after, done)
        ):
            yield Action(name, what, before, after)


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


def _has_changed(new: Resource, old: Resource | None) -> bool:
    """Return whether a parameter differs. One that `quorate collect` has masked may be any."""
    if old is None:
        return False
    ours, theirs = _parameters(new), _parameters(old)
    return ours.keys() != theirs.keys() or any(
        text != theirs[name] and MASK not in text + theirs[name] for name, text in ours.items()
    )


def _parameters(resource: Resource) -> dict[str, str]:
    """Return the parameters of `resource`, with those that hold only under a rule."""
    ruled_pairs = enumerate(resource.element.iterfind("instance_attributes[rule]/nvpair"))
    under_rules = {
        f"{number} {pair.get('name')}": pair.get("value", "") for number, pair in ruled_pairs
    }
    return {name: value.text for name, value in resource.params.items()} | under_rules


def _outdate(history: Element) -> None:
    """Edit a running resource's `history` so that the scheduler sees its parameters as changed.

    The scheduler sees that by a digest. A real one also tells it whether the agent can reload.
    """
    results = [result for result in history if result.get("operation") not in WITHOUT_STATE]
    if not results or any(result.get("op-digest") for result in results):
        return
    last = max(results, key=lambda result: score(result.get("call-id")))
    if last.get("operation") == "monitor" and last.get("rc-code") in ("0", "8"):
        start = etree.SubElement(history, "lrm_rsc_op", {str(k): str(v) for k, v in last.items()})
        start.attrib.update({"id": "quorate-outdated", "op-digest": "0" * 32})
        _rewrite(start, "start", interval="0", code="0")
        last.set("call-id", str(score(last.get("call-id")) + 1))


def _forget_digests(history: Element) -> None:
    """Rewrite the starts in `history` as monitors, so that a masked password causes no restart.

    The digest of a monitor causes none.
    """
    for result in history.iterfind("lrm_rsc_op[@interval='0']"):
        operation, code = result.get("operation"), result.get("rc-code", "")
        if operation in ("start", "monitor", "promote") and code in ("0", "8"):
            _rewrite(result, "monitor", interval="1", code="8" if operation == "promote" else code)


def _rewrite(result: Element, operation: str, *, interval: str, code: str) -> None:
    """Turn `result` into that of another `operation`, which has ended as expected."""
    result.attrib.update({"operation": operation, "interval": interval, "rc-code": code})
    result.set("transition-key", f"1:1:{code}:{'0' * 36}")
