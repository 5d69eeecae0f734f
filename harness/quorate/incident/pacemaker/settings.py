"""A constraint or a setting that has decided a placement, as a link with its fix."""

import shlex
from collections.abc import Iterator, Sequence

from quorate.incident.chain import Chain, configured
from quorate.site.read.xml import Element
from quorate.site.secrets import masked
from quorate.site.site import Site

ORDERS = ("target-role", "standby", "stop-all-resources", "shutdown-lock")
"""Settings with which the administrator stops or moves resources."""
CHANGE_OR_REMOVE = "Change the constraint, or remove it"


def settings_as_cause(
    site: Site, elements: Sequence[Element], verb: str, removal: str = CHANGE_OR_REMOVE
) -> Chain:
    """Return one link for all `elements`. `verb` is what each does, as `forbids it`.

    `removal` leads to the command that deletes a constraint of the administrator.
    """
    descriptions = [_describe_element(site, element, verb, removal) for element in elements]
    texts, fixes = zip(*descriptions, strict=True)
    intended = all(element.get("name") in ORDERS for element in elements)
    place = site.cib.at(elements[0])
    return configured(" and ".join(texts), place, " ".join(fixes), intended=intended)


def _describe_element(site: Site, element: Element, verb: str, removal: str) -> tuple[str, str]:
    """Return the description of a constraint or a setting, and its fix."""
    if element.tag == "nvpair":
        return _describe_setting(element, verb)
    name = element.get("id", "")
    command = shlex.join(["cibadmin", "--delete", "--xml-text", f'<{element.tag} id="{name}"/>'])
    fix = f"{removal}: `{command}`."
    if name.startswith("drbd-fence-by-handler"):
        fix = "This replica may be outdated. Bring its peer back, and let DRBD resynchronize."
    elif name.startswith("cli-"):
        fix = f"An earlier move or ban has left this constraint. Remove it: `{command}`."
    pairs = (pair for part in element.iter("*") for pair in part.items())
    words = " ".join(f"{key!s}={value!s}" for key, value in pairs if key != "id")
    if read := [*_attribute_values(site, element)]:
        words = f"{words}; {', '.join(read)}"
        fix = "Check what sets that attribute, or change the rule."
    return f"the constraint {name} {verb} ({masked(words)})", fix


def _attribute_values(site: Site, constraint: Element) -> Iterator[str]:
    """Yield each node's value of each attribute that the rules of `constraint` read."""
    for name in sorted({part.get("attribute", "#") for part in constraint.iter("expression")}):
        if name.startswith("#"):  # built in, as the node's name
            continue
        for node, known in site.cib.nodes.items():
            yield f"{node} has {known.attributes[name]}"


def _describe_setting(pair: Element, verb: str) -> tuple[str, str]:
    """Return the description of the setting `pair`, and its fix."""
    within, *owners = pair.iterancestors()
    names = [owner.get("uname") for owner in owners] + [owners[0].get("id"), "the cluster"]
    setting = f"{pair.get('name')}={pair.get('value')} of {next(filter(None, names))}"
    if within.tag == "utilization":
        fix = "Give the node more capacity, or the resources less."
        return f"the capacity is too small for the utilization {setting}", fix
    way = "Lower" if pair.get("name") == "resource-stickiness" else "Remove"
    command = _removal_command(pair) if way == "Remove" else []
    pasted = f": `{shlex.join(command)}`" if command else ""
    return f"the setting {setting} {verb}", f"{way} {setting}{pasted}."


def _removal_command(pair: Element) -> list[str]:
    """Return the command that deletes a setting by its name, if there is one."""
    within, owner, *_ = pair.iterancestors()
    name = pair.get("name", "")
    delete = ["crm_attribute", "--delete", "--name", name]
    if owner.tag in ("crm_config", "rsc_defaults", "op_defaults"):
        return [*delete, "--type", str(owner.tag)]
    if owner.tag in ("node", "transient_attributes"):
        node = next(pair.iterancestors("node", "node_state")).get("uname", "")
        lifetime = [] if owner.tag == "node" else ["--lifetime=reboot"]
        return [*delete, "--node", node, *lifetime]
    if within.tag == "meta_attributes" and owner.tag != "op":
        return ["crm_resource", "-r", owner.get("id", ""), "--meta", "--delete-parameter", name]
    return []
