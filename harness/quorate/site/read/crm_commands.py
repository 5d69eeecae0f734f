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


def change(text: str, draft: Draft) -> None:
    """Follow a command."""
    nest(draft)
    match [word for word in shlex.split(text, comments=True) if word != "--force"]:
        case ["resource" | "node" as level, kind, name, verb, key, *value] if kind in SETS:
            owner = draft.find(name) if level == "resource" else draft.node(name)
            draft.update(owner, SETS[kind], {} if verb == "show" else {key: " ".join(value)})
        case ["resource", *words]:
            _resource(draft, words)
        case ["node", *words]:
            _node(draft, words)
        case ["maintenance", "on" | "off" as state]:
            draft.set_options("crm_config", {"maintenance-mode": str(state == "on").lower()})
        case ["maintenance", "on" | "off" as state, name]:
            _resource(draft, ["maintenance", name, state])
        case ["load" | "filter", *_]:
            raise NotUnderstood("is not followed; check the output of `crm configure show`")
        case words:
            _configure(draft, words)


def _configure(draft: Draft, words: list[str]) -> None:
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
            _delete(draft, [one.get("id", "") for one in tops])
        case ["rename", old, new]:
            _rename(draft, old, new)
        case ["set", path, value]:
            _set(draft, path, value)
        case _:
            raise NotUnderstood


def _delete(draft: Draft, names: list[str]) -> None:
    """crmsh keeps the members of a group or a clone."""
    for name in names:
        if name in draft.by_id and draft.by_id[name].tag in CONTAINERS:
            edits.release(draft, name)
        edits.delete(draft, name)


def _rename(draft: Draft, old: str, new: str) -> None:
    draft.find(old, [*edits.SECTIONS]).set("id", new)
    draft.by_id[new] = draft.by_id.pop(old)
    edits.redirect(draft, old, new)
    for one in draft.root.iter("obj_ref", "fencing-level", "primitive"):
        for key in {"id", "devices", "template"} & {*map(str, one.attrib)}:
            one.set(key, ",".join(new if n == old else n for n in one.get(key, "").split(",")))


def _set(draft: Draft, path: str, value: str) -> None:
    """`set RESOURCE.NAME VALUE`, or `set RESOURCE.OPERATION[.INTERVAL].NAME VALUE`."""
    name, *operation, key = path.split(".")
    owner = draft.find(name, [*edits.SECTIONS])
    if operation:
        wanted = dict(zip(("name", "interval"), operation, strict=False))
        [one] = [op for op in owner.iter("op") if all(op.get(k) == v for k, v in wanted.items())]
        one.set(key, value)
    else:
        [one] = [pair for pair in owner.iter("nvpair") if pair.get("name") == key]
        one.set("value", value)
    draft.mark(one, draft.place.line)


def _resource(draft: Draft, words: list[str]) -> None:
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


def _node(draft: Draft, words: list[str]) -> None:
    match words:
        case [verb, name, *_] if verb in MODES:
            draft.update(draft.node(name), "instance_attributes", MODES[verb])
        case ["delete", name]:
            draft.remove(draft.node(name))
        case _:
            raise NotUnderstood("depends on the node that it is typed on; name the node")


def nest(draft: Draft) -> None:
    """Move each resource that is there by now into its group or clone."""
    resources = draft.section("resources")
    for reference in [*resources.iter("crmsh-ref")]:
        child = draft.by_id.get(reference.get("id", ""))
        is_free = child is not None and child.getparent() is resources
        if child is not None and is_free and child not in reference.iterancestors():
            reference.addnext(child)
            draft.remove(reference)
