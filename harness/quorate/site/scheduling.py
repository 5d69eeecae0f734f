"""Questions to Pacemaker's scheduler about a guest that runs nowhere: it gets an altered CIB."""

from collections.abc import Callable

from lxml import etree

from quorate.plan.elements import Guest
from quorate.site import fencing, tools
from quorate.site.read.files import Files
from quorate.site.read.source import Source
from quorate.site.site import Site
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
    """Return False if no device for the node can run, and no watchdog resets it.

    Raises:
        NoAnswer: the CIB cannot be read.
    """
    site = Site(Files("the cluster", [Source("cib.xml", "cib", cib.decode(errors="replace"))]))
    if node not in site.nodes:
        raise NoAnswer(f"the CIB does not have {node}")
    try:
        how = fencing.of(site, node, site.nodes)
    except tools.Failed as error:
        raise NoAnswer(str(error)) from None
    is_guess = any(defect.cause not in ("absent", "stopped") for defect in how.defects)
    return how.works or is_guess or site.options["have-watchdog"].on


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
