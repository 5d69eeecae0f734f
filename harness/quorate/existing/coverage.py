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
    """Collects the fencings, faults and places of services that a run has proved.

    It counts only what was seen in a sound cluster, or at the end of a test that passed.
    """

    def __init__(self, target: ExistingCluster) -> None:
        self._target = target
        self.fenced: set[str] = set()
        self.passed: set[str] = set()
        """The faults, by their names in an inventory."""
        self.refused: set[str] = set()
        """The faults that were refused at least once. One link may be cut, and another one not."""
        self._hosts = defaultdict[str, set[str]](set)

    def note(self, view: Pacemaker) -> None:
        """Count the places and new fencings in `view`, taken while each service answers."""
        for resource in view.resources:
            self._hosts[resource.name].update(resource.nodes)
        for event in view.fencings:
            is_new = event not in self._target.earlier_fencings
            if is_new and event.status == "success" and event.action != "on":
                self.fenced.add(event.target)

    def unvisited(self, guest: Guest) -> list[str]:
        """Return the nodes that may run `guest`, and on which the run has not seen it."""
        visited = self._hosts[guest.resource]
        return [node for node in guest.nodes if node not in visited]

    def left_out(self) -> Iterator[str]:
        """Yield a phrase for each fencing, place, service and fault that the run has not tested."""
        target, site = self._target, self._target.site
        for node in site.nodes:
            node_fencing = fencing.of(site, node, site.nodes)
            if node not in self.fenced:
                means = f" by {target.power.named(node)}" if node_fencing.works else ""
                yield f"the fencing of {node}{means}"
            elif len(node_fencing.levels) > 1:
                yield f"all but one of the ways to fence {node} ({target.power.named(node)})"
        standby = {name for name, node in site.cib.nodes.items() if node.attributes["standby"].on}
        for guest in target.topology.guests.values():
            nodes = self.unvisited(guest)
            for node in locations.allowed(site, guest.resource):
                if node in standby:
                    nodes.append(f"{node} (in standby)")
            if nodes:
                yield f"{guest} on {' and '.join(nodes)}"
        only_probed = (guest for guest in target.topology.guests.values() if not guest.services)
        for name, sign in probed_by(only_probed).items():
            yield f"whether {name} serves, since only its {sign} was probed"
        if unnamed := self._resources_outside_inventory():
            yield f"{', '.join(unnamed)} (not in the inventory)"
        if faults := [name for name in FAULTS if name not in self.passed - self.refused]:
            noun = "faults" if len(faults) > 1 else "fault"
            yield f"the {noun} {', '.join(faults)}"

    def _resources_outside_inventory(self) -> list[str]:
        """Return the groups and resources that fail over, but belong to no listed service."""
        site = self._target.site
        leaders = site.constraints.firm_colocations.leaders
        listed = {guest.resource for guest in self._target.topology.guests.values()}
        covered = set(listed)
        for name in listed:
            covered.update(leader.id for leader in leaders(name))
            if any(map(may_serve, tied_to(site, name))):
                continue
            # Without another server at an address, its probe asks one that only starts after it.
            if later_servers := ordered_after(site, name):
                covered.add(later_servers[0].id)
        outside = []
        for resource in self._target.failing_over:
            if resource.is_stopped or resource.id in covered:
                continue
            if listed.isdisjoint(leader.id for leader in leaders(resource.id)):
                outside.append(top_of(site.cib.resources[resource.id]))
        return list(dict.fromkeys(outside))
