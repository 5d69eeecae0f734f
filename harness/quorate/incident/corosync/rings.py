"""What Corosync alone tells: a link that stays down, and members that it knows only by their id."""

from collections.abc import Iterator

from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.corosync.membership import pause_behind_loss
from quorate.incident.corosync.paths import why_cut
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.complaints import SLOWING, deepest_complaint, network_complaint
from quorate.incident.spans import DETECTION_S, LAST_S

FLAP_S = 30.0
"""A link that is back so soon has only flapped."""
MOST_FLAPS = 3
LEAVING = (
    Kind.LOST,
    Kind.LEFT,
    Kind.SHUTDOWN,
    Kind.STOPPED,
    Kind.HALTED,
    Kind.FENCED,
    Kind.STARTING,
)


def dropped_members(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of a lost token, where no line of Pacemaker names a node."""
    period = from_s, until_s
    first = evidence.first(Kind.DROPPED, *period) or evidence.first(Kind.TOKEN_LOST, *period)
    if not first or evidence.first(Kind.LOST, *period):
        return
    node, at_s = first.node, first.at_s
    lost = f"the node with the id {first.detail}" if first.detail else "Corosync's token"
    token = evidence.before(Kind.TOKEN_LOST, at_s, DETECTION_S, node=node) or first
    nodes = sorted({*evidence.names.values()}, key=lambda member: member != node)
    pauses = (pause_behind_loss(evidence, first._replace(node=member), from_s) for member in nodes)
    slow = (
        deepest_complaint(evidence, member, token.at_s - LAST_S, at_s, SLOWING) for member in nodes
    )
    cause = next(filter(None, pauses), None) or network_complaint(evidence, token.at_s, *nodes)
    cause = cause or next(filter(None, slow), Chain())
    cause = cause or why_cut(evidence, token)
    is_whole = len(nodes) > 1 and all(evidence.has("kernel", member) for member in nodes)
    wanted = not_found("the log of the switch" if is_whole else "the journal of each node")
    yield logged(f"{node} lost {lost}", first.line).of(node).because(cause or wanted)


def lost_rings(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of a link that stays down or flaps, though no node has left."""
    if any(evidence.first(kind, from_s - DETECTION_S, until_s) for kind in LEAVING):
        return
    downs = evidence.all(Kind.LINK_DOWN, from_s, until_s)
    for down in downs:
        same = {"node": down.node, "detail": down.detail, "target": down.target}
        count = len(evidence.all(Kind.LINK_DOWN, from_s, until_s, **same))
        is_back = evidence.first(Kind.LINK_UP, down.at_s, down.at_s + FLAP_S, **same)
        if count > MOST_FLAPS or not (is_back or _has_left(evidence, down)):
            what = f"went down {count} times" if is_back else "was down"
            fix = f"Check the cable, switch port and firewall of link {down.detail}."
            effect = logged(f"link {down.detail} of Corosync on {down.node} {what}", down.line, fix)
            cause = network_complaint(evidence, down.at_s, *sorted({fact.node for fact in downs}))
            cause = cause or why_cut(evidence, down)
            yield effect.of(down.node).because(cause or not_found("the log of the switch"))
            return


def _has_left(evidence: Evidence, down: Fact) -> bool:
    """Return whether the link went `down` only because its member had left.

    A member that leaves in order makes a new membership, and then its links go down.
    """
    return bool(evidence.before(Kind.MEMBERS, down.at_s, FLAP_S, node=down.node))
