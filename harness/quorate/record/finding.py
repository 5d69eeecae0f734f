"""Findings and doubts, as data. `rules/` has the rule of each."""

import re
from typing import Self

from pydantic import BaseModel, ConfigDict, JsonValue

Witness = tuple[str, ...]
"""What one witness needs, each as `observer part`: `journals bravo`, `clock alpha`."""


class Finding(BaseModel):
    """What a check found: a broken promise, or another fact about the cluster."""

    model_config = ConfigDict(frozen=True, extra="forbid", allow_inf_nan=False)

    rule: str
    """The check, as `I6.power`. A shorter name stands for all rules below it: `I6`, `limit`."""
    subject: str = ""
    """The guest, store, node or resource; empty for the whole cluster."""
    from_s: float | None = None
    """When it began; None if that is not known."""
    until_s: float | None = None
    """When it was over, or last seen."""
    limit: float | None = None
    """The limit for `value`."""
    value: float | None = None
    facts: dict[str, JsonValue] = {}
    """What else the sentence of the rule needs."""
    witnesses: tuple[Witness, ...] = ()
    """Who saw it, if a gap or an error of these alone could look the same. Each would do alone."""

    def is_of(self, *rules: str) -> bool:
        """Return whether the finding belongs to one of `rules`, or to a rule below one.

        Example:
            finding.is_of("I6", "limit.reads")
        """
        return any(f"{self.rule}.".startswith(f"{rule}.") for rule in rules)

    def is_about(self, subject: str) -> bool:
        """Return whether the regular expression `subject` matches the finding's whole subject.

        The name of an objective may stand before it. A finding of a test's body also has its
        reason, and one of a log its text.
        """
        objective, reason, text = (
            str(self.facts.get(name, "")) for name in ("objective", "reason", "text")
        )
        names = (self.subject, f"{objective} {self.subject}", reason, text)
        return not subject or any(re.fullmatch(subject, name) for name in names)

    def seen_by(self, *witnesses: Witness) -> Self:
        """Return a copy of the finding with `witnesses`."""
        return self.model_copy(update={"witnesses": witnesses})

    @property
    def length_s(self) -> float:
        """The length of the finding's period; 0 if an end is not known."""
        return 0.0 if self.from_s is None or self.until_s is None else self.until_s - self.from_s

    @property
    def excess_s(self) -> float:
        """For how long the finding lasted beyond its limit."""
        return self.length_s and self.length_s - (self.limit or 0.0)


class Doubt(Finding):
    """Why a record may prove nothing: what disturbed the test, or blinded its observers."""

    blinds: Witness = ()
    """What cannot be relied on from `from_s` to `until_s`."""

    def blinding(self, *parts: str) -> Self:
        """Return a copy of the doubt that names `parts` as not to be relied on."""
        return self.model_copy(update={"blinds": parts})
