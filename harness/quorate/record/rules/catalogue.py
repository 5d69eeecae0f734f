"""All rules, and the sentence of a finding."""

from quorate.record.finding import Finding
from quorate.record.rules import conduct, disturbed, ending, notes, promises, safety, unseen
from quorate.record.rules.rule import By, rules_in

RULES = rules_in(safety, ending, conduct, promises, disturbed, unseen, notes)


def sentence(finding: Finding) -> str:
    """Return what a check found, in one line. That of an invariant begins with its number.

    Example:
        sentence(judgement.broken[0])  # "I6: bravo lost its power at 31.0 s, no fault intended it"
    """
    rule = RULES.get(finding.rule)
    if rule is None or "text" in finding.facts.keys() - rule.facts:
        return str(finding.facts.get("text", finding.rule))  # an earlier release stored sentences
    number, text = finding.rule.partition(".")[0], rule.sentence(finding)
    return f"{number}: {text}" if number.removeprefix("I").isdigit() else text


def explained_by(finding: Finding) -> By:
    """Return what can explain a broken promise."""
    return RULES[finding.rule].explained_by if finding.rule in RULES else By.NOTHING
