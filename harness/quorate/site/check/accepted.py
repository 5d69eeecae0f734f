"""The accepted risks of a site, and which places of its findings they cover.

They come from its file of risks, its `.quorate-ignore`, and comments in its files.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from quorate.errors import InputError
from quorate.risks.risk import (
    Risk,
    accepting,
    as_name,
    names_in_subject,
    never_accepted,
    why_not_accepted,
)
from quorate.site.check import subjects
from quorate.site.check.unused_risks import is_known_cause
from quorate.site.rules.catalogue import rule_named
from quorate.site.secrets import masked
from quorate.site.site import Site

COMMENT = re.compile(r"(?:#|<!--)\s*quorate:\s*ignore\b(.*)", re.IGNORECASE)
LINE = re.compile(r"^ *(\w.*)", re.MULTILINE)


class Harm(NamedTuple):
    """One place of a finding, as an accepted risk can name it. `Hit` explains the fields."""

    subject: str
    part: str = ""
    state: str = ""
    is_grave: bool = False
    value: float | None = None

    @property
    def exact_subject(self) -> str:
        """The subject with which an accepted risk covers only this harm: `mail,/dev/vg0/swap`."""
        names = (self.subject, as_name(self.part), as_name(self.state))
        return ",".join(dict.fromkeys(name for name in names if name))


def risks_of(site: Site) -> list[Risk]:
    """Return all that the owner of `site` has accepted, in whichever form.

    Raises:
        InputError: a line has no reason, or names no rule.
    """
    risks = list(site.files.risks)
    known_names = subjects.names_in(site)
    for source in site.files.sources:
        if source.kind == "ignore":
            risks += from_lines(source.text, source.name)
            continue
        for comment in COMMENT.findall(source.text):
            line = comment.partition("-->")[0]
            risks.append(_risk_from_line(line, source.name, known_names))
    return risks


def from_lines(text: str, name: str) -> Iterator[Risk]:
    """Yield a risk for each line `RULE SUBJECT: REASON` of `text`, which is from the file `name`.

    Raises:
        InputError: a line has no reason, or names no rule.
    """
    return (_risk_from_line(line, name) for line in LINE.findall(text))


def _risk_from_line(line: str, file: str, known_names: Collection[str] = ()) -> Risk:
    """Return the risk of `line`. A subject with none of the `known_names` is taken for prose."""
    words, _, reason = masked(line).partition(":")
    rule, *subject = words.split() or [""]
    risk = Risk(rule=rule, subject="".join(subject), reason=reason.strip())
    is_prose = known_names and risk.names and risk.names.isdisjoint({*known_names, subjects.WHOLE})
    if len(subject) > 1 or is_prose or not risk.reason:
        form = "write `RULE: your reason`, or `RULE SUBJECT: your reason`"
        raise InputError(f"{file}: ignore {rule}: {form}")
    rule_named(rule, f"{file}: ")
    return risk


class RisksOfRule:
    """The entries for one rule of the check, held against all places that break it."""

    def __init__(
        self, risks: Sequence[Risk], rule: str, harms: Sequence[Harm], nodes: Collection[str]
    ) -> None:
        self._rule = rule
        self._risks = [risk for risk in risks if risk.rule == rule]
        self._harms = harms
        self._nodes = nodes

    def covering(self, harm: Harm) -> Risk | None:
        """Return the entry that covers `harm` today, or None."""
        precise = [risk for risk in self._risks if not self._why_too_wide(risk, harm)]
        return accepting(precise, self._rule, harm.exact_subject, self._value_of(harm))

    def why_not_covered(self, harm: Harm) -> str:
        """Return why an entry that names `harm` does not cover it, or "" if none names it."""
        if self._risks and (unacceptable := never_accepted(self._rule)):
            return f"nobody can accept {unacceptable}"
        subject = harm.exact_subject
        if why := why_not_accepted(self._risks, self._rule, subject, self._value_of(harm)):
            return why
        for risk in self._risks:
            if risk.is_about(self._rule, subject):
                return f"{self._why_too_wide(risk, harm)}; its subject is {subject}"
        for risk in self._risks:
            names_other_part = risk.names > names_in_subject(harm.subject)
            if names_other_part:
                return f"the accepted risk is {risk.subject}, and this is {subject}"
        return ""

    def _value_of(self, harm: Harm) -> float | None:
        """Return the number of `harm` that is compared with the bound of an accepted risk.

        A known cause without a number counts as 0: the tests must keep its bound.
        """
        has_bound = any(risk.bound is not None for risk in self._risks)
        if harm.value is None and has_bound and is_known_cause(self._rule):
            return 0
        return harm.value

    def _why_too_wide(self, risk: Risk, harm: Harm) -> str:
        """Return why `risk` is too vague to cover `harm`, or "" if it is exact enough.

        The writer of a vague risk may not have seen `harm`.
        """
        if harm.is_grave and as_name(harm.state) not in risk.names:
            return "the accepted risk does not name this state"
        names_resource = any(name not in (*self._nodes, subjects.WHOLE) for name in risk.names)
        names_part = as_name(harm.part) in risk.names
        if names_resource and not names_part and len(self._unnamed_parts(harm.subject)) > 1:
            return "there are several, and the accepted risk does not say which it means"
        return ""

    def _unnamed_parts(self, subject: str) -> set[str]:
        """Return the parts of `subject` that break the rule, and have no entry of their own."""
        unnamed = set()
        for harm in self._harms:
            if harm.subject != subject:
                continue
            part = as_name(harm.part)
            entries = (risk for risk in self._risks if part in risk.names)
            if not any(risk.is_about(self._rule, harm.exact_subject) for risk in entries):
                unnamed.add(part)
        return unnamed
