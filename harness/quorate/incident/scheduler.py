"""Which settings made the scheduler decide as it did. It gets its input again, without them."""

from collections.abc import Callable, Collection, Iterator
from copy import deepcopy

from lxml import etree

from quorate.incident.inputs import Scheduler
from quorate.site import history
from quorate.site.read.constraints import references
from quorate.site.read.xml import Element
from quorate.site.scheduler_input import prepared, set_value
from quorate.site.site import Site

Arrivals = set[tuple[str, str]]
"""The resources that a transition starts or promotes, each with its node; or stops, with none."""
OF_RESOURCE = "target-role is-managed maintenance"
OF_CLUSTER = (
    "maintenance-mode stop-all-resources symmetric-cluster node-health-strategy shutdown-lock"
)


class NoAnswer(Exception):
    """The scheduler is not installed, or refuses the input."""


class Question:
    """About one resource in one input. Each method may raise `NoAnswer`."""

    def __init__(self, site: Site, name: str, schedule: Scheduler) -> None:
        self._site, self._name, self._schedule = site, name, schedule
        self._root = etree.fromstring(prepared(site))

    def obstacles(self) -> list[Element]:
        """Return what must all go before the resource runs; nothing if that is not enough.

        A replica that starts counts, too: it is promoted in a later transition.
        """
        names = needed_by(self._site, self._name)
        replicas = {name for name in names if self._site.cib.resources[name].is_promotable}
        running = {name for name, _ in history.running(self._root)}
        wanted = {self._name, *(replicas - running)}
        suspects = [*self._constraints(names), *self._settings(names)]
        stop = {(self._name, "")} & self._arrivals((), 0)

        def runs(found: Arrivals) -> bool:
            return bool(stop - found) or any(name in wanted for name, node in found if node)

        return self._decisive(suspects, runs)

    def attractions(self, node: str) -> list[Element]:
        """Return what must all go before the resource no longer moves to a node."""
        companions = self._site.constraints.companions.leaders(self._name)
        names = {self._name, *(end.id for end in companions)}
        suspects = [*self._constraints(names), *self._settings(names)]
        return self._decisive(suspects, lambda found: (self._name, node) not in found, sticky=1)

    def lacks_stickiness(self, node: str) -> bool:
        """Return whether it moves to a node, and would not with the least stickiness."""
        return (self._name, node) in self._arrivals((), 0) - self._arrivals((), 1)

    def _decisive(
        self, suspects: list[Element], is_cured: Callable[[Arrivals], bool], sticky: int = 0
    ) -> list[Element]:
        def cures(elements: Collection[Element]) -> bool:
            return is_cured(self._arrivals(elements, sticky))

        if not suspects or cures(()) or not cures(suspects):
            return []
        for suspect in suspects[::-1]:  # a constraint is a better answer than a standby
            others = [other for other in suspects if other is not suspect]
            if others and cures(others):
                suspects = others
        return suspects

    def _arrivals(self, without: Collection[Element], sticky: int) -> Arrivals:
        root, ids = deepcopy(self._root), {element.get("id") for element in without}
        for element in root.findall(".//*[@id]"):
            if element.get("id") in ids and (parent := element.getparent()) is not None:
                parent.remove(element)
        if sticky > self._site.cib.resources[self._name].meta["resource-stickiness"].number:
            defaults = root.findall("configuration/rsc_defaults")[0]
            set_value(defaults, "meta_attributes", "resource-stickiness", str(sticky))
        if not (graph := self._schedule(etree.tostring(root))):
            raise NoAnswer
        found = set()
        for action in etree.fromstring(graph).iterfind("*/action_set/rsc_op"):
            name, operation = action[0].get("id", "").partition(":")[0], action.get("operation")
            if operation in ("start", "promote", "migrate_from", "stop"):
                found.add((name, "" if operation == "stop" else action.get("on_node", "")))
        return found

    def _constraints(self, names: set[str]) -> Iterator[Element]:
        """Yield those that place some resources, but not those that tie them to each other."""
        cib = self._site.cib
        for constraint in cib.find("constraints/*"):
            named = {member.id for name in references(constraint) for member in cib.members(name)}
            is_tie = constraint.tag in ("rsc_order", "rsc_colocation") and named <= names
            is_theirs = named & names or not named
            if is_theirs and not is_tie and constraint.get("resource-discovery") != "never":
                yield constraint

    def _settings(self, names: set[str]) -> Iterator[Element]:
        cib = self._site.cib
        resources = [cib.resources[name] for name in sorted(names)]
        for element in dict.fromkeys(
            e for each in resources for e in (each.element, *each.parents)
        ):
            yield from _pairs(element, "meta_attributes", OF_RESOURCE)
            yield from element.iterfind("utilization/nvpair")
        yield from _pairs(cib.root, "configuration/rsc_defaults", OF_RESOURCE)
        yield from _pairs(cib.root, "configuration/crm_config", OF_CLUSTER)
        for path in ("configuration/nodes", "status"):
            yield from _pairs(cib.root, path, "standby maintenance")


def _pairs(root: Element, path: str, names: str) -> list[Element]:
    return [pair for pair in root.iterfind(f"{path}//nvpair") if pair.get("name") in names.split()]


def needed_by(site: Site | None, name: str) -> set[str]:
    """Return a resource, and all without which it does not run."""
    return {
        name,
        *(end.id for end in (site.constraints.requirements.leaders(name) if site else ())),
    }
