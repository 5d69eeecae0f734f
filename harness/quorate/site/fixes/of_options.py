"""Fixes of options that Pacemaker ignores, and of attributes in a VM's definition."""

import re
from dataclasses import replace

from quorate.programs.quorate_edit import texts
from quorate.programs.quorate_edit.cib import RESOURCES
from quorate.site.fixes.fix import ByHand, Edit, Edits, recipe
from quorate.site.fixes.settings import value
from quorate.site.names import nearest
from quorate.site.pacemaker import locations
from quorate.site.rules.hit import Hit
from quorate.site.rules.options import CHOICES
from quorate.site.site import Site

OF_SETS = {"meta_attributes": "meta", "instance_attributes": "param"}
OF_SECTIONS = {"crm_config": "property", "rsc_defaults": "default"}


def _stated(site: Site, hit: Hit) -> Edit:
    """Return the edit that removes the option which the text of `hit` begins with."""
    name = re.split("[;=]", hit.text)[0]
    for pair in site.cib.root.iterfind("configuration//nvpair"):
        if pair.get("name") == name and site.cib.at(pair) == hit.place:
            values, owner, *_ = pair.iterancestors()
            if owner.tag in OF_SECTIONS:
                return Edit(OF_SECTIONS[owner.tag], "", name, pair.get("value", ""), "")
            if owner.tag in RESOURCES and values.tag in OF_SETS:
                kind = OF_SETS[values.tag]
                return Edit(kind, owner.get("id", ""), name, pair.get("value", ""), "")
    raise ByHand


def _moved(site: Site, old: Edit, kind: str, name: str) -> Edits:
    for edit in value(site, kind, old.owner, name, old.old):
        if edit.old:
            raise ByHand(f"{name} has another value, too")
        yield edit
    yield old


@recipe("option-misspelt")
def right_name(site: Site, hit: Hit) -> Edits:
    """Spell the option as Pacemaker does.

    It was ignored so far. Its effect may move or stop resources.
    """
    old = _stated(site, hit)
    return _moved(site, old, old.kind, hit.text.rpartition(" ")[2].removesuffix("?"))


@recipe("option-misplaced")
def right_place(site: Site, hit: Hit) -> Edits:
    """Put the option where Pacemaker looks for it.

    It was ignored so far. Its effect may move resources, and one that loses a parameter restarts.
    """
    old = _stated(site, hit)
    return _moved(site, old, "meta" if old.owner else "default", old.name)


@recipe("value-invalid")
def right_value(site: Site, hit: Hit) -> Edits:
    """Spell the value as Pacemaker does.

    The default counted so far. The value may move or stop resources.
    """
    old = _stated(site, hit)
    known = ("reboot", "off") if old.name == "stonith-action" else CHOICES.get(old.name)
    if not (new := nearest(old.old.lower(), known or ("true", "false"))):
        raise ByHand
    yield replace(old, new=new)


def _attribute(site: Site, hit: Hit, name: str, new: str) -> Edits:
    """Yield the edit of the definition that `hit` is in, for each node that may run the VM."""
    ending = f"/{hit.place.file.rpartition('/')[2]}"
    own = [one for one in site.guests if one.param("config").endswith(ending)]
    files = {one.name: one.text for one in site.files.of("guest") if one.name == hit.place.file}
    if len(own) != 1 or not files:
        raise ByHand("the path of the file on the nodes is not known")
    edit = Edit("vm", own[0].param("config"), name, "", new, (*locations.allowed(site, own[0].id),))
    old, *others = texts.values(files, edit)
    if others:
        raise ByHand("the VM's devices differ in that")
    yield replace(edit, old=old)


@recipe("cache-unsafe")
def no_cache(site: Site, hit: Hit) -> Edits:
    """Confirm a VM's write only when it is on the disk.

    Its writes are slower. That counts from its next start.
    """
    return _attribute(site, hit, "driver[cache]/cache", "none")


@recipe("tpm-state-deleted")
def keep_tpm(site: Site, hit: Hit) -> Edits:
    """Keep the state of a VM's TPM.

    A VM that runs now still loses its keys at its next stop: first save its recovery key.
    """
    return _attribute(site, hit, "backend[emulator]/persistent_state", "yes")


@recipe("machine-type-removed")
def recent_machine(site: Site, hit: Hit) -> Edits:
    """Give a VM the newest machine type of its kind.

    From its next start, the VM sees other hardware. Windows may ask for a new activation.
    """
    return _attribute(site, hit, "type[machine]/machine", hit.names["TYPE"] or "")
