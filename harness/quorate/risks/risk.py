"""An accepted risk, and which findings it covers."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime

_NEVER_ACCEPTED = {
    r"I5|I7\.copies(\..*)?|I9\.line\.data\.split_brain|limit\.lost_writes": "a lost write",
    r"I[12](\..*)?|I9\.line\.data\.twice|resource-runs-twice": "a VM that ran twice",
    r"unread": "a store that may have lost all writes",
}
"""By the pattern of a rule's name. Copies that differ, or had two primaries, are of these kinds."""


@dataclass(frozen=True, kw_only=True)
class Risk:
    """One entry of the file of accepted risks."""

    rule: str
    """A rule of `check`, a known cause, a rule of the judge, or a row of the gate."""
    subject: str = ""
    """Names with commas between them, as `mail,west`. Without any, it covers each subject."""
    reason: str
    by: str = ""
    """Who accepts it. A comment in a cluster's file and an option name nobody."""
    until: date | None = None
    """The last day on which it counts."""
    bound: float | None = None
    """The greatest value that is accepted, in the unit of the finding: seconds for an outage."""

    @property
    def names(self) -> frozenset[str]:
        """The names in the subject."""
        return _names(self.subject)

    @property
    def justification(self) -> str:
        """The reason, with who accepts the risk and how far: `it is a test VM (Ann, up to 90)`."""
        bound = "" if self.bound is None else f"up to {self.bound:g}"
        until = f"until {self.until}" if self.until else ""
        terms = ", ".join(filter(None, (self.by, bound, until)))
        return f"{self.reason} ({terms})" if terms else self.reason

    def is_about(self, rule: str, subject: str) -> bool:
        """Return whether the entry names `rule` and `subject`, whatever its last day and bound."""
        return rule == self.rule and self.names <= _names(subject) and not never_accepted(rule)

    def has_expired(self, day: date | None = None) -> bool:
        """Return whether the entry's last day lies before `day`, which is today by default."""
        return self.until is not None and self.until < (day or datetime.now().astimezone().date())

    def allows(self, value: float | None) -> bool:
        """Return whether `value` is within the bound. A value that was not measured is not."""
        return self.bound is None or (value is not None and value <= self.bound)


def accepting(
    risks: Iterable[Risk],
    rule: str,
    subject: str = "",
    value: float | None = None,
    day: date | None = None,
) -> Risk | None:
    """Return the first of `risks` that covers a finding on `day` (today by default), or None."""
    about = (risk for risk in risks if risk.is_about(rule, subject))
    return next((risk for risk in about if risk.allows(value) and not risk.has_expired(day)), None)


def why_not_accepted(
    risks: Iterable[Risk],
    rule: str,
    subject: str = "",
    value: float | None = None,
    day: date | None = None,
) -> str:
    """Return why an entry that names a finding does not cover it, or "" if there is no such one."""
    for risk in (risk for risk in risks if risk.is_about(rule, subject)):
        if risk.has_expired(day):
            return f"the risk was accepted only until {risk.until}"
        if not risk.allows(value):
            unmeasured = ", and no value was measured" if value is None else ""
            return f"the risk is accepted only up to {risk.bound:g}{unmeasured}"
    return ""


def never_accepted(rule: str) -> str:
    """Return the harm for which nobody can accept `rule`, as "a lost write", or else ""."""
    harms = (harm for names, harm in _NEVER_ACCEPTED.items() if re.fullmatch(names, rule))
    return next(harms, "")


def _names(subject: str) -> frozenset[str]:
    return frozenset(filter(None, map(str.strip, subject.split(","))))
