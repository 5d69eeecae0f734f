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
from quorate.site.read.joined import (
    Fragment,
    finish_cib,
    group_by_copy,
    join_fragments,
    without_changes,
)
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
        self.has_all_resources = not any(source.is_cut for source in files.of("cib"))
        self.is_part = False
        """Whether Pacemaker's configuration adds to one that was not given."""
        self.is_extent_guessed = False
        """Whether it is only taken for the whole, or for a part."""
        fragments = self._read_fragments()
        self.corosyncs = [*map(Corosync, self._read_each(self._parse_sections, "corosync"))]
        self.cibs.sort(key=_recency, reverse=True)
        self.copies = self._join_fragments(fragments) if fragments else self.cibs
        """Like `cibs`, but before a script has changed the first."""
        drbd_files = [*self._read_each(self._parse_sections, "drbd")]
        self.not_included = [*not_included(drbd_files)]
        """DRBD's files that drbdadm does not read."""
        self.drbd_files = with_loose_lines(without_unread(drbd_files, self.not_included))
        self.definitions = [*self._read_each(xml.Guest, "guest")]
        self.unchecked += [
            _describe_unread_lines(file, numbers)
            for file, numbers in self._other_lines.items()
            if numbers
        ]

    @contextmanager
    def _noting_errors(self, source: Source) -> Iterator[None]:
        """Note in `unread` or `failed` an error that the block raises while it reads `source`."""
        try:
            yield
        except Unreadable as error:
            self.unread.append(Remark(Place(source.name), str(error)))
        except tools.Failed as error:
            self.failed.append(f"{source.name}: {error}")

    def _read_each[T](self, read: Callable[[Source], T], *kinds: str) -> Iterator[T]:
        """Yield what `read` makes of each source of one of `kinds`.

        Errors are noted, not raised.
        """
        for source in self._sources:  # a script adds those that it writes
            if source.kind in kinds:
                with self._noting_errors(source):
                    yield read(source)

    def _parse_sections(self, source: Source) -> sections.Directive:
        """Parse `source` as a file with braces, and note its bad lines in `unread`."""
        return sections.parse(source, self.unread)

    def _read_fragments(self) -> list[Fragment]:
        """Return a `Fragment` for each file of Pacemaker that is no whole CIB.

        All steps are collected before the first is followed, so that crmsh starts only once.
        """
        with_steps = list(
            self._read_each(lambda source: (source, self._read_steps(source)), *PACEMAKER)
        )
        fragments = []
        for source, steps in with_steps:
            if steps:
                with self._noting_errors(source):
                    fragments.append(Fragment.of(source, steps))
        return fragments

    def _read_steps(self, source: Source) -> list[Step]:
        """Return the steps in a file of Pacemaker. A whole CIB goes to `cibs` and has no steps."""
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
            self.cibs += [_make_cib(top, source) for top in tops]
            return []
        return [
            Step(xml.place_of(source.name, element), "XML", partial(_insert_xml, element))
            for element in _without_query_wrappers(tops)
        ]

    def _join_fragments(self, fragments: list[Fragment]) -> list[Cib]:
        """Apply `fragments` to a CIB beside them, or join them. Return the copies to compare."""
        base = self.cibs[0] if self.cibs else None
        before = etree.tostring(base.root) if base else b""
        copies = group_by_copy(fragments, base)
        has_several_copies = len(copies) > 1 or len(self.cibs) > 1
        unchanged = without_changes(copies, base) if has_several_copies else None
        drafts = [join_fragments(copies[0], base)]
        drafts += [join_fragments(fragments, None) for fragments in copies[1:]]
        self._apply_membership(drafts[0].membership)
        self.moves = drafts[0].moves
        self.refusals = [refusal for draft in drafts for refusal in draft.refusals]
        members = [name_of(node) for node in self.corosyncs[0].nodes] if self.corosyncs else []
        self.is_part, self.is_extent_guessed = extent.is_part(drafts[0]), extent.is_guess(drafts[0])
        self.has_all_resources = extent.has_all_resources(drafts[0])
        for number, draft in enumerate(drafts):
            self.unread += draft.problems
            if base and not number:
                if etree.tostring(base.root) != before:
                    self.cibs[0] = finish_cib(draft, members)
                    self.unchecked.append(f"{base.file} as it is: other files were applied to it")
            elif draft.root.find("configuration/*/*") is not None:
                self.cibs.append(finish_cib(draft, members))
        return [finish_cib(unchanged, members), *self.cibs[1:]] if unchanged else self.cibs

    def _apply_membership(self, membership: Membership) -> None:
        """Add pcs's Corosync and SBD settings in `membership`, where no file overrides them."""
        if membership.sbd and not self._files.of("sbd"):
            self._files.sources.append(membership.sbd)
        files = [corosync.file for corosync in self.corosyncs]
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


def _describe_unread_lines(file: str, numbers: list[int]) -> str:
    """Return the sentence that names the lines `numbers` of `file` as not read."""
    lines = [*map(str, sorted({*numbers}))]
    more = f" and {len(lines) - 12} more" if len(lines) > 12 else ""
    which = f"{'Lines' if len(lines) > 1 else 'Line'} {', '.join(lines[:12])}{more}"
    return f"{which} of {file}: neither configuration nor a command for Pacemaker"


def _without_query_wrappers(tops: list[xml.Element]) -> Iterator[xml.Element]:
    """Yield `tops`, with the matches of `cibadmin --xpath` in place of their <xpath-query>."""
    for top in tops:
        if top.tag == "xpath-query":
            yield from top
        else:
            yield top


def _insert_xml(element: xml.Element, draft: Draft) -> None:
    """Insert a copy of `element` into `draft`, and note the section as shown in full."""
    edits.insert(draft, deepcopy(element))
    draft.shown |= SHOWN.get(element.tag, {element.tag})


def _make_cib(root: xml.Element, source: Source) -> Cib:
    """Return the `Cib` for `root`, a <cib> or a <configuration>.

    Raise Unreadable if it is empty.
    """
    if root.tag == "configuration":
        root, configuration = etree.Element("cib"), root
        root.append(configuration)
    if root.find("configuration/*/*") is None:
        raise Unreadable("it has no configuration; save the output of `cibadmin -Q`")
    before_1_0 = root.find("configuration//attributes") is not None
    return Cib(root, source.name, whole=not (before_1_0 or source.is_cut))


def _recency(cib: Cib) -> tuple[int, ...]:
    """Return a sort key that is highest for the newest `cib`, then for that with most status."""
    version = (score(cib.root.get(name)) for name in ("admin_epoch", "epoch", "num_updates"))
    return (*version, len(cib.root.findall("status/*")))
