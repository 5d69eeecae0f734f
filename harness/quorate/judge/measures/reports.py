"""What Pacemaker reports of a resource, in the journals and in its views.

The agents see more exactly. But Pacemaker also sees the arbitrator, and what an agent has missed.
"""

from collections.abc import Iterator
from typing import Literal, NamedTuple

from quorate.judge.measures.states import views
from quorate.record.journal_lines import results, starts
from quorate.record.status import Pacemaker
from quorate.record.timeline import Record

Action = Literal["start", "promote"]
ROLES = {"start": ("Started",), "promote": ("Promoted", "Master")}


class Report(NamedTuple):
    """Pacemaker says that a resource runs on a node, or is promoted there."""

    at_s: float
    node: str


def logged(record: Record, resource: str, action: str) -> Iterator[Report]:
    """Yield each time that the action has succeeded in the test, by the node's own journal."""
    for line, name, done, is_ok in results(record):
        if (name, done) == (resource, action) and is_ok and line.at_s >= record.settled_s:
            yield Report(line.at_s, line.node)


def begun(record: Record, resource: str) -> Iterator[Report]:
    """Yield a report for each start of `resource` begun in the test, unless it then failed."""
    failed = [line for line, *outcome in results(record) if outcome == [resource, "start", False]]
    for line, name in starts(record):
        fails = any(end.node == line.node and end.at_s >= line.at_s for end in failed)
        if name == resource and line.at_s >= record.settled_s and not fails:
            yield Report(line.at_s, line.node)


def viewed(record: Record, resource: str, action: Action) -> Iterator[Report]:
    """Yield a report for each view and node with `resource` in the role that `action` gives."""
    for event in views(record):
        yield from (Report(event.at_s, node) for node in holders(event.view, resource, action))


def holders(view: Pacemaker, resource: str, action: Action) -> list[str]:
    """Return the nodes on which `view` shows `resource` in the role that `action` brings about.

    Pacemaker only guesses about a node that is lost, and about a resource that has failed or that
    it does not manage.
    """
    nodes: set[str] = set()
    for instance in view.resources:
        has_role = instance.name.partition(":")[0] == resource and instance.role in ROLES[action]
        if has_role and instance.managed and not instance.failed and not instance.pending:
            nodes.update(instance.nodes)
    return sorted(node for node in nodes if node in view.members and view.members[node].well)
