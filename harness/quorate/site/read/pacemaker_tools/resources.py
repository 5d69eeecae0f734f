"""`crm_resource`: parameters, moves, bans, and the deletion of a resource."""

from quorate.site.read import edits
from quorate.site.read.draft import RESOURCES, Draft, NotUnderstood
from quorate.site.read.pacemaker_tools.attributes import assign, node_of, pairs_of
from quorate.site.read.pacemaker_tools.options import Options
from quorate.site.read.xml import Element

META = "meta_attributes"
CLONES = ("clone", "master")


def set_parameter(draft: Draft, given: Options) -> None:
    """`--set-parameter` and `--delete-parameter`."""
    resource, is_set = _resource(draft, given), given["command"] == "set-parameter"
    given = {**given, "name": given[given["command"]]}
    value = given.get("parameter-value", "") if is_set else ""
    if is_set and not value:
        raise NotUnderstood("lacks its value; add --parameter-value")
    tag = META if "meta" in given else "instance_attributes"
    tag = "utilization" if "utilization" in given else tag
    owners = [resource]
    if "force" not in given and tag == META:
        owners = _meta_owners(resource, given)
    elif "force" not in given and is_set and tag != "utilization":
        top = [resource, *resource.iterancestors(*RESOURCES)][-1]
        if pairs_of(top, META, given):
            raise NotUnderstood("sets a meta attribute as a parameter, and is refused; add --meta")
    for owner in owners:
        assign(draft, owner, tag, given, value)


def _meta_owners(resource: Element, given: Options) -> list[Element]:
    """Of a clone and its primitive, the clone gets a value unless the primitive has it."""
    parent, inner = resource.getparent(), [*resource.iterdescendants(*RESOURCES)]
    having = [one for one in (resource, *inner) if pairs_of(one, META, given)]
    if parent is not None and parent.tag in CLONES:
        return [resource if resource in having else parent]
    if resource.tag in CLONES:
        return inner if len(inner) == 1 and inner[0] in having else [resource]
    return [*dict.fromkeys((resource, *having))]


def move(draft: Draft, given: Options) -> None:
    """`--move` and `--ban`. With a lifetime, the constraint does not stay."""
    name, is_ban = _resource(draft, given).get("id", ""), given["command"] == "ban"
    if "node" not in given or ("force" in given and not is_ban):
        raise NotUnderstood("depends on where the resource runs; name the node, without --force")
    node = node_of(draft, given).get("uname", "")
    if "lifetime" in given:
        draft.moves[name] = "" if is_ban else f"to {node}"
    else:
        role = "Promoted" if "promoted" in given else "Started"
        edits.move(draft, name, node, ban=is_ban, role=role)


def clear(draft: Draft, given: Options) -> None:
    """`--clear`."""
    if "expired" not in given:
        name = _resource(draft, given).get("id", "")
        edits.clear(draft, name, node_of(draft, given).get("uname", "") if "node" in given else "")
        if "force" in given:
            edits.delete(draft, f"cli-prefer-{name}")


def delete(draft: Draft, given: Options) -> None:
    """`--delete`, which leaves the constraints."""
    resource = _resource(draft, given)
    if resource.tag != given.get("resource-type"):
        raise NotUnderstood(f"deletes nothing without `--resource-type {resource.tag}`")
    draft.deleted.add(resource.get("id", ""))
    draft.remove(resource)


def _resource(draft: Draft, given: Options) -> Element:
    if "resource" not in given:
        raise NotUnderstood("names no resource; add --resource")
    return draft.find(given["resource"])
