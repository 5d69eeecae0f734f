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


def differences_by_node(
    old: Mapping[str, Collection[str]], new: Mapping[str, Collection[str]]
) -> Iterator[tuple[str, list[str], list[str]]]:
    """Yield " on NODE", or "" for all nodes, with the values that went and came there."""
    on_any_node = [value for values in old.values() for value in values]
    nodes_by_edit: dict[tuple[tuple[str, ...], ...], list[str]] = {}
    for node, now in new.items():
        was = old.get(node, on_any_node)
        gone = tuple(value for value in dict.fromkeys(was) if value not in now)
        came = tuple(value for value in dict.fromkeys(now) if value not in was)
        nodes_by_edit.setdefault((gone, came), []).append(node)
    for (gone, came), nodes in nodes_by_edit.items():
        if gone or came:
            where = f" on {named(nodes)}" if len(nodes_by_edit) > 1 else ""
            yield where, [*gone], [*came]


def differing_files(old: Site, new: Site) -> Changed:
    """Return the settings that differ between the sites `old` and `new`, with both values.

    Of a new VM, only the settings that no old VM has count.
    """
    before, owners = settings_of_site(old), names_of(old)
    usual = {(key.area, key.name, value) for key, values in before.items() for value in values}

    def is_usual(key: Setting, values: list[str]) -> bool:
        """Return whether `values` of a new VM's setting `key` are nothing new to the cluster."""
        is_known = all((key.area, key.name, value) in usual for value in values)
        return key.area not in OF_A_VM or is_known or key.name in IDENTITY.split()

    added = names_of(new) - owners
    return {
        key: (was, now)
        for key, (was, now) in differing_settings(before, settings_of_site(new)).items()
        if key.owner not in added or key.name == "resource" or not is_usual(key, now)
    }


def names_of(site: Site) -> set[str]:
    """Return the names of the resources of Pacemaker and DRBD."""
    resources = site.cib.root.iter("primitive", "clone", "master", "group")
    ids = (element.get("id", "") for element in resources)
    return {*ids, *(drbd.name for drbd in site.drbds)}


def names_in(setting: Setting, values: list[str]) -> list[str]:
    """Return the names that a setting is about. A constraint's node is only its destination."""
    if setting.area != "constraint":
        return [setting.owner]
    return re.findall(r"(?:^| )(?:rsc|with-rsc|first|then|resource) (\S+)", " ".join(values))


def differing_settings(old: Table, new: Table) -> Changed:
    """Return the settings that came, went or changed. Addresses that change places count too."""

    def values(table: Table, key: Setting) -> list[str]:
        """Return the distinct values of `key` in `table`, sorted unless their order matters."""
        distinct = [*dict.fromkeys(table.get(key, []))]
        return distinct if key.area in ("corosync", "drbd") else sorted(distinct)

    both = {key: (values(old, key), values(new, key)) for key in new | old}
    return {
        key: (was, now)
        for key, (was, now) in both.items()
        if _comparable_values(key, was) != _comparable_values(key, now)
    }


def _comparable_values(key: Setting, values: list[str]) -> list[str]:
    """Return `values` with each time of Pacemaker in seconds. An interval of 0 is none."""
    if key.area in ("plan", "corosync", "drbd") or not re.search("(interval|timeout)$", key.name):
        return values
    in_seconds = (TIME.sub(lambda time: f"{seconds_in(time[0]):g}", value) for value in values)
    return sorted(
        value for value in in_seconds if value != "0" or not key.name.endswith(" interval")
    )


def settings_of_plan(values: Mapping[str, object], within: str = "") -> Table:
    """Return the nested `values` of a plan as settings. An owner is a node, a VM or a volume."""
    table: Table = {}
    for name, value in values.items():
        key = within + name
        if isinstance(value, Mapping):
            table |= settings_of_plan(value, f"{key}.")
        else:
            kind, *rest = key.removeprefix("twin.").split(".")
            has_owner = kind in ("nodes", "guests", "volumes", "disks") and rest
            table[Setting("plan", rest[0] if has_owner else "", key)] = [str(value)]
    return table


def settings_of_site(site: Site) -> Table:
    """Return all settings of Pacemaker, Corosync and DRBD that `site` has."""
    pairs = [*_settings_in_cib(site.cib.root)]
    for source in site.files.of("corosync", "drbd"):
        pairs += _settings_in_file(source)
    table: Table = {}
    for setting, value in pairs:
        table.setdefault(setting, []).append(value)
    return table


def by_node(site: Site, setting: Setting) -> dict[str, list[str]]:
    """Return the values of a setting in each node's files of Corosync or DRBD."""
    values_by_node: dict[str, list[str]] = {}
    for source in site.files.of(setting.area):
        values = (value for key, value in _settings_in_file(source) if key == setting)
        values_by_node.setdefault(site.owner_of(source.name), []).extend(values)
    return values_by_node


def _settings_in_file(source: Source) -> Iterator[tuple[Setting, str]]:
    """Yield each setting of a file of Corosync or DRBD, with its value."""
    for within, entry in sections.parse(source, []).walk():
        words = within.split()
        if not entry.is_section and source.kind == "drbd":
            owner = "".join(words[1:2]) if words[:1] == ["resource"] else ""
            yield Setting("drbd", owner, entry.name), entry.value
        elif not entry.is_section:
            yield Setting("corosync", "", ".".join([*words, entry.name])), entry.value


def _settings_in_cib(root: Element) -> Iterator[tuple[Setting, str]]:
    """Yield each setting of the CIB `root`, with its value. A constraint counts as one."""
    for pair in root.iterfind("configuration//nvpair"):
        rule = "".join(map(_element_in_words, pair.iterfind("../rule")))
        yield Setting(*_area_and_owner(pair), pair.get("name", "")), pair.get("value", "") + rule
    for op in root.iterfind("configuration//op"):
        for name in {*map(str, op.attrib)} - {"name", "role", *UNSAID}:
            value = f"{op.get('role', '')} {op.get(name)}".strip()
            yield Setting(*_area_and_owner(op), f"{op.get('name')} {name}"), value
    for primitive in root.iterfind("configuration/resources//primitive"):
        within = " ".join(str(above.get("id")) for above in primitive.iterancestors(*OWNERS))
        place = len([*primitive.itersiblings("primitive", preceding=True)]) if within else ""
        yield (
            Setting(*_area_and_owner(primitive), "resource"),
            f"{primitive.get('type')} {within} {place}".strip(),
        )
        yield (
            Setting(*_area_and_owner(primitive), "agent"),
            f"{primitive.get('class')} {primitive.get('provider', '')}",
        )
    for element in root.iterfind("configuration/*/*"):
        if element.tag in ("alert", "tag", "bundle", "template") or str(element.tag).startswith(
            "acl_"
        ):
            yield (
                Setting(str(element.tag), element.get("id", ""), str(element.tag)),
                _element_in_words(element),
            )
    for constraint in root.iterfind("configuration/constraints/*"):
        kind = str(constraint.tag).removeprefix("rsc_")
        yield (
            Setting("constraint", "", f"{kind} {constraint.get('id')}"),
            _element_in_words(constraint),
        )
    for level in root.iterfind("configuration/fencing-topology/*"):
        yield Setting("stonith", level.get("target", ""), "fencing level"), _element_in_words(level)


def _area_and_owner(element: Element) -> tuple[str, str]:
    """Return the area and the owner of an element. A clone has the area of its resource."""
    owner = next(
        (parent for parent in (element, *element.iterancestors()) if parent.tag in OWNERS), None
    )
    if owner is None:
        return "property", ""
    if str(owner.tag).endswith("defaults"):
        return str(owner.tag), ""
    if owner.tag in ("node", "alert"):
        return str(owner.tag), owner.get("uname", "") or owner.get("id", "")
    agent = next(owner.iter("primitive"), owner)
    is_stonith = agent.get("class") == "stonith"
    area = "stonith" if is_stonith else AREAS.get(agent.get("type", ""), "resource")
    return area, owner.get("id", "")


def _element_in_words(element: Element) -> str:
    """Return all attributes in and below `element` as words. Of ids, only a resource's counts."""
    words = []
    for part in element.iter():
        attributes = sorted(part.attrib.items())
        words += [f"{name!s} {value!s}" for name, value in attributes if name not in UNSAID]
    words += [f"resource {member.get('id')}" for member in element.iter("resource_ref", "obj_ref")]
    return " ".join(words)
