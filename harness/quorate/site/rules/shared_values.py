"""Values that must have one owner, such as an address or a port, and that have two."""

from collections.abc import Iterable
from typing import NamedTuple

from quorate.site.read.source import Place
from quorate.site.rules.hit import Hit, Hits, Subject


class Use(NamedTuple):
    """That `owner` has `value`, as a line says."""

    value: str
    owner: str
    place: Place
    resource: str = ""
    node: str = ""
    """`resource` and `node` are those that the owner or the value names."""


def clashes(uses: Iterable[Use]) -> Hits:
    """Yield a hit for each of `uses` whose value an earlier owner has."""
    first_uses: dict[str, Use] = {}
    for use in uses:
        first = first_uses.setdefault(use.value, use)
        if use.value and first.owner != use.owner:
            yield Hit(
                use.place,
                f"{first.owner} and {use.owner} both have {use.value}",
                Subject(first.resource, first.node or use.node, use.owner),
                state=use.value,
                related=(use.resource, use.node),
            )
