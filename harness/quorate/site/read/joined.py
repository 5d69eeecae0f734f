"""Pacemaker's configuration from several files. Parts are joined, and copies are kept apart."""

from collections.abc import Sequence
from copy import deepcopy
from pathlib import PurePath
from typing import NamedTuple

from quorate.site.read.cib import Cib
from quorate.site.read.crm_commands import nest
from quorate.site.read.draft import Draft, Step
from quorate.site.read.extent import EVERYTHING, is_whole
from quorate.site.read.source import Source
from quorate.site.read.xml import FROM_FILE


class Fragment(NamedTuple):
    """A file that is no whole CIB, and what it gives on its own."""

    source: Source
    steps: Sequence[Step]
    alone: Draft

    @classmethod
    def of(cls, source: Source, steps: Sequence[Step]) -> Fragment:
        """Follow the steps of a file."""
        part = cls(source, steps, Draft(source.name))
        part.apply(part.alone)
        return part

    def apply(self, draft: Draft) -> None:
        """Follow its steps."""
        for step in self.steps:
            with draft.reading(step.place, step.label):
                step.apply(draft)
        draft.is_cut |= self.source.is_cut
        if self.source.kind in ("crm", "pcs-script") and _primitives(self.alone):
            draft.shown |= {"resources", "devices", "constraints"}

    @property
    def claims(self) -> set[str]:
        """What no other part of the same configuration would have."""
        own = _primitives(self.alone) - self.alone.deleted
        if self.source.kind == "pcs" and "properties" in self.alone.shown:
            own.add("the properties")
        return own or {f"{self.source.kind} {PurePath(self.source.name).name}"}


def by_copy(parts: Sequence[Fragment], base: Cib | None) -> list[list[Fragment]]:
    """Return the parts of each copy. With a CIB, the first are those that change it."""
    groups: list[tuple[set[str], set[str], list[Fragment]]] = []
    if base:
        groups.append(({*base.resources, "the properties"}, {*base.nodes}, []))
    for part in sorted(parts, key=_rank):
        claims, nodes = part.claims, _nodes(part.alone) if is_whole(part.alone) else set()
        for taken, known, members in groups:
            if not taken & claims and (known & nodes or not known or not nodes):
                taken.update(claims)
                known.update(nodes)
                members.append(part)
                break
        else:
            groups.append((claims, nodes, [part]))
    return [members for _, _, members in groups]


def without_changes(copies: list[list[Fragment]], base: Cib | None) -> Draft | None:
    """Return the first copy without the commands that only it has got; None if there are none."""
    names = {PurePath(part.source.name).name for parts in copies[1:] for part in parts}
    kept = [
        part
        for number, part in enumerate(copies[0])
        if not (number or base)
        or part.source.kind not in ("crm", "pcs-script")
        or PurePath(part.source.name).name in names
    ]
    if len(kept) == len(copies[0]):
        return None
    return joined(kept, base and Cib(deepcopy(base.root), base.file, whole=base.whole))


def _rank(part: Fragment) -> tuple[bool, ...]:
    """What a cluster has printed comes first, and a file that only changes things last."""
    is_printed = part.source.kind in ("pcs", "cib") or "cib-bootstrap-options" in part.alone.by_id
    only_changes = not (is_printed or _primitives(part.alone) or "nodes" in part.alone.shown)
    is_numbered = PurePath(part.source.name).name[:1].isdigit()
    if is_numbered and not is_printed:  # such scripts are run in the order of their names
        return True, True, False
    return not is_whole(part.alone), not is_printed, only_changes


def joined(parts: list[Fragment], base: Cib | None) -> Draft:
    """Return the draft of one copy. It changes `base`."""
    if len(parts) == 1 and not base:
        return parts[0].alone
    draft = Draft(base.file, base.root) if base else Draft(parts[0].source.name)
    if base and base.whole:
        draft.shown |= {*EVERYTHING, "nodes"}
    waiting = [*parts]
    while waiting:  # a file that needs what another one creates comes after it
        ready = (n for n, one in enumerate(waiting) if one.alone.needed <= draft.by_id.keys())
        waiting.pop(next(ready, 0)).apply(draft)
    return draft


def finished(draft: Draft, members: Sequence[str]) -> Cib:
    """Return the CIB. `members` are the nodes that Corosync has."""
    nest(draft)
    unknown = [*draft.root.iter("crmsh-ref")]
    for reference in unknown:
        reference.tag = "resource_ref"
    _complete_nodes(draft, members)
    _drop_repeated(draft)
    for number, element in enumerate(draft.root.iterfind("configuration/*//*")):
        if not {"id", "id-ref"} & {*element.attrib}:
            element.set("id", f"{element.tag}-{number}")
    return Cib(draft.root, draft.file, whole=is_whole(draft) and not unknown)


def _complete_nodes(draft: Draft, members: Sequence[str]) -> None:
    """A command that names one node does not say that there are no others."""
    if "nodes" not in draft.shown:
        for name in draft.membership.nodes or (members if _nodes(draft) else ()):
            draft.node(name)
    remote = {one.get("id") for one in draft.root.iter("primitive") if one.get("type") == "remote"}
    remote |= {one.get("value") for one in draft.root.iterfind(".//nvpair[@name='remote-node']")}
    for node in draft.section("nodes"):
        if node.get("uname") in remote:
            node.set("type", "remote")


def _drop_repeated(draft: Draft) -> None:
    """Two files may show one fencing level. A level has no id that would tell."""
    seen = set()
    for level in [*draft.root.iter("fencing-level")]:
        own = frozenset(pair for pair in level.attrib.items() if pair[0] not in ("id", FROM_FILE))
        if own in seen:
            draft.remove(level)
        seen.add(own)


def _primitives(draft: Draft) -> set[str]:
    return {one.get("id", "") for one in draft.root.iter("primitive")}


def _nodes(draft: Draft) -> set[str]:
    return {one.get("uname", "") for one in draft.section("nodes")}
