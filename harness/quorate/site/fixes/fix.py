"""A fix: the edits that remove a finding. A recipe makes it from the places of a broken rule."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Literal

from quorate.programs.quorate_edit.edit import Edit
from quorate.site.rules.rule import Hit
from quorate.site.site import Site

__all__ = ["ByHand", "Edit", "Edits", "Fix", "Price", "Recipe", "merged", "recipe"]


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

    @property
    def kind(self) -> Literal["plain", "choice", "by hand"]:
        """A plain fix has one right value, and nothing stops, moves or restarts for it."""
        return "by hand" if not self.edits else "choice" if self.price else "plain"


class Price(str):
    """What a fix costs in one place. A recipe yields it among its edits."""


class ByHand(Exception):
    """The files do not tell the right value. The message says what is missing."""


Edits = Iterator[Edit | Price]
Make = Callable[[Site, Hit], Edits]


@dataclass(frozen=True)
class Recipe:
    """How the places of some rules are fixed."""

    rules: tuple[str, ...]
    title: str
    price: str
    make: Make


def recipe(*rules: str) -> Callable[[Make], Recipe]:
    """Make a recipe of a function. Its docstring has the title, and may go on with the price."""

    def make(function: Make) -> Recipe:
        title, _, price = (function.__doc__ or "").partition("\n\n")
        return Recipe(rules, title.rstrip("."), " ".join(price.split()), function)

    return make


def merged(site: Site, edits: Iterable[Edit]) -> tuple[Edit, ...]:
    """Return `edits` with one edit for all nodes or DRBD resources that get the same change."""
    found: dict[Edit, tuple[set[str], list[str]]] = {}
    for edit in edits:
        nodes, resources = found.setdefault(replace(edit, nodes=(), resources=()), (set(), []))
        nodes.update(edit.nodes)
        resources += edit.resources
    return tuple(
        replace(
            edit,
            nodes=(*sorted(nodes),),
            resources=() if len({*resources}) == len(site.drbds) else (*dict.fromkeys(resources),),
        )
        for edit, (nodes, resources) in found.items()
    )
