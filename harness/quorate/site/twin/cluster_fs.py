"""GFS2 and OCFS2 in a twin: real file systems, on a DLM that Pacemaker starts."""

from collections.abc import Iterator, Sequence
from itertools import pairwise

from lxml import etree

from quorate.site.fencing import levels as fencing
from quorate.site.pacemaker import storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.read.xml import Element
from quorate.site.site import Site
from quorate.site.twin.notes import Notes
from quorate.survival.cib_edits import child, set_value

TYPES = {"gfs": "gfs2", "gfs2": "gfs2", "ocfs2": "ocfs2"}
PACKAGES = ("linux-image-amd64", "dlm-controld", "gfs2-utils", "ocfs2-tools")
"""Debian's cloud kernel has no DLM."""
LONGEST_CLUSTER_NAME = 16
"""OCFS2 stores it in its superblock."""
AGENT, ADDED = "ocf:pacemaker:controld", "lab-dlm"


def type_of(resource: Resource) -> str:
    """Return the cluster file system that the lab makes for a resource, or ""."""
    is_mount = resource.type == "Filesystem"
    return TYPES.get(resource.params["fstype"].text.lower(), "") if is_mount else ""


def lock_manager(site: Site) -> Resource | None:
    """Return the clone that runs DLM. The same agent once ran gfs_controld too."""
    for resource in site.cib.of_type(*storage_dependencies.LOCK_MANAGERS):
        if resource.is_clone and "gfs" not in resource.params["daemon"].text:
            return resource
    return None


def obstacles(site: Site) -> Iterator[str]:
    """Yield why the lab cannot mount a cluster file system as the site does."""
    if not (lock_manager(site) or fencing.is_on(site)):
        yield "its file system has neither DLM nor STONITH in Pacemaker; use --inventory"


def dlm_parameters(site: Site, notes: Notes) -> dict[str, str]:
    """Return the parameters of DLM's agent, which would else guess them from its id."""
    params = {"daemon": "dlm_controld", "args": "-s 0"}
    notes.replaced.add("DLM has its default settings, without dlm.conf or your arguments")
    notes.replaced.add(
        "DLM can fence. On Debian 13 that needs a fix; see the known problems in the manual"
    )
    if not fencing.is_on(site):
        notes.replaced.add("allow_stonith_disabled=true is added, so DLM hangs when a node is lost")
        params["allow_stonith_disabled"] = "true"
    return params


def add_locking_and_orders(
    site: Site, configuration: Element, stack: Sequence[Resource], notes: Notes
) -> None:
    """Add DLM and the orders that the layers of `stack` need to start in a new cluster.

    A running cluster fails over without an order between clones, but the lab starts all at once.
    """
    mount = next(filter(type_of, stack))
    pairs = [*pairwise(dict.fromkeys(stack))]
    if dlm := lock_manager(site):
        pairs.append((mount, dlm))
    else:
        notes.replaced.add(
            "Pacemaker starts DLM, instead of your own locking or O2CB, for", mount.id
        )
        _add_lock_manager(configuration, site.nodes)
        _add_order(configuration, f"{ADDED}-clone", "start", mount)
    for user, lower in pairs:
        if lower.id not in (end.id for end in site.constraints.firm_orders.leaders(user.id)):
            text = "Mandatory orders are added, without which a start of the whole cluster fails"
            notes.replaced.add(text, f"{user.id} after {lower.id}")
            action = "promote" if lower.is_promotable else "start"
            _add_order(configuration, id_in_constraints(lower), action, user)


def id_in_constraints(resource: Resource) -> str:
    """Return the id by which a constraint names a resource: that of its clone, if it has one."""
    return resource.parents[-1].get("id", "") if resource.is_clone else resource.id


def _add_order(configuration: Element, first: str, action: str, user: Resource) -> None:
    """Let `user` start after the `action` of `first`, unless that order was added before."""
    constraints, then = child(configuration, "constraints"), id_in_constraints(user)
    name = f"lab-{then}-after-{first}"
    if first != then and all(order.get("id") != name for order in constraints):
        order = {"first": first, "first-action": action, "then": then, "then-action": "start"}
        etree.SubElement(constraints, "rsc_order", order, id=name)


def _add_lock_manager(configuration: Element, nodes: Sequence[str]) -> None:
    """Add the lab's clone of DLM on `nodes`, unless it was added before."""
    if configuration.find(f"resources/clone/primitive[@id='{ADDED}']") is not None:
        return
    clone = etree.SubElement(child(configuration, "resources"), "clone", id=f"{ADDED}-clone")
    operations = child(etree.SubElement(clone, "primitive", id=ADDED), "operations")
    set_value(clone, "meta_attributes", "interleave", "true")
    for name, interval in (("start", "0"), ("stop", "0"), ("monitor", "30s")):
        op = {"id": f"{ADDED}-{name}", "name": name, "interval": interval, "timeout": "90s"}
        etree.SubElement(operations, "op", op)
    for node in nodes:
        where = {"id": f"{ADDED}-on-{node}", "rsc": f"{ADDED}-clone", "node": node, "score": "0"}
        etree.SubElement(child(configuration, "constraints"), "rsc_location", where)
