"""The settings of a cluster as one flat table, so that two versions can be compared."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

from quorate.site.read import sections
from quorate.site.read.source import Source
from quorate.site.read.xml import FROM_FILE, Element
from quorate.site.site import Site
from quorate.survival.durations import seconds_in
from quorate.text import named

OWNERS = ("primitive", "clone", "master", "group", "node", "rsc_defaults", "op_defaults", "alert")
AREAS = {"drbd": "replica", "VirtualDomain": "vm", "ping": "ping", "pingd": "ping"}
"""By resource agent."""
UNSAID = ("id", "description", FROM_FILE)
"""Attributes that are no setting."""
TIME = re.compile(r"(?<!\S)\d+(ms|s|sec|m|min|h)?$")
OF_A_VM = ("vm", "replica", "drbd")
IDENTITY = """agent config drbd_resource device disk meta-disk address node-id hosts target-role
    cpu hv_memory host_memory"""
"""The settings in which each VM differs from the others."""


class Setting(NamedTuple):
    """One setting, without its value."""

    area: str
    """As `plan`, `corosync`, `drbd`, `property`, `constraint`, `stonith`, `replica` or `vm`."""
    owner: str
    """The resource, constraint or node that has it; "" for one of the whole cluster."""
    name: str

    def __str__(self) -> str:
        if self.area == "plan":
            return self.name
        return f"{self.name} of {self.owner}" if self.owner else f"{self.area} {self.name}"


Table = dict[Setting, list[str]]
"""The values of each. One may be stated in several places."""
Changed = dict[Setting, tuple[list[str], list[str]]]
"""The old and the new values of each."""


class Edit(NamedTuple):
    """A part of a change."""

    name: Sequence[object]
    label: str
    was: Sequence[str]
    now: Sequence[str]
    why_unknown: str = ""
    like: str = ""
    """The same for each VM that gets the same change. One that is booted stands for the others."""


def on_nodes(
    old: Mapping[str, Collection[str]], new: Mapping[str, Collection[str]]
) -> Iterator[tuple[str, list[str], list[str]]]:
    """Yield " on NODE", or "" for all nodes, with the values that went and came there."""
    nodes: dict[tuple[tuple[str, ...], ...], list[str]] = {}
    for node, now in new.items():
        was = old.get(node, [value for own in old.values() for value in own])
        went, came = (
            [*dict.fromkeys(x for x in a if x not in b)] for a, b in ((was, now), (now, was))
        )
        nodes.setdefault((tuple(went), tuple(came)), []).append(node)
    for (gone, added), own in nodes.items():
        if gone or added:
            yield f" on {named(own)}" if len(nodes) > 1 else "", [*gone], [*added]


def differing_files(old: Site, new: Site) -> Changed:
    """Return the settings that differ. Of a new VM, only those that no old one has are news."""
    before, owners = of_files(old), names_of(old)
    usual = {(key.area, key.name, value) for key, values in before.items() for value in values}

    def is_usual(key: Setting, values: list[str]) -> bool:
        is_known = all((key.area, key.name, value) in usual for value in values)
        return key.area not in OF_A_VM or is_known or key.name in IDENTITY.split()

    added = names_of(new) - owners
    return {
        key: (was, now)
        for key, (was, now) in differing(before, of_files(new)).items()
        if key.owner not in added or key.name == "resource" or not is_usual(key, now)
    }


def names_of(site: Site) -> set[str]:
    """Return the names of the resources of Pacemaker and DRBD."""
    ids = (one.get("id", "") for one in site.cib.root.iter("primitive", "clone", "master", "group"))
    return {*ids, *(one.name for one in site.drbds)}


def names_in(setting: Setting, values: list[str]) -> list[str]:
    """Return the names that a setting is about. A constraint's node is only its destination."""
    if setting.area != "constraint":
        return [setting.owner]
    return re.findall(r"(?:^| )(?:rsc|with-rsc|first|then|resource) (\S+)", " ".join(values))


def differing(old: Table, new: Table) -> Changed:
    """Return the settings that came, went or changed. Addresses that change places count too."""

    def values(table: Table, key: Setting) -> list[str]:
        own = [*dict.fromkeys(table.get(key, []))]
        return own if key.area in ("corosync", "drbd") else sorted(own)

    both = {key: (values(old, key), values(new, key)) for key in new | old}
    return {
        key: (was, now)
        for key, (was, now) in both.items()
        if _meaning(key, was) != _meaning(key, now)
    }


def _meaning(key: Setting, values: list[str]) -> list[str]:
    """Return `values` with each time of Pacemaker in seconds. An interval of 0 is none."""
    if key.area in ("plan", "corosync", "drbd") or not re.search("(interval|timeout)$", key.name):
        return values
    own = (TIME.sub(lambda time: f"{seconds_in(time[0]):g}", value) for value in values)
    return sorted(one for one in own if one != "0" or not key.name.endswith(" interval"))


def of_plan(values: Mapping[str, object], within: str = "") -> Table:
    """Return the keys of a plan. The owner is the node, the guest or the volume."""
    found: Table = {}
    for name, value in values.items():
        key = within + name
        if isinstance(value, Mapping):
            found |= of_plan(value, f"{key}.")
        else:
            kind, *rest = key.removeprefix("twin.").split(".")
            has_owner = kind in ("nodes", "guests", "volumes", "disks") and rest
            found[Setting("plan", rest[0] if has_owner else "", key)] = [str(value)]
    return found


def of_files(site: Site) -> Table:
    """Return the settings of Pacemaker, Corosync and DRBD."""
    found: Table = {}
    files = (one for source in site.files.of("corosync", "drbd") for one in _of_sections(source))
    for setting, value in (*_of_cib(site.cib.root), *files):
        found.setdefault(setting, []).append(value)
    return found


def by_node(site: Site, setting: Setting) -> dict[str, list[str]]:
    """Return the values of a setting in each node's files of Corosync or DRBD."""
    found: dict[str, list[str]] = {}
    for source in site.files.of(setting.area):
        values = (value for key, value in _of_sections(source) if key == setting)
        found.setdefault(site.owner_of(source.name), []).extend(values)
    return found


def _of_sections(source: Source) -> Iterator[tuple[Setting, str]]:
    for within, entry in sections.parse(source, []).walk():
        words = within.split()
        if not entry.is_section and source.kind == "drbd":
            owner = "".join(words[1:2]) if words[:1] == ["resource"] else ""
            yield Setting("drbd", owner, entry.name), entry.value
        elif not entry.is_section:
            yield Setting("corosync", "", ".".join([*words, entry.name])), entry.value


def _of_cib(root: Element) -> Iterator[tuple[Setting, str]]:
    for pair in root.iterfind("configuration//nvpair"):
        rule = "".join(map(_text, pair.iterfind("../rule")))
        yield Setting(*_owner(pair), pair.get("name", "")), pair.get("value", "") + rule
    for op in root.iterfind("configuration//op"):
        for name in {*map(str, op.attrib)} - {"name", "role", *UNSAID}:
            value = f"{op.get('role', '')} {op.get(name)}".strip()
            yield Setting(*_owner(op), f"{op.get('name')} {name}"), value
    for one in root.iterfind("configuration/resources//primitive"):
        within = " ".join(str(above.get("id")) for above in one.iterancestors(*OWNERS))
        place = len([*one.itersiblings("primitive", preceding=True)]) if within else ""
        yield Setting(*_owner(one), "resource"), f"{one.get('type')} {within} {place}".strip()
        yield Setting(*_owner(one), "agent"), f"{one.get('class')} {one.get('provider', '')}"
    for one in root.iterfind("configuration/*/*"):
        if one.tag in ("alert", "tag", "bundle", "template") or str(one.tag).startswith("acl_"):
            yield Setting(str(one.tag), one.get("id", ""), str(one.tag)), _text(one)
    for constraint in root.iterfind("configuration/constraints/*"):
        kind = str(constraint.tag).removeprefix("rsc_")
        yield Setting("constraint", "", f"{kind} {constraint.get('id')}"), _text(constraint)
    for level in root.iterfind("configuration/fencing-topology/*"):
        yield Setting("stonith", level.get("target", ""), "fencing level"), _text(level)


def _owner(element: Element) -> tuple[str, str]:
    """Return the area and the owner of an element. A clone has the area of its resource."""
    owner = next((one for one in (element, *element.iterancestors()) if one.tag in OWNERS), None)
    if owner is None or str(owner.tag).endswith("defaults"):
        return "property" if owner is None else str(owner.tag), ""
    if owner.tag in ("node", "alert"):
        return str(owner.tag), owner.get("uname", "") or owner.get("id", "")
    agent = next(owner.iter("primitive"), owner)
    is_stonith = agent.get("class") == "stonith"
    area = "stonith" if is_stonith else AREAS.get(agent.get("type", ""), "resource")
    return area, owner.get("id", "")


def _text(element: Element) -> str:
    """Return all that an element says. Only the id of a resource says something."""
    pairs = (sorted(one.attrib.items()) for one in element.iter())
    said = [f"{name!s} {value!s}" for own in pairs for name, value in own if name not in UNSAID]
    members = element.iter("resource_ref", "obj_ref")
    return " ".join([*said, *(f"resource {one.get('id')}" for one in members)])
