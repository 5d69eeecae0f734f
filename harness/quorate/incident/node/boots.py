"""A node that boots, though nothing has told of its end: after a blackout, no other node can."""

from collections.abc import Iterator
from math import inf

from quorate.incident.chain import Chain, logged
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.deaths import death_of, last_words, why_died
from quorate.incident.signs import ENDING_S, ENDS, is_back
from quorate.incident.spans import LAST_S, RECHECK_S

EARLY_S = 5.0
"""Syslog logs its own start before the first lines of the kernel."""
MOUNTS_S = 60.0
"""A booting node mounts its own file systems within this time."""


def unannounced_boots(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of each node whose log breaks off, or whose boot repairs a file system."""
    for boot in evidence.all(Kind.BOOTED, from_s, until_s, detail="Linux"):
        node = boot.node
        if is_announced(evidence, boot):
            continue
        earlier = evidence.lines(node, until_s=boot.at_s - EARLY_S)
        last_s = _last_line_s(evidence, boot)
        logs_shutdowns = "systemd" in evidence.programs(node)
        breaks_off = earlier and (logs_shutdowns or boot.at_s - last_s <= RECHECK_S)
        if proof := boot if breaks_off else _repair_after(evidence, boot):
            effect = logged(f"{node} booted without a shutdown", proof.line).of(node)
            death = death_of(evidence, node, last_s - LAST_S, boot.at_s)
            end_s = earlier[-1].at_s if earlier else boot.at_s - EARLY_S
            cause = why_died(evidence, death) if death else last_words(evidence, node, end_s)
            yield effect.because(cause)


def is_announced(evidence: Evidence, boot: Fact) -> bool:
    """Return whether the node of `boot` was shut down, lost or fenced just before it."""
    node, last_s = boot.node, _last_line_s(evidence, boot)
    from_s = last_s - ENDING_S
    facts = evidence.facts_between(from_s, last_s)
    from_s = max(
        (fact.at_s for fact in facts if fact.node == node and is_back(fact)), default=from_s
    )
    return any(evidence.first(kind, from_s, boot.at_s, node=node) for kind in ENDS)


def _last_line_s(evidence: Evidence, boot: Fact) -> float:
    """Return the time of the node's last line before `boot`."""
    earlier = evidence.lines(boot.node, until_s=boot.at_s - EARLY_S)
    return next((line.at_s for line in reversed(earlier) if line.text), -inf)


def _repair_after(evidence: Evidence, boot: Fact) -> Fact | None:
    """Return the repair of one of the node's own file systems after `boot`.

    What Pacemaker mounts may have been left by another node.
    """
    period = boot.at_s, boot.at_s + MOUNTS_S
    begun = evidence.first(Kind.BEGUN, *period, node=boot.node)
    until_s = begun.at_s if begun else period[1]
    return evidence.first(Kind.REPAIRED, boot.at_s, until_s, node=boot.node)
