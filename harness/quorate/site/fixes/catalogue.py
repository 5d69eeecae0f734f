"""The fix for some places of a broken rule."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace

from quorate.programs.quorate_edit.edit import Stop
from quorate.site.edits.fix import ByHand, Edit, Fix, Harmful, Price, merged
from quorate.site.rules import protection
from quorate.site.rules.catalogue import RULES
from quorate.site.rules.hit import Hit
from quorate.site.rules.rule import Rule
from quorate.site.secrets import MASK, masked
from quorate.site.site import Site

UNKNOWN = "The files do not show whether the nodes have this already; `quorate collect` reads it."
IN_DOUBT = "The files leave a doubt whether it is needed."


def fix_for(
    site: Site, rule: Rule, hits: Sequence[Hit], hide: Callable[[str], str] = masked
) -> Fix:
    """Return one fix for all `hits` of `rule`.

    An edit with a value that `hide` would mask is left to a person.
    """
    return joined(site, rule, [_fix_of_hit(rule, hit, hide) for hit in hits])


def joined(site: Site, rule: Rule, fixes: Sequence[Fix]) -> Fix:
    """Return the `fixes` for several places of `rule` as one."""
    follows: tuple[str, ...] = ()
    if all(fix.follows for fix in fixes):
        follows = tuple(dict.fromkeys(cause for fix in fixes for cause in fix.follows))
    return Fix(
        rule.name,
        title=max((fix.title for fix in fixes), default=""),
        edits=merged(site, (edit for fix in fixes for edit in fix.edits)),
        price=" ".join(_distinct(fix.price for fix in fixes)),
        by_hand="; ".join(_distinct(fix.by_hand for fix in fixes)[:3]),
        follows=follows,
        instead=" ".join(_distinct(fix.instead for fix in fixes)),
    )


def _distinct(texts: Iterable[str]) -> list[str]:
    """Return `texts` in their order, without empty and repeated ones."""
    return list(dict.fromkeys(filter(None, texts)))


def _fix_of_hit(rule: Rule, hit: Hit, hide: Callable[[str], str]) -> Fix:
    """Return the fix for `hit`: its edits and their price, or else why a person must do it."""
    if not (rule.fix and hit.edits):
        return Fix(rule.name)
    try:
        edits_and_prices = list(hit.edits())
    except Harmful as error:
        return Fix(rule.name, by_hand=hide(str(error)), instead=error.instead)
    except (ByHand, Stop) as error:
        return Fix(rule.name, by_hand=hide(str(error)))
    edits = tuple(edit for edit in edits_and_prices if isinstance(edit, Edit))
    if not edits:
        return Fix(rule.name)
    if any(_may_hold_secret(edit, hide) for edit in edits):
        return Fix(rule.name, by_hand="the value may hold a password")
    prices = [rule.fix.price, *(price for price in edits_and_prices if isinstance(price, Price))]
    if hit.unless:
        prices.append(IN_DOUBT)
    return Fix(rule.name, rule.fix.title, edits, " ".join(_distinct(prices)))


def _may_hold_secret(edit: Edit, hide: Callable[[str], str]) -> bool:
    """Return whether a value of `edit` may be a secret, or cannot be printed safely."""
    if edit.kind == "file":
        return False
    values = (edit.old, edit.new)
    return any(MASK in hide(text) or not text.isprintable() or "`" in text for text in values)


def precautions(site: Site) -> Iterator[Fix]:
    """Yield an optional fix for each node setting that a rule asks for, and that no file shows."""
    if not site.cib.whole:
        return
    for rule_name, hit in protection.unseen_settings(site):
        fix = fix_for(site, RULES[rule_name], [hit])
        if fix.edits or fix.by_hand:
            yield replace(fix, price=f"{fix.price} {UNKNOWN}".strip(), is_precaution=True)
