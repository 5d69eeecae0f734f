"""Which path of the network has failed. Both of its ends log that; a node that is off cannot."""

from quorate.incident.chain import Chain, logged
from quorate.incident.evidence import SLACK_S, Evidence
from quorate.incident.messages import Fact, Kind
from quorate.site.unchecked import named

TOKEN_S = 15.0
"""How long before a lost token or connection a link may have gone down."""
FORMING_S = 900.0
"""While a third node hears both sides, Corosync may need minutes for a membership that lasts."""
CHECK = "Check the switches, cables and firewalls"


def two_apart(evidence: Evidence, loss: Fact) -> Chain:
    """Return the cut between two nodes of a larger cluster, if it has led to a loss."""
    ends = _standing(evidence, loss.at_s - FORMING_S, loss.at_s)
    if len(ends) != 2 or not {*evidence.names.values()} - {*ends}:
        return Chain()
    one, other = ends.values()
    if not _are_opposite(one, other) or len({down.target for down in one + other}) != 2:
        return Chain()
    last = max(one + other, key=lambda down: down.at_s)
    token = evidence.first(Kind.TOKEN_LOST, last.at_s - SLACK_S, last.at_s + TOKEN_S)
    if not token or (loss.node not in ends and loss.at_s - token.at_s > TOKEN_S):
        return Chain()
    pair = " and ".join(sorted(ends))
    text = f"the network between {pair} failed, and no other node logged a lost link"
    return logged(text, last.line, f"{CHECK} between {pair}.")


def failed_link(evidence: Evidence, node: str, at_s: float, within_s: float = TOKEN_S) -> Chain:
    """Return the link of Corosync that a node and another one have just lost to each other."""
    ends = _standing(evidence, at_s - within_s, at_s + SLACK_S)
    if node not in ends or not any(_are_opposite(ends[node], each) for each in ends.values()):
        return Chain()
    most = max(map(len, ends.values()))
    nodes, down = named(sorted(n for n in ends if len(ends[n]) == most)), ends[node][0]
    text = f"the network of link {down.detail} of Corosync failed at {nodes}"
    return logged(text, down.line, f"{CHECK} of that network at {nodes}.")


def _are_opposite(one: list[Fact], other: list[Fact]) -> bool:
    """Of two nodes that have lost each other, each misses one that the other does not."""
    has_same_links = {down.detail for down in one} == {down.detail for down in other}
    first, second = ({down.target for down in each} for each in (one, other))
    return has_same_links and bool(first - second and second - first)


def _standing(evidence: Evidence, from_s: float, until_s: float) -> dict[str, list[Fact]]:
    """Return, for each node, the links that went down in a period and are down at its end."""
    found: dict[str, list[Fact]] = {}
    downs = evidence.all(Kind.LINK_DOWN, from_s, until_s)
    for down in {(each.node, each.target, each.detail): each for each in downs}.values():
        same = {"node": down.node, "target": down.target, "detail": down.detail}
        is_up = evidence.first(Kind.LINK_UP, down.at_s, until_s, **same)
        if not (is_up or evidence.first(Kind.BOOTED, down.at_s, until_s, node=down.node)):
            found.setdefault(down.node, []).append(down)
    return found
