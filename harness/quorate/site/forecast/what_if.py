"""Questions to Pacemaker's scheduler about a state that it has seen. It gets an altered copy."""

from collections.abc import Callable, Collection, Iterable, Iterator
from copy import deepcopy
from math import inf
from xml.etree.ElementTree import ParseError

from lxml import etree

from quorate.plan.elements import Guest
from quorate.site import tools
from quorate.site.fencing import levels as fencing
from quorate.site.pacemaker import cib_status
from quorate.site.pacemaker.scheduler_input import prepared
from quorate.site.read.constraints import references
from quorate.site.read.files import Files
from quorate.site.read.source import Source
from quorate.site.read.xml import Element
from quorate.site.site import Site
from quorate.storage.catalogue import CONSTRAINTS
from quorate.survival.cib_edits import set_value
from quorate.survival.transitions import actions_of

Scheduler = Callable[[bytes], bytes]
"""Returns the transition graph for a CIB, or nothing if it cannot."""
Arrivals = set[tuple[str, str]]
"""The resources that a transition starts or promotes, each with its node; or stops, with none."""
CHANGING = ".//*[self::date_expression or @score-attribute or @id-ref or @attribute!='#uname']"
"""The parts of a rule whose result may change with time, or with a monitor."""
OF_RESOURCE = "target-role is-managed maintenance"
OF_CLUSTER = (
    "maintenance-mode stop-all-resources symmetric-cluster node-health-strategy shutdown-lock"
)


class NoAnswer(Exception):
    """The CIB cannot be read, or the scheduler is not installed or refuses it."""


class Question:
    """Which settings decide the place of one resource. Each method may raise `NoAnswer`."""

    def __init__(
        self, site: Site, name: str, schedule: Scheduler, given: Collection[Element] = ()
    ) -> None:
        """What is `given` stays in the CIB, and is in no answer."""
        self._site, self._name, self._schedule, self._given = site, name, schedule, given
        self._root = etree.fromstring(prepared(site))

    def obstacles(self) -> list[Element]:
        """Return the constraints and settings that keep the resource from running.

        All of them must go. If that is not enough, the list is empty.

        A replica that starts counts, too: it is promoted in a later transition.
        """
        names = needed_by(self._site, self._name)
        replicas = {name for name in names if self._site.cib.resources[name].is_promotable}
        running = {name for name, _ in cib_status.running(self._root)}
        wanted = {self._name, *(replicas - running)}
        stop = {(self._name, "")} & self._arrivals((), 0)

        def runs(arrivals: Arrivals) -> bool:
            """Return whether `arrivals` start the resource or its replica, or no longer stop it."""
            return bool(stop - arrivals) or any(name in wanted for name, node in arrivals if node)

        return self._fewest_to_remove(self._suspects(names), runs)

    def attractions(self, node: str) -> list[Element]:
        """Return the constraints and settings that make the resource move to `node`.

        All of them must go before it no longer moves.
        """
        suspects = self._suspects(self._companions)
        return self._fewest_to_remove(
            suspects, lambda arrivals: (self._name, node) not in arrivals, sticky=1
        )

    def hindrances(self, node: str) -> list[Element]:
        """Return the constraints and settings that keep the resource from moving to `node`.

        All of them must go before it moves.
        """
        names = self._companions | needed_by(self._site, self._name)
        suspects = self._suspects(names, f"{OF_RESOURCE} resource-stickiness")
        return self._fewest_to_remove(suspects, lambda arrivals: (self._name, node) in arrivals)

    def lacks_stickiness(self, node: str) -> bool:
        """Return whether the resource moves to `node`, and would not with the least stickiness."""
        return (self._name, node) in self._arrivals((), 0) - self._arrivals((), 1)

    @property
    def _companions(self) -> set[str]:
        """The ids of the resource and of all that it runs with."""
        return {
            self._name,
            *(end.id for end in self._site.constraints.companions.leaders(self._name)),
        }

    def _fewest_to_remove(
        self, suspects: list[Element], is_cured: Callable[[Arrivals], bool], sticky: int = 0
    ) -> list[Element]:
        """Return the fewest `suspects` without which the scheduler's answer `is_cured`.

        Return none if it is cured with all of them, or not even without them.
        """

        def cures(elements: Collection[Element]) -> bool:
            """Return whether the scheduler gives the wanted answer without `elements`."""
            return is_cured(self._arrivals(elements, sticky))

        if not suspects or cures(()) or not cures(suspects):
            return []
        for suspect in suspects[::-1]:  # a constraint is a better answer than a standby
            others = [other for other in suspects if other is not suspect]
            if others and cures(others):
                suspects = others
        return suspects

    def _arrivals(self, without: Collection[Element], sticky: int) -> Arrivals:
        """Return the scheduler's starts, moves and stops for the CIB `without` some elements.

        The default stickiness is set to `sticky` if the resource has less.
        """
        root, ids = deepcopy(self._root), {element.get("id") for element in without}
        _remove(element for element in root.findall(".//*[@id]") if element.get("id") in ids)
        if sticky > self._site.cib.resources[self._name].meta["resource-stickiness"].number:
            defaults = root.findall("configuration/rsc_defaults")[0]
            set_value(defaults, "meta_attributes", "resource-stickiness", str(sticky))
        return _arrivals(root, self._schedule, "start promote migrate_from stop")

    def _suspects(self, names: set[str], options: str = OF_RESOURCE) -> list[Element]:
        """Return the constraints and `options` that may decide where the resources `names` run."""
        candidates = (*self._constraints(names), *self._settings(names, options))
        return [element for element in candidates if element not in self._given]

    def _constraints(self, names: set[str]) -> Iterator[Element]:
        """Yield the constraints that place the resources `names`, but not those among them."""
        cib = self._site.cib
        for constraint in cib.find("constraints/*"):
            named = {member.id for name in references(constraint) for member in cib.members(name)}
            is_tie = constraint.tag in ("rsc_order", "rsc_colocation") and named <= names
            is_theirs = named & names or not named
            if is_theirs and not is_tie and constraint.get("resource-discovery") != "never":
                yield constraint

    def _settings(self, names: set[str], options: str) -> Iterator[Element]:
        """Yield the `options` of the resources `names`, and what stops a node or the cluster."""
        cib = self._site.cib
        resources = [cib.resources[name] for name in sorted(names)]
        owners = (
            element for resource in resources for element in (resource.element, *resource.parents)
        )
        for element in dict.fromkeys(owners):
            yield from _pairs_named(element, "meta_attributes", options)
            yield from element.iterfind("utilization/nvpair")
        yield from _pairs_named(cib.root, "configuration/rsc_defaults", options)
        yield from _pairs_named(cib.root, "configuration/crm_config", OF_CLUSTER)
        for path in ("configuration/nodes", "status"):
            yield from _pairs_named(cib.root, path, "standby maintenance")


def needed_by(site: Site | None, name: str) -> set[str]:
    """Return the resource `name`, and all without which it does not run."""
    if site is None:
        return {name}
    return {name, *(end.id for end in site.constraints.requirements.leaders(name))}


def may_start(cib: bytes, guest: Guest, schedule: Scheduler, *, may_resync: bool) -> bool:
    """Return whether the scheduler could start `guest` or its replica under the best conditions.

    Each replica gets a promotion score. Constraints that depend on the time or on an attribute go,
    and with `may_resync` those of the fence-peer handler.

    Raises:
        NoAnswer: the scheduler gave none.
    """
    root = _parse_cib(cib)
    opt_in = root.find(".//nvpair[@name='symmetric-cluster']") is not None
    health = root.find(".//nvpair[@name='node-health-strategy']") is not None
    if opt_in or health or root.find("configuration//rule/../nvpair") is not None:
        return True  # a changing rule or attribute may allow something, and not only forbid it
    _remove(
        constraint
        for constraint in root.findall("configuration/constraints/*")
        if constraint.xpath(CHANGING)
        or (may_resync and constraint.get("id", "").startswith(CONSTRAINTS))
    )
    for attributes in root.iterfind("status/*/transient_attributes"):
        set_value(attributes, "instance_attributes", f"master-{guest.resources[-1]}", "10000")
    return any(name in guest.resources for name, _ in _arrivals(root, schedule, "start"))


def may_fence(cib: bytes, node: str) -> bool:
    """Return False if no device for the node can run, and no watchdog resets it.

    Raises:
        NoAnswer: the CIB cannot be read.
    """
    site = _site_of(cib)
    if node not in site.nodes:
        raise NoAnswer(f"the CIB does not have {node}")
    try:
        node_fencing = fencing.of(site, node, site.nodes)
    except tools.Failed as error:
        raise NoAnswer(str(error)) from None
    is_guess = any(defect.cause not in ("absent", "stopped") for defect in node_fencing.defects)
    return node_fencing.works or is_guess or site.options["have-watchdog"].on


def recheck_s(cib: bytes) -> float:
    """Return after how long an idle Pacemaker runs its scheduler again."""
    stated = _site_of(cib).options["cluster-recheck-interval"]
    return (stated.seconds() or inf) if stated else 900


def _site_of(cib: bytes) -> Site:
    """Return a site that has only the CIB `cib`."""
    return Site(Files("the cluster", [Source("cib.xml", "cib", cib.decode(errors="replace"))]))


def _arrivals(root: Element, schedule: Scheduler, operations: str) -> Arrivals:
    """Return the `operations` in the next transition for the CIB `root`."""
    try:
        actions = [*actions_of(schedule(etree.tostring(root)))]
    except ParseError as error:
        raise NoAnswer(str(error)) from None
    wanted = (action for action in actions if action.operation in operations.split())
    return {
        (action.resource, "" if action.operation == "stop" else action.node) for action in wanted
    }


def _parse_cib(text: bytes) -> Element:
    """Return the root element of the CIB `text`. Raise NoAnswer if that is no valid XML."""
    try:
        return etree.fromstring(text, etree.XMLParser(resolve_entities=False))
    except etree.XMLSyntaxError as error:
        raise NoAnswer(str(error)) from None


def _pairs_named(root: Element, path: str, names: str) -> list[Element]:
    """Return the settings below `path` that have one of the space-separated `names`."""
    return [pair for pair in root.iterfind(f"{path}//nvpair") if pair.get("name") in names.split()]


def _remove(elements: Iterable[Element]) -> None:
    """Remove each of `elements` from its parent."""
    for element in elements:
        if (parent := element.getparent()) is not None:
            parent.remove(element)
