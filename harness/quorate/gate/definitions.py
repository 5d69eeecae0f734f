"""What differs in the VMs' definitions, and why a twin cannot judge it."""

from collections.abc import Iterator, Sequence
from copy import deepcopy

from lxml import etree

from quorate.gate.settings import Edit, on_nodes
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
    """Yield each element that differs. Of several copies of a definition, a twin has the first."""
    real = {vm.resource for vm in plan.vms} if plan else set()
    in_twin = {own.name for one in new.guests if one.id in real and (own := new.definition_of(one))}
    for name in dict.fromkeys(one.name for one in new.definitions):
        was, now = (_copies(site, name) for site in (old, new))
        if not was:
            yield from _of_new_vm(old, new, name)
            continue
        sizes = {one.memory_mib for one in (*old.definitions, *new.definitions) if one.name == name}
        tested = {*OF_THE_VM, *(["cache"] if name in in_twin else [])}
        if len(sizes) == 1 or (plan and Sizes(plan).are_enforced):  # the check judges a balloon
            tested |= {"memory", "currentMemory"}
        for tag in sorted({tag for copy in (*was.values(), *now.values()) for tag in copy}):
            then, after = ({node: own[node].get(tag, {}) for node in own} for own in (was, now))
            for where, gone, came in on_nodes(then, after):
                left, added = (
                    [one.get(text) for one in side.values() for text in texts if text in one]
                    for side, texts in ((then, gone), (after, came))
                )
                is_known = tag in tested or _is_harmless(old, new, left, added)
                why = "" if is_known else LACKS
                if len({frozenset(one) for one in after.values()}) > 1:
                    why = DIFFER
                like = f"<{tag}> {came}" if tag == "cache" else ""
                yield Edit([name, tag], f"<{tag}> of {name}{where}", gone, came, why, like)


def _copies(site: Site, name: str) -> dict[str, Elements]:
    own = [one for one in site.definitions if one.name == name]
    nodes = [site.owner_of(one.file) for one in own]
    labels = nodes if len({*nodes}) == len(own) else [one.file for one in own]
    return {label: _elements(one) for label, one in zip(labels, own, strict=True)}


def _elements(guest: Guest) -> Elements:
    root, found = deepcopy(guest.root), Elements()
    etree.strip_elements(root, "title", "description", "metadata")
    for place, driver in enumerate(root.findall("devices/disk/driver")):
        for key in (*TUNING, *(() if place else ("cache", "error_policy"))):
            if value := str(driver.attrib.pop(key, "")):
                tag, text = ("tuning", f"{key}={value}") if key in TUNING else (key, value)
                found.setdefault(tag, {})[text] = None
    lists = [one for one in root if one.tag in ("devices", "features")]
    for above, one in (
        (str(own.tag), one) for own in (root, *lists) for one in own if one not in lists
    ):
        tag = etree.QName(one).localname
        if above == "features" and tag not in OF_THE_VM:
            found.setdefault(above, {})[f"{tag} {_words(one)}".strip()] = None
        else:
            found.setdefault(tag, {})[_words(one)] = one if above == "devices" else None
    return found


def _words(element: Element) -> str:
    """Return all that an element says, with its source first."""
    if (element.text or "").isdecimal() and {*element.attrib} <= {"unit", "placement"}:
        return f"{element.text} {element.get('unit', '')}".strip()
    words = []
    for one in sorted(element.iter(), key=lambda one: one.tag != "source" or not one.attrib):
        words += [] if one is element else [etree.QName(one).localname]
        words += (f"{key!s}={value!s}" for key, value in sorted(one.items()))
        words += (one.text or "").split()
    return " ".join(words)


def _is_harmless(
    old: Site, new: Site, left: Sequence[Element | None], added: Sequence[Element | None]
) -> bool:
    """Return whether only devices come and go that need nothing new of a node, and hold no data."""
    devices = [one for one in (*left, *added) if one is not None]
    if len(devices) < len(left) + len(added):
        return False
    if any(one.tag == "interface" for one in devices[: len(left)]):
        return False
    if any(need.kind in ("data", "state") for one in devices for need in needs_of_device(one)):
        return False
    there = {part.need[1:3] for part in vm_parts.every(old) if part.is_usual}
    there |= {p.need[1:3] for p in vm_parts.every(new) if p.answer in ("moves", "on each node")}
    there -= {part.need[1:3] for part in vm_parts.every(new) if part.answer == "taken"}
    return all(need[1:3] in there for one in devices[len(left) :] for need in needs_of_device(one))


def _of_new_vm(old: Site, new: Site, name: str) -> Iterator[Edit]:
    """Yield what a twin lacks of a new VM, unless an old VM has the same."""
    own = [one for one in new.definitions if one.name == name]
    had = {_kind(part) for part in _beyond_twin(old)}
    for part in _beyond_twin(new):
        if new.definition_of(part.guest) in own and _kind(part) not in had:
            tag = part.need.element.xpath(
                "local-name(ancestor-or-self::*[parent::devices or parent::domain][1])"
            )
            yield Edit([name, tag], f"<{tag}> of {name}", [], [part.label], LACKS)
    copies = _copies(new, name)
    for tag in sorted({tag for copy in copies.values() for tag in copy}):
        values = {node: [*copy.get(tag, {})] for node, copy in copies.items()}
        usual = [text for one in old.definitions for text in _elements(one).get(tag, {})]
        if len({frozenset(texts) for texts in values.values()}) > 1:
            each = [f"{' '.join(texts) or 'none'} on {node}" for node, texts in values.items()]
            yield Edit([name, tag], f"<{tag}> of {name}", [], each, DIFFER)
        elif _is_unusual(tag, texts := next(iter(values.values())), usual):
            yield Edit([name, tag], f"<{tag}> of {name}", [], texts, LACKS)


def _is_unusual(tag: str, texts: Sequence[str], usual: Sequence[str]) -> bool:
    if tag == "vcpu" and texts[0].isdecimal():
        return int(texts[0]) > max((int(one) for one in usual if one.isdecimal()), default=0)
    return tag in ("cpu", "error_policy", "commandline") and not {*texts} <= {*usual}


def _beyond_twin(site: Site) -> Iterator[vm_parts.Part]:
    """Yield the parts of all VMs, but not a first disk that moves, nor what each node has."""
    for part in vm_parts.every(site):
        first = [*own.disks][:1] if (own := site.definition_of(part.guest)) else []
        is_first = part.answer == "moves" and part.need.name in first
        if not (is_first or part.answer == "on each node" or part.need.kind == "package"):
            yield part


def _kind(part: vm_parts.Part) -> tuple[str, ...]:
    """Each VM has its own path for its data. Data that stays behind is like no other."""
    is_own = part.need.kind == "state" or part.answer == "moves"
    return part.need.noun, part.answer, "" if is_own else part.need.name
