"""The commands of pcs for resources and fence devices."""

import re
from collections.abc import Sequence

from quorate.site.read import edits
from quorate.site.read.crmsh_parser import agent_of
from quorate.site.read.draft import Draft, NotUnderstood, Repeated
from quorate.site.read.pcs import operations
from quorate.site.read.pcs.arguments import Arguments, apart, clauses, pairs, valid_id
from quorate.site.read.xml import Element

CLONES = ("clone", "promotable", "master")
OF_CLONE = re.compile(r"(clone|master|promoted)-|(notify|interleave|ordered|globally-unique)=")
SPELLING = {name.lower(): name for name in operations.ADVISED}
"""pcs finds an agent by its name in any case."""


def create(draft: Draft, given: Arguments) -> None:
    """`resource create`."""
    name, agent, *words = given.words
    (_, own), *parents = clauses(words, *CLONES, "group", "bundle")
    for kind, after in parents:
        own += _take_back(after, is_flag=kind in given.flags)
    resource = _new(draft, "primitive", name, _agent(agent))
    for keyword, part in clauses(own, "op", "meta", "params"):
        if keyword == "op":
            for action, settings in operations.parsed(part, given):
                operations.add(draft, resource, action, settings)
        else:
            draft.update(resource, _set_of(keyword), pairs(part))
    operations.add_advised(draft, resource, only_monitor="no-default-ops" in given.flags)
    if "group" in given.flags:
        edits.join_group(draft, valid_id(given.flags["group"]), [name], given.flags)
    outermost = name
    for kind, after in parents:
        outermost = _put_into(draft, name, kind, after)
    if "disabled" in given.flags:
        edits.switch(draft, "disable", [outermost])


def _take_back(after: list[str], *, is_flag: bool) -> list[str]:
    """Take from the words after `clone` those that are for the primitive, as a flag splits none."""
    parts = clauses(after, "op", "meta")
    taken = [word for key, part in parts if key == "op" for word in (key, *part)]
    after[:] = [word for key, part in parts if key != "op" for word in part]
    if is_flag and (params := [word for word in parts[0][1] if not OF_CLONE.match(word)]):
        after[:] = [word for word in after if word not in params]
        return [*params, *taken]
    return taken


def _put_into(draft: Draft, name: str, kind: str, words: list[str]) -> str:
    """Give a new primitive its parent. Return the one of them that `--disabled` stops."""
    if kind in CLONES:
        return _wrap(draft, kind, name, words).get("id", "")
    parent, *where = words
    if kind == "group":
        sides = dict(zip(where[::2], where[1::2], strict=True))
        edits.join_group(draft, valid_id(parent), [name], sides)
    else:
        draft.find(parent, ["bundle"]).append(draft.find(name))
    return name


def _agent(text: str) -> dict[str, str]:
    parts = agent_of(SPELLING.get(text.lower(), text.replace("::", ":")))
    if text.startswith(("systemd:", "service:")):  # the name of a unit may have colons
        parts = text.partition(":")[0], "", text.partition(":")[2]
    if not parts or not re.fullmatch(r"[\w.:@\\-]+", text):
        raise NotUnderstood("has no valid agent")
    return dict(zip(("class", "provider", "type"), parts, strict=True))


def _new(draft: Draft, tag: str, name: str, attributes: dict[str, str]) -> Element:
    if valid_id(name) in draft.by_id:
        raise Repeated(name, f"creates {name} a second time; pcs refuses it")
    return draft.add(draft.section("resources"), tag, {"id": name, **attributes})


def _set_of(keyword: str) -> str:
    return "meta_attributes" if keyword == "meta" else "instance_attributes"


def create_device(draft: Draft, given: Arguments) -> None:
    """`stonith create`. pcs knows which agents must unfence a node."""
    name, agent, *words = given.words
    agent = agent.removeprefix("stonith:")
    create(draft, Arguments([name, f"stonith:{agent}", *words], given.flags))
    if agent in ("fence_scsi", "fence_mpath"):
        draft.update(draft.find(name), "meta_attributes", {"provides": "unfencing"})


def create_bundle(draft: Draft, given: Arguments) -> None:
    """`resource bundle create`."""
    name, *words = given.words
    bundle = _new(draft, "bundle", name, {})
    for keyword, part in clauses(words, "container", "network", "port-map", "storage-map", "meta"):
        kind, settings = apart(part)
        if keyword == "meta":
            draft.update(bundle, "meta_attributes", settings)
        elif keyword == "container":
            draft.add(bundle, "".join(kind) or "docker", settings)
        elif keyword == "network":
            draft.add(bundle, "network", settings)


def update(draft: Draft, given: Arguments) -> None:
    """`resource update`. The settings of a clone are meta attributes."""
    name, *words = given.words
    resource = draft.find(name)
    for keyword, part in clauses(words, "op", "meta"):
        if keyword == "op":
            for action, settings in operations.parsed(part, given):
                operations.replace(draft, resource, action, settings)
        else:
            tag = _set_of(keyword if resource.tag == "primitive" else "meta")
            draft.update(resource, tag, pairs(part))


def set_values(tag: str, draft: Draft, given: Arguments) -> None:
    """`resource meta` and `resource utilization`."""
    name, *words = given.words
    draft.update(draft.find(name), tag, pairs(words))


def clone(kind: str, draft: Draft, given: Arguments) -> None:
    """`resource clone`, `promotable` and `master`. Only the last has its own id first."""
    words = [word for word in given.words if word != "meta"]
    if kind == "master" and len(apart(words)[0]) == 2:
        words[:2] = words[1], words[0]
    name, *rest = words
    outer = _wrap(draft, kind, name, rest).get("id", "")
    edits.redirect(draft, name, outer, "rsc_location", "rsc_order", "rsc_colocation")


def _wrap(draft: Draft, kind: str, name: str, words: Sequence[str]) -> Element:
    inner, (ids, settings) = draft.find(name, ["primitive", "group"]), apart(words)
    if [*inner.iterancestors("clone", "master")]:
        raise Repeated(name, f"clones {name} a second time; pcs refuses it")
    tag = "master" if kind == "master" else "clone"
    [own] = ids or [draft.free_id(f"{name}-{tag}")]
    if own in draft.by_id:  # `resource create` has added its primitive by now, and pcs would not
        raise NotUnderstood(f"gives a clone the id of something else, {own}")
    for group in [*inner.iterancestors("group")]:
        edits.release(draft, group.get("id", ""), [name])
    outer = _new(draft, tag, own, {})
    outer.append(inner)
    if kind == "promotable":
        settings["promotable"] = "true"
    draft.update(outer, "meta_attributes", settings)
    return outer


def unclone(draft: Draft, given: Arguments) -> None:
    """`resource unclone`."""
    [named] = map(draft.find, given.words)
    [outer] = [one for one in (named, *named.iterancestors()) if one.tag in CLONES]
    edits.release(draft, outer.get("id", ""))


def group(draft: Draft, given: Arguments) -> None:
    """`resource group add`."""
    name, first, *others = map(valid_id, given.words)
    edits.join_group(draft, name, [first, *others], given.flags)


def ungroup(draft: Draft, given: Arguments) -> None:
    """`resource ungroup`."""
    name, *members = given.words
    edits.release(draft, name, members)


def delete(draft: Draft, given: Arguments) -> None:
    """Delete resources, constraints, rules, tags or sets of defaults by their ids."""
    for name in given.words:
        edits.delete(draft, name)


def switch(verb: str, draft: Draft, given: Arguments) -> None:
    """`resource enable`, `disable`, `manage` and `unmanage`."""
    edits.switch(draft, verb, given.words)


def move(verb: str, draft: Draft, given: Arguments) -> None:
    """`resource move`, `ban`, `move-with-constraint` and `clear`."""
    (name, *nodes), settings = apart(given.words)
    role = "Promoted" if {"master", "promoted"} & {*given.flags} else "Started"
    if verb == "move":  # since pcs 0.11, it leaves no constraint
        draft.moves[name] = "".join(f"to {node}" for node in nodes[:1])
    elif verb == "clear":
        if "expired" not in given.flags:
            edits.clear(draft, name, "".join(nodes))
    elif not nodes:
        raise NotUnderstood("depends on where the resource runs; name the node")
    elif "lifetime" not in settings:
        edits.move(draft, name, nodes[0], ban=verb == "ban", role=role)
