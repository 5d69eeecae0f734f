"""The steps that may come next: those that can be injected, proved and reverted in that state."""

from collections.abc import Iterator
from typing import NamedTuple

from quorate.errors import Unsupported
from quorate.explore.state import State, states
from quorate.explore.step import Moment, Schedule, Step
from quorate.faults.block_device import FailedReplica, StalledReplica
from quorate.faults.consequences import impact_of, lost_by
from quorate.faults.fault import Fault, ShellFault
from quorate.faults.guest import KilledGuest
from quorate.faults.links import CarrierLoss
from quorate.faults.operations import Move, Standby
from quorate.faults.packets import DroppedTraffic
from quorate.faults.power import FrozenNode, PowerOff, Shutdown
from quorate.faults.process import KilledProcess
from quorate.faults.replication import SlowResync
from quorate.plan.features import has
from quorate.plan.topology import Topology
from quorate.storage.catalogue import replicated

DELAYS_S = (0, 2, 5, 10)
"""Before the token is lost, before the new membership, and about the time of the fencing."""


class Pair(NamedTuple):
    """What a step covers: a kind of fault, and the state of the cluster that it meets."""

    fault: str
    state: str


def choices(state: State) -> Iterator[tuple[Pair, Step]]:
    """Yield each step that may follow in `state`, with its pair of fault kind and state name."""
    moments: list[Moment | int] = ["rest"]
    if state.faults:
        moments += ["recovery", *DELAYS_S, *state.moments()]
    last, fitting = None, list[tuple[str, ShellFault]]()
    for when in moments:
        met_state = state.at(when)
        if met_state != last:  # most moments meet the same state
            faults = (*_node_faults(met_state), *_guest_faults(met_state))
            last, fitting = (
                met_state,
                [(kind, fault) for kind, fault in faults if _can_inject(met_state, fault)],
            )
        for kind, fault in fitting:
            yield Pair(kind, _state_name(met_state, when)), Step(fault, when)


def pairs_of(topology: Topology, schedule: Schedule) -> list[Pair]:
    """Return the pair that each step of `schedule` covers, up to the first impossible one."""
    pairs = []
    for state, step in states(topology, schedule):
        pair = next((pair for pair, possible in choices(state) if possible == step), None)
        if pair is None:
            break
        pairs.append(pair)
    return pairs


def _node_faults(state: State) -> Iterator[tuple[str, ShellFault]]:
    """Yield each fault of a machine or a node that the topology allows, after its kind."""
    topology = state.topology
    rings = tuple(dict.fromkeys(ring.network for ring in topology.rings))
    yield from (("power cut", PowerOff(node)) for node in topology.machines.values())
    for node in topology.nodes.values():
        peer, *more = (other for other in topology.nodes.values() if other != node)
        yield "freeze", FrozenNode(node)
        yield "shutdown", Shutdown(node)
        if not topology.qdevices:  # else the node may be back at once, and no next step fits
            yield "Corosync killed", KilledProcess(node, "corosync")
        yield "firewall", DroppedTraffic(node, rings, peer=None if more else peer)
        if has(topology, "third vote"):  # else the side without clients may win
            yield "all links down", CarrierLoss(node, tuple(dict.fromkeys((*rings, "lan"))))
    for node in topology.data_nodes:
        yield "standby", Standby(node)
        if len(rings) > 1:
            yield from (("one link down", CarrierLoss(node, (ring,))) for ring in rings)


def _guest_faults(state: State) -> Iterator[tuple[str, ShellFault]]:
    """Yield the faults of each guest whose node is known, and that no fault keeps from a node."""
    topology = state.topology
    harms = [impact for impact in state.impacts if impact.outdates or impact.guests != "stay"]
    for name, guest in topology.guests.items():
        host, *others = (topology.nodes[node] for node in state.hosts[name])
        if others or any(name in harm.only and {*harm.nodes} & {*guest.nodes} for harm in harms):
            continue
        if guest.kind == "vm":
            yield "VM killed", KilledGuest(host, guest)
        for peer in (node for node in topology.nodes_of(guest) if node != host):
            if has(topology, "free move"):
                yield "move", Move(guest, peer, source=host)
            if name in replicated(topology):
                link = (topology.replication,)
                yield "replication cut", DroppedTraffic(peer, link, ports=(guest.port,))
                if has(topology, "one primary") and has(topology, "fast resync"):
                    yield "full resync", SlowResync(peer, guest)
                if has(topology, "one primary"):
                    yield "disk stalled", StalledReplica(peer, guest)
        if name in replicated(topology) and has(topology, "one primary"):
            yield from (
                ("disk failed", FailedReplica(node, guest)) for node in topology.nodes_of(guest)
            )


def _can_inject(state: State, fault: ShellFault) -> bool:
    """Return whether `fault` says what must follow it, and can join those in place in `state`."""
    try:
        impacts = [*state.impacts, impact_of(fault, state.topology)]
    except Unsupported:
        return False
    if any(impact.member == "one is fenced" for impact in impacts):
        return len(impacts) == 1  # nobody knows which node is left for another fault
    faults, lost = (*state.faults, fault), lost_by(impacts)
    is_killed = any(isinstance(other, KilledProcess) for other in faults)
    if is_killed and not state.after(Step(fault, 0)).quorate:
        return False  # only a fencing ends it
    has_member = bool(state.topology.nodes.keys() - lost)
    if not has_member and any(isinstance(other, Standby | Move) for other in faults):
        return False  # nobody could revert it
    is_there = state.lost.isdisjoint(impacts[-1].nodes)
    return state.quorate and is_there and not any(_clash(old, fault) for old in state.faults)


def _clash(old: Fault, new: Fault) -> bool:
    """Return whether the fault `new` would undo `old`, or both together are a third one."""
    if isinstance(old, CarrierLoss) and isinstance(new, CarrierLoss):
        return old.node == new.node or {*old.networks}.isdisjoint(new.networks)
    is_fragile = isinstance(old, KilledGuest | SlowResync | StalledReplica | FailedReplica)
    return old.victims == new.victims and (is_fragile or type(old) is type(new))


def _state_name(state: State, when: Moment | int) -> str:
    """Return the name of `state` at the moment `when` for the coverage table, as "node lost"."""
    if isinstance(when, int):
        return "reacting"
    if when != "rest":
        return when
    facts = {
        "node lost": state.lost,
        "outdated": any(impact.outdates for impact in state.impacts),
        "disturbed": state.faults,
    }
    return next((name for name, fact in facts.items() if fact), "healthy")
