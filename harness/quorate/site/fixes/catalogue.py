"""The fix for the places of a broken rule. To add one, write a recipe in one of these modules."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

from quorate.programs.quorate_edit.edit import Stop
from quorate.site import node_settings
from quorate.site.fixes import (
    of_constraints,
    of_drbd,
    of_fencing,
    of_handlers,
    of_membership,
    of_nodes,
    of_options,
    of_resources,
)
from quorate.site.fixes.fix import ByHand, Edit, Fix, Recipe, merged
from quorate.site.read.source import Place
from quorate.site.rules.catalogue import RULES
from quorate.site.rules.hit import Hit
from quorate.site.rules.rule import Rule
from quorate.site.secrets import MASK, masked
from quorate.site.site import Site

MODULES = (
    of_constraints,
    of_drbd,
    of_fencing,
    of_handlers,
    of_membership,
    of_nodes,
    of_options,
    of_resources,
)
RECIPES = {
    rule: one
    for module in MODULES
    for one in vars(module).values()
    if isinstance(one, Recipe)
    for rule in one.rules
}
UNKNOWN = "The files do not show whether the nodes have this already; `quorate collect` reads it."


def fix_for(
    site: Site, rule: Rule, hits: Sequence[Hit], hide: Callable[[str], str] = masked
) -> Fix:
    """Return the fix for some places of `rule`. An edit with a value that `hide` hides is none."""
    return joined(site, rule, [_of_place(site, rule, hit, hide) for hit in hits])


def joined(site: Site, rule: Rule, fixes: Sequence[Fix]) -> Fix:
    """Return the fixes for several places of `rule` as one."""
    edits = merged(site, (edit for one in fixes for edit in one.edits))
    price = " ".join(dict.fromkeys(one.price for one in fixes if one.price))
    why = "; ".join([*dict.fromkeys(one.by_hand for one in fixes if one.by_hand)][:3])
    follows = dict.fromkeys(cause for one in fixes for cause in one.follows)
    title = max((one.title for one in fixes), default="")
    return Fix(rule.name, title, edits, price, why, (*follows,) * all(one.follows for one in fixes))


def _of_place(site: Site, rule: Rule, hit: Hit, hide: Callable[[str], str]) -> Fix:
    recipe = RECIPES.get(rule.name)
    if rule.fix:
        recipe = Recipe((), *rule.fix, lambda *_: iter(()))
    if not recipe:
        return Fix(rule.name)
    try:
        made = [*(hit.edits() if hit.edits else recipe.make(site, hit))]
    except (ByHand, Stop) as error:
        return Fix(rule.name, by_hand=hide(str(error)))
    edits = [one for one in made if isinstance(one, Edit)]
    if not edits:
        return Fix(rule.name)
    values = (text for one in edits if one.kind != "file" for text in (one.old, one.new))
    if any(MASK in hide(text) or not text.isprintable() or "`" in text for text in values):
        return Fix(rule.name, by_hand="the value may hold a password")
    prices = [recipe.price, *(one for one in made if isinstance(one, str))]
    prices += ["The files leave a doubt whether it is needed."] if hit.unless else []
    return Fix(rule.name, recipe.title, (*edits,), " ".join(dict.fromkeys(filter(None, prices))))


def precautions(site: Site) -> Iterator[Fix]:
    """Yield a choice for each setting of the nodes that a rule asks for, and no file shows."""
    for rule, nodes in node_settings.unknown(site).items() if site.cib.whole else ():
        hits = [Hit(Place(site.files.name), node, names={"NODE": node}) for node in nodes]
        fix = fix_for(site, RULES[rule], hits)
        yield replace(fix, price=f"{fix.price} {UNKNOWN}".strip())
