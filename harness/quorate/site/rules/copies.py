"""Files that contradict each other."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from quorate.site.read.cib import Cib
from quorate.site.read.sections import Directive
from quorate.site.read.shell_words import UNKNOWN
from quorate.site.read.source import PACEMAKER, Place
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.remarks import subject_in
from quorate.site.rules.rule import rule
from quorate.site.secrets import MASK, shown
from quorate.site.site import Site, short

OF_ONE_NODE = ("bindnetaddr", "totem nodeid", "logging")
"""Settings that may differ between nodes."""
WORDS = re.compile(r"protocol|fencing|transport|crypto_\w+|quorum|[\w-]+-(policy|role|action)")
"""Settings whose value is a keyword."""
OF_THE_MOMENT = ("dc-version", "last-lrm-refresh")
DUMPED = re.compile(r"^# resource \S+ on \S+: .*stacked", re.MULTILINE)
"""Marks the output of `drbdadm dump`. It rewrites settings, so it is compared only with dumps."""


class Fact(NamedTuple):
    """Something that a copy says. Only as text is it without secrets."""

    owner: str
    name: str = ""
    value: str = ""

    @property
    def setting(self) -> Fact:
        """This fact with only its owner and its name, so that different values compare equal."""
        return Fact(self.owner, self.name)

    def __str__(self) -> str:
        is_keyword = WORDS.fullmatch(self.name) and re.fullmatch(r"[\w-]+", self.value)
        value = self.value if is_keyword or not self.value else shown(self.name, self.value)
        return " ".join(filter(None, (self.owner, self.name, value)))


Facts = dict[Fact, Place]


class Copy(NamedTuple):
    """One file of a configuration that several nodes have."""

    label: str
    """The same for all copies that must agree."""
    file: str
    facts: Facts
    resource: str = ""


@rule("error", about="copies")
def files_differ(site: Site) -> Hits:
    """Two copies of a configuration contradict each other.

    A node with another copy may not join, connect its replica or start its guest. That shows at
    the next failover. The other rules have read the copy that is named second.

    Copy the right file to all nodes. Check different clusters as folders of their own.
    """
    for cib in site.read.copies[1:]:
        first = site.read.copies[0]
        facts, first_facts = _comparable_facts(site, cib, first)
        yield from _first_difference(
            site, Copy("Pacemaker", cib.file, facts), Copy("Pacemaker", first.file, first_facts)
        )
    first_copies: dict[str, Copy] = {}
    for copy in _copies_on_nodes(site):
        yield from _first_difference(site, copy, first_copies.setdefault(copy.label, copy))


def _copies_on_nodes(site: Site) -> Iterator[Copy]:
    """Yield each copy of corosync.conf, of a DRBD resource or of a VM's definition."""
    for corosync in site.corosyncs:
        yield Copy("Corosync", corosync.file.place.file, _facts_of_section(corosync.file))
    dumps = {source.name for source in site.files.of("drbd") if DUMPED.search(source.text)}
    for drbd in site.drbd_copies:
        form = ", as dumped" if drbd.place.file in dumps else ""
        facts = _facts_of_section(drbd.common) | _facts_of_section(drbd.section)
        yield Copy(f"DRBD {drbd.name}{form}", drbd.place.file, facts, drbd.name)
    for guest in site.definitions:
        sizes = (f"{mib} MiB" for mib in (guest.memory_mib, guest.maximum_mib))
        places = dict.fromkeys((*sizes, *guest.networks), guest.place) | guest.disks
        facts = {Fact(part): place for part, place in places.items()}
        yield Copy(f"guest {guest.name}", guest.file, facts, guest.name)


def _first_difference(site: Site, copy: Copy, first: Copy) -> Hits:
    """Yield a hit for the first fact in which `copy` differs from `first`.

    The hit's state names all settings that differ.
    """
    unknown = _masked_in_one(copy.facts, first.facts)
    added = [fact for fact in copy.facts if fact not in first.facts and fact.setting not in unknown]
    lacking = [
        fact for fact in first.facts if fact not in copy.facts and fact.setting not in unknown
    ]
    if added:
        fact, place = added[0], copy.facts[added[0]]
        looks_the_same = str(fact) in map(str, first.facts)
        how = f"has another `{fact.setting}` than" if looks_the_same else f"has `{fact}`, unlike"
    elif lacking:
        fact, place = lacking[0], Place(copy.file)
        how = f"lacks `{fact}`, unlike"
    else:
        return
    quoted = subject_in(site, f"{fact} {first.file}")
    subject = Subject(copy.resource or quoted.resource, quoted.node, copy.label.split()[0])
    settings = dict.fromkeys(str(fact.setting) for fact in (*added, *lacking))
    yield Hit(place, f"{copy.label}: {how} {first.file}", subject, state="+".join(settings))


def _masked_in_one(ours: Facts, theirs: Facts) -> set[Fact]:
    """Return the settings that both `ours` and `theirs` have, and that only one of them masks.

    `collect` numbers the masks that differ.
    """
    our_masks = {fact.setting for fact in ours if MASK in fact.value}
    their_masks = {fact.setting for fact in theirs if MASK in fact.value}
    in_both = {fact.setting for fact in ours} & {fact.setting for fact in theirs}
    return (our_masks ^ their_masks) & in_both


def _facts_of_section(section: Directive) -> Facts:
    """Return the place of each setting in `section`, but not of those that differ by node."""
    facts = {}
    for path, entry in section.walk():
        is_of_one_node = any(word in f"{path} {entry.name}" for word in OF_ONE_NODE)
        if not (entry.is_section or is_of_one_node):
            facts[Fact(path, entry.name, entry.value)] = entry.place
    return facts


def _comparable_facts(site: Site, cib: Cib, first: Cib) -> tuple[Facts, Facts]:
    """Return the facts of `cib` and of `first`, as far as the forms of both would show them."""
    facts, first_facts = _facts_of_cib(cib), _facts_of_cib(first)
    sources = site.files.of(*PACEMAKER)
    kinds = {source.kind for source in sources if source.name in (cib.file, first.file)}
    is_other_form = len(kinds) > 1 and kinds & {"pcs", "pcs-script"}
    if is_other_form:
        shared = {fact.setting for fact in first_facts} | {Fact(name) for name in cib.resources}
        facts = {
            fact: place
            for fact, place in facts.items()
            if fact.setting in shared or fact.owner == "option"
        }
    if is_other_form or (first.whole and not cib.whole):
        stated = {fact.setting for fact in facts}
        first_facts = {fact: place for fact, place in first_facts.items() if fact.setting in stated}
    return facts, first_facts


def _facts_of_cib(cib: Cib) -> Facts:
    """Return the place of each constraint, resource and lasting setting of `cib`."""
    facts = {Fact(element.get("id", "")): cib.at(element) for element in cib.find("constraints/*")}
    value_sets = [("option", cib.options)]
    for resource in cib.resources.values():
        facts[Fact(resource.id)] = resource.place
        value_sets += [(resource.id, resource.params), (resource.id, resource.meta)]
    for owner, values in value_sets:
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
    members = set(map(short, site.cib.nodes))
    if not members:
        return
    entries = [node["name"] for node in site.corosync.nodes if node["name"]]
    for _, drbd in site.managed:
        # A third replica may be outside the cluster.
        if len(drbd.hosts) > 1 and len(members & set(map(short, drbd.hosts))) < 2:
            entries += drbd.section.all("on")
    for entry in entries:
        if short(entry.value) not in members:
            text = f"{entry.value} is none of {', '.join(site.nodes)}"
            yield Hit(entry.place, text, Subject(node=site.nodes[0], part=entry.value))
