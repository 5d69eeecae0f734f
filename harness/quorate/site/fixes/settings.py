"""Makes the edit that gives one setting of a site a new value, with the value that it has now."""

import re
from collections.abc import Iterator
from copy import deepcopy
from dataclasses import replace

from lxml import etree

from quorate.programs.quorate_edit import cib
from quorate.site.drbd import replication
from quorate.site.edits.fix import ByHand, Edit
from quorate.site.once import once
from quorate.site.read.cib import Value
from quorate.site.read.drbd import Drbd
from quorate.site.read.source import Place
from quorate.site.read.xml import FROM_FILE, Element
from quorate.site.rules.hit import Hit
from quorate.site.site import Site

MADE_UP_ID = re.compile(r"op-\d+")
"""The reader gives such ids where the files show none."""


def name(hit: Hit, word: str) -> str:
    """Return the name that `hit` has for a word in capitals."""
    if not (found := hit.names.get(word)):
        raise ByHand
    return found


def _owner(site: Site, edit: Edit) -> Element | None:
    known = site.cib.by_id.get(edit.owner) if edit.kind in ("param", "meta") else None
    return cib.owner_in(site.cib.root, edit) if known is None else known


def value(site: Site, kind: str, owner: str, setting: str, new: object) -> Iterator[Edit]:
    """Yield the edit of a value in the CIB, unless it has that value."""
    edit = Edit(kind, owner, setting, "", str(new))
    old = cib.value_of(_owner(site, edit), edit)
    if old != edit.new:
        yield replace(edit, old=old)


def option(site: Site, setting: str, new: object) -> Iterator[Edit]:
    """Yield the edit of a property of the cluster, by the name that the cluster uses for it."""
    return value(site, "property", "", site.options[setting].name, new)


def meta(site: Site, resource: str, found: Value, new: object) -> Iterator[Edit]:
    """Yield the edit of a meta attribute where `resource` or one of its parents states it."""
    own = site.cib.resources[resource]
    ids = [one.get("id", "") for one in (own.element, *own.parents)]
    stated = (one for one in ids if any(e.old for e in value(site, "meta", one, found.name, "")))
    return value(site, "meta", next(stated, resource), found.name, new)


def operation(site: Site, resource: str, op: str, /, **values: str) -> Iterator[Edit]:
    """Yield the edit that gives an operation some values, or adds it. `op` is as in `Edit`."""
    edit, (action, _, interval) = Edit("op", resource, op, "", ""), op.partition("/")
    own = site.cib.resources[resource]
    found = cib.elements(own.element, edit)
    if own.element.xpath("@template|operations/@id-ref") or found[1:] or any(map(len, found)):
        raise ByHand("the operation is shared, or has settings of its own")
    old = cib.value_of(own.element, edit)
    if not re.fullmatch(r"([\w-]+=[\w.:+-]+( |$))*", old):
        raise ByHand("the operation has a description")
    pairs = dict(pair.split("=") for pair in old.split()) | {"interval": interval or "0"} | values
    known = [one.get("id") for one in found if not MADE_UP_ID.fullmatch(one.get("id", "op-0"))]
    new = " ".join(f"{key}={text}" for key, text in sorted(pairs.items()))
    if new != old:
        own_id = known[0] if known else free_id(site, f"{resource}-{action}-{interval or 0}")
        yield replace(edit, old=old, new=new, id=own_id)


def free_id(site: Site, wanted: str) -> str:
    """Return an id that nothing in the CIB has."""
    while wanted in site.cib.by_id:
        wanted += "-1"
    return wanted


def constraint(site: Site, tag: str, wanted_id: str, attributes: dict[str, str]) -> Edit:
    """Return the edit that adds a mandatory constraint. Empty attributes are left out."""
    own = free_id(site, wanted_id)
    stated = {"id": own} | {key: text for key, text in attributes.items() if text}
    stated |= {"kind": "Mandatory"} if tag == "rsc_order" else {}
    return Edit("constraint", "", own, "", _xml(etree.Element(tag, stated)))


def without(site: Site, constraint_id: str) -> Edit:
    """Return the edit that deletes a constraint."""
    found = site.cib.by_id.get(constraint_id)
    if found is None or not found.xpath("parent::constraints") or found.xpath("resource_set"):
        raise ByHand("the constraint is also about other resources")
    return Edit("constraint", "", constraint_id, _xml(found), "")


def _xml(element: Element) -> str:
    element = deepcopy(element)
    etree.strip_attributes(element, FROM_FILE)
    return re.sub(r">\s+<", "><", etree.tostring(element, encoding="unicode", with_tail=False))


@once
def _drbds(site: Site) -> dict[str | Place, list[Drbd]]:
    """Return DRBD's resources by their names, their ids in the CIB, and the lines of options."""
    found: dict[str | Place, list[Drbd]] = {one.id: [own] for one, own in site.managed}
    for drbd in site.drbds:
        found[drbd.name] = [drbd]
        entries = (entry for part in (drbd.common, drbd.section) for _, entry in part.walk())
        for place in {drbd.place, *(one.place for one in entries if drbd[one.name] is one)}:
            found.setdefault(place, []).append(drbd)
    return found


def drbds_of(site: Site, hit: Hit) -> list[Drbd]:
    """Return the DRBD resource that `hit` names first, or else all that its line counts for."""
    known = _drbds(site)
    if not (found := known.get(hit.text.partition(":")[0]) or known.get(hit.place)):
        raise ByHand
    return found


def hosts_of(site: Site, drbd: Drbd) -> tuple[str, ...]:
    """Return the machines that have the files of a DRBD resource."""
    nodes = {host: node for node, host in replication.hosts_by_node(site, drbd).items()}
    return tuple(nodes.get(host, host) for host in drbd.hosts) or (*site.nodes,)


def drbd_option(site: Site, drbd: Drbd, section: str, setting: str, new: str) -> Iterator[Edit]:
    """Yield the edit of an option of a DRBD resource, unless it has that value."""
    entry, parts = drbd[setting], (*drbd.connections, *drbd.on.values())
    if len({(bool(one[setting]), one[setting].value) for one in (drbd, *parts)}) > 1:
        raise ByHand(f"the hosts or connections of {drbd.name} differ in {setting}")
    if (old := entry.value or "yes" * bool(entry)) != new:
        yield Edit("drbd", section, setting, old, new, hosts_of(site, drbd), (drbd.name,))


def corosync_key(site: Site, section: str, key: str, new: object) -> Edit:
    """Return the edit of a key in corosync.conf."""
    if not site.files.of("corosync"):
        raise ByHand("add /etc/corosync/corosync.conf")
    found = site.corosync.file
    for part in (*section.split(), key):
        found = found[part]
    return Edit("corosync", section, key, found.value, str(new), (*site.nodes,))
