"""Files that are damaged, or that their program would not take as they are meant."""

import re

from quorate.site import tools
from quorate.site.coverage import pasted_text
from quorate.site.pacemaker.scheduler_input import prepared
from quorate.site.read.source import Place
from quorate.site.rules.hit import Hit, Hits
from quorate.site.rules.remarks import hits_of_remarks, subject_in
from quorate.site.rules.rule import rule
from quorate.site.site import Site

SAID_BY_OTHERS = re.compile(
    r"^(?!Using default value(?!.*watchdog)|Resetting 'requires'.*not valid)"
    r".*(stonith|fenc|did not pass|invalid value|same.*interval)",
    re.IGNORECASE,
)
"""Errors of crm_verify for which there is a rule with a line number."""


@rule("error", stops="nothing", about="reading")
def not_understood(site: Site) -> Hits:
    """A part of a file was not understood.

    It was not checked, so the findings and the forecast may be wrong or incomplete.

    If the line has a mistake, fix it. Otherwise check what the cluster has made of it: `quorate
    collect` fetches that.
    """
    unread = (remark for remark in site.unread if not pasted_text.is_excused(site, remark))
    yield from hits_of_remarks(site, unread)
    for damage in site.files.damaged:
        yield Hit(Place(site.files.name), damage, subject_in(site, damage), state=damage)


@rule("error")
def backslash_swallows_line(site: Site) -> Hits:
    """A statement ends with a backslash.

    crm takes the next line for a part of it. If that is `commit`, the command is never given.

    Remove the backslash.
    """
    return hits_of_remarks(site, site.read.crmsh.swallowed)


@rule("warning")
def command_not_pushed(site: Site) -> Hits:
    """A command of pcs does not reach the cluster.

    `pcs -f FILE` changes only that file. A push of the file replaces the whole configuration, with
    all that has changed since the file was made.

    Run `pcs cluster cib FILE` right before the changes, and `pcs cluster cib-push FILE --config`
    right after them.
    """
    return hits_of_remarks(site, site.read.in_vain)


@rule("error")
def crm_verify_error(site: Site) -> Hits:
    """Pacemaker's own check reports an error.

    Pacemaker ignores that part of the configuration.

    Fix what the message names; `crm_verify --live-check -V` shows it on a node.
    """
    if not site.cib.whole:
        return
    for error in tools.verify(prepared(site, with_state=False)):
        if not SAID_BY_OTHERS.search(error):
            yield Hit(_place_named_in(site, error), error, subject_in(site, error), state=error)


def _place_named_in(site: Site, error: str) -> Place:
    """Return the line of the first option, or else of the first id, that `error` names."""
    words = re.findall(r"[\w.-]+", error)
    places = [site.options[word].place for word in words if word in site.options]
    places += [site.cib.at(site.cib.by_id[word]) for word in words if word in site.cib.by_id]
    return places[0] if places else site.cib.at(site.cib.root)
