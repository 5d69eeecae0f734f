"""A mistake as one value: its place, its words, its subject and state, and its edits."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import KW_ONLY, dataclass, replace
from functools import partial
from typing import NamedTuple

from quorate.site.edits.fix import Edit, Edits, Price
from quorate.site.read.source import Place
from quorate.site.remedy import Names
from quorate.site.site import Site


class Subject(NamedTuple):
    """What a mistake is about. An accepted risk names these words, so they must not change."""

    resource: str = ""
    """The id of a resource or a constraint, or the name of a DRBD resource or a VM."""
    node: str = ""
    part: str = ""
    """What tells it from another mistake of that rule, resource and node: a disk, an option."""


WHOLE_CLUSTER = Subject()


def file_subject(site: Site, place: Place, part: str = "") -> Subject:
    """Return the subject for `part` of a file that each node has, with the node of this copy."""
    if site.node_of(place.file):  # each subject of a collected file names its node
        return Subject(part=part)
    return Subject(part=f"{site.owner_of(place.file)} {part}".strip())


@dataclass(frozen=True)
class Hit:
    """One place of a mistake."""

    place: Place
    text: str
    """For people only. No code reads it."""
    subject: Subject = WHOLE_CLUSTER
    _: KW_ONLY
    state: str = ""
    """How the subject is wrong, if it can be so in several ways: `StandAlone`, a wrong value."""
    is_grave: bool = False
    """Whether only an accepted risk that names the state covers it."""
    value: float | None = None
    """The figure that the bound of an accepted risk limits. A greater one is worse."""
    related: tuple[str, ...] = ()
    """Other resources and nodes that the mistake concerns."""
    meant: str = ""
    """The right spelling, if the mistake is a misspelt name."""
    names: Names = frozendict()
    """The value for each word in capitals of the rule's remedy."""
    causes: tuple[str, ...] = ()
    """Kinds of reason. It is only a consequence of a broken rule that `explains` one of them."""
    unless: str = ""
    """What the files do not show, and may put it right. It is then at most a warning."""
    edits: Callable[[], Iterable[Edit | Price]] | None = None
    """Makes the edits of its fix, or raises `ByHand`. It is called only when a fix is wanted."""


Hits = Iterator[Hit]


def as_one(alike: Sequence[Hit]) -> Hit:
    """Return the hits in `alike`, which read the same, as one with all their parts and edits."""
    first = alike[0]
    if len(alike) == 1:
        return first
    parts = sorted({hit.subject.part for hit in alike} - {""})
    related = dict.fromkeys(name for hit in alike for name in hit.related)
    return replace(
        first,
        subject=first.subject._replace(part="+".join(parts)),
        related=tuple(related),
        edits=partial(_edits_of_all, alike) if first.edits else None,
    )


def _edits_of_all(hits: Sequence[Hit]) -> Edits:
    """Yield the edits of each of `hits`."""
    for hit in hits:
        if hit.edits:
            yield from hit.edits()
