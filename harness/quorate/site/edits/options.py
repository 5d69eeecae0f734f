"""Edits that rename an option of the CIB, or move it to another set."""

from quorate.programs.quorate_edit.cib import RESOURCES
from quorate.site.edits.cib import cib_value
from quorate.site.edits.fix import ByHand, Edit, Edits
from quorate.site.read.cib import Value
from quorate.site.site import Site

KINDS_OF_SETS = frozendict({"meta_attributes": "meta", "instance_attributes": "param"})
KINDS_OF_SECTIONS = frozendict({"crm_config": "property", "rsc_defaults": "default"})


def stated_option(site: Site, value: Value) -> Edit:
    """Return the edit that removes `value` from the set that states it."""
    for pair in site.cib.root.iterfind("configuration//nvpair"):
        if pair.get("name") != value.name or site.cib.at(pair) != value.place:
            continue
        value_set, owner, *_ = pair.iterancestors()
        old = pair.get("value", "")
        if owner.tag in KINDS_OF_SECTIONS:
            return Edit(KINDS_OF_SECTIONS[owner.tag], "", value.name, old, "")
        if owner.tag in RESOURCES and value_set.tag in KINDS_OF_SETS:
            return Edit(KINDS_OF_SETS[value_set.tag], owner.get("id", ""), value.name, old, "")
    raise ByHand


def moved_option(site: Site, removal: Edit, kind: str, name: str) -> Edits:
    """Yield the edits that move the value of `removal` to the setting `name` of `kind`."""
    for edit in cib_value(site, kind, removal.owner, name, removal.old):
        if edit.old:
            raise ByHand(f"{name} has another value, too")
        yield edit
    yield removal
