"""The state of a sound cluster after some steps, from its topology and the faults' impacts."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cached_property

from quorate.explore.step import REVERTING, Moment, Schedule, Step
from quorate.faults.consequences import impact_of, lost_by, refuges
from quorate.faults.fault import Fault
from quorate.faults.impact import Impact
from quorate.faults.trigger import Trigger, fencing_of, promoted, resync_of, started
from quorate.plan.elements import Guest
from quorate.plan.topology import Topology
from quorate.storage.catalogue import exclusive, replicated


@dataclass(frozen=True)
class State:
    """What is certain at a point of a schedule. Where steps race, each outcome is possible."""

    topology: Topology
    hosts: Mapping[str, frozenset[str]]
    """By guest: where it may be, before the cluster has reacted to the last step."""
    faults: tuple[Fault, ...] = ()
    """Those in place."""
    pending: int = 0
    """How many of them the cluster may still be reacting to."""
    catching_up: tuple[str, ...] = ()
    """The nodes whose resync may not have ended."""

    @classmethod
    def healthy(cls, topology: Topology) -> State:
        """Return the state before any fault, with each guest on the node that it prefers."""
        guests = topology.guests.items()
        return cls(topology, {name: frozenset([guest.prefers]) for name, guest in guests})

    @cached_property
    def impacts(self) -> list[Impact]:
        """The impacts of a running resync and of the faults in place, the latest last."""
        resync = Impact(outdates=True, nodes=self.catching_up, only=tuple(self.hosts))
        impacts = [impact_of(fault, self.topology) for fault in self.faults]
        return [resync, *impacts] if self.catching_up else impacts

    @cached_property
    def lost(self) -> frozenset[str]:
        """The names of the machines that the faults in place have left without a vote."""
        return lost_by(self.impacts)

    @cached_property
    def quorate(self) -> bool:
        """Whether the remaining nodes have quorum. Votes that survive no loss are a mistake."""
        return len(self.lost) < 2 or self.topology.keeps_quorum_without(self.lost)

    def places(self, guest: Guest) -> frozenset[str]:
        """Return the nodes on one of which `guest` must run; none if the design promises none."""
        if not (impacts := self.impacts):
            return self.hosts[guest.name]
        may_leave = any(impact.guests == "may leave" for impact in impacts)
        options = {host: set(refuges(guest, host, impacts)) for host in self.hosts[guest.name]}
        if not (self.quorate and all(options.values())):
            return frozenset()
        places: set[str] = set()
        for host, nodes in options.items():
            must_stay = host in nodes and not may_leave
            places |= {host} if must_stay else nodes
        return frozenset(places)

    @property
    def beyond_design(self) -> str:
        """Why the design cannot keep each guest running now, or ""."""
        if not self.quorate:
            return f"there is no quorum without {' and '.join(sorted(self.lost))}"
        down = [name for name, guest in self.topology.guests.items() if not self.places(guest)]
        return f"no node with the newest data is left for {' and '.join(down)}" if down else ""

    def at(self, when: Moment | int) -> State:
        """Return the state that a next step meets at the moment `when`."""
        guests, hosts = self.topology.guests, self._next_hosts
        if when in REVERTING:
            if not self.topology.from_templates:  # a user's constraints may move a guest back
                hosts = {name: frozenset(guest.nodes) for name, guest in guests.items()}
            behind = tuple(sorted(self.lost)) if when == "resync" else ()
            return State(self.topology, hosts, catching_up=behind)
        if when == "rest":
            return replace(self, hosts=hosts, pending=0)
        return replace(self, hosts={name: hosts[name] | self.hosts[name] for name in hosts})

    @cached_property
    def _next_hosts(self) -> Mapping[str, frozenset[str]]:
        """For each guest, the nodes on which it may be when the cluster has reacted."""
        guests = self.topology.guests
        return {
            name: self.places(guest) or frozenset(guest.nodes) for name, guest in guests.items()
        }

    def after(self, step: Step) -> State:
        """Return the state when `step` has just been injected."""
        met = self.at(step.when)
        return replace(met, faults=(*met.faults, step.fault), pending=met.pending + 1)

    def moments(self) -> dict[Moment, Trigger]:
        """Return the moments that are sure to come, each with its trigger."""
        return dict(self._moments()) if self.pending == 1 and not self.beyond_design else {}

    def _moments(self) -> Iterator[tuple[Moment, Trigger]]:
        """Yield each moment that the last step causes, such as "fencing", with its trigger."""
        topology, impact = self.topology, self.impacts[-1]
        nodes = topology.nodes
        if impact.member == "fenced" and topology.fencing.enabled and impact.nodes[0] in nodes:
            witness = next(node for node in nodes.values() if node.name not in self.lost)
            yield "fencing", fencing_of(nodes[impact.nodes[0]], seen_by=witness)
        stays_away = len(self.impacts) == 1 and not self.faults[0].ends_with_boot
        for name, guest in topology.guests.items():
            if stays_away and name in replicated(topology) and self.lost & {*guest.nodes}:
                yield "resync", resync_of(guest)
            place, *others = self.places(guest)
            if others or place in self.hosts[name]:
                continue
            if name in exclusive(topology):
                yield "promotion", promoted(guest, nodes[place])
            if guest.kind == "vm":
                is_live = guest.live and impact.member != "fenced"
                yield "migration" if is_live else "start", started(guest, nodes[place])


def states(topology: Topology, schedule: Schedule) -> Iterator[tuple[State, Step]]:
    """Yield each step with the state that the step before has left."""
    state = State.healthy(topology)
    for step in schedule:
        yield state, step
        state = state.after(step)
