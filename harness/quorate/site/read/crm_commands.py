"""The commands of crmsh that change what is there. Its parser knows only those that define."""

import re
import shlex

from quorate.site.read import edits
from quorate.site.read.cib import CONTAINERS
from quorate.site.read.draft import RESOURCES, Draft, NotUnderstood

CHANGE = re.compile(
    r"(modgroup|delete|del|rm|rename|set|erase|load|filter|resource|maintenance)(\s|$)"
    r"|node\s+(standby|online|maintenance|ready|attribute|utilization|delete)(\s|$)"
)
SETS = {
    "param": "instance_attributes",
    "attribute": "instance_attributes",
    "meta": "meta_attributes",
    "utilization": "utilization",
}
MODES = {
    "standby": {"standby": "on"},
    "online": {"standby": ""},
    "maintenance": {"maintenance": "on"},
    "ready": {"maintenance": ""},
}


def apply_command(text: str, draft: Draft) -> None:
    """Apply the crmsh command in `text`, such as `resource stop web`, to `draft`."""
    nest_members(draft)
    match [word for word in shlex.split(text, comments=True) if word != "--force"]:
        case ["resource" | "node" as level, kind, name, verb, key, *value] if kind in SETS:
            owner = draft.find(name) if level == "resource" else draft.node(name)
            draft.update(owner, SETS[kind], {} if verb == "show" else {key: " ".join(value)})
        case ["resource", *words]:
            _apply_resource(draft, words)
        case ["node", *words]:
            _apply_node(draft, words)
        case ["maintenance", "on" | "off" as state]:
            draft.set_options("crm_config", {"maintenance-mode": str(state == "on").lower()})
        case ["maintenance", "on" | "off" as state, name]:
            _apply_resource(draft, ["maintenance", name, state])
        case ["load" | "filter", *_]:
            raise NotUnderstood("is not followed; check the output of `crm configure show`")
        case words:
            _apply_configure(draft, words)


def _apply_configure(draft: Draft, words: list[str]) -> None:
    """Apply a command of `crm configure`: modgroup, delete, erase, rename or set."""
    match words:
        case ["modgroup", group, "add", name, *where]:
            draft.find(group)
            edits.join_group(draft, group, [name], dict(zip(where[::2], where[1::2], strict=True)))
        case ["modgroup", group, "remove", name]:
            edits.release(draft, group, [name])
        case ["delete" | "del" | "rm", *names]:
            _delete(draft, names)
        case ["erase"]:
            tops = (*draft.section("resources").iter(*RESOURCES), *draft.section("constraints"))
            _delete(draft, [element.get("id", "") for element in tops])
        case ["rename", old, new]:
            _rename(draft, old, new)
        case ["set", path, value]:
            _set_value(draft, path, value)
        case _:
            raise NotUnderstood


def _delete(draft: Draft, names: list[str]) -> None:
    """Delete the elements with the ids `names`. crmsh keeps the members of a group or a clone."""
    for name in names:
        if name in draft.by_id and draft.by_id[name].tag in CONTAINERS:
            edits.release(draft, name)
        edits.delete(draft, name)


def _rename(draft: Draft, old: str, new: str) -> None:
    """Change the id `old` to `new`, also in constraints, tags, fencing levels and templates."""
    draft.find(old, [*edits.SECTIONS]).set("id", new)
    draft.by_id[new] = draft.by_id.pop(old)
    edits.redirect(draft, old, new)
    for element in draft.root.iter("obj_ref", "fencing-level", "primitive"):
        for key in {"id", "devices", "template"} & {*map(str, element.attrib)}:
            names = element.get(key, "").split(",")
            element.set(key, ",".join(new if name == old else name for name in names))


def _set_value(draft: Draft, path: str, value: str) -> None:
    """Apply `set RESOURCE.NAME VALUE`, or `set RESOURCE.OPERATION[.INTERVAL].NAME VALUE`."""
    name, *operation, key = path.split(".")
    owner = draft.find(name, [*edits.SECTIONS])
    if operation:
        wanted = dict(zip(("name", "interval"), operation, strict=False))
        [changed] = [op for op in owner.iter("op") if wanted.items() <= set(op.attrib.items())]
        changed.set(key, value)
    else:
        [changed] = [pair for pair in owner.iter("nvpair") if pair.get("name") == key]
        changed.set("value", value)
    draft.mark(changed, draft.place.line)


def _apply_resource(draft: Draft, words: list[str]) -> None:
    """Apply the `words` after `crm resource`, such as `stop`, `move`, `clear` or `maintenance`."""
    match words:
        case [verb, *names] if verb in edits.SWITCHES:
            edits.switch(draft, verb, names)
        case ["move" | "migrate" | "ban" as verb, name, node, *rest]:
            if rest in ([], ["force"]):  # else it has a lifetime
                edits.move(draft, name, node, ban=verb == "ban")
        case ["clear" | "unmove" | "unmigrate" | "unban", name]:
            edits.clear(draft, name)
        case ["maintenance", name, *state]:
            value = "" if state in (["off"], ["false"]) else "true"
            draft.update(draft.find(name), "meta_attributes", {"maintenance": value})
        case _:
            raise NotUnderstood


def _apply_node(draft: Draft, words: list[str]) -> None:
    """Apply the `words` after `crm node`, such as `standby east` or `delete east`."""
    match words:
        case [verb, name, *_] if verb in MODES:
            draft.update(draft.node(name), "instance_attributes", MODES[verb])
        case ["delete", name]:
            draft.remove(draft.node(name))
        case _:
            raise NotUnderstood("depends on the node that it is typed on; name the node")


def nest_members(draft: Draft) -> None:
    """Move each resource that `draft` has by now into the group or clone that names it."""
    resources = draft.section("resources")
    for reference in [*resources.iter("crmsh-ref")]:
        child = draft.by_id.get(reference.get("id", ""))
        is_free = child is not None and child.getparent() is resources
        if child is not None and is_free and child not in reference.iterancestors():
            reference.addnext(child)
            draft.remove(reference)
