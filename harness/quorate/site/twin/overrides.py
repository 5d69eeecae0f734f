"""The files of a twin as the lab loads them: with what `--set` or a change has altered."""

import re
from collections.abc import Iterable, Iterator, Mapping

from lxml import etree

from quorate.errors import InputError
from quorate.plan.plan import Plan
from quorate.plan.twin import CIB, COROSYNC
from quorate.site.pacemaker.scheduler_input import set_option
from quorate.site.read.cib import PROMOTED, Resource, score
from quorate.site.read.xml import Element
from quorate.site.site import MEMORY, Site
from quorate.site.topology import settings
from quorate.site.twin.dialects import OF_8_4, OF_9
from quorate.site.twin.reading import read_back
from quorate.site.twin.syntax import text_of
from quorate.survival.cib_edits import add_set, child, set_value


def corosync(plan: Plan) -> str:
    """Return the twin's corosync.conf, with the timers that `plan` alters."""
    text = plan.twin.text(COROSYNC)
    for (name, _), value in _altered_settings(plan, settings.TOTEM):
        text = re.sub(rf"(?m)^\s*{name}\s*:.*\n", "", text)
        text = re.sub(r"\btotem\s*{", rf"\g<0>\n    {name}: {value}", text)
    return text


def drbd(plan: Plan, *, is_9: bool = False) -> str:
    """Return the twin's file for the loaded DRBD, with the options that `plan` alters."""
    dialect = OF_9 if is_9 and plan.twin.has_drbd_9 else OF_8_4
    text = plan.twin.text(dialect.file)
    for (name, _), value in _altered_settings(plan, settings.DRBD):
        text = re.sub(rf"\s+{name} +[\w-]+;", "", text)
        text = re.sub(rf"\s{dialect.section[name]}\s*{{", rf"\g<0>\n        {name} {value};", text)
    return text


def cib(plan: Plan, elected: Mapping[str, str]) -> str:
    """Return the twin's CIB with what `plan` alters, and the options that the `elected` DC wrote.

    Raises:
        InputError: an edit has damaged the file.
    """
    site = read_back({CIB: plan.twin.text(CIB)})
    for _, text in site.unread:
        raise InputError(f"{plan.twin.folder}/{CIB}: {text}")
    root = site.cib.root
    for name, value in elected.items():
        set_option(root, name, value)
    for (name, _), value in _altered_settings(plan, settings.OPTIONS):
        set_option(root, name, value)
    for (name, _), value in _altered_settings(plan, settings.DEFAULTS):
        _set_everywhere(root.iterfind("configuration/resources"), name, value)
        defaults = child(child(root, "configuration"), "rsc_defaults")
        set_value(defaults, "meta_attributes", name, value)
        if not any(entry.name == name for entry in site.cib.pairs(defaults)):  # it is under a rule
            add_set(defaults, "meta_attributes", {name: value})
    for (name, _), value in _altered_settings(plan, settings.PING):
        for ping in settings.resources_of(site, "ping"):
            set_value(ping.element, "instance_attributes", name, value)
    _set_operations(site, plan)
    _set_memory(root, plan)
    return text_of(root)


def _set_memory(root: Element, plan: Plan) -> None:
    """Give each VM or node whose memory `plan` alters that much utilization, if it has any.

    That of a VM with a balloon is its maximum, and stays while the VM is smaller.
    """
    for vm in plan.vms:
        as_read_mib = plan.twin.vm_mib.get(vm.name)
        if as_read_mib is None or as_read_mib == vm.memory_mib:
            continue
        utilizations = root.findall(f".//*[@id='{vm.resource}']/utilization")
        for name in MEMORY:
            pairs = [pair for xml in utilizations for pair in xml.iterfind(f"*[@name='{name}']")]
            stated_mib = [score(pair.get("value", "")) for pair in pairs]
            if all(mib <= max(vm.memory_mib, as_read_mib) for mib in stated_mib):
                _set_everywhere(utilizations, name, str(vm.memory_mib))
    for node in plan.data_nodes:
        if plan.twin.node_mib.get(node.name) not in (None, node.memory_mib):
            utilizations = root.findall(f".//*[@uname='{node.name}']/utilization")
            for name in MEMORY:
                _set_everywhere(utilizations, name, str(node.memory_mib))


def _set_operations(site: Site, plan: Plan) -> None:
    """Write the timeouts and the monitor intervals that `plan` alters into the CIB of `site`."""
    for (kind, action), value in _altered_settings(plan, settings.TIMEOUTS):
        for resource in settings.resources_of(site, kind):
            for op in _operations_named(resource, action):
                op.set("timeout", value)
                _set_everywhere([op], "timeout", value)
    for (kind, is_promoted), value in _altered_settings(plan, settings.INTERVALS):
        for resource in settings.resources_of(site, kind):
            for op in _operations_named(resource, "monitor"):
                if (op.get("role", "").lower() in PROMOTED) == is_promoted:
                    op.set("interval", value)
                    break


def _set_everywhere(parents: Iterable[Element], name: str, value: str) -> None:
    """Set each nvpair `name` below `parents` to `value`, because it would win over a default."""
    for pair in (pair for parent in parents for pair in parent.iter("nvpair")):
        if pair.get("name") == name:
            pair.set("value", value)


def _altered_settings[T](plan: Plan, table: Mapping[str, T]) -> Iterator[tuple[T, str]]:
    """Yield the entry in `table` and the new value of each key that differs from the files."""
    for key, read in plan.twin.as_read.items():
        if key in table and (value := plan.at(key)) != read:
            yield table[key], str(value).lower() if isinstance(value, bool) else str(value)


def _operations_named(resource: Resource, action: str) -> list[Element]:
    """Return the operations of `resource` for `action`. One is added if there is none."""
    operations = [op for op in resource.element.iter("op") if op.get("name") == action]
    new = {"id": f"{resource.id}-{action}", "name": action, "interval": "0"}
    return operations or [etree.SubElement(child(resource.element, "operations"), "op", new)]
