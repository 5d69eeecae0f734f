"""The trouble of a node, or of its DRBD, that is behind a failed operation."""

import re

from quorate.incident import words
from quorate.incident.chain import Chain
from quorate.incident.drbd.losses import why_frozen
from quorate.incident.drbd.promotion import why_unusable
from quorate.incident.evidence import Evidence
from quorate.incident.line import Line
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.complaints import (
    OF_DISKS,
    SLOWING,
    deepest_complaint,
    why_denied,
    why_killed,
)
from quorate.incident.spans import LAST_S

NO_DATA = re.compile(r"(?i)UpToDate|outdated|medium type|no data available")
OF_DISK = re.compile(r"(?i)input/output|i/o error|read-only|superblock|find device|not found")
GONE = re.compile(r"(?i)not running|is down|stopped|shut off|dead|killed|paused|no such process")
"""Words for a failure that may have its cause in DRBD, in a disk, or in the end of a process."""


def cause_behind(
    evidence: Evidence, failure: Fact, line: Line | None, period: tuple[float, float]
) -> Chain:
    """Return the deeper cause of the operation's `failure`, whose error message is `line`."""
    if evidence.is_fence_device(failure):
        return Chain()
    words_of_failure = f"{line.text if line else ''} {failure.detail}"
    is_of_other_agent = line and line.agent_of and "drbd" not in words_of_failure
    cause = why_denied(evidence, line) if line else Chain()
    if NO_DATA.search(words_of_failure) or (failure.action == "promote" and not is_of_other_agent):
        cause = cause or why_unusable(evidence, failure.node, period[1], [failure.resource])
    cause = cause or _trouble_of_node(
        evidence, failure, words_of_failure, period, has_words=bool(line)
    )
    return Chain() if cause and line and cause.place == line.place else cause


def _trouble_of_node(
    evidence: Evidence,
    failure: Fact,
    words_of_failure: str,
    period: tuple[float, float],
    *,
    has_words: bool,
) -> Chain:
    """Return a chain for trouble on the node of `failure` that fits the `words_of_failure`."""
    node, from_s, at_s = failure.node, period[0], failure.at_s
    if failure.is_timeout:
        return why_frozen(evidence, node, at_s) or deepest_complaint(
            evidence, node, from_s, at_s, SLOWING
        )
    if OF_DISK.search(words_of_failure):
        return deepest_complaint(evidence, node, from_s - LAST_S, at_s, OF_DISKS)
    if failure.action == "monitor" and GONE.search(words_of_failure):
        kills = [kill.line for kill in evidence.all(Kind.KILLED, *period, node=node)]
        if words.is_agent_known(evidence, failure):
            kills = words.lines_naming_resource(evidence, failure, kills)
        if kills:
            return why_killed(evidence, kills[-1])
    return Chain() if has_words else deepest_complaint(evidence, node, from_s, at_s, OF_DISKS)
