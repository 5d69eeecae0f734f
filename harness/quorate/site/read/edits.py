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
    """Put `element` into its section. It overrides options, and what another file defines."""
    section = draft.section(SECTIONS.get(element.tag, element.tag))
    for new in [element] if element.tag in SECTIONS else [*element]:
        old = draft.by_id.get(new.get("id", ""))
        if section.tag in OPTIONS:
            _remove_overridden_options(draft, section, new)
        elif new.tag == "node":
            old = draft.node(new.get("uname", ""))
            new.set("id", new.get("id", "") or old.get("id", ""))
            new.extend(old)
        if section.tag not in OPTIONS and old is not None and _replaces(draft, new, old):
            old.addnext(new)
            draft.remove(old)
        else:
            section.append(new)
        for descendant in new.iter("*"):
            draft.mark(descendant, getattr(descendant, "sourceline", None) or 1)


def _replaces(draft: Draft, new: Element, old: Element) -> bool:
    """Return whether `new` takes the place of `old`: the same node, or an id of another file."""
    is_elsewhere = old.get(FROM_FILE, draft.file) != draft.place.file
    return new.tag == old.tag and (new.tag == "node" or is_elsewhere)


def _remove_overridden_options(draft: Draft, section: Element, values: Element) -> None:
    """Remove from `section` the options that the new set `values` sets again."""
    if values.get("id") in draft.by_id:
        del values.attrib["id"]
    if is_plain(values):
        last = {pair.get("name", "") or pair.get("id-ref", ""): pair for pair in values}
        values[:] = [*last.values()]
        draft.set_options(section.tag, dict.fromkeys(last, ""))


def delete(draft: Draft, name: str) -> None:
    """Delete the element with the id `name`, all that names it, and a parent left empty."""
    draft.deleted.add(name)
    if (element := draft.by_id.get(name)) is None:
        return
    parent, deleted_ids = (
        element.getparent(),
        {element_naming.get("id") for element_naming in element.iter(*RESOURCES)},
    )
    draft.remove(element)
    for resource in draft.root.findall("configuration/constraints/*"):
        if deleted_ids.intersection(map(resource.get, ENDS)):
            draft.remove(resource)
    for resource in [*draft.root.iter("resource_ref", "obj_ref", "fencing-level")]:
        ids = resource.get("devices", resource.get("id", "")).split(",")
        left = [other for other in ids if other not in deleted_ids]
        if not left:
            _remove_with_empty_parents(draft, resource)
        elif resource.tag == "fencing-level":
            resource.set("devices", ",".join(left))
    _delete_if_empty(draft, parent)


def _remove_with_empty_parents(draft: Draft, element: Element) -> None:
    """Remove `element`, and each ancestor that it leaves empty, up to <constraints>."""
    parent = element.getparent()
    draft.remove(element)
    if parent is not None and not len(parent) and parent.tag != "constraints":
        _remove_with_empty_parents(draft, parent)


def _delete_if_empty(draft: Draft, element: Element | None) -> None:
    """Delete `element` if it is a group, clone or location without any member or rule."""
    if element is None or element.tag not in ("group", "clone", "master", "rsc_location"):
        return
    if not list(element.iterchildren(*RESOURCES, "rule")):
        delete(draft, element.get("id", ""))


def join_group(draft: Draft, name: str, members: Sequence[str], where: Pairs) -> None:
    """Move `members` into the group `name`: to its end, or `before` or `after` an id in `where`."""
    moved = [draft.find(member, ["primitive"]) for member in members]
    beside = [draft.find(where[side]) for side in ("before", "after") if side in where]
    if name not in draft.by_id:
        draft.add(draft.section("resources"), "group", {"id": name})
    group, former_parents = (
        draft.find(name, ["group"]),
        [primitive.getparent() for primitive in moved],
    )
    group.extend(moved)
    if beside:
        first = group.index(beside[0])
        if "after" in where:
            first += 1
        for index, primitive in enumerate(moved, start=first):
            group.insert(index, primitive)
    for parent in former_parents:
        _delete_if_empty(draft, parent)


def release(draft: Draft, name: str, members: Sequence[str] = ()) -> None:
    """Take `members`, or all resources, out of the group or clone `name`."""
    parent = draft.find(name, CONTAINERS)
    freed = [*map(draft.find, members)] or [*parent.iterchildren(*RESOURCES)]
    if any(resource.getparent() is not parent for resource in freed):
        raise NotUnderstood(f"names a resource that is not in {name}", name)
    draft.section("resources").extend(freed)
    _delete_if_empty(draft, parent)


def redirect(draft: Draft, old: str, new: str, *tags: str) -> None:
    """Let constraints name the resource `new` for `old`: all, or only the elements with `tags`."""
    for element in draft.section("constraints").iter(*tags):
        for key in ("id",) if element.tag == "resource_ref" else ENDS:
            if element.get(key) == old:
                element.set(key, new)


def switch(draft: Draft, verb: str, names: Sequence[str]) -> None:
    """Start, stop, manage or unmanage the resources or tags `names`, as `verb` says."""
    key, value = SWITCHES[verb]
    for named in [draft.find(name, (*RESOURCES, "tag")) for name in names]:
        tagged = [draft.find(reference.get("id", "")) for reference in named.iter("obj_ref")]
        for resource in tagged or [named]:
            owners = (
                [resource]
                if value
                else _with_clone_and_members(resource, every_member=verb != "enable")
            )
            for owner in owners:
                draft.update(owner, "meta_attributes", {key: value})


def _with_clone_and_members(resource: Element, *, every_member: bool) -> list[Element]:
    """Return `resource`, its clone and its members. pcs enables a group, but not its members."""
    clones = [
        ancestor
        for ancestor in resource.iterancestors("clone", "master")
        if ancestor is resource.getparent()
    ]
    if every_member:
        return [*clones, *resource.iter(*RESOURCES)]
    if resource.tag == "group":
        return [*clones, resource]
    return [*clones, resource, *resource.iterchildren(*RESOURCES)]


def move(draft: Draft, name: str, node: str, *, ban: bool, role: str = "Started") -> None:
    """Add the constraint that a move of the resource `name` to `node`, or a ban, leaves behind."""
    constraint_id = f"cli-ban-{name}-on-{node}" if ban else f"cli-prefer-{name}"
    if not ban:
        draft.moves[name] = f"to {node}"
        clear(draft, name, node)
    delete(draft, constraint_id)
    where = {"rsc": name, "role": role, "node": node, "score": "-INFINITY" if ban else "INFINITY"}
    draft.add(draft.section("constraints"), "rsc_location", {"id": constraint_id, **where})


def clear(draft: Draft, name: str, node: str = "") -> None:
    """Remove the constraints that moves and bans of `name` have left, for `node` or for all.

    Pacemaker knows them by their ids alone.
    """
    for constraint in list(draft.section("constraints")):
        its_id = constraint.get("id", "")
        is_left_over = its_id == f"cli-prefer-{name}" or its_id.startswith(f"cli-ban-{name}-on-")
        nodes = {constraint.get("node"), *(part.get("value") for part in constraint.iter())}
        if is_left_over and (not node or node in nodes):
            draft.remove(constraint)
