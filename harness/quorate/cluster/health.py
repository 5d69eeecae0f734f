"""What is true of any sound cluster, in the lab or not. Each check yields what is wrong.

The self-tests have a table of bad states, which they also give to `quorate-safe`.
"""

from collections.abc import Iterator, Mapping

from quorate.record.status import Member, Membership, Pacemaker, Replica
from quorate.storage import drbd


def members(node: str, view: Pacemaker) -> Iterator[str]:
    """Yield each member that is not online in `view`. One that only votes may be in standby."""
    if not view.quorate:
        yield f"Pacemaker on {node} does not run, or has no quorum"
    if view.maintenance:
        yield "the cluster is in maintenance mode"
    active = sum(not member.standby for member in view.members.values())
    for name, member in view.members.items():
        if not member.well:
            yield f"{name} is {_why_not_well(member)}"
        elif member.shutdown:
            yield f"{name} is shutting down"
        elif member.maintenance or (member.standby and active < 2):
            yield f"{name} is in {'maintenance' if member.maintenance else 'standby'}"


def _why_not_well(member: Member) -> str:
    """Return the state of a `member` that is not online and clean, in one word."""
    if member.unclean:
        return "unclean"
    return "joining" if member.pending else "offline"


def votes(node: str, membership: Membership) -> Iterator[str]:
    """Yield a problem if `node` lacks a vote, also that of a quorum device."""
    if not membership.expected_votes:
        yield f"Corosync on {node} does not answer"
    elif membership.votes < membership.expected_votes:
        yield f"{node} sees {membership.votes} of {membership.expected_votes} votes"


def links(node: str, membership: Membership) -> Iterator[str]:
    """Yield each link of Corosync that is not connected on `node`."""
    if not membership.links:
        yield f"Corosync on {node} does not answer"
    for link in (link for link in membership.links if not link.connected):
        yield f"link {link.number} of {node} is down"


def replicas(node: str, resources: Mapping[str, Replica]) -> Iterator[str]:
    """Yield each of the DRBD `resources` of `node` that is not connected and up to date."""
    for name, replica in resources.items():
        if not drbd.is_healthy(replica):
            states = f"{replica.connection} disk:{replica.disk} peer-disk:{replica.peer_disk}"
            yield f"DRBD {name} on {node} has connection:{states} {replica.held}".rstrip()


def failures(view: Pacemaker) -> Iterator[str]:
    """Yield each failed action in `view`, and what Pacemaker does not manage."""
    yield from (f"failed: {failure}" for failure in view.failures)
    for resource in view.resources:
        if resource.failed or resource.blocked or not resource.managed:
            yield f"{resource.name} is failed, blocked or unmanaged"


def fencings(view: Pacemaker) -> Iterator[str]:
    """Yield each fencing that is under way in `view`."""
    yield from (f"fencing of {f.target} is pending" for f in view.fencings if f.status == "pending")


def handler_bans(view: Pacemaker) -> Iterator[str]:
    """Yield each constraint that DRBD's fence handler has left. It prevents a failover."""
    bans = (ban for ban in view.bans if ban.startswith(drbd.CONSTRAINT))
    yield from (f"DRBD's handler has left the constraint {ban}" for ban in dict.fromkeys(bans))
