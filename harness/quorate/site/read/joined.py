"""Pacemaker's configuration from several files. Parts are joined, and copies are kept apart."""

from collections.abc import Sequence
from copy import deepcopy
from pathlib import PurePath
from typing import NamedTuple

from quorate.site.read.cib import Cib
from quorate.site.read.crm_commands import nest_members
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
        """Return the fragment for `source`, with its `steps` applied to an empty draft."""
        part = cls(source, steps, Draft(source.name))
        part.apply(part.alone)
        return part

    def apply(self, draft: Draft) -> None:
        """Apply the fragment's steps to `draft`."""
        for step in self.steps:
            with draft.reading(step.place, step.label):
                step.apply(draft)
        draft.is_cut |= self.source.is_cut
        if self.source.kind in ("crm", "pcs-script") and _primitive_ids(self.alone):
            draft.shown |= {"resources", "devices", "constraints"}

    @property
    def claims(self) -> set[str]:
        """The names that this fragment defines; a fragment that shares one is of another copy.

        They are mostly the ids of primitives.
        """
        names = _primitive_ids(self.alone) - self.alone.deleted
        if self.source.kind == "pcs" and "properties" in self.alone.shown:
            names.add("the properties")
        return names or {f"{self.source.kind} {PurePath(self.source.name).name}"}


def group_by_copy(parts: Sequence[Fragment], base: Cib | None) -> list[list[Fragment]]:
    """Group `parts` by the copy of the configuration that they form. The first changes `base`."""
    groups: list[tuple[set[str], set[str], list[Fragment]]] = []
    if base:
        groups.append(({*base.resources, "the properties"}, {*base.nodes}, []))
    for part in sorted(parts, key=_application_order):
        claims = part.claims
        nodes = _node_names(part.alone) if is_whole(part.alone) else set()
        for taken, known_nodes, members in groups:
            may_be_same_cluster = known_nodes & nodes or not known_nodes or not nodes
            if may_be_same_cluster and not taken & claims:
                taken.update(claims)
                known_nodes.update(nodes)
                members.append(part)
                break
        else:
            groups.append((claims, nodes, [part]))
    return [members for _, _, members in groups]


def without_changes(copies: list[list[Fragment]], base: Cib | None) -> Draft | None:
    """Return the draft of the first of `copies`, without the scripts that the other copies lack.

    Return None if it has no such script.
    """
    names = {PurePath(part.source.name).name for parts in copies[1:] for part in parts}
    common_parts = []
    for number, part in enumerate(copies[0]):
        is_foundation = number == 0 and not base
        has_commands = part.source.kind in ("crm", "pcs-script")
        if is_foundation or not has_commands or PurePath(part.source.name).name in names:
            common_parts.append(part)
    if len(common_parts) == len(copies[0]):
        return None
    return join_fragments(
        common_parts, base and Cib(deepcopy(base.root), base.file, whole=base.whole)
    )


def _application_order(part: Fragment) -> tuple[bool, ...]:
    """Return a sort key for `part`: what a cluster has printed first, and mere changes last."""
    is_printed = part.source.kind in ("pcs", "cib") or "cib-bootstrap-options" in part.alone.by_id
    only_changes = not (is_printed or _primitive_ids(part.alone) or "nodes" in part.alone.shown)
    is_numbered = PurePath(part.source.name).name[:1].isdigit()
    if is_numbered and not is_printed:  # such scripts are run in the order of their names
        return True, True, False
    return not is_whole(part.alone), not is_printed, only_changes


def join_fragments(parts: list[Fragment], base: Cib | None) -> Draft:
    """Return the draft that `parts` make together. If there is a `base`, they change it."""
    if len(parts) == 1 and not base:
        return parts[0].alone
    draft = Draft(base.file, base.root) if base else Draft(parts[0].source.name)
    if base and base.whole:
        draft.shown |= {*EVERYTHING, "nodes"}
    waiting = [*parts]
    while waiting:  # a file that needs what another one creates comes after it
        ready = (
            index for index, part in enumerate(waiting) if part.alone.needed <= draft.by_id.keys()
        )
        waiting.pop(next(ready, 0)).apply(draft)
    return draft


def finish_cib(draft: Draft, members: Sequence[str]) -> Cib:
    """Return `draft` as a `Cib`, with all ids and nodes. `members` are Corosync's nodes."""
    nest_members(draft)
    unknown = [*draft.root.iter("crmsh-ref")]
    for reference in unknown:
        reference.tag = "resource_ref"
    _complete_nodes(draft, members)
    _drop_repeated_levels(draft)
    for number, element in enumerate(draft.root.iterfind("configuration/*//*")):
        if not {"id", "id-ref"} & {*element.attrib}:
            element.set("id", f"{element.tag}-{number}")
    return Cib(draft.root, draft.file, whole=is_whole(draft) and not unknown)


def _complete_nodes(draft: Draft, members: Sequence[str]) -> None:
    """Add to `draft` the nodes that only Corosync names, and mark the remote ones.

    A command that names one node does not say that there are no others.
    """
    if "nodes" not in draft.shown:
        for name in draft.membership.nodes or (members if _node_names(draft) else ()):
            draft.node(name)
    remote = {
        primitive.get("id")
        for primitive in draft.root.iter("primitive")
        if primitive.get("type") == "remote"
    }
    remote |= {
        nvpair.get("value") for nvpair in draft.root.iterfind(".//nvpair[@name='remote-node']")
    }
    for node in draft.section("nodes"):
        if node.get("uname") in remote:
            node.set("type", "remote")


def _drop_repeated_levels(draft: Draft) -> None:
    """Remove each fencing level that `draft` has twice, as when two files show it."""
    seen = set()
    for level in [*draft.root.iter("fencing-level")]:
        attributes = frozenset(
            pair for pair in level.attrib.items() if pair[0] not in ("id", FROM_FILE)
        )
        if attributes in seen:
            draft.remove(level)
        seen.add(attributes)


def _primitive_ids(draft: Draft) -> set[str]:
    """Return the ids of the primitives in `draft`."""
    return {primitive.get("id", "") for primitive in draft.root.iter("primitive")}


def _node_names(draft: Draft) -> set[str]:
    """Return the names of the nodes in `draft`."""
    return {node.get("uname", "") for node in draft.section("nodes")}
