"""A test whose limit is broken need not wait for its whole timeout."""

from collections.abc import Callable, Iterator

from quorate import lab_time
from quorate.cluster.status import ClusterStatus
from quorate.judge.breaches import may_tolerate_outage
from quorate.judge.measures.slowness import allowance
from quorate.judge.measures.write_loss import guest_of
from quorate.plan.elements import Guest
from quorate.plan.topology import Topology
from quorate.record.events import OutageObjective, Read, Settled, Write
from quorate.record.timeline import Timeline

GRACE_S = 20
"""Time after the limit. A guest that comes back in it tells by how much the limit was missed."""
UNEXPLAINED = 2
"""Without a cause, a guest gets so many times its limit: its return shows which step was slow."""
OUT = {"reads": "is down", "writes": "takes no writes"}


def overdue(
    timeline: Timeline, topology: Topology, look: Callable[[], ClusterStatus]
) -> str | None:
    """Return why a guest is down for longer than its limit, or None. `look` takes a snapshot.

    A known cause or an accepted risk needs all of the outage, and a slow machine may explain it.
    """
    if not timeline.knows(Settled):
        return None
    late = [
        (limit, out_s) for limit, out_s in _outages(timeline) if out_s > limit.longest_s + GRACE_S
    ]
    if not late or may_tolerate_outage(timeline.record()):
        return None
    status, slowness = look(), allowance(timeline.record())
    for limit, out_s in late:
        cause = next(_causes(topology.guests[limit.guest], status), None)
        if out_s > limit.longest_s * slowness * (1 if cause else UNEXPLAINED) + GRACE_S:
            text = f"{limit.guest} {OUT[limit.service]} for longer than its limit"
            return f"{text} of {limit.longest_s:g} s{f', and {cause}' if cause else ''}"
    return None


def _outages(timeline: Timeline) -> Iterator[tuple[OutageObjective, float]]:
    """Yield each limit that is in force, with the time for which a client has asked in vain."""
    limits: dict[tuple[str, str], OutageObjective]
    limits = {(limit.guest, limit.service): limit for limit in timeline.of(OutageObjective)}
    for guest, service, from_s, until_s in _since_last_success(timeline):
        if limit := limits.get((guest, service)):
            counts_from_s = limit.at_s if limit.from_now else 0
            yield limit, until_s - max(from_s, counts_from_s)


def _since_last_success(timeline: Timeline) -> Iterator[tuple[str, str, float, float]]:
    """Yield each guest and service, with the times of its last success and its last request."""
    answered_s = {read.guest: read.answered_s for read in timeline.of(Read) if read.answered_s}
    for guest, at_s in answered_s.items():
        yield guest, "reads", at_s, lab_time.now_s()
    writes = timeline.of(Write)
    stored_s = {write.store: write.acknowledged_s for write in writes if write.acknowledged_s}
    asked_s = {write.store: write.at_s for write in writes}
    for store, at_s in stored_s.items():
        yield guest_of(store), "writes", at_s, asked_s[store]


def _causes(guest: Guest, status: ClusterStatus) -> Iterator[str]:
    """Yield the failures that keep `guest` down, unless Pacemaker is making up for them."""
    view = status.view
    if status.reachable and not view.members:
        yield "no node's Pacemaker reports a quorum"
    for node, member in view.members.items():
        if member.unclean and view.times_fenced(node, "failed"):
            yield f"the fencing of {node} has failed"
    resources = [resource for resource in view.resources if resource.name in guest.resources]
    started = {resource.name for resource in resources if resource.role == "Started"}
    if guest.resource in started or any(resource.pending for resource in resources):
        return
    keys = tuple(f"{name}_" for name in guest.resources)
    for failure in view.failures:
        if failure.startswith(keys):
            yield f"an action has failed: {failure}"
