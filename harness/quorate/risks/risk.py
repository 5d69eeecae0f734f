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
    finding: str = ""
    """The very wait, log line or state of a test. Without it, it covers each. Since format 11."""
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
        return names_in_subject(self.subject)

    @property
    def label(self) -> str:
        """What the entry is about: `I9.line of kernel (WARNING: CPU: #)`."""
        label = self.rule
        if self.subject:
            label += f" of {self.subject}"
        if self.finding:
            label += f" ({self.finding})"
        return label

    @property
    def justification(self) -> str:
        """The reason, with who accepts the risk and how far: `it is a test VM (Ann, up to 90)`."""
        terms = []
        if self.by:
            terms.append(self.by)
        if self.bound is not None:
            terms.append(f"up to {self.bound:g}")
        if self.until:
            terms.append(f"until {self.until}")
        return f"{self.reason} ({', '.join(terms)})" if terms else self.reason

    def is_about(self, rule: str, subject: str, finding: str = "") -> bool:
        """Return whether this entry names `rule`, `subject` and `finding`.

        Its last day and its bound do not count here.
        """
        return (
            rule == self.rule
            and self.finding in ("", finding)
            and self.names <= names_in_subject(subject)
            and not never_accepted(rule)
        )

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
    finding: str = "",
) -> Risk | None:
    """Return the first of `risks` that covers a finding on `day` (today by default), or None."""
    for risk in risks:
        counts = risk.allows(value) and not risk.has_expired(day)
        if counts and risk.is_about(rule, subject, finding):
            return risk
    return None


def why_not_accepted(
    risks: Iterable[Risk],
    rule: str,
    subject: str = "",
    value: float | None = None,
    day: date | None = None,
    finding: str = "",
) -> str:
    """Return why an entry for `rule` and `subject` does not cover a finding, or "" without one."""
    for_subject = [risk for risk in risks if risk.is_about(rule, subject, risk.finding)]
    for risk in for_subject:
        if not risk.is_about(rule, subject, finding):
            continue
        if risk.has_expired(day):
            return f"the risk was accepted only until {risk.until}"
        if not risk.allows(value):
            unmeasured = ", and no value was measured" if value is None else ""
            return f"the risk is accepted only up to {risk.bound:g}{unmeasured}"
        return ""
    if for_subject:
        return f"the accepted risk is another finding: {for_subject[0].finding}"
    return ""


def greatest_value(values: Iterable[float | None]) -> float | None:
    """Return what a bound must allow for all `values`, or None unless each one was measured."""
    given = list(values)
    measured = [value for value in given if value is not None]
    return max(measured) if measured and measured == given else None


def never_accepted(rule: str) -> str:
    """Return the harm for which nobody can accept `rule`, as "a lost write", or else ""."""
    for pattern, harm in _NEVER_ACCEPTED.items():
        if re.fullmatch(pattern, rule):
            return harm
    return ""


def names_in_subject(subject: str) -> frozenset[str]:
    """Return the names between the commas of `subject`."""
    names = (name.strip() for name in subject.split(","))
    return frozenset(name for name in names if name)


def as_name(text: str) -> str:
    """Return `text` as one name of a subject: `the disk, a:b` gives `the-disk-a-b`."""
    return re.sub(r"[\s,:]+", "-", text).strip("-")
