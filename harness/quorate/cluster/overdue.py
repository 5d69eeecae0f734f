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
    limits = {(one.guest, one.service): one for one in timeline.of(OutageObjective)}
    answers_s = {read.guest: read.answered_s for read in timeline.of(Read) if read.answered_s}
    writes = timeline.of(Write)
    stored_s = {one.store: one.acknowledged_s for one in writes if one.acknowledged_s}
    asked_s = {one.store: one.at_s for one in writes}
    for guest_and_service, from_s, until_s in (
        *(((guest, "reads"), at_s, lab_time.now_s()) for guest, at_s in answers_s.items()),
        *(((guest_of(store), "writes"), at_s, asked_s[store]) for store, at_s in stored_s.items()),
    ):
        if limit := limits.get(guest_and_service):
            yield limit, until_s - max(from_s, limit.at_s if limit.from_now else 0)


def _causes(guest: Guest, status: ClusterStatus) -> Iterator[str]:
    """Yield the failures that keep it down now. One that Pacemaker is making up for does not."""
    view = status.view
    if status.reachable and not view.members:
        yield "no node's Pacemaker reports a quorum"
    for node, member in view.members.items():
        if member.unclean and view.times_fenced(node, "failed"):
            yield f"the fencing of {node} has failed"
    own = [one for one in view.resources if one.name in guest.resources]
    runs = any(one.name == guest.resource and one.role == "Started" for one in own)
    if not runs and not any(one.pending for one in own):
        keys = tuple(f"{name}_" for name in guest.resources)
        yield from (f"an action has failed: {one}" for one in view.failures if one.startswith(keys))
