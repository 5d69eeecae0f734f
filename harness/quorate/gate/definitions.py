"""What differs in the VMs' definitions, and why a twin cannot judge it."""

from collections.abc import Iterator, Sequence
from copy import deepcopy

from lxml import etree

from quorate.gate.settings import Edit, differences_by_node
from quorate.plan.plan import Plan
from quorate.plan.sizes import Sizes
from quorate.site.read.xml import Element, Guest
from quorate.site.site import Site
from quorate.site.takeover import vm_parts
from quorate.survival.guest_needs import needs_of_device

LACKS = "a twin does not have it"
DIFFER = "the nodes' definitions differ, and a twin has only one"
OF_THE_VM = ("clock", "sysinfo", "genid", "tuning", "hyperv", "pae")
"""These concern neither a node nor a failover."""
IN_A_TWIN = ("memory", "currentMemory", "cache", "error_policy")
TUNING = ("discard", "detect_zeroes", "io", "queues")
Elements = dict[str, dict[str, Element | None]]
"""By tag: each element in words, and the element itself if it is a device."""


def edits(old: Site, new: Site, plan: Plan | None) -> Iterator[Edit]:
    """Yield each element that differs in a VM's definition. Of its copies, a twin has the first."""
    booted = {vm.resource for vm in plan.vms} if plan else set()
    definitions = (new.definition_of(guest) for guest in new.guests if guest.id in booted)
    in_twin = {definition.name for definition in definitions if definition}
    both = (*old.definitions, *new.definitions)
    for name in dict.fromkeys(definition.name for definition in new.definitions):
        if not any(definition.name == name for definition in old.definitions):
            yield from _edits_of_new_vm(old, new, name)
            continue
        tested_tags = {*OF_THE_VM}
        if name in in_twin:
            tested_tags.add("cache")
        sizes = {definition.memory_mib for definition in both if definition.name == name}
        if len(sizes) == 1 or (plan and Sizes(plan).are_enforced):  # the check judges a balloon
            tested_tags |= {"memory", "currentMemory"}
        yield from _edits_of_old_vm(old, new, name, tested_tags)


def _edits_of_old_vm(old: Site, new: Site, name: str, tested_tags: set[str]) -> Iterator[Edit]:
    """Yield each element that differs in the VM `name`, which both sites have."""
    was, now = _elements_by_node(old, name), _elements_by_node(new, name)
    for tag in sorted({tag for copy in (*was.values(), *now.values()) for tag in copy}):
        before = {node: copy.get(tag, {}) for node, copy in was.items()}
        after = {node: copy.get(tag, {}) for node, copy in now.items()}
        for where, gone, came in differences_by_node(before, after):
            removed = [copy[text] for copy in before.values() for text in gone if text in copy]
            added = [copy[text] for copy in after.values() for text in came if text in copy]
            is_known = tag in tested_tags or _is_harmless(old, new, removed, added)
            why = "" if is_known else LACKS
            if len({frozenset(copy) for copy in after.values()}) > 1:
                why = DIFFER
            like = f"<{tag}> {came}" if tag == "cache" else ""
            yield Edit([name, tag], f"<{tag}> of {name}{where}", gone, came, why, like)


def _elements_by_node(site: Site, name: str) -> dict[str, Elements]:
    """Return the elements of each copy of the VM `name`, by its node or else its file."""
    copies = [copy for copy in site.definitions if copy.name == name]
    nodes = [site.owner_of(copy.file) for copy in copies]
    labels = nodes if len({*nodes}) == len(copies) else [copy.file for copy in copies]
    return {label: _elements_by_tag(copy) for label, copy in zip(labels, copies, strict=True)}


def _elements_by_tag(guest: Guest) -> Elements:
    """Return the elements of a definition by tag. A disk driver's settings count as elements."""
    root, elements = deepcopy(guest.root), Elements()
    etree.strip_elements(root, "title", "description", "metadata")
    for place, driver in enumerate(root.findall("devices/disk/driver")):
        for key in TUNING if place else (*TUNING, "cache", "error_policy"):
            if value := str(driver.attrib.pop(key, "")):
                tag, text = ("tuning", f"{key}={value}") if key in TUNING else (key, value)
                elements.setdefault(tag, {})[text] = None
    lists = [child for child in root if child.tag in ("devices", "features")]
    for parent in (root, *lists):
        for child in parent:
            if child in lists:
                continue
            tag, words = etree.QName(child).localname, _element_in_words(child)
            if parent.tag == "features" and tag not in OF_THE_VM:
                elements.setdefault("features", {})[f"{tag} {words}".strip()] = None
            else:
                elements.setdefault(tag, {})[words] = child if parent.tag == "devices" else None
    return elements


def _element_in_words(element: Element) -> str:
    """Return all that an element says, with its source first."""
    if (element.text or "").isdecimal() and {*element.attrib} <= {"unit", "placement"}:
        return f"{element.text} {element.get('unit', '')}".strip()
    words = []
    for part in sorted(element.iter(), key=lambda part: part.tag != "source" or not part.attrib):
        if part is not element:
            words.append(etree.QName(part).localname)
        words += (f"{key!s}={value!s}" for key, value in sorted(part.items()))
        words += (part.text or "").split()
    return " ".join(words)


def _is_harmless(
    old: Site, new: Site, removed: Sequence[Element | None], added: Sequence[Element | None]
) -> bool:
    """Return whether `removed` and `added` are only devices without data or new needs.

    A new need is something that a node does not offer yet.
    """
    devices = [device for device in (*removed, *added) if device is not None]
    if len(devices) < len(removed) + len(added):
        return False
    if any(device.tag == "interface" for device in devices[: len(removed)]):
        return False
    if any(
        need.kind in ("data", "state") for device in devices for need in needs_of_device(device)
    ):
        return False
    available = {part.need[1:3] for part in vm_parts.every(old) if part.is_usual}
    available |= {
        part.need[1:3] for part in vm_parts.every(new) if part.answer in ("moves", "on each node")
    }
    available -= {part.need[1:3] for part in vm_parts.every(new) if part.answer == "taken"}
    return all(
        need[1:3] in available
        for device in devices[len(removed) :]
        for need in needs_of_device(device)
    )


def _edits_of_new_vm(old: Site, new: Site, name: str) -> Iterator[Edit]:
    """Yield what a twin lacks of a new VM, unless an old VM has the same."""
    definitions = [definition for definition in new.definitions if definition.name == name]
    had = {_kind_of_part(part) for part in _parts_beyond_twin(old)}
    for part in _parts_beyond_twin(new):
        if new.definition_of(part.guest) in definitions and _kind_of_part(part) not in had:
            tag = part.need.element.xpath(
                "local-name(ancestor-or-self::*[parent::devices or parent::domain][1])"
            )
            yield Edit([name, tag], f"<{tag}> of {name}", [], [part.label], LACKS)
    copies = _elements_by_node(new, name)
    for tag in sorted({tag for copy in copies.values() for tag in copy}):
        values = {node: [*copy.get(tag, {})] for node, copy in copies.items()}
        usual = [
            text
            for definition in old.definitions
            for text in _elements_by_tag(definition).get(tag, {})
        ]
        if len({frozenset(texts) for texts in values.values()}) > 1:
            by_node = [f"{' '.join(texts) or 'none'} on {node}" for node, texts in values.items()]
            yield Edit([name, tag], f"<{tag}> of {name}", [], by_node, DIFFER)
        elif _is_unusual(tag, texts := next(iter(values.values())), usual):
            yield Edit([name, tag], f"<{tag}> of {name}", [], texts, LACKS)


def _is_unusual(tag: str, texts: Sequence[str], usual: Sequence[str]) -> bool:
    """Return whether a new VM has more CPUs than the old ones, or a setting that none has."""
    if tag == "vcpu" and texts[0].isdecimal():
        return int(texts[0]) > max((int(text) for text in usual if text.isdecimal()), default=0)
    return tag in ("cpu", "error_policy", "commandline") and not {*texts} <= {*usual}


def _parts_beyond_twin(site: Site) -> Iterator[vm_parts.Part]:
    """Yield the parts of the VMs of `site` that a twin does not reproduce.

    A first disk that moves with its VM is left out, and so is what each node has.
    """
    for part in vm_parts.every(site):
        first = [*definition.disks][:1] if (definition := site.definition_of(part.guest)) else []
        is_first = part.answer == "moves" and part.need.name in first
        if not (is_first or part.answer == "on each node" or part.need.kind == "package"):
            yield part


def _kind_of_part(part: vm_parts.Part) -> tuple[str, ...]:
    """Return a key that is equal for like parts of different VMs.

    Each VM has its own path for its data. Data that stays behind is like no other.
    """
    has_own_path = part.need.kind == "state" or part.answer == "moves"
    return part.need.noun, part.answer, "" if has_own_path else part.need.name
