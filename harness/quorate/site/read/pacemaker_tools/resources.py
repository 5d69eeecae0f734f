"""`crm_resource`: parameters, moves, bans, and the deletion of a resource."""

from quorate.site.read import edits
from quorate.site.read.draft import RESOURCES, Draft, NotUnderstood
from quorate.site.read.pacemaker_tools.attributes import assign_nvpair, matching_nvpairs, named_node
from quorate.site.read.pacemaker_tools.options import Options
from quorate.site.read.xml import Element

META = "meta_attributes"
CLONES = ("clone", "master")


def set_parameter(draft: Draft, options: Options) -> None:
    """Apply `crm_resource --set-parameter` or `--delete-parameter`."""
    resource, is_set = _named_resource(draft, options), options["command"] == "set-parameter"
    options = {**options, "name": options[options["command"]]}
    value = options.get("parameter-value", "") if is_set else ""
    if is_set and not value:
        raise NotUnderstood("lacks its value; add --parameter-value")
    if "utilization" in options:
        tag = "utilization"
    elif "meta" in options:
        tag = META
    else:
        tag = "instance_attributes"
    owners = [resource]
    if "force" not in options and tag == META:
        owners = _meta_owners(resource, options)
    elif "force" not in options and is_set and tag != "utilization":
        top = [resource, *resource.iterancestors(*RESOURCES)][-1]
        if matching_nvpairs(top, META, options):
            raise NotUnderstood("sets a meta attribute as a parameter, and is refused; add --meta")
    for owner in owners:
        assign_nvpair(draft, owner, tag, options, value)


def _meta_owners(resource: Element, options: Options) -> list[Element]:
    """Return the elements that get a meta attribute which is set on `resource`.

    Of a clone and its primitive, the clone gets a value unless the primitive has it.
    """
    parent, members = resource.getparent(), [*resource.iterdescendants(*RESOURCES)]
    with_value = [
        candidate
        for candidate in (resource, *members)
        if matching_nvpairs(candidate, META, options)
    ]
    if parent is not None and parent.tag in CLONES:
        return [resource if resource in with_value else parent]
    if resource.tag in CLONES:
        return members if len(members) == 1 and members[0] in with_value else [resource]
    return [*dict.fromkeys((resource, *with_value))]


def move(draft: Draft, options: Options) -> None:
    """Apply `crm_resource --move` or `--ban`. With a lifetime, the constraint does not stay."""
    name, is_ban = _named_resource(draft, options).get("id", ""), options["command"] == "ban"
    if "node" not in options or ("force" in options and not is_ban):
        raise NotUnderstood("depends on where the resource runs; name the node, without --force")
    node = named_node(draft, options).get("uname", "")
    if "lifetime" in options:
        draft.moves[name] = "" if is_ban else f"to {node}"
    else:
        role = "Promoted" if "promoted" in options else "Started"
        edits.move(draft, name, node, ban=is_ban, role=role)


def clear(draft: Draft, options: Options) -> None:
    """Apply `crm_resource --clear`: remove the constraints of earlier moves and bans."""
    if "expired" not in options:
        name = _named_resource(draft, options).get("id", "")
        edits.clear(
            draft, name, named_node(draft, options).get("uname", "") if "node" in options else ""
        )
        if "force" in options:
            edits.delete(draft, f"cli-prefer-{name}")


def delete(draft: Draft, options: Options) -> None:
    """Apply `crm_resource --delete`, which leaves the resource's constraints."""
    resource = _named_resource(draft, options)
    if resource.tag != options.get("resource-type"):
        raise NotUnderstood(f"deletes nothing without `--resource-type {resource.tag}`")
    draft.deleted.add(resource.get("id", ""))
    draft.remove(resource)


def _named_resource(draft: Draft, options: Options) -> Element:
    """Return the element of the resource that `--resource` names."""
    if "resource" not in options:
        raise NotUnderstood("names no resource; add --resource")
    return draft.find(options["resource"])
