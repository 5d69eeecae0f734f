"""What a run has seen of a cluster: which nodes were fenced, and where each service has run."""

from collections import defaultdict
from collections.abc import Iterator

from quorate.existing.target import ExistingCluster, top_of
from quorate.existing.ties import ordered_after, tied_to
from quorate.plan.elements import Guest
from quorate.plan.probed import probed_by
from quorate.record.status import Pacemaker
from quorate.site.fencing import levels as fencing
from quorate.site.pacemaker import locations
from quorate.site.takeover.servers import may_serve
from quorate.target.inventory import FAULTS

WHOLE = "Each node was fenced, and each service has run on each node that may run it."


class Coverage:
    """It counts only what was seen in a sound cluster, or at the end of a test that passed."""

    def __init__(self, target: ExistingCluster) -> None:
        self._target = target
        self.fenced: set[str] = set()
        self.passed: set[str] = set()
        """The faults, by their names in an inventory."""
        self.refused: set[str] = set()
        """The same. One link may be cut, and another one not."""
        self._hosts = defaultdict[str, set[str]](set)

    def note(self, view: Pacemaker) -> None:
        """Note a view of a moment in which each service answers."""
        for resource in view.resources:
            self._hosts[resource.name].update(resource.nodes)
        new = (each for each in view.fencings if each not in self._target.earlier_fencings)
        self.fenced.update(f.target for f in new if f.status == "success" and f.action != "on")

    def unvisited(self, guest: Guest) -> list[str]:
        """Return the nodes that may run a service, and have not."""
        visited = self._hosts[guest.resource]
        return [node for node in guest.nodes if node not in visited]

    def left_out(self) -> Iterator[str]:
        """Yield what a pass does not cover."""
        target, site = self._target, self._target.site
        for node in site.nodes:
            how = fencing.of(site, node, site.nodes)
            if node not in self.fenced:
                means = f" by {target.power.named(node)}" if how.works else ""
                yield f"the fencing of {node}{means}"
            elif how.levels[1:]:
                yield f"all but one of the ways to fence {node} ({target.power.named(node)})"
        standby = {name for name, node in site.cib.nodes.items() if node.attributes["standby"].on}
        for guest in target.topology.guests.values():
            resting = (n for n in locations.allowed(site, guest.resource) if n in standby)
            if nodes := [*self.unvisited(guest), *(f"{node} (in standby)" for node in resting)]:
                yield f"{guest} on {' and '.join(nodes)}"
        for name, sign in probed_by(
            g for g in target.topology.guests.values() if not g.services
        ).items():
            yield f"whether {name} serves, since only its {sign} was probed"
        if unnamed := self._unnamed():
            yield f"{', '.join(unnamed)} (not in the inventory)"
        if faults := [name for name in FAULTS if name not in self.passed - self.refused]:
            yield f"the fault{'s' if faults[1:] else ''} {', '.join(faults)}"

    def _unnamed(self) -> list[str]:
        """Return what fails over, and is tied to no service of the inventory."""
        site, leaders = self._target.site, self._target.site.constraints.firm_colocations.leaders
        named = {guest.resource for guest in self._target.topology.guests.values()}
        needed = named | {end.id for name in named for end in leaders(name)}
        # Without another server at an address, its probe asks one that only starts after it.
        bare = (name for name in named if not any(map(may_serve, tied_to(site, name))))
        needed |= {server.id for name in bare for server in ordered_after(site, name)[:1]}
        running = (each for each in self._target.failing_over if not each.is_stopped)
        alone = (each.id for each in running if named.isdisjoint(e.id for e in leaders(each.id)))
        return [*dict.fromkeys(top_of(site.cib.resources[n]) for n in alone if n not in needed)]
