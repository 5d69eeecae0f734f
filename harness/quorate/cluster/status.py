"""Snapshots of the cluster: what all reachable nodes report at one moment, and what changed."""

from collections.abc import Iterator
from dataclasses import dataclass

from quorate.record.status import NodeStatus, Pacemaker


@dataclass(frozen=True)
class ClusterStatus:
    """A frozen snapshot. A node that did not answer is None."""

    nodes: dict[str, NodeStatus | None]
    view: Pacemaker
    """The view of a quorate node's Pacemaker; empty if no quorate node can be reached."""

    @property
    def reachable(self) -> dict[str, NodeStatus]:
        """The nodes that answered."""
        return {name: status for name, status in self.nodes.items() if status is not None}

    def running(self, guest: str) -> tuple[str, ...]:
        """Return the nodes with a QEMU process of the guest."""
        return tuple(name for name, status in self.reachable.items() if guest in status.guests)

    def primaries(self, guest: str) -> tuple[str, ...]:
        """Return the nodes whose replica of the guest is primary."""
        return tuple(
            name
            for name, status in self.reachable.items()
            if guest in status.replicas and status.replicas[guest].writable
        )

    def __str__(self) -> str:
        """Return one line for an error message."""
        view = self.view
        online = ",".join(n for n, m in view.members.items() if m.online)
        busy = ",".join(f"{r.name} {r.role}" for r in view.resources if r.busy)
        seen = f"DC {view.dc}, online {online or 'nobody'}, busy {busy or 'nothing'}"
        failed = f", failed: {' / '.join(view.failures)}" if view.failures else ""
        first = f"{seen}{_out_of_control(view)}{failed}"
        return "; ".join([first, *(_describe_node(n, s) for n, s in self.nodes.items())])


def changes(before: ClusterStatus, after: ClusterStatus) -> list[str]:
    """Return what is true now and was not, and then what is no longer true.

    Example:
        changes(before, after) == ["web runs on bravo", "no longer: web runs on alpha"]
    """
    old, new = list(_facts(before)), list(_facts(after))
    begun = [fact for fact in new if fact not in old]
    return begun + [f"no longer: {fact}" for fact in old if fact not in new]


def _facts(status: ClusterStatus) -> Iterator[str]:
    """Yield what `status` shows as short sentences, such as `web runs on alpha`."""
    for name, survey in status.reachable.items():
        yield f"{name} answers"
        yield from (f"{guest} runs on {name}" for guest in survey.guests)
        writable = (guest for guest, replica in survey.replicas.items() if replica.writable)
        yield from (f"{guest} is primary on {name}" for guest in writable)
    yield from _facts_of_pacemaker(status.view)


def _facts_of_pacemaker(view: Pacemaker) -> Iterator[str]:
    """Yield the members, fencings, blocks and failures in `view` as short sentences."""
    yield from (f"{name} is a member" for name, member in view.members.items() if member.well)
    yield from (f"{name} is unclean" for name, member in view.members.items() if member.unclean)
    for fencing in view.fencings:
        yield f"{fencing.action} of {fencing.target}: {fencing.status} {fencing.completed}".rstrip()
    yield from (f"{resource.name} is blocked" for resource in view.resources if resource.blocked)
    yield from (f"failed: {failure}" for failure in view.failures)


def _out_of_control(view: Pacemaker) -> str:
    """Return what is in maintenance, unmanaged or blocked in `view`, as ", blocked: web"."""
    aside = [name for name, member in view.members.items() if member.maintenance]
    facts = {
        "in maintenance": ["all"] if view.maintenance else aside,
        "unmanaged": [r.name for r in view.resources if not r.managed],
        "blocked": [r.name for r in view.resources if r.blocked],
    }
    return "".join(f", {fact}: {','.join(names)}" for fact, names in facts.items() if names)


def _describe_node(name: str, status: NodeStatus | None) -> str:
    """Return one line with the guests, replicas and votes of the node `name`."""
    if status is None:
        return f"{name}: no answer"
    sides = sorted(status.replicas.items())
    replicas = "".join(
        f", {guest} {replica.role}/{replica.disk}/{replica.connection} {replica.held}".rstrip()
        for guest, replica in sides
    )
    votes = f", {status.membership.votes} votes" if status.membership.votes else ""
    return f"{name}: runs {','.join(status.guests) or 'no guest'}{replicas}{votes}"
