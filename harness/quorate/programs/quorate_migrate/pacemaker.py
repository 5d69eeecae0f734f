"""A VM's resource in Pacemaker."""

from collections.abc import Iterator
from copy import deepcopy
from pathlib import Path
from xml.etree.ElementTree import Element, ParseError, fromstring

from .definition import attribute
from .hosts import HERE, Failure, Refusal
from .question import require_harmless

ID = "id"
MEMBERS = ("primitive", "resource_ref", "obj_ref")
REFERENCES = ("rsc", "with-rsc", "first", "then", "reference")


def resource(vm: str) -> Element:
    """Return the primitive whose id is `vm`, or else the one whose definition names `vm`."""
    primitives = _read_configuration().iter("primitive")
    vms = [
        primitive for primitive in primitives if primitive.get("type") in ("VirtualDomain", None)
    ]
    matches = [primitive for primitive in vms if primitive.get(ID) == vm]
    if not matches:
        matches = [primitive for primitive in vms if _defined_name(primitive) == vm]
    if not matches:
        raise Refusal(f"Pacemaker has no VM {vm}; `crm_resource --list` shows its resources")
    if len(matches) > 1:
        ids = " and ".join(primitive.attrib[ID] for primitive in matches)
        raise Refusal(f"the resources {ids} both define {vm}; remove one by its id")
    return matches[0]


def _defined_name(primitive: Element) -> str:
    """Return the VM's name in the `config` file of `primitive`; "" if it is unreadable here."""
    path = attribute(primitive, "instance_attributes/nvpair[@name='config']", "value")
    try:
        return fromstring(Path(path).read_bytes()).findtext("name", "").strip()
    except (OSError, ParseError):
        return ""


def begin_maintenance(primitive: Element) -> None:
    """Put `primitive` into maintenance, so that Pacemaker does not restart the VM that leaves."""
    _set_meta_attribute(primitive.attrib[ID], "maintenance", "true")
    HERE.run("crm_resource", "--wait")


def restore_maintenance(before: Element) -> None:
    """Set a resource's `maintenance` back to its value in the earlier element `before`."""
    vm = before.attrib["id"]
    if value := attribute(before, "meta_attributes/nvpair[@name='maintenance']", "value"):
        _set_meta_attribute(vm, "maintenance", value)
    else:
        HERE.run("crm_resource", "--resource", vm, "--meta", "--delete-parameter", "maintenance")


def remove(vm: str, dry_run: bool) -> None:
    """Stop a VM in Pacemaker and delete all that names it, if no other resource notices."""
    vm = resource(vm).attrib[ID]
    configuration = _read_configuration()
    require_harmless(vm, without(configuration, vm))
    parts = list(_elements_to_delete(configuration, vm))
    for part in parts:
        names = (f"{element.tag} {element.attrib[ID]}" for element in part)
        print(f"Delete {' in '.join(names)}", flush=True)
    if dry_run:
        return
    _set_meta_attribute(vm, "target-role", "Stopped")
    _set_meta_attribute(vm, "maintenance", "false")
    print(f"Waiting for Pacemaker to stop {vm}", flush=True)
    HERE.run("crm_resource", "--wait")
    if HERE.run("crm_resource", "--resource", vm, "--locate", "--quiet").strip():
        raise Failure(f"Pacemaker has not stopped {vm}; `crm_mon -1` shows why")
    paths = []
    for part in parts:
        steps = (f"//{element.tag}[@id='{element.attrib[ID]}']" for element in reversed(part))
        paths.append("".join(steps))
    HERE.run("cibadmin", "--delete-all", "--force", "--xpath", " | ".join(paths))


def without(configuration: Element, vm: str) -> Element:
    """Return a copy of `configuration` without the resource `vm` and all that names it."""
    copy = deepcopy(configuration)
    gone = [element for element, *_ in _elements_to_delete(copy, vm)]
    for parent in list(copy.iter()):
        parent[:] = [child for child in parent if child not in gone]
    return copy


def _elements_to_delete(configuration: Element, vm: str) -> Iterator[tuple[Element, ...]]:
    """Yield each element of `configuration` that goes with `vm`.

    Its parent comes with it if only that tells it from other elements.
    """
    gone = {vm}
    for tag in ("group", "clone", "tag"):
        gone |= {
            container.attrib[ID]
            for container in configuration.iter(tag)
            if _is_emptied(container, gone)
        }

    def below(parent: Element) -> Iterator[tuple[Element, ...]]:
        """Yield the elements to delete below `parent`."""
        for element in parent:
            if element.tag in MEMBERS and element.get(ID) in gone:
                yield (element, parent) if parent.get(ID) else (element,)
            elif gone.intersection(map(element.get, REFERENCES)) or _is_emptied(element, gone):
                yield (element,)
            else:
                yield from below(element)

    return below(configuration)


def _is_emptied(element: Element, gone: set[str]) -> bool:
    """Return whether `element` loses members to `gone`, and has too few left to stay.

    An order or a colocation needs two members, anything else one.
    """
    members = [child.get(ID) for child in element.iter() if child.tag in MEMBERS]
    left = [member for member in members if member not in gone]
    needed = 2 if element.tag in ("rsc_order", "rsc_colocation") else 1
    return ID in element.attrib and left != members and len(left) < needed


def _read_configuration() -> Element:
    """Return the configuration section of the running cluster's CIB."""
    return fromstring(HERE.run("cibadmin", "--query", "--scope", "configuration"))


def _set_meta_attribute(vm: str, name: str, value: str) -> None:
    """Set the meta attribute `name` of the resource `vm` to `value`.

    Without --force, crm_resource changes the VM's group if that has the attribute.
    """
    setting = (f"--set-parameter={name}", f"--parameter-value={value}")
    HERE.run("crm_resource", "--resource", vm, "--meta", *setting, "--force")
