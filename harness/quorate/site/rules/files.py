"""Files that are damaged, or that contradict each other."""

import re
from itertools import product
from typing import NamedTuple

from quorate.site import tools
from quorate.site.coverage import pasted_text
from quorate.site.pacemaker.scheduler_input import prepared
from quorate.site.read.cib import Cib
from quorate.site.read.sections import Directive
from quorate.site.read.shell_words import UNKNOWN
from quorate.site.read.source import PACEMAKER, Place
from quorate.site.rules.rule import Hits, rule
from quorate.site.secrets import MASK, shown
from quorate.site.site import Site, short

OF_ONE_NODE = ("bindnetaddr", "totem nodeid", "logging")
"""Settings that may differ between nodes."""
WORDS = re.compile(r"protocol|fencing|transport|crypto_\w+|quorum|[\w-]+-(policy|role|action)")
"""Settings whose value is a keyword."""
OF_THE_MOMENT = ("dc-version", "last-lrm-refresh")
DUMPED = re.compile(r"^# resource \S+ on \S+: .*stacked", re.MULTILINE)
"""Marks the output of `drbdadm dump`. It rewrites settings, so it is compared only with dumps."""
SAID_BY_OTHERS = re.compile(
    r"^(?!Using default value(?!.*watchdog)|Resetting 'requires'.*not valid)"
    r".*(stonith|fenc|did not pass|invalid value|same.*interval)",
    re.IGNORECASE,
)
"""Errors of crm_verify for which there is a rule with a line number."""


class Fact(NamedTuple):
    """Something that a copy says. Only as text is it without secrets."""

    owner: str
    name: str = ""
    value: str = ""

    def __str__(self) -> str:
        is_keyword = WORDS.fullmatch(self.name) and re.fullmatch(r"[\w-]+", self.value)
        value = self.value if is_keyword or not self.value else shown(self.name, self.value)
        return " ".join(filter(None, (self.owner, self.name, value)))


Facts = dict[Fact, Place]


@rule("error", stops="nothing", about="reading")
def not_understood(site: Site) -> Hits:
    """A part of a file was not understood.

    It was not checked, so the findings and the forecast may be wrong or incomplete.

    If the line has a mistake, fix it. Otherwise check what the cluster has made of it: `quorate
    collect` fetches that.
    """
    yield from (one for one in site.unread if not pasted_text.is_excused(site, one))
    yield from ((Place(site.files.name), text) for text in site.files.damaged)


@rule("error")
def backslash_swallows_line(site: Site) -> Hits:
    """A statement ends with a backslash.

    crm takes the next line for a part of it. If that is `commit`, the command is never given.

    Remove the backslash.
    """
    yield from site.read.crmsh.swallowed


@rule("warning")
def command_not_pushed(site: Site) -> Hits:
    """A command of pcs does not reach the cluster.

    `pcs -f FILE` changes only that file. A push of the file replaces the whole configuration, with
    all that has changed since the file was made.

    Run `pcs cluster cib FILE` right before the changes, and `pcs cluster cib-push FILE --config`
    right after them.
    """
    yield from site.read.in_vain


@rule("error")
def crm_verify_error(site: Site) -> Hits:
    """Pacemaker's own check reports an error.

    Pacemaker ignores that part of the configuration.

    Fix what the message names; `crm_verify --live-check -V` shows it on a node.
    """
    for error in tools.verify(prepared(site, with_state=False)) if site.cib.whole else ():
        words = re.findall(r"[\w.-]+", error)
        places = [site.options[word].place for word in words if word in site.options]
        places += [site.cib.at(site.cib.by_id[word]) for word in words if word in site.cib.by_id]
        if not SAID_BY_OTHERS.search(error):
            yield places[0] if places else site.cib.at(site.cib.root), error


@rule("error", about="copies")
def files_differ(site: Site) -> Hits:
    """Two copies of a configuration contradict each other.

    A node with another copy may not join, connect its replica or start its guest. That shows at
    the next failover. The other rules have read the copy that is named second.

    Copy the right file to all nodes. Check different clusters as folders of their own.
    """
    for first, cib in product(site.read.copies[:1], site.read.copies[1:]):
        yield from _difference("Pacemaker", cib.file, first.file, *_comparable(site, cib, first))
    copies = [("Corosync", one.file.place.file, _of(one.file)) for one in site.corosyncs]
    dumps = {source.name for source in site.files.of("drbd") if DUMPED.search(source.text)}
    for drbd in site.drbd_copies:
        what = f"DRBD {drbd.name}{', as dumped' if drbd.place.file in dumps else ''}"
        copies.append((what, drbd.place.file, _of(drbd.common) | _of(drbd.section)))
    for guest in site.definitions:
        sizes = (f"{mib} MiB" for mib in (guest.memory_mib, guest.maximum_mib))
        own = dict.fromkeys((*sizes, *guest.networks), guest.place) | guest.disks
        copies.append((f"guest {guest.name}", guest.file, {Fact(k): at for k, at in own.items()}))
    firsts: dict[str, tuple[str, Facts]] = {}
    for what, file, facts in copies:
        other, theirs = firsts.setdefault(what, (file, facts))
        yield from _difference(what, file, other, facts, theirs)


def _difference(what: str, file: str, other: str, facts: Facts, theirs: Facts) -> Hits:
    """A value that is masked in one copy may be any. `collect` numbers the masks that differ."""
    hidden = [{f[:2] for f in one if MASK in f.value} for one in (facts, theirs)]
    unknown = hidden[0] ^ hidden[1]
    unknown &= {fact[:2] for fact in facts} & {fact[:2] for fact in theirs}
    if more := [fact for fact in facts if fact not in theirs and fact[:2] not in unknown]:
        is_masked = str(more[0]) in map(str, theirs)
        said = f"another `{Fact(*more[0][:2])}` than" if is_masked else f"`{more[0]}`, unlike"
        yield facts[more[0]], f"{what}: has {said} {other}"
    elif fewer := [fact for fact in theirs if fact not in facts and fact[:2] not in unknown]:
        yield Place(file), f"{what}: lacks `{fewer[0]}`, unlike {other}"


def _of(section: Directive) -> Facts:
    keys = ((within, one) for within, one in section.walk() if not one.is_section)
    return {
        Fact(within, one.name, one.value): one.place
        for within, one in keys
        if not any(word in f"{within} {one.name}" for word in OF_ONE_NODE)
    }


def _comparable(site: Site, cib: Cib, other: Cib) -> tuple[Facts, Facts]:
    """Return the facts of a copy and of the first one, as far as both forms would show them."""
    own, first = _of_cib(cib), _of_cib(other)
    kinds = {one.kind for one in site.files.of(*PACEMAKER) if one.name in (cib.file, other.file)}
    is_other_form = len(kinds) > 1 and kinds & {"pcs", "pcs-script"}
    if is_other_form:
        shared = {fact[:2] for fact in first} | {(name, "") for name in cib.resources}
        own = {f: at for f, at in own.items() if f[:2] in shared or f.owner == "option"}
    if is_other_form or cib.whole < other.whole:
        named = {fact[:2] for fact in own}
        first = {fact: at for fact, at in first.items() if fact[:2] in named}
    return own, first


def _of_cib(cib: Cib) -> Facts:
    facts = {Fact(one.get("id", "")): cib.at(one) for one in cib.find("constraints/*")}
    facts |= {Fact(one.id): one.place for one in cib.resources.values()}
    sets = [(one.id, own) for one in cib.resources.values() for own in (one.params, one.meta)]
    for owner, values in (("option", cib.options), *sets):
        for name, value in values.items():
            if value and name not in OF_THE_MOMENT:
                text = MASK if UNKNOWN in value.text else value.text.lower()
                facts[Fact(owner, name, text)] = value.place
    return facts


@rule("error")
def nodes_differ(site: Site) -> Hits:
    """A file names a node that Pacemaker does not have.

    The file belongs to another cluster, or a node was renamed. DRBD finds its section by the node's
    name, and does not start without one.

    Write each name as `uname -n` prints it.
    """
    known = {*map(short, site.cib.nodes)}
    names = [node["name"] for node in site.corosync.nodes if node["name"]]
    for _, drbd in site.managed:
        if len(known & {*map(short, drbd.hosts)}) < 2:  # a third replica may be outside the cluster
            names += drbd.section.all("on") if len(drbd.hosts) > 1 else []
    for entry in names if known else ():
        if short(entry.value) not in known:
            yield entry.place, f"{entry.value} is none of {', '.join(site.nodes)}"
