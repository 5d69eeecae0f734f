"""The state of the cluster at the beginning and at the end of a test."""

from collections.abc import Iterable, Iterator, Sequence

from quorate.record.events import ClusterView, Configuration, MigrationStep
from quorate.record.finding import Finding
from quorate.record.timeline import Record

Nodes = dict[str, Configuration]
Seen = tuple[float, Sequence[Finding]]
"""A moment, and what was wrong at it."""


def views(record: Record) -> list[ClusterView]:
    """Return the views that are not empty. A Pacemaker that is down reports an empty cluster."""
    return [event for event in record.of(ClusterView) if event.view.members]


def first_view(record: Record) -> ClusterView | None:
    """Return the first view of the settled cluster, else the last one before the test acts."""
    acts_s = [act.at_s for act in (*record.faults, *record.of(MigrationStep))]
    before = [event for event in views(record) if all(event.at_s <= at_s for at_s in acts_s)]
    settled = [event for event in before if event.at_s >= record.settled_s]
    return next(iter(settled or before[-1:]), None)


def beginning_and_end(record: Record) -> tuple[Nodes, Nodes]:
    """Return each node's first configuration of the beginning, and its last one of the end."""
    begin: Nodes = {}
    end: Nodes = {}
    for event in (e for e in record.of(Configuration) if e.elements and e.files):
        if event.moment == "beginning":
            begin.setdefault(event.node, event)
        else:
            end[event.node] = event
    return begin, end


def lasting(seen: Iterable[Seen]) -> Iterator[Finding]:
    """Yield the findings of the last moment in `seen`, each with the period in which it began.

    A disturbance explains only what began with it.
    """
    moments = [*seen]
    for finding in moments[-1][1] if moments else ():
        from_s = until_s = None
        for at_s, findings in reversed(moments):
            if finding not in findings:
                from_s = at_s
                break
            until_s = at_s
        yield finding.model_copy(update={"from_s": from_s, "until_s": until_s})
