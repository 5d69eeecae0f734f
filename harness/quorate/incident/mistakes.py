"""A finding of `quorate check` as a link. Ask for one only where the evidence shows it at work."""

import re

from quorate.incident.advice import Advice, advice_of_rule
from quorate.incident.chain import Chain, configured
from quorate.incident.evidence import Evidence
from quorate.site import tools
from quorate.site.edits.fix import Fix
from quorate.site.fixes.catalogue import fix_for
from quorate.site.fixes.words import advice
from quorate.site.remedy import fill_in_names
from quorate.site.rules.catalogue import RULES
from quorate.site.rules.hit import Hit
from quorate.site.rules.rule import Rule
from quorate.site.site import Site

FIRST_CAPITAL = re.compile(r"^(?!Corosync|Pacemaker)[A-Z](?![A-Z])")


def mistake(evidence: Evidence, site: Site | None, rules: str, *about: str, of: str = "") -> Chain:
    """Return as a chain the first of `rules` that `site` breaks for one of the names `about`.

    `of` is a pattern for the part and the state of the hits that count, as `protocol A`.
    """
    for rule in (RULES[name] for name in rules.split()):
        try:
            hits = rule.hits(site) if site else []
        except tools.Failed as error:
            evidence.inputs.problems.add(evidence.inputs.hide(str(error)))
            continue
        for hit in hits:
            if _concerns(hit, about) and re.search(of, f"{hit.subject.part} {hit.state}"):
                title = re.sub(FIRST_CAPITAL, lambda letter: letter[0].lower(), rule.title)
                text = f"{title.rstrip('.')} ({evidence.inputs.hide(hit.text, site)})"
                fix = evidence.inputs.hide_known(_remedy(site, rule, hit, hits), site)
                cause = configured(text, hit.place, advice_of_rule(rule.name, fix))
                return cause.with_effect(rule=rule.name)
    return Chain()


def _concerns(hit: Hit, names: tuple[str, ...]) -> bool:
    """Return whether `hit` is about one of `names`. Without a name, each hit counts."""
    wanted = set(names) - {""}
    return not wanted or not wanted.isdisjoint((*hit.subject, *hit.related))


def fix_of(evidence: Evidence, rule: str) -> Advice:
    """Return the fix of a `rule` that the logs show broken, as `check` words it."""
    if cause := mistake(evidence, evidence.inputs.present, rule):
        return cause.advice[0]
    return advice_of_rule(rule, RULES[rule].instead)


def _remedy(site: Site | None, rule: Rule, hit: Hit, hits: list[Hit]) -> str:
    """Return the fix as `check` prints it, or else the rule's remedy for `hit`."""
    fix = fix_for(site, rule, [hit]) if site else Fix(rule.name)
    if site and fix.edits:
        return advice(site, fix_for(site, rule, hits))
    return fix.instead or fill_in_names(rule.instead, hit.names)
