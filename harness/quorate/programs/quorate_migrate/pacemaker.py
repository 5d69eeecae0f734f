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
    """Return the resource that has the VM's name, or else the one whose definition has it."""
    vms = [
        e for e in _configuration().iter("primitive") if e.get("type") in ("VirtualDomain", None)
    ]
    found = [e for e in vms if e.get(ID) == vm] or [e for e in vms if _defined_name(e) == vm]
    if not found:
        raise Refusal(f"Pacemaker has no VM {vm}; `crm_resource --list` shows its resources")
    if len(found) > 1:
        ids = " and ".join(primitive.attrib[ID] for primitive in found)
        raise Refusal(f"the resources {ids} both define {vm}; remove one by its id")
    return found[0]


def _defined_name(primitive: Element) -> str:
    """Return the name in the file that `config` names; nothing if this node cannot read it."""
    path = attribute(primitive, "instance_attributes/nvpair[@name='config']", "value")
    try:
        return fromstring(Path(path).read_bytes()).findtext("name", "").strip()
    except (OSError, ParseError):
        return ""


def begin_maintenance(primitive: Element) -> None:
    """Keep Pacemaker from starting the VM again when it has left."""
    _set(primitive.attrib[ID], "maintenance", "true")
    HERE.run("crm_resource", "--wait")


def restore_maintenance(before: Element) -> None:
    """Set `maintenance` as it was in this earlier state of the resource."""
    vm = before.attrib["id"]
    if value := attribute(before, "meta_attributes/nvpair[@name='maintenance']", "value"):
        _set(vm, "maintenance", value)
    else:
        HERE.run("crm_resource", "--resource", vm, "--meta", "--delete-parameter", "maintenance")


def remove(vm: str, dry_run: bool) -> None:
    """Stop a VM in Pacemaker and delete all that names it, if no other resource notices."""
    vm = resource(vm).attrib[ID]
    configuration = _configuration()
    require_harmless(vm, without(configuration, vm))
    parts = list(_parts(configuration, vm))
    for part in parts:
        print(f"Delete {' in '.join(f'{e.tag} {e.attrib[ID]}' for e in part)}", flush=True)
    if dry_run:
        return
    _set(vm, "target-role", "Stopped")
    _set(vm, "maintenance", "false")
    print(f"Waiting for Pacemaker to stop {vm}", flush=True)
    HERE.run("crm_resource", "--wait")
    if HERE.run("crm_resource", "--resource", vm, "--locate", "--quiet").strip():
        raise Failure(f"Pacemaker has not stopped {vm}; `crm_mon -1` shows why")
    paths = ("".join(f"//{e.tag}[@id='{e.attrib[ID]}']" for e in reversed(part)) for part in parts)
    HERE.run("cibadmin", "--delete-all", "--force", "--xpath", " | ".join(paths))


def without(configuration: Element, vm: str) -> Element:
    """Return the configuration as `remove` leaves it."""
    copy = deepcopy(configuration)
    gone = [element for element, *_ in _parts(copy, vm)]
    for parent in list(copy.iter()):
        parent[:] = [child for child in parent if child not in gone]
    return copy


def _parts(configuration: Element, vm: str) -> Iterator[tuple[Element, ...]]:
    """Yield each element to delete, and its parent if only that tells it from others."""
    gone = {vm}
    for tag in ("group", "clone", "tag"):
        gone |= {e.attrib[ID] for e in configuration.iter(tag) if _is_emptied(e, gone)}

    def below(parent: Element) -> Iterator[tuple[Element, ...]]:
        for element in parent:
            if element.tag in MEMBERS and element.get(ID) in gone:
                yield (element, parent) if parent.get(ID) else (element,)
            elif gone.intersection(map(element.get, REFERENCES)) or _is_emptied(element, gone):
                yield (element,)
            else:
                yield from below(element)

    return below(configuration)


def _is_emptied(element: Element, gone: set[str]) -> bool:
    """An order or a colocation needs two members, anything else one."""
    members = [e.get(ID) for e in element.iter() if e.tag in MEMBERS]
    left = [member for member in members if member not in gone]
    needed = 2 if element.tag in ("rsc_order", "rsc_colocation") else 1
    return ID in element.attrib and left != members and len(left) < needed


def _configuration() -> Element:
    return fromstring(HERE.run("cibadmin", "--query", "--scope", "configuration"))


def _set(vm: str, name: str, value: str) -> None:
    """Without --force, crm_resource changes the VM's group if that has the attribute."""
    setting = (f"--set-parameter={name}", f"--parameter-value={value}")
    HERE.run("crm_resource", "--resource", vm, "--meta", *setting, "--force")
