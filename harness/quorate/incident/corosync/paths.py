"""Which path of the network has failed. Both of its ends log that; a node that is off cannot."""

from collections.abc import Collection
from typing import NamedTuple

from quorate.incident.chain import Chain, Link
from quorate.incident.evidence import Evidence
from quorate.incident.line import Line
from quorate.incident.messages import Fact, Kind
from quorate.incident.replicas import drbd_complaints, other_end
from quorate.incident.spans import DETECTION_S, RECHECK_S, SLACK_S, STEP_S, TOKEN_S
from quorate.text import named

BETWEEN = "the network between {ends} failed"
SIGNS = (Kind.TOKEN_LOST, Kind.LINK_DOWN)


class Cut(NamedTuple):
    """A path that has failed."""

    ends: list[Collection[str]]
    """The nodes on each side. One group if only they are known to have lost a link."""
    link: str
    line: Line
    wording: str = BETWEEN
    fix: str = "Check the switches, cables and firewalls of {link}."


def why_cut(evidence: Evidence, effect: Fact, within_s: float = TOKEN_S) -> Chain:
    """Return the network failure behind `effect` as a chain, worded alike for both sides."""
    if not (cut := failed_path(evidence, effect, within_s)):
        return Chain()
    groups = sorted(map(sorted, cut.ends), key=lambda group: (len(group), group))
    text = cut.wording.format(ends=_name_sides(groups), link=cut.link)
    nodes = tuple(node for group in groups for node in group)
    link = Link(text, cut.line.place, cut.line.at_s, nodes, "cut")
    return Chain((link,)).with_fix(cut.fix.format(link=cut.link))


def _name_sides(groups: list[list[str]]) -> str:
    """Return the sides of a cut, the smaller first, as `alpha and the others (bravo and carol)`."""
    if len(groups) == 1:
        return named(groups[0])
    sides = [f"({named(group)})" if len(group) > 1 else named(group) for group in groups]
    is_one_against_many = len(groups[0]) == 1 and len(groups[-1]) > 1
    return (" and the others " if is_one_against_many else " and ").join(sides)


def failed_path(evidence: Evidence, effect: Fact, within_s: float) -> Cut | None:
    """Return the network cut that the logs show before `effect`, with its ends; or None."""
    if effect.kind in (Kind.REPLICA, Kind.LINK_DOWN, Kind.ATTRIBUTE):
        return _cut_of_one_link(evidence, effect, within_s) or _cut_of_replication(evidence, effect)
    token = evidence.before(Kind.TOKEN_LOST, effect.at_s, DETECTION_S, node=effect.line.node)
    if effect.kind in (Kind.TOKEN_LOST, Kind.DROPPED):
        return _cut_by_ids(evidence, token or effect)
    return _cut_between_two(evidence, effect) or _cut_by_names(
        evidence, effect, (token or effect).at_s
    )


def _cut_by_names(evidence: Evidence, loss: Fact, token_s: float) -> Cut | None:
    """Return the cut behind `loss`, by the names of the nodes that each side has lost.

    The lost node, or one that kept it, has missed the witness too. So both were running.
    """
    node, witness, until_s = loss.node, loss.line.node, loss.at_s + SLACK_S
    kinds = (Kind.LOST, Kind.OUT_OF_SIGHT)
    views = [fact for kind in kinds for fact in evidence.all(kind, token_s - TOKEN_S, until_s)]

    def nodes_missed(by: str) -> set[str]:
        """Return the other nodes that the node `by` has reported lost since the token was lost."""
        return {
            fact.node for fact in views if fact.line.node == by and fact.at_s >= token_s - SLACK_S
        } - {by}

    for other in (node, *sorted(nodes_missed(witness))) if node != witness else ():
        signs = [fact for fact in views if (fact.line.node, fact.node) == (other, witness)]
        if other == node:
            signs += evidence.all(Kind.TOKEN_LOST, token_s - SLACK_S, until_s, node=node)
            signs += evidence.all(Kind.LINK_DOWN, token_s - STEP_S, until_s, node=node)
        if signs and node not in nodes_missed(other):
            far, near = (
                nodes_missed(witness) - nodes_missed(other),
                nodes_missed(other) - nodes_missed(witness),
            )
            ends: list[Collection[str]] = [{other, *far}, {witness, *near}]
            is_pair = len({*ends[0], *ends[1]}) == 2
            proof = " while both were running" if is_pair else ""
            return Cut(ends, "Corosync's links", signs[0].line, BETWEEN + proof)
    is_alone = loss.kind is Kind.OUT_OF_SIGHT  # `partitions.py` has found that
    return (
        Cut([[witness], {node, *nodes_missed(witness)}], "its links", loss.line)
        if is_alone
        else None
    )


def _cut_by_ids(evidence: Evidence, token: Fact) -> Cut | None:
    """Return the cut behind a lost `token`, by the ids in Corosync's own lines.

    Two nodes that see the same members afterwards have lost a third one, not each other.
    """
    node, until_s = token.node, token.at_s + DETECTION_S
    views = {fact.node: fact for fact in evidence.all(Kind.MEMBERS, token.at_s, until_s)[::-1]}
    if members := views.get(node):
        downs = evidence.all(Kind.LINK_DOWN, token.at_s - TOKEN_S, members.at_s)
        missed = {down.target for down in downs}
        if missed and missed <= {
            *members.line.text.partition(":")[2].split()
        }:  # all are still there
            back = f"the node with the id {min(missed)} was cut off or frozen, and answered again"
            wording = "{link} went down between the members" if len(missed) > 1 else back
            fix = "Check the load, and the cables and switches of {link}, or raise the `token`."
            return Cut([[node]], f"link {downs[0].detail} of Corosync", downs[0].line, wording, fix)
    signs = (
        fact for kind in SIGNS for fact in evidence.all(kind, token.at_s - DETECTION_S, until_s)
    )
    for sign in signs:
        seen = {views[end].line.text for end in (node, sign.node) if end in views}
        if sign.node != node and len(seen) != 1:
            return Cut([[node], [sign.node]], "Corosync's links", sign.line)
    return None


def _cut_between_two(evidence: Evidence, loss: Fact) -> Cut | None:
    """Return the cut between two nodes that a third one still hears.

    While a third node hears both ends, Corosync may need minutes for a membership that lasts.
    """
    ends = _links_still_down(evidence, loss.at_s - RECHECK_S, loss.at_s)
    if len(ends) != 2 or not {*evidence.names.values()} - {*ends}:
        return None
    first_downs, second_downs = ends.values()
    if (
        not _are_opposite(first_downs, second_downs)
        or len({down.target for down in first_downs + second_downs}) != 2
    ):
        return None
    last = max(first_downs + second_downs, key=lambda down: down.at_s)
    token = evidence.first(Kind.TOKEN_LOST, last.at_s - SLACK_S, last.at_s + TOKEN_S)
    if not token or (loss.node not in ends and loss.at_s - token.at_s > TOKEN_S):
        return None
    wording = f"{BETWEEN}, and no other node logged a lost link"
    return Cut([[node] for node in ends], "the links between them", last.line, wording)


def _cut_of_one_link(evidence: Evidence, effect: Fact, within_s: float) -> Cut | None:
    """Return a cut if the node of `effect` and a peer have just lost one Corosync link."""
    ends = _links_still_down(evidence, effect.at_s - within_s, effect.at_s + SLACK_S)
    if not (downs := ends.get(effect.node)) or not any(
        _are_opposite(downs, other_downs) for other_downs in ends.values()
    ):
        return None
    nodes = [node for node in ends if len(ends[node]) == max(map(len, ends.values()))]
    link = f"link {downs[0].detail} of Corosync"
    return Cut([nodes], link, downs[0].line, "the network of {link} failed at {ends}")


def _cut_of_replication(evidence: Evidence, broken: Fact) -> Cut | None:
    """Return the replication link, if a ping got no answer and both ends logged the break."""
    if broken.kind is not Kind.REPLICA or not (peer := other_end(evidence, broken)):
        return None
    complaints = drbd_complaints(evidence, broken, STEP_S, 0) + drbd_complaints(
        evidence, peer, STEP_S, 0
    )
    deaf = [line for line in complaints if "PingAck" in line.text]
    if not deaf or abs(peer.at_s - broken.at_s) > (TOKEN_S if len(deaf) > 1 else 1):
        return None
    wording = "no packet of {link} was answered between {ends}, though both were running"
    fix = "Check the replication link of {link}, and the firewall for its port."
    return Cut([[broken.node], [peer.node]], broken.resource, peer.line, wording, fix)


def _are_opposite(first_downs: list[Fact], second_downs: list[Fact]) -> bool:
    """Return whether two nodes have lost each other: each misses one that the other does not."""
    has_same_links = {down.detail for down in first_downs} == {down.detail for down in second_downs}
    first, second = ({down.target for down in downs} for downs in (first_downs, second_downs))
    return has_same_links and bool(first - second and second - first)


def _links_still_down(evidence: Evidence, from_s: float, until_s: float) -> dict[str, list[Fact]]:
    """Return, for each node, the links that went down in a period and are down at its end."""
    downs_by_node: dict[str, list[Fact]] = {}
    downs = evidence.all(Kind.LINK_DOWN, from_s, until_s)
    for down in {(fact.node, fact.target, fact.detail): fact for fact in downs}.values():
        same = {"node": down.node, "target": down.target, "detail": down.detail}
        is_up = evidence.first(Kind.LINK_UP, down.at_s, until_s, **same)
        if not (is_up or evidence.first(Kind.BOOTED, down.at_s, until_s, node=down.node)):
            downs_by_node.setdefault(down.node, []).append(down)
    return downs_by_node
