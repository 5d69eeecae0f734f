"""Sentences as 0.1.0 and 0.2.0 worded them, for the programs and patterns that read them."""

import re

from quorate.record.finding import Finding
from quorate.record.rules.catalogue import sentence

LIMITS = "limit unended unseen.objective"
WORDS = (
    (LIMITS, r" pings: ", " echoes: "),
    (LIMITS, r": longest outage ", ": longest "),
    (LIMITS, r", other outages (\d+)", r", \1 further"),
    (LIMITS, r", together ", ", "),
    (LIMITS, r", beginning at (.* s)", r" (from \1)"),
    (LIMITS, r" \(limit ([^)]*)\)", r" of \1"),
    ("load cause.stood_still", r"(?<=s )CPU", "processor"),
    ("gave.killed", r"the OOM killer killed", "its kernel ended"),
    ("fault.unproved", r"takes effect$", "bites"),
    ("fault.unproved", r"is still in effect at its end$", "still bites before it was lifted"),
)
"""For these rules: a pattern of today's words, and the former ones."""


def first_wording(finding: Finding) -> str:
    """Return the sentence of a finding in the former words."""
    text = sentence(finding)
    for rules, today, former in WORDS:
        if finding.is_of(*rules.split()):
            text = re.sub(today, former, text)
    return text
