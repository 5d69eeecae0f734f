"""Until when a fault can have its effects, and when a test allows a fencing."""

from math import inf

from quorate.record.effects import effects_of
from quorate.record.events import FaultInjecting, FencingAllowed
from quorate.record.journal_lines import confirmations, memberships, quorum_changes, stops
from quorate.record.power import Stretch, losses_of_power
from quorate.record.timeline import Record

LASTING_S = 60.0
"""Time after the lift of a fault in which its effects may still begin. An emulated cluster notices
a lost node and fences it within 20 s, and a monitor that began under the fault ends by then."""
TOKENS = 4
"""Corosync drops a silent node after 2.2 token timeouts. After this many it has not noticed it."""
NEVER = Stretch(inf, inf)


def effects(record: Record, fault: FaultInjecting) -> Stretch:
    """Return the period in which effects of `fault` may begin."""
    lifted_s = record.lifted_s(fault)
    return Stretch(fault.at_s, inf if lifted_s is None else lifted_s + LASTING_S)


def active(record: Record, moment_s: float) -> list[FaultInjecting]:
    """Return the faults whose effects may begin at `moment_s`."""
    return [fault for fault in record.faults if effects(record, fault).has(moment_s)]


def at_risk(record: Record, fault: FaultInjecting) -> Stretch:
    """Return the period in which the fault may cost a node its membership or its power.

    It ends soon after the lift if the membership has held, unless the fault lingers.
    """
    whole = effects(record, fault)
    short = Stretch(fault.at_s, whole.until_s - LASTING_S + TOKENS * record.opened.token_s)
    signs_s = [line.at_s for line in memberships(record)]
    signs_s += [loss.from_s for node in fault.victims for loss in losses_of_power(record, node)]
    return whole if effects_of(record, fault).lingers or any(map(short.has, signs_s)) else short


def intended_power_losses(
    record: Record, node: str, *, by_hand: bool = False, by_journals: bool = False
) -> list[Stretch]:
    """Return the periods in which the node may lose its power: once in each.

    Faults and the test itself allow it. `by_hand` is for a fencing that an administrator requested.
    With `by_journals`, each period is only as long as the journals give a reason for.
    """
    askers = ("by hand",) if by_hand else ("by hand", "by the cluster")
    periods = [
        (at_risk if by_journals else effects)(record, fault)
        for fault in record.faults
        if node in fault.may_be_fenced
        and effects_of(record, fault).fencing in askers
        and not _is_lost_last(record, fault, node)
    ]
    for allowed in (event for event in record.of(FencingAllowed) if event.node == node):
        limited = allowed.when and by_journals
        periods.append(
            _period_of_allowance(record, allowed) if limited else Stretch(allowed.at_s, inf)
        )
    return sorted(periods)


def _is_lost_last(record: Record, fault: FaultInjecting, node: str) -> bool:
    """Return whether both sides of the split `fault` lost their power, and `node` was last."""
    lost, sides = _lost(record, fault), {*fault.may_be_fenced}
    is_split = len(sides) > 1 and not sides <= {*fault.victims}
    return is_split and {*lost} == sides and lost[-1] == node


def _lost(record: Record, fault: FaultInjecting) -> list[str]:
    """Return the nodes that `fault` may get fenced and that lost their power, in that order."""
    period, nodes = effects(record, fault), fault.may_be_fenced
    losses = [(loss.from_s, node) for node in nodes for loss in losses_of_power(record, node)]
    losses += [(line.at_s, node) for line, node in confirmations(record) if node in nodes]
    return [*dict.fromkeys(node for at_s, node in sorted(losses) if period.has(at_s))]


def _period_of_allowance(record: Record, allowed: FencingAllowed) -> Stretch:
    """Return the period in which the fencing `allowed` may happen, by its condition `when`."""
    if allowed.when == "a stop fails":
        begun: dict[str, float] = {}
        fenced_s = next((loss.from_s for loss in losses_of_power(record, allowed.node)), inf)
        for line, resource, done in stops(record, allowed.node):
            if line.at_s <= fenced_s:
                begun[resource] = inf if done else min(line.at_s, begun.get(resource, inf))
        return Stretch(min(begun.values(), default=inf), inf)
    changes = [(line, has) for line, has in quorum_changes(record) if line.at_s >= allowed.at_s]
    for at_s in (line.at_s for line, has in changes if has):
        lost = {line.node for line, has in changes if not has and line.at_s < at_s}
        nodes = {*record.opened.nodes}
        dark = {
            node
            for node in nodes
            if any(cut.from_s < at_s for cut in losses_of_power(record, node))
        }
        if lost | dark == nodes:  # after a blackout, Pacemaker first starts and elects a DC
            return Stretch(at_s - 1, at_s + LASTING_S * (2 if dark == nodes else 1))
    return NEVER


def fenced_instead(record: Record, fault: FaultInjecting) -> tuple[str, ...]:
    """Return the nodes that were fenced instead of the fault's victims, as the fault allows.

    Of two nodes that do not hear each other, the cluster may keep either one.
    """
    lost = _lost(record, fault)
    return () if {*lost} & {*fault.victims} else tuple(lost)


def can_disturb(record: Record, fault: FaultInjecting, guest: str) -> bool:
    """Return whether `fault` can disturb `guest`, if that runs on one of its victims."""
    return fault.disturbs_guests and effects_of(record, fault).guest in (None, guest)


def can_stop(record: Record, fault: FaultInjecting, guest: str) -> bool:
    """Return whether `fault` can end the process of `guest`, if that runs on a victim."""
    return can_disturb(record, fault, guest) and effects_of(record, fault).stops_guests
