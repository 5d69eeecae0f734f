"""A fix: the edits that remove a finding."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Literal, NamedTuple

from quorate.programs.quorate_edit.edit import Edit
from quorate.site.site import Site

__all__ = ["ByHand", "Edit", "Edits", "Fix", "FixLabel", "Harmful", "Price", "merged"]


@dataclass(frozen=True)
class Fix:
    """What removes the findings of one rule."""

    rule: str
    title: str = ""
    edits: tuple[Edit, ...] = ()
    price: str = ""
    """What it costs or risks. With a price, it is made only if the user chooses it."""
    by_hand: str = ""
    """Why a person must fix some places, or all."""
    follows: tuple[str, ...] = ()
    """The rules whose fixes remove this finding, too."""
    instead: str = ""
    """What a person should do where the rule's usual remedy would do harm."""
    is_precaution: bool = False
    """Whether no finding asks for it, because the files do not show its setting."""

    @property
    def kind(self) -> Literal["plain", "choice", "by hand"]:
        """The kind of the fix: "by hand" without edits, "choice" with a price, or else "plain".

        A plain fix has one right value, and nothing stops, moves or restarts for it.
        """
        if not self.edits:
            return "by hand"
        return "choice" if self.price else "plain"


class FixLabel(NamedTuple):
    """What the user reads of a rule's fix."""

    title: str
    price: str = ""
    """What the fix costs on any cluster. A price makes it a choice."""


class Price(str):
    """What a fix costs in one place. It is yielded among the edits."""


class ByHand(Exception):
    """The files do not tell the right value. The message says what is missing."""


class Harmful(ByHand):
    """The rule's usual remedy would harm this cluster, so it is neither written nor printed."""

    def __init__(self, why: str, instead: str) -> None:
        """`instead` has the sentences that are printed in place of the remedy."""
        super().__init__(why)
        self.instead = instead


Edits = Iterator[Edit | Price]


def merged(site: Site, edits: Iterable[Edit]) -> tuple[Edit, ...]:
    """Return `edits` with one edit for all nodes or DRBD resources that get the same change."""
    alike_by_change: dict[Edit, list[Edit]] = {}
    for edit in edits:
        alike_by_change.setdefault(replace(edit, nodes=(), resources=()), []).append(edit)
    changes = []
    for change, alike in alike_by_change.items():
        nodes = sorted({node for edit in alike for node in edit.nodes})
        resources = tuple(dict.fromkeys(name for edit in alike for name in edit.resources))
        if len(resources) == len(site.drbds):
            resources = ()
        changes.append(replace(change, nodes=tuple(nodes), resources=resources))
    return tuple(changes)
