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
    """Return corosync.conf."""
    text = plan.twin.text(COROSYNC)
    for (name, _), value in _altered(plan, settings.TOTEM):
        text = re.sub(rf"(?m)^\s*{name}\s*:.*\n", "", text)
        text = re.sub(r"\btotem\s*{", rf"\g<0>\n    {name}: {value}", text)
    return text


def drbd(plan: Plan, *, is_9: bool = False) -> str:
    """Return DRBD's resources for the module that is loaded."""
    dialect = OF_9 if is_9 and plan.twin.has_drbd_9 else OF_8_4
    text = plan.twin.text(dialect.file)
    for (name, _), value in _altered(plan, settings.DRBD):
        text = re.sub(rf"\s+{name} +[\w-]+;", "", text)
        text = re.sub(rf"\s{dialect.section[name]}\s*{{", rf"\g<0>\n        {name} {value};", text)
    return text


def cib(plan: Plan, elected: Mapping[str, str]) -> str:
    """Return the CIB, with the options that the lab's controller has written.

    Raises:
        InputError: an edit has damaged the file.
    """
    site = read_back({CIB: plan.twin.text(CIB)})
    for _, text in site.unread:
        raise InputError(f"{plan.twin.folder}/{CIB}: {text}")
    root = site.cib.root
    for name, value in elected.items():
        set_option(root, name, value)
    for (name, _), value in _altered(plan, settings.OPTIONS):
        set_option(root, name, value)
    for (name, _), value in _altered(plan, settings.DEFAULTS):
        _set_everywhere(root.iterfind("configuration/resources"), name, value)
        defaults = child(child(root, "configuration"), "rsc_defaults")
        set_value(defaults, "meta_attributes", name, value)
        if not any(one.name == name for one in site.cib.pairs(defaults)):  # it is under a rule
            add_set(defaults, "meta_attributes", {name: value})
    for (name, _), value in _altered(plan, settings.PING):
        for one in settings.resources_of(site, "ping"):
            set_value(one.element, "instance_attributes", name, value)
    _set_operations(site, plan)
    _set_memory(root, plan)
    return text_of(root)


def _set_memory(root: Element, plan: Plan) -> None:
    """Give a VM or a node of another size that much utilization, if it has any.

    That of a VM with a balloon is its maximum, and stays while the VM is smaller.
    """
    twin = plan.twin
    parts: dict[tuple[str, str], tuple[int, int | None]] = {
        **{("id", vm.resource): (vm.memory_mib, twin.vm_mib.get(vm.name)) for vm in plan.vms},
        **{("uname", n.name): (n.memory_mib, twin.node_mib.get(n.name)) for n in plan.data_nodes},
    }
    for (key, name), (mib, as_read) in parts.items():
        sets = [one for one in root.iter("utilization") if one.xpath(f"string(../@{key})") == name]
        for attribute in MEMORY if as_read not in (None, mib) else ():
            values = (
                pair.get("value", "")
                for one in sets
                for pair in one.iterfind(f"*[@name='{attribute}']")
            )
            if key == "uname" or not any(score(value) > max(mib, as_read or 0) for value in values):
                _set_everywhere(sets, attribute, str(mib))


def _set_operations(site: Site, plan: Plan) -> None:
    for (kind, action), value in _altered(plan, settings.TIMEOUTS):
        for op in (op for one in settings.resources_of(site, kind) for op in _ops(one, action)):
            op.set("timeout", value)
            _set_everywhere([op], "timeout", value)
    for (kind, promoted), value in _altered(plan, settings.INTERVALS):
        for one in settings.resources_of(site, kind):
            ops = _ops(one, "monitor")
            for op in [op for op in ops if (op.get("role", "").lower() in PROMOTED) == promoted][
                :1
            ]:
                op.set("interval", value)


def _set_everywhere(parents: Iterable[Element], name: str, value: str) -> None:
    """Change each own value below some elements, because it would win over a default."""
    for pair in (pair for parent in parents for pair in parent.iter("nvpair")):
        if pair.get("name") == name:
            pair.set("value", value)


def _altered[T](plan: Plan, table: Mapping[str, T]) -> Iterator[tuple[T, str]]:
    for key, read in plan.twin.as_read.items():
        if key in table and (value := plan.at(key)) != read:
            yield table[key], str(value).lower() if isinstance(value, bool) else str(value)


def _ops(one: Resource, action: str) -> list[Element]:
    """Return the operations of a name. One is added if there is none."""
    found = [op for op in one.element.iter("op") if op.get("name") == action]
    new = {"id": f"{one.id}-{action}", "name": action, "interval": "0"}
    return found or [etree.SubElement(child(one.element, "operations"), "op", new)]
