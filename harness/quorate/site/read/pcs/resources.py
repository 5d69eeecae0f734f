"""The commands of pcs for resources and fence devices."""

import re
from collections.abc import Sequence

from quorate.site.read import edits
from quorate.site.read.crmsh_parser import agent_of
from quorate.site.read.draft import Draft, NotUnderstood, Repeated
from quorate.site.read.pcs import operations
from quorate.site.read.pcs.arguments import (
    Arguments,
    parse_settings,
    split_clauses,
    split_words_and_settings,
    valid_id,
)
from quorate.site.read.xml import Element

CLONES = ("clone", "promotable", "master")
CLONE_OPTION = re.compile(r"(clone|master|promoted)-|(notify|interleave|ordered|globally-unique)=")
SPELLING = {name.lower(): name for name in operations.ADVISED}
"""pcs finds an agent by its name in any case."""


def create(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource create`, with the clone, group or bundle that it names."""
    name, agent, *words = arguments.words
    (_, primitive_words), *parents = split_clauses(words, *CLONES, "group", "bundle")
    for kind, after in parents:
        primitive_words += _take_primitive_words(after, is_flag=kind in arguments.flags)
    resource = _add_resource(draft, "primitive", name, _agent_attributes(agent))
    for keyword, part in split_clauses(primitive_words, "op", "meta", "params"):
        if keyword == "op":
            for action, settings in operations.parse_operations(part, arguments):
                operations.add_operation(draft, resource, action, settings)
        else:
            draft.update(resource, _set_tag_for(keyword), parse_settings(part))
    operations.add_advised(draft, resource, only_monitor="no-default-ops" in arguments.flags)
    if "group" in arguments.flags:
        edits.join_group(draft, valid_id(arguments.flags["group"]), [name], arguments.flags)
    outermost = name
    for kind, after in parents:
        outermost = _put_into_parent(draft, name, kind, after)
    if "disabled" in arguments.flags:
        edits.switch(draft, "disable", [outermost])


def _take_primitive_words(after: list[str], *, is_flag: bool) -> list[str]:
    """Remove from `after`, the words after `clone`, those for the primitive, and return them.

    These are the operations. A flag such as `--clone` ends no clause, so parameters may follow it.
    """
    parts = split_clauses(after, "op", "meta")
    operation_words: list[str] = []
    after.clear()
    for keyword, part in parts:
        if keyword == "op":
            operation_words += [keyword, *part]
        else:
            after += part
    if is_flag and (params := [word for word in parts[0][1] if not CLONE_OPTION.match(word)]):
        after[:] = [word for word in after if word not in params]
        return [*params, *operation_words]
    return operation_words


def _put_into_parent(draft: Draft, name: str, kind: str, words: list[str]) -> str:
    """Put the primitive `name` into a clone, group or bundle.

    Return the id that --disabled stops.
    """
    if kind in CLONES:
        return _wrap_in_clone(draft, kind, name, words).get("id", "")
    parent, *where = words
    if kind == "group":
        sides = dict(zip(where[::2], where[1::2], strict=True))
        edits.join_group(draft, valid_id(parent), [name], sides)
    else:
        draft.find(parent, ["bundle"]).append(draft.find(name))
    return name


def _agent_attributes(text: str) -> dict[str, str]:
    """Return the class, provider and type for an agent's name, such as `ocf:linbit:drbd`."""
    parts = agent_of(SPELLING.get(text.lower(), text.replace("::", ":")))
    if text.startswith(("systemd:", "service:")):  # the name of a unit may have colons
        parts = text.partition(":")[0], "", text.partition(":")[2]
    if not parts or not re.fullmatch(r"[\w.:@\\-]+", text):
        raise NotUnderstood("has no valid agent")
    return dict(zip(("class", "provider", "type"), parts, strict=True))


def _add_resource(draft: Draft, tag: str, name: str, attributes: dict[str, str]) -> Element:
    """Add a resource element `tag` with the id `name`. Raise Repeated if the id is in use."""
    if valid_id(name) in draft.by_id:
        raise Repeated(name, f"creates {name} a second time; pcs refuses it")
    return draft.add(draft.section("resources"), tag, {"id": name, **attributes})


def _set_tag_for(keyword: str) -> str:
    """Return the tag of the set that takes the values after `keyword`, such as `meta`."""
    return "meta_attributes" if keyword == "meta" else "instance_attributes"


def create_device(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs stonith create`. pcs knows which agents must unfence a node."""
    name, agent, *words = arguments.words
    agent = agent.removeprefix("stonith:")
    create(draft, Arguments([name, f"stonith:{agent}", *words], arguments.flags))
    if agent in ("fence_scsi", "fence_mpath"):
        draft.update(draft.find(name), "meta_attributes", {"provides": "unfencing"})


def create_bundle(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource bundle create`."""
    name, *words = arguments.words
    bundle = _add_resource(draft, "bundle", name, {})
    for keyword, part in split_clauses(
        words, "container", "network", "port-map", "storage-map", "meta"
    ):
        kind, settings = split_words_and_settings(part)
        if keyword == "meta":
            draft.update(bundle, "meta_attributes", settings)
        elif keyword == "container":
            draft.add(bundle, "".join(kind) or "docker", settings)
        elif keyword == "network":
            draft.add(bundle, "network", settings)


def update(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource update`. The settings of a clone are meta attributes."""
    name, *words = arguments.words
    resource = draft.find(name)
    for keyword, part in split_clauses(words, "op", "meta"):
        if keyword == "op":
            for action, settings in operations.parse_operations(part, arguments):
                operations.replace_operation(draft, resource, action, settings)
        else:
            tag = _set_tag_for(keyword if resource.tag == "primitive" else "meta")
            draft.update(resource, tag, parse_settings(part))


def set_values(tag: str, draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource meta` or `resource utilization` to a resource's set `tag`."""
    name, *words = arguments.words
    draft.update(draft.find(name), tag, parse_settings(words))


def clone(kind: str, draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource clone`, `promotable` or `master`. Only the last has its own id first."""
    words = [word for word in arguments.words if word != "meta"]
    if kind == "master" and len(split_words_and_settings(words)[0]) == 2:
        words[:2] = words[1], words[0]
    name, *rest = words
    outer = _wrap_in_clone(draft, kind, name, rest).get("id", "")
    edits.redirect(draft, name, outer, "rsc_location", "rsc_order", "rsc_colocation")


def _wrap_in_clone(draft: Draft, kind: str, name: str, words: Sequence[str]) -> Element:
    """Put the resource `name` into a new clone, and return that.

    `words` have its id and options.
    """
    inner, (ids, settings) = (
        draft.find(name, ["primitive", "group"]),
        split_words_and_settings(words),
    )
    if [*inner.iterancestors("clone", "master")]:
        raise Repeated(name, f"clones {name} a second time; pcs refuses it")
    tag = "master" if kind == "master" else "clone"
    [clone_id] = ids or [draft.free_id(f"{name}-{tag}")]
    if (
        clone_id in draft.by_id
    ):  # `resource create` has added its primitive by now, and pcs would not
        raise NotUnderstood(f"gives a clone the id of something else, {clone_id}", clone_id)
    for group in [*inner.iterancestors("group")]:
        edits.release(draft, group.get("id", ""), [name])
    outer = _add_resource(draft, tag, clone_id, {})
    outer.append(inner)
    if kind == "promotable":
        settings["promotable"] = "true"
    draft.update(outer, "meta_attributes", settings)
    return outer


def unclone(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource unclone`."""
    [named] = map(draft.find, arguments.words)
    [outer] = [element for element in (named, *named.iterancestors()) if element.tag in CLONES]
    edits.release(draft, outer.get("id", ""))


def add_to_group(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource group add`."""
    name, first, *others = map(valid_id, arguments.words)
    edits.join_group(draft, name, [first, *others], arguments.flags)


def ungroup(draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource ungroup`."""
    name, *members = arguments.words
    edits.release(draft, name, members)


def delete(draft: Draft, arguments: Arguments) -> None:
    """Delete resources, constraints, rules, tags or sets of defaults by their ids."""
    for name in arguments.words:
        edits.delete(draft, name)


def switch(verb: str, draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource enable`, `disable`, `manage` or `unmanage`, as `verb` says."""
    edits.switch(draft, verb, arguments.words)


def move(verb: str, draft: Draft, arguments: Arguments) -> None:
    """Apply `pcs resource move`, `ban`, `move-with-constraint` or `clear`, as `verb` says."""
    (name, *nodes), settings = split_words_and_settings(arguments.words)
    role = "Promoted" if {"master", "promoted"} & {*arguments.flags} else "Started"
    if verb == "move":  # since pcs 0.11, it leaves no constraint
        draft.moves[name] = f"to {nodes[0]}" if nodes else ""
    elif verb == "clear":
        if "expired" not in arguments.flags:
            edits.clear(draft, name, "".join(nodes))
    elif not nodes:
        raise NotUnderstood("depends on where the resource runs; name the node")
    elif "lifetime" not in settings:
        edits.move(draft, name, nodes[0], ban=verb == "ban", role=role)
