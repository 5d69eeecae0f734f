"""Edits of the values and operations in a CIB, each with the value that it has now."""

import re
from collections.abc import Iterator
from dataclasses import replace

from quorate.programs.quorate_edit import cib
from quorate.site import versions
from quorate.site.edits.fix import ByHand, Edit, Edits, Harmful, Price
from quorate.site.read.cib import Resource
from quorate.site.read.xml import Element
from quorate.site.site import Site

MADE_UP_ID = re.compile(r"op-\d+")
"""The reader gives such ids where the files show none."""
FIRST_PACEMAKER = frozendict(
    {
        "pcmk_delay_max": "1.1.13",
        "resource-discovery": "1.1.13",
        "stonith-max-attempts": "1.1.17",
        "pcmk_delay_base": "1.1.18",
        "promotable": "2.0.0",
        "priority-fencing-delay": "2.0.4",
    }
)
"""The first version that knows each setting that a fix may add."""
LONGEST_WAIT_S = 7200
"""A longer wait comes from a value that is itself a mistake, so no fix writes it."""


def has_setting(site: Site, setting: str) -> bool:
    """Return False if the site's Pacemaker is known to be too old for `setting`."""
    version = versions.parse(site.options["dc-version"].text)
    return not version or version >= versions.parse(FIRST_PACEMAKER.get(setting, ""))


def bounded(wait_s: float) -> int:
    """Return `wait_s` rounded to whole seconds, unless it is above `LONGEST_WAIT_S`.

    Raises:
        Harmful: nobody wants to wait so long.
    """
    if wait_s > LONGEST_WAIT_S:
        raise Harmful(
            f"it would wait for {wait_s / 3600:.1f} hours",
            "Shorten the wait that the line names. A number without a unit counts seconds.",
        )
    return round(wait_s)


def cib_value(site: Site, kind: str, owner: str, setting: str, new: object) -> Iterator[Edit]:
    """Yield the edit that gives `setting` of `owner` the value `new`, unless it has that."""
    edit = Edit(kind, owner, setting, "", str(new))
    if edit.new and not has_setting(site, setting):
        needs = f"{setting} needs Pacemaker {FIRST_PACEMAKER[setting]}"
        raise Harmful(needs, f"Upgrade Pacemaker first: {needs}.")
    old = _present_value(site, edit)
    if old != edit.new:
        yield replace(edit, old=old)


def _present_value(site: Site, edit: Edit) -> str:
    """Return the value that the CIB has now for the setting of `edit`."""
    if edit.kind in ("param", "meta") and edit.owner in site.cib.by_id:
        return cib.value_of(site.cib.by_id[edit.owner], edit)
    return cib.value_of(cib.owner_in(site.cib.root, edit), edit)


def cluster_option(site: Site, setting: str, new: object) -> Iterator[Edit]:
    """Yield the edit of a property of the cluster, by the name that the cluster uses for it."""
    return cib_value(site, "property", "", site.options[setting].name, new)


def meta_attribute(site: Site, resource: Resource, setting: str, new: object) -> Iterator[Edit]:
    """Yield the edit of a meta attribute where `resource` or one of its parents states it."""
    name = resource.meta[setting].name
    for element in (resource.element, *resource.parents):
        owner = element.get("id", "")
        if _present_value(site, Edit("meta", owner, name, "", "")):
            return cib_value(site, "meta", owner, name, new)
    return cib_value(site, "meta", resource.id, name, new)


def operation(site: Site, resource: Resource, op: str, /, **values: str) -> Iterator[Edit]:
    """Yield the edit that sets `values` on the operation `op` of `resource`, or adds that.

    `op` is as in `Edit`.
    """
    edit = Edit("op", resource.id, op, "", "")
    action, _, interval = op.partition("/")
    elements = cib.elements(resource.element, edit)
    is_shared = resource.element.xpath("@template|operations/@id-ref")
    if is_shared or len(elements) > 1 or any(map(_has_other_settings, elements)):
        raise ByHand("the operation is shared, or has settings of its own")
    old = cib.value_of(resource.element, edit)
    if not re.fullmatch(r"([\w-]+=[\w.:/+-]+( |$))*", old):
        raise ByHand("the operation has a description")
    attributes = dict(pair.split("=") for pair in old.split())
    attributes |= {"interval": interval or "0"} | values
    new = " ".join(f"{key}={text}" for key, text in sorted(attributes.items()))
    if new == old:
        return
    op_id = elements[0].get("id", "") if elements else ""
    if not op_id or MADE_UP_ID.fullmatch(op_id):
        op_id = free_id(site, f"{resource.id}-{action}-{interval or 0}")
    yield replace(edit, old=old, new=new, id=op_id)


def _has_other_settings(op: Element) -> bool:
    """Return whether the operation `op` holds anything that the value of an edit leaves out."""
    contents = op.findall("*/*") + op.findall("*[@id-ref]")
    return len(contents) > len(cib.parameters_of(op))


def free_id(site: Site, wanted: str) -> str:
    """Return an id like `wanted` that nothing in the CIB has."""
    while wanted in site.cib.by_id:
        wanted += "-1"
    return wanted


def renamed_parameter(site: Site, resource: Resource, old: str, new: str) -> Iterator[Edit]:
    """Yield the edits that give the value of the parameter `old` to `new`, unless that has one."""
    if not resource.params[new]:
        yield from cib_value(site, "param", resource.id, new, resource.params[old].text)
    yield from cib_value(site, "param", resource.id, old, "")


def fencing_timeout(site: Site, timeout_s: float, device: str = "", parameter: str = "") -> Edits:
    """Yield the edit that gives a fencing `timeout_s`: in `parameter` of `device`, or for all."""
    if parameter:
        yield Price("The fence device restarts.")
        yield from cib_value(site, "param", device, parameter, bounded(timeout_s))
    else:
        yield from cluster_option(site, "stonith-timeout", bounded(timeout_s))
