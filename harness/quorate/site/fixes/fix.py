"""A fix: the edits that remove a finding. A recipe makes it from the places of a broken rule."""

from collections.abc import Callable
from dataclasses import dataclass

from quorate.site.edits.fix import ByHand, Edit, Edits, Fix, Price, merged
from quorate.site.rules.hit import Hit
from quorate.site.site import Site

__all__ = ["ByHand", "Edit", "Edits", "Fix", "Price", "Recipe", "merged", "recipe"]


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
