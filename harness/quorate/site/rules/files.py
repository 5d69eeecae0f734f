"""Files that are damaged, or that contradict each other."""

import re
from collections.abc import Iterator

from quorate.site import tools
from quorate.site.collect import SECRET
from quorate.site.read.cib import Cib
from quorate.site.read.crm_text import statements
from quorate.site.read.sections import Entry
from quorate.site.read.source import Place
from quorate.site.rules.rule import Hits, rule
from quorate.site.scheduler_input import prepared
from quorate.site.site import Site, short

NOT_READ = ("not-understood", "drbd-syntax-error", "corosync-syntax-error")
"""The rules which say that a part of the cluster was not checked, or is refused by its program."""
Facts = dict[str, Place]
"""What a copy says, each with its line."""
OF_ONE_NODE = ("bindnetaddr", "totem nodeid", "logging", "secret", "totem key")
"""Settings that may differ between nodes, or must not be shown."""
OF_THE_MOMENT = ("dc-version", "last-lrm-refresh")
DUMPED = re.compile(r"^# resource \S+ on \S+: .*stacked", re.MULTILINE)
"""Marks the output of `drbdadm dump`. It rewrites settings, so it is compared only with dumps."""
SAID_BY_OTHERS = re.compile(
    r"stonith|fenc|did not pass|invalid value|same.*interval", re.IGNORECASE
)
"""Errors of crm_verify for which there is a rule with a line number."""


@rule("error")
def not_understood(site: Site) -> Hits:
    """A part of a file was not understood.

    It was not checked, and the program that it is written for will probably refuse it.

    Mend the line, or save the file again from the cluster.
    """
    yield from site.unread
    yield from ((Place(site.files.name), text) for text in site.files.damaged)


@rule("error")
def backslash_swallows_line(site: Site) -> Hits:
    """A statement ends with a backslash.

    crm takes the next line for a part of it. If that is `commit`, the command is never given.

    Remove the backslash.
    """
    for source in site.files.of("crm"):
        for one in (one for one in statements(source) if one.swallowed):
            yield Place(source.name, min(one.lines) - 1), f"it swallows `{one.text.split()[0]}`"


@rule("error")
def crm_verify_error(site: Site) -> Hits:
    """Pacemaker's own check reports an error.

    Pacemaker ignores that part of the configuration.

    Mend what the message names; `crm_verify --live-check -V` shows it on a node.
    """
    for error in tools.verify(prepared(site, with_state=False)) if site.cib.whole else ():
        named = [site.cib.by_id[w] for w in re.findall(r"[\w.-]+", error) if w in site.cib.by_id]
        if not SAID_BY_OTHERS.search(error):
            yield site.cib.at([*named, site.cib.root][0]), error


@rule("error")
def drbd_syntax_error(site: Site) -> Hits:
    """No version of drbdadm reads a file.

    Each call of drbdadm fails, so Pacemaker can neither start nor promote a replica.

    Mend this line or the one before it; `drbdadm dump` shows the error on a node.
    """
    sections = [one.common for one in site.drbds[:1] if one.common]
    lines = [line for one in (*sections, *(d.section for d in site.drbds)) for line in _lines(one)]
    hosts = [host for one in site.drbds for host in one.hosts]
    if hosts and (refusal := tools.drbd_refusal("\n".join(text for _, text in lines), hosts[0])):
        entry = lines[min(refusal[0], len(lines)) - 1][0]
        yield entry.place, f"{entry.name}: wrong {refusal[1]}"


def _lines(entry: Entry) -> Iterator[tuple[Entry, str]]:
    """Yield a section as drbdadm reads it, but nothing that makes it open another file."""
    if not re.search(r"include|template-file|global", entry.written):
        yield entry, f"{entry.written} {'{' if entry.is_section else ';'}"
        for inner in entry.entries:
            yield from _lines(inner)
        yield entry, "}" * entry.is_section


@rule("error")
def files_differ(site: Site) -> Hits:
    """Two copies of a configuration contradict each other.

    A node with another copy may not join, connect its replica or start its guest. That shows at
    the next failover. The other rules have read the copy that is named second.

    Copy the right file to all nodes. Check different clusters as folders of their own.
    """
    copies = [("Pacemaker", cib.file, _of_cib(cib)) for cib in site.cibs]
    copies += [("Corosync", one.file.place.file, _of(one.file)) for one in site.corosyncs]
    dumps = {source.name for source in site.files.of("drbd") if DUMPED.search(source.text)}
    for drbd in site.drbd_copies:
        what = f"DRBD {drbd.name}{', as dumped' if drbd.place.file in dumps else ''}"
        copies.append((what, drbd.place.file, _of(drbd.common) | _of(drbd.section)))
    for guest in site.definitions:
        own = dict.fromkeys((f"{guest.memory_mib} MiB", *guest.networks), guest.place)
        copies.append((f"guest {guest.name}", guest.file, own | guest.disks))
    firsts: dict[str, tuple[str, Facts]] = {}
    for what, file, facts in copies:
        other, theirs = firsts.setdefault(what, (file, facts))
        if more := [fact for fact in facts if fact not in theirs]:
            yield facts[more[0]], f"{what}: has `{more[0]}`, unlike {other}"
        elif fewer := [fact for fact in theirs if fact not in facts]:
            yield Place(file), f"{what}: lacks `{fewer[0]}`, unlike {other}"


def _of(section: Entry) -> Facts:
    facts = {f"{within} {e}".strip(): e.place for within, e in section.walk() if not e.is_section}
    return {fact: at for fact, at in facts.items() if not any(w in fact for w in OF_ONE_NODE)}


def _of_cib(cib: Cib) -> Facts:
    facts = {one.get("id", ""): cib.at(one) for one in cib.find("constraints/*")}
    facts |= {one.id: one.place for one in cib.resources.values()}
    sets = [(one.id, own) for one in cib.resources.values() for own in (one.params, one.meta)]
    for owner, values in (("option", cib.options), *sets):
        for name, value in values.items():
            if (
                not re.search(f"{SECRET}=|://.*@", str(value), re.IGNORECASE)
                and name not in OF_THE_MOMENT
            ):
                facts[f"{owner} {value}".lower()] = value.place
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
