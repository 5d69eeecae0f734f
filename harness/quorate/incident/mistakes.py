"""A finding of `quorate check` as a link. Ask for one only where the evidence shows it at work."""

import re

from quorate.incident.advice import Advice, advice_of_rule
from quorate.incident.chain import Chain, configured
from quorate.incident.evidence import Evidence
from quorate.site import tools
from quorate.site.fixes.catalogue import fix_for
from quorate.site.fixes.words import advice
from quorate.site.remedy import filled
from quorate.site.rules.catalogue import RULES
from quorate.site.rules.hit import Hit
from quorate.site.rules.rule import Rule
from quorate.site.site import Site


def mistake(evidence: Evidence, site: Site | None, rules: str, *about: str, of: str = "") -> Chain:
    """Return the first of some rules that is broken for one of some nodes or resources.

    `of` is a pattern for the settings that count.
    """
    names = "|".join(map(re.escape, filter(None, about)))
    subject = re.compile(rf"(?<![\w-])({names})(?![\w-])" if about else "")
    for rule in (RULES[name] for name in rules.split()):
        try:
            remarks = rule.hits(site) if site else []
        except tools.Failed as error:
            evidence.inputs.problems.add(evidence.inputs.hide(str(error)))
            continue
        for remark in (r for r in remarks if subject.search(r.text) and re.search(of, r.text)):
            title = re.sub(
                r"^(?!Corosync|Pacemaker)[A-Z](?![A-Z])", lambda f: f[0].lower(), rule.title
            )
            text = f"{title.rstrip('.')} ({evidence.inputs.hide(remark.text, site)})"
            fix = evidence.inputs.hide_known(_remedy(site, rule, remark, remarks), site)
            cause = configured(text, remark.place, advice_of_rule(rule.name, fix))
            return cause.with_effect(rule=rule.name)
    return Chain()


def fix_of(evidence: Evidence, rule: str) -> Advice:
    """Return the fix of a `rule` that the logs show broken, as `check` words it."""
    if cause := mistake(evidence, evidence.inputs.present, rule):
        return cause.advice[0]
    return advice_of_rule(rule, RULES[rule].instead)


def _remedy(site: Site | None, rule: Rule, hit: Hit, hits: list[Hit]) -> str:
    """Return the fix as `check` prints it, or else the rule's remedy for `hit`."""
    if site and fix_for(site, rule, [hit]).edits:
        return advice(site, fix_for(site, rule, hits))
    return filled(rule.instead, hit.names)
