"""Questions to Pacemaker's scheduler about a guest that runs nowhere: it gets an altered CIB."""

from collections.abc import Callable, Collection, Iterator
from copy import deepcopy

from lxml import etree

from quorate.plan.elements import Guest
from quorate.storage.catalogue import CONSTRAINTS

Element = etree._Element
Scheduler = Callable[[bytes], bytes]
"""Returns the transition graph for a CIB, or nothing if it cannot."""
CHANGING = ".//*[self::date_expression or @score-attribute or @id-ref or @attribute!='#uname']"
"""The parts of a rule whose result may change with time, or with a monitor."""


class NoAnswer(Exception):
    """The CIB cannot be read, or the scheduler refuses it."""


def may_start(cib: bytes, guest: Guest, schedule: Scheduler, *, may_resync: bool) -> bool:
    """Return whether the guest starts if every timer and monitor turns out in its favour.

    Each replica gets a promotion score. Constraints that depend on the time or on an attribute go,
    and with `may_resync` those of the fence-peer handler.

    Raises:
        NoAnswer: the scheduler gave none.
    """
    root = _parsed(cib)
    opt_in = root.find(".//nvpair[@name='symmetric-cluster']") is not None
    health = root.find(".//nvpair[@name='node-health-strategy']") is not None
    if opt_in or health or root.find("configuration//rule/../nvpair") is not None:
        return True  # a changing rule or attribute may allow something, and not only forbid it
    for constraint in root.findall("configuration/constraints/*"):
        by_handler = constraint.get("id", "").startswith(CONSTRAINTS)
        if constraint.xpath(CHANGING) or (by_handler and may_resync):
            _remove(constraint)
    for attributes in root.iterfind("status/*/transient_attributes/instance_attributes"):
        name = f"master-{guest.resources[-1]}"
        attributes[:] = [pair for pair in attributes if pair.get("name") != name]
        pair_id = f"{attributes.get('id')}-{name}"
        etree.SubElement(attributes, "nvpair", id=pair_id, name=name, value="10000")
    return _starts(root, guest, schedule)


def may_fence(cib: bytes, node: str) -> bool:
    """Return False if there is no watchdog, and each fence device lists only other nodes.

    Raises:
        NoAnswer: the CIB cannot be read.
    """
    root = _parsed(cib)
    if root.xpath("//nvpair[contains(@name, 'watchdog') and @value!='false'] | //template"):
        return True
    for device in root.iterfind("configuration/resources//primitive[@class='stonith']"):
        values = {pair.get("name"): pair.get("value", "") for pair in device.iter("nvpair")}
        hosts = values.get("pcmk_host_list", "") + values.get("pcmk_host_map", "")
        static = hosts and values.get("pcmk_host_check", "static-list") == "static-list"
        if not static or node.lower() in hosts.lower():
            return True
    return False


def obstacles(cib: bytes, guest: Guest, schedule: Scheduler) -> list[Element]:
    """Return the constraints and settings that must all go before the scheduler starts the guest.

    The list is empty if nothing keeps the guest from starting, or something else does.

    Raises:
        NoAnswer: the scheduler gave none.
    """
    root = _parsed(cib)

    def starts_without(elements: Collection[Element]) -> bool:
        copy, ids = deepcopy(root), {one.get("id") for one in elements}
        for element in copy.findall("configuration//*[@id]"):
            if element.get("id") in ids:
                _remove(element)
        return _starts(copy, guest, schedule)

    needed = [*_suspects(root, guest)]
    if not needed or starts_without([]) or not starts_without(needed):
        return []
    for suspect in tuple(needed):
        others = [one for one in needed if one is not suspect]
        if others and starts_without(others):
            needed = others
    return needed


def _suspects(root: Element, guest: Guest) -> Iterator[Element]:
    """Yield what can keep a guest down, but not what ties it to its replica or to data nodes."""
    own = {
        one.get("id"): one
        for primitive in root.iterfind("configuration/resources//primitive")
        if primitive.get("id") in guest.resources
        for one in (primitive, *primitive.iterancestors("clone", "master", "group"))
    }
    yield from _constraints(root, {*own})
    for resource in own.values():
        yield from _settings(resource, "meta_attributes", "target-role is-managed maintenance")
        yield from resource.iterfind("utilization/nvpair")
    yield from _settings(root, "configuration/crm_config", "maintenance-mode stop-all-resources")
    yield from _settings(root, "configuration/nodes", "standby maintenance")


def _settings(root: Element, path: str, names: str) -> list[Element]:
    return [one for one in root.iterfind(f"{path}//nvpair") if one.get("name") in names.split()]


def _constraints(root: Element, own: set[str | None]) -> Iterator[Element]:
    for one in root.iterfind("configuration/constraints/*"):
        named = {one.get(key) for key in ("rsc", "with-rsc", "first", "then")} - {None}
        if named and not named & own:
            continue
        if one.tag == "rsc_location":
            forbids = one.xpath("descendant-or-self::*[starts-with(@score, '-')]")
            if forbids and one.get("resource-discovery") != "never":
                yield one
        elif len(named & own) < 2:
            yield one


def _starts(root: Element, guest: Guest, schedule: Scheduler) -> bool:
    """Return whether the next transition starts the guest, or the replica that it waits for."""
    graph = _parsed(schedule(etree.tostring(root)))
    started = graph.iterfind("*/action_set/rsc_op[@operation='start']/primitive")
    names = {one.get("id", "").partition(":")[0] for one in started}
    return bool(names & {*guest.resources})


def _parsed(text: bytes) -> Element:
    try:
        return etree.fromstring(text, etree.XMLParser(resolve_entities=False))
    except etree.XMLSyntaxError as error:
        raise NoAnswer(str(error)) from None


def _remove(element: Element) -> None:
    if (parent := element.getparent()) is not None:
        parent.remove(element)
