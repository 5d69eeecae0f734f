"""Incidents that differ only in their times."""

import re
from collections.abc import Iterable

from quorate.incident.incidents import Incident

VARYING = re.compile(
    r"(?<![\w.-])(?:\d+[:.]\d[\d:.]*|\d{3,}|0x\w+|\d+(?= ?m?s\b))|(?<=\[)\d+(?=\])"
)
"""Times, lengths, process ids and addresses. The digit in the name of a node or a link is none."""


def likeness(incident: Incident) -> tuple[object, ...]:
    """Return what equal incidents share: their chains, and what became of the resources."""
    links = (VARYING.sub("", link.text) for chain in incident.chains for link in chain.links)
    fates = {
        (outcome.resource, outcome.source, outcome.target, outcome.is_down)
        for outcome in incident.outcomes
    }
    return (*links, frozenset(fates))


def group_equal_incidents(incidents: Iterable[Incident]) -> list[list[Incident]]:
    """Return equal `incidents` together, in the order of the first of each group."""
    groups: dict[tuple[object, ...], list[Incident]] = {}
    for incident in incidents:
        groups.setdefault(likeness(incident), []).append(incident)
    return [*groups.values()]
