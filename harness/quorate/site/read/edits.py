"""The changes to a configuration that both crmsh and pcs have commands for."""

from collections.abc import Sequence

from quorate.site.read.cib import CONTAINERS
from quorate.site.read.draft import OPTIONS, RESOURCES, Draft, NotUnderstood, Pairs, is_plain
from quorate.site.read.xml import FROM_FILE, Element

ENDS = ("rsc", "with-rsc", "first", "then")
SECTIONS = {
    "cluster_property_set": "crm_config",
    "node": "nodes",
    **dict.fromkeys(RESOURCES, "resources"),
    **dict.fromkeys(("rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket"), "constraints"),
    **dict.fromkeys(("acl_role", "acl_target", "acl_group", "acl_user"), "acls"),
    "tag": "tags",
    "alert": "alerts",
}
SWITCHES = {
    **dict.fromkeys(("start", "enable"), ("target-role", "")),
    **dict.fromkeys(("stop", "disable", "safe-disable"), ("target-role", "Stopped")),
    "manage": ("is-managed", ""),
    "unmanage": ("is-managed", "false"),
}


def insert(draft: Draft, element: Element) -> None:
    """Put a piece of XML in its section. It overrides options, and what another file defines."""
    section = draft.section(SECTIONS.get(element.tag, element.tag))
    for new in [element] if element.tag in SECTIONS else [*element]:
        old = draft.by_id.get(new.get("id", ""))
        if section.tag in OPTIONS:
            _override(draft, section, new)
        elif new.tag == "node":
            old = draft.node(new.get("uname", ""))
            new.set("id", new.get("id", "") or old.get("id", ""))
            new.extend(old)
        if section.tag not in OPTIONS and old is not None and _replaces(draft, new, old):
            old.addnext(new)
            draft.remove(old)
        else:
            section.append(new)
        for one in new.iter("*"):
            draft.mark(one, getattr(one, "sourceline", None) or 1)


def _replaces(draft: Draft, new: Element, old: Element) -> bool:
    is_elsewhere = old.get(FROM_FILE, draft.file) != draft.place.file
    return new.tag == old.tag and (new.tag == "node" or is_elsewhere)


def _override(draft: Draft, section: Element, values: Element) -> None:
    if values.get("id") in draft.by_id:
        del values.attrib["id"]
    if is_plain(values):
        last = {pair.get("name", "") or pair.get("id-ref", ""): pair for pair in values}
        values[:] = [*last.values()]
        draft.set_options(section.tag, dict.fromkeys(last, ""))


def delete(draft: Draft, name: str) -> None:
    """Delete something, all that names it, and a parent that it leaves empty."""
    draft.deleted.add(name)
    if (element := draft.by_id.get(name)) is None:
        return
    parent, gone = element.getparent(), {one.get("id") for one in element.iter(*RESOURCES)}
    draft.remove(element)
    for one in draft.root.findall("configuration/constraints/*"):
        if gone.intersection(map(one.get, ENDS)):
            draft.remove(one)
    for one in [*draft.root.iter("resource_ref", "obj_ref", "fencing-level")]:
        left = [d for d in one.get("devices", one.get("id", "")).split(",") if d not in gone]
        if not left:
            _remove_upwards(draft, one)
        elif one.tag == "fencing-level":
            one.set("devices", ",".join(left))
    _delete_if_empty(draft, parent)


def _remove_upwards(draft: Draft, element: Element) -> None:
    parent = element.getparent()
    draft.remove(element)
    if parent is not None and not len(parent) and parent.tag != "constraints":
        _remove_upwards(draft, parent)


def _delete_if_empty(draft: Draft, one: Element | None) -> None:
    is_holder = one is not None and one.tag in ("group", "clone", "master", "rsc_location")
    if one is not None and is_holder and not [*one.iterchildren(*RESOURCES, "rule")]:
        delete(draft, one.get("id", ""))


def join_group(draft: Draft, name: str, members: Sequence[str], where: Pairs) -> None:
    """Move primitives to the end of a group, or `before` or `after` one of its members."""
    moved = [draft.find(member, ["primitive"]) for member in members]
    beside = [draft.find(where[side]) for side in ("before", "after") if side in where]
    if name not in draft.by_id:
        draft.add(draft.section("resources"), "group", {"id": name})
    group, former = draft.find(name, ["group"]), [one.getparent() for one in moved]
    group.extend(moved)
    if beside:
        first = group.index(beside[0]) + ("after" in where)
        for index, one in enumerate(moved, start=first):
            group.insert(index, one)
    for parent in former:
        _delete_if_empty(draft, parent)


def release(draft: Draft, name: str, members: Sequence[str] = ()) -> None:
    """Take some members, or all, out of a group or a clone."""
    parent = draft.find(name, CONTAINERS)
    freed = [*map(draft.find, members)] or [*parent.iterchildren(*RESOURCES)]
    if any(one.getparent() is not parent for one in freed):
        raise NotUnderstood(f"names a resource that is not in {name}")
    draft.section("resources").extend(freed)
    _delete_if_empty(draft, parent)


def redirect(draft: Draft, old: str, new: str, *tags: str) -> None:
    """Let the constraints of one resource name another one: all, or those with some tags."""
    for one in draft.section("constraints").iter(*tags):
        for key in ("id",) if one.tag == "resource_ref" else ENDS:
            if one.get(key) == old:
                one.set(key, new)


def switch(draft: Draft, verb: str, names: Sequence[str]) -> None:
    """Start, stop, manage or unmanage resources, or those of a tag."""
    key, value = SWITCHES[verb]
    for named in [draft.find(name, (*RESOURCES, "tag")) for name in names]:
        for one in [draft.find(ref.get("id", "")) for ref in named.iter("obj_ref")] or [named]:
            for each in [one] if value else _family(one, every_member=verb != "enable"):
                draft.update(each, "meta_attributes", {key: value})


def _family(one: Element, *, every_member: bool) -> list[Element]:
    """Return a resource with its clone. pcs enables a group, but not its members."""
    clones = [up for up in one.iterancestors("clone", "master") if up is one.getparent()]
    if every_member:
        return [*clones, *one.iter(*RESOURCES)]
    return [*clones, one, *(() if one.tag == "group" else one.iterchildren(*RESOURCES))]


def move(draft: Draft, name: str, node: str, *, ban: bool, role: str = "Started") -> None:
    """Add the constraint that a move or a ban leaves behind."""
    own = f"cli-ban-{name}-on-{node}" if ban else f"cli-prefer-{name}"
    draft.moves |= {} if ban else {name: f"to {node}"}
    if not ban:
        clear(draft, name, node)
    delete(draft, own)
    where = {"rsc": name, "role": role, "node": node, "score": "-INFINITY" if ban else "INFINITY"}
    draft.add(draft.section("constraints"), "rsc_location", {"id": own, **where})


def clear(draft: Draft, name: str, node: str = "") -> None:
    """Remove the constraints of moves and bans. Pacemaker knows them by their ids alone."""
    for one in [*draft.section("constraints")]:
        own, nodes = one.get("id", ""), {"", one.get("node"), *(e.get("value") for e in one.iter())}
        if node in nodes and (own == f"cli-prefer-{name}" or own.startswith(f"cli-ban-{name}-on-")):
            draft.remove(one)
