"""What is true of any sound cluster, in the lab or not. Each check yields what is wrong.

Where a rule of `quorate check` knows the same state, the fix is that of the rule.
The self-tests have a table of bad states, which they also give to `quorate-safe`.
"""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from quorate.record.status import Member, Membership, Pacemaker, Replica
from quorate.storage import drbd
lazy from quorate.site.remedy import fill_in_names
lazy from quorate.site.rules.operations import node_in_standby, not_managed
lazy from quorate.site.rules.primaries import replica_fenced
lazy from quorate.site.rules.rule import Rule
lazy from quorate.site.rules.running import daemon_stopped
lazy from quorate.site.rules.state import (
    node_offline,
    node_unclean,
    operation_failed,
    quorum_lost,
    replica_out_of_sync,
)

WAIT = "Wait until that has ended, and run the test again."
CLEAN_UP = "Find the cause in that node's log, then type `crm_resource --cleanup`."
END_MAINTENANCE = (
    "When the work is done, end the maintenance of the cluster or the node, "
    "or remove `is-managed` and `maintenance` from the resource."
)


class Problem(NamedTuple):
    """Something that is wrong with a running cluster."""

    text: str
    """What is wrong, without a full stop."""
    fix: str
    """What to do about it, in whole sentences."""


def fix_from(rule: Rule, **names: str | None) -> str:
    """Return the fix of `rule` with `names`. Sentences with a name that is None are left out."""
    return fill_in_names(rule.instead, names)


def members(node: str, view: Pacemaker) -> Iterator[Problem]:
    """Yield each member that is not online in `view`. One that only votes may be in standby."""
    if not view.quorate:
        start = fix_from(daemon_stopped, NODE=node, DAEMON="pacemaker", SERVICE=None)
        fix = quorum_lost.instead if view.members else start
        yield Problem(f"Pacemaker on {node} does not run, or has no quorum", fix)
    if view.maintenance:
        fix = fix_from(not_managed, OPTION="maintenance-mode", NODE=None, ID=None)
        yield Problem("the cluster is in maintenance mode", fix)
    active = sum(not member.standby for member in view.members.values())
    for name, member in view.members.items():
        if not member.well:
            yield _why_not_well(name, member)
        elif member.shutdown:
            yield Problem(f"{name} is shutting down", node_offline.instead)
        elif member.maintenance:
            fix = fix_from(not_managed, OPTION=None, NODE=name, ID=None)
            yield Problem(f"{name} is in maintenance", fix)
        elif member.standby and active < 2:
            yield Problem(f"{name} is in standby", fix_from(node_in_standby, NODE=name))


def _why_not_well(name: str, member: Member) -> Problem:
    """Return the problem of the `member` with that `name`, which is not online and clean."""
    if member.unclean:
        return Problem(f"{name} is unclean", fix_from(node_unclean, NODE=name))
    if member.pending:
        return Problem(f"{name} is joining", WAIT)
    return Problem(f"{name} is offline", node_offline.instead)


def votes(node: str, membership: Membership) -> Iterator[Problem]:
    """Yield a problem if `node` lacks a vote, also that of a quorum device."""
    if not membership.expected_votes:
        yield _silent_corosync(node)
    elif membership.votes < membership.expected_votes:
        text = f"{node} sees {membership.votes} of {membership.expected_votes} votes"
        yield Problem(text, "Bring the missing node or quorum device back.")


def links(node: str, membership: Membership) -> Iterator[Problem]:
    """Yield each link of Corosync that is not connected on `node`."""
    if not membership.links:
        yield _silent_corosync(node)
    for link in (link for link in membership.links if not link.connected):
        fix = f"If all nodes run, check the cables, switches and firewalls of link {link.number}."
        yield Problem(f"link {link.number} of {node} is down", fix)


def _silent_corosync(node: str) -> Problem:
    """Return the problem that Corosync on `node` does not answer."""
    fix = fix_from(daemon_stopped, NODE=node, DAEMON="corosync", SERVICE=None)
    return Problem(f"Corosync on {node} does not answer", fix)


def replicas(node: str, resources: Mapping[str, Replica]) -> Iterator[Problem]:
    """Yield each of the DRBD `resources` of `node` that is not connected and up to date."""
    for name, replica in resources.items():
        if not drbd.is_healthy(replica):
            states = f"{replica.connection} disk:{replica.disk} peer-disk:{replica.peer_disk}"
            text = f"DRBD {name} on {node} has connection:{states} {replica.held}".rstrip()
            yield Problem(text, replica_out_of_sync.instead)


def failures(view: Pacemaker) -> Iterator[Problem]:
    """Yield each failed action in `view`, and what Pacemaker does not manage."""
    for failure in view.failures:
        yield Problem(f"failed: {failure}", CLEAN_UP)
    for resource in view.resources:
        text = f"{resource.name} is failed, blocked or unmanaged"
        if resource.failed or resource.blocked:
            yield Problem(text, fix_from(operation_failed, ID=resource.name.partition(":")[0]))
        elif not resource.managed:
            yield Problem(text, END_MAINTENANCE)


def fencings(view: Pacemaker) -> Iterator[Problem]:
    """Yield each fencing that is under way in `view`."""
    for fencing in view.fencings:
        if fencing.status == "pending":
            fix = fix_from(node_unclean, NODE=fencing.target)
            yield Problem(f"fencing of {fencing.target} is pending", fix)


def handler_bans(view: Pacemaker) -> Iterator[Problem]:
    """Yield each constraint that DRBD's fence handler has left. It prevents a failover."""
    for ban in dict.fromkeys(view.bans):
        if ban.startswith(drbd.CONSTRAINT):
            text = f"DRBD's handler has left the constraint {ban}"
            yield Problem(text, fix_from(replica_fenced, ID=ban))
