"""Hits for what differs on a running node. See `drift/`."""

from collections.abc import Iterable

from quorate.site.drift.drift import Drift
from quorate.site.rules.hit import Hit, Hits, Subject


def hits_of_drifts(drifts: Iterable[Drift]) -> Hits:
    """Yield a hit for each of `drifts`, with the names for its remedy."""
    for drift in drifts:
        yield Hit(
            drift.place,
            drift.text,
            Subject(drift.owner, drift.node, drift.part),
            state=drift.state,
            value=drift.value,
            names={"NODE": drift.node, **drift.names},
        )
