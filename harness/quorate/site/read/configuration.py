"""The files of a site, each read by the reader of its kind."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from copy import deepcopy
from functools import partial

from lxml import etree

from quorate.site import tools
from quorate.site.read import crm_text, edits, extent, sections, xml
from quorate.site.read.cib import Cib, score
from quorate.site.read.corosync import Corosync, name_of
from quorate.site.read.draft import Draft, Refusal, Step
from quorate.site.read.drbd_files import with_loose_lines
from quorate.site.read.drbd_includes import not_included, without_unread
from quorate.site.read.files import Files
from quorate.site.read.joined import Fragment, by_copy, finished, joined, without_changes
from quorate.site.read.kinds import FAILURE
from quorate.site.read.membership import Membership
from quorate.site.read.pcs import text as pcs_text
from quorate.site.read.script import Script
from quorate.site.read.source import PACEMAKER, Place, Remark, Source, Unreadable

SHOWN = {"crm_config": {"properties"}, "resources": {"resources", "devices"}}


class Configuration:
    """What the files say, and what could not be read."""

    moves: Mapping[str, str] = {}
    """As in `Draft`."""
    refusals: Sequence[Refusal] = ()

    def __init__(self, files: Files) -> None:
        self._files, self._sources = files, [*files.sources]
        self._other_lines = {name: [*lines] for name, lines in files.other_lines.items()}
        self.unread: list[Remark] = []
        """Lines and files that make no sense."""
        self.failed: list[str] = []
        """Files that may be right, but whose program is missing or gave no result."""
        self.unchecked: list[str] = []
        self.in_vain: list[Remark] = []
        """Commands of pcs that do not reach the cluster."""
        self.unfollowed = [*files.unfollowed]
        """As in `Script`, with the lines beside a configuration."""
        self.crmsh = crm_text.Parser()
        self.cibs: list[Cib] = []
        """Each copy of Pacemaker's configuration, the best first."""
        self.has_all_resources = not any(one.is_cut for one in files.of("cib"))
        self.is_part = False
        """Whether Pacemaker's configuration adds to one that was not given."""
        self.is_extent_guessed = False
        """Whether it is only taken for the whole, or for a part."""
        parts = self._parts()
        self.corosyncs = [*map(Corosync, self._each(self._sections, "corosync"))]
        self.cibs.sort(key=_age, reverse=True)
        self.copies = self._join(parts) if parts else self.cibs
        """Like `cibs`, but before a script has changed the first."""
        given = [*self._each(self._sections, "drbd")]
        self.not_included = [*not_included(given)]
        """DRBD's files that drbdadm does not read."""
        self.drbd_files = with_loose_lines(without_unread(given, self.not_included))
        self.definitions = [*self._each(xml.Guest, "guest")]
        self.unchecked += [_left_out(*each) for each in self._other_lines.items() if each[1]]

    @contextmanager
    def _reading(self, source: Source) -> Iterator[None]:
        try:
            yield
        except Unreadable as error:
            self.unread.append(Remark(Place(source.name), str(error)))
        except tools.Failed as error:
            self.failed.append(f"{source.name}: {error}")

    def _each[T](self, read: Callable[[Source], T], *kinds: str) -> Iterator[T]:
        for source in self._sources:  # a script adds those that it writes
            if source.kind in kinds:
                with self._reading(source):
                    yield read(source)

    def _sections(self, source: Source) -> sections.Directive:
        return sections.parse(source, self.unread)

    def _parts(self) -> list[Fragment]:
        """All steps are collected before the first is followed, so that crmsh starts only once."""
        parts = []
        for source, steps in [*self._each(lambda one: (one, self._steps(one)), *PACEMAKER)]:
            with self._reading(source):
                parts += [Fragment.of(source, steps)] if steps else []
        return parts

    def _steps(self, source: Source) -> list[Step]:
        if source.kind == "crm":
            return self.crmsh.steps(source.name, crm_text.statements(source.text))
        if source.kind == "pcs":
            return [Step(Place(source.name), "the text", partial(pcs_text.read, source))]
        if source.kind == "pcs-script":
            script = Script(source, self.crmsh)
            self._sources += script.written
            self._other_lines.setdefault(source.name, []).extend(script.others)
            self.in_vain += script.in_vain
            self.unfollowed += script.unfollowed
            self.unchecked += script.unchecked
            self.failed += script.not_read
            has_failed = any(map(FAILURE.match, source.text.splitlines()))
            if not script.steps and (has_failed or len(self._sources + self._files.states) == 1):
                raise Unreadable("none of its commands configures a cluster; add `pcs cluster cib`")
            return script.steps
        tops = xml.parse_all(source)
        if tops[0].tag in ("cib", "configuration"):
            self.cibs += [_cib(top, source) for top in tops]
            return []
        return [
            Step(xml.place_of(source.name, element), "XML", partial(_insert, element))
            for element in _without_query_wrappers(tops)
        ]

    def _join(self, parts: list[Fragment]) -> list[Cib]:
        """Apply the parts to a CIB beside them, or join them. Return the copies to compare."""
        base = self.cibs[0] if self.cibs else None
        before = etree.tostring(base.root) if base else b""
        copies = by_copy(parts, base)
        unchanged = without_changes(copies, base) if copies[1:] or self.cibs[1:] else None
        drafts = [joined(own, None if number else base) for number, own in enumerate(copies)]
        self._follow(drafts[0].membership)
        self.moves = drafts[0].moves
        self.refusals = [refusal for draft in drafts for refusal in draft.refusals]
        members = [name_of(node) for one in self.corosyncs[:1] for node in one.nodes]
        self.is_part, self.is_extent_guessed = extent.is_part(drafts[0]), extent.is_guess(drafts[0])
        self.has_all_resources = extent.has_all_resources(drafts[0])
        for number, draft in enumerate(drafts):
            self.unread += draft.problems
            if base and not number:
                if etree.tostring(base.root) != before:
                    self.cibs[0] = finished(draft, members)
                    self.unchecked.append(f"{base.file} as it is: other files were applied to it")
            elif draft.root.find("configuration/*/*") is not None:
                self.cibs.append(finished(draft, members))
        return [finished(unchanged, members), *self.cibs[1:]] if unchanged else self.cibs

    def _follow(self, membership: Membership) -> None:
        """Take from pcs what no file of Corosync or SBD says."""
        if membership.sbd and not self._files.of("sbd"):
            self._files.sources.append(membership.sbd)
        files = [one.file for one in self.corosyncs]
        if not files and membership.changes:
            files = [membership.as_file()]
            if not files[0]["totem"]:
                self.unchecked.append("Rings and the token: add /etc/corosync/corosync.conf")
        elif membership.is_change:
            for file in files:
                membership.apply(file)
        elif membership.changes:
            name = membership.changes[0][1].place.file
            self.unchecked.append(f"What {name} says of Corosync: {files[0].place.file} counts")
        self.corosyncs = [*map(Corosync, files)]


def _left_out(file: str, numbers: list[int]) -> str:
    lines = [*map(str, sorted({*numbers}))]
    more = f" and {len(lines) - 12} more" if lines[12:] else ""
    which = f"{'Lines' if lines[1:] else 'Line'} {', '.join(lines[:12])}{more}"
    return f"{which} of {file}: neither configuration nor a command for Pacemaker"


def _without_query_wrappers(tops: list[xml.Element]) -> Iterator[xml.Element]:
    """Yield the elements of a file. `cibadmin --xpath` wraps several matches in <xpath-query>."""
    for top in tops:
        if top.tag == "xpath-query":
            yield from top
        else:
            yield top


def _insert(element: xml.Element, draft: Draft) -> None:
    edits.insert(draft, deepcopy(element))
    draft.shown |= SHOWN.get(element.tag, {element.tag})


def _cib(root: xml.Element, source: Source) -> Cib:
    if root.tag == "configuration":
        root, configuration = etree.Element("cib"), root
        root.append(configuration)
    if root.find("configuration/*/*") is None:
        raise Unreadable("it has no configuration; save the output of `cibadmin -Q`")
    before_1_0 = root.find("configuration//attributes") is not None
    return Cib(root, source.name, whole=not (before_1_0 or source.is_cut))


def _age(cib: Cib) -> tuple[int, ...]:
    version = (score(cib.root.get(name)) for name in ("admin_epoch", "epoch", "num_updates"))
    return (*version, len(cib.root.findall("status/*")))
