"""Which path of the network has failed. Both of its ends log that; a node that is off cannot."""

from collections.abc import Collection
from typing import NamedTuple

from quorate.incident.chain import Chain, Link
from quorate.incident.evidence import Evidence
from quorate.incident.line import Line
from quorate.incident.messages import Fact, Kind
from quorate.incident.replicas import other_end, remarks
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
    """Return the failure of the network behind a fact as a link, the same from both sides."""
    if not (cut := failed_path(evidence, effect, within_s)):
        return Chain()
    groups = sorted(map(sorted, cut.ends), key=lambda group: (len(group), group))
    sides = [f"({named(one)})" if one[1:] and groups[1:] else named(one) for one in groups]
    ends = f" and {'the others ' * (len(groups[0]) == 1 < len(groups[-1]))}".join(sides)
    text, nodes = cut.wording.format(ends=ends, link=cut.link), (n for one in groups for n in one)
    link = Link(text, cut.line.place, cut.line.at_s, (*nodes,), "cut")
    return Chain((link,)).with_fix(cut.fix.format(link=cut.link))


def failed_path(evidence: Evidence, effect: Fact, within_s: float) -> Cut | None:
    """Return the ends and the link, if the logs show that the network failed before a fact."""
    if effect.kind in (Kind.REPLICA, Kind.LINK_DOWN, Kind.ATTRIBUTE):
        return _one_link(evidence, effect, within_s) or _replication(evidence, effect)
    token = evidence.before(Kind.TOKEN_LOST, effect.at_s, DETECTION_S, node=effect.line.node)
    if effect.kind in (Kind.TOKEN_LOST, Kind.DROPPED):
        return _by_ids(evidence, token or effect)
    return _two_apart(evidence, effect) or _by_names(evidence, effect, (token or effect).at_s)


def _by_names(evidence: Evidence, loss: Fact, token_s: float) -> Cut | None:
    """The lost node, or one that kept it, has missed the witness too. So both were running."""
    node, witness, until_s = loss.node, loss.line.node, loss.at_s + SLACK_S
    kinds = (Kind.LOST, Kind.OUT_OF_SIGHT)
    views = [f for kind in kinds for f in evidence.all(kind, token_s - TOKEN_S, until_s)]

    def missed(by: str) -> set[str]:
        return {f.node for f in views if f.line.node == by and f.at_s >= token_s - SLACK_S} - {by}

    for other in (node, *sorted(missed(witness))) if node != witness else ():
        signs = [fact for fact in views if (fact.line.node, fact.node) == (other, witness)]
        if other == node:
            signs += evidence.all(Kind.TOKEN_LOST, token_s - SLACK_S, until_s, node=node)
            signs += evidence.all(Kind.LINK_DOWN, token_s - STEP_S, until_s, node=node)
        if signs and node not in missed(other):
            far, own = missed(witness) - missed(other), missed(other) - missed(witness)
            ends: list[Collection[str]] = [{other, *far}, {witness, *own}]
            proof = " while both were running" * (len({*ends[0], *ends[1]}) == 2)
            return Cut(ends, "Corosync's links", signs[0].line, BETWEEN + proof)
    is_alone = loss.kind is Kind.OUT_OF_SIGHT  # `partitions.py` has found that
    return Cut([[witness], {node, *missed(witness)}], "its links", loss.line) if is_alone else None


def _by_ids(evidence: Evidence, token: Fact) -> Cut | None:
    """Two nodes that see the same members afterwards have lost a third one, not each other."""
    node, until_s = token.node, token.at_s + DETECTION_S
    views = {f.node: f for f in evidence.all(Kind.MEMBERS, token.at_s, until_s)[::-1]}
    if own := views.get(node):
        downs = evidence.all(Kind.LINK_DOWN, token.at_s - TOKEN_S, own.at_s)
        missed = {down.target for down in downs}
        if missed and missed <= {*own.line.text.partition(":")[2].split()}:  # all are still there
            back = f"the node with the id {min(missed)} was cut off or frozen, and answered again"
            wording = "{link} went down between the members" if len(missed) > 1 else back
            fix = "Check the load, and the cables and switches of {link}, or raise the `token`."
            return Cut([[node]], f"link {downs[0].detail} of Corosync", downs[0].line, wording, fix)
    signs = (f for kind in SIGNS for f in evidence.all(kind, token.at_s - DETECTION_S, until_s))
    for sign in signs:
        seen = {views[each].line.text for each in (node, sign.node) if each in views}
        if sign.node != node and len(seen) != 1:
            return Cut([[node], [sign.node]], "Corosync's links", sign.line)
    return None


def _two_apart(evidence: Evidence, loss: Fact) -> Cut | None:
    """While a third node hears both ends, Corosync may need minutes for a membership that lasts."""
    ends = _standing(evidence, loss.at_s - RECHECK_S, loss.at_s)
    if len(ends) != 2 or not {*evidence.names.values()} - {*ends}:
        return None
    one, other = ends.values()
    if not _are_opposite(one, other) or len({down.target for down in one + other}) != 2:
        return None
    last = max(one + other, key=lambda down: down.at_s)
    token = evidence.first(Kind.TOKEN_LOST, last.at_s - SLACK_S, last.at_s + TOKEN_S)
    if not token or (loss.node not in ends and loss.at_s - token.at_s > TOKEN_S):
        return None
    wording = f"{BETWEEN}, and no other node logged a lost link"
    return Cut([[node] for node in ends], "the links between them", last.line, wording)


def _one_link(evidence: Evidence, effect: Fact, within_s: float) -> Cut | None:
    """A node and another one have just lost the same link of Corosync to each other."""
    ends = _standing(evidence, effect.at_s - within_s, effect.at_s + SLACK_S)
    if not (own := ends.get(effect.node)) or not any(_are_opposite(own, e) for e in ends.values()):
        return None
    nodes = [node for node in ends if len(ends[node]) == max(map(len, ends.values()))]
    link = f"link {own[0].detail} of Corosync"
    return Cut([nodes], link, own[0].line, "the network of {link} failed at {ends}")


def _replication(evidence: Evidence, broken: Fact) -> Cut | None:
    """DRBD got no answer to its ping, and its peer has logged the break too."""
    if broken.kind is not Kind.REPLICA or not (peer := other_end(evidence, broken)):
        return None
    said = remarks(evidence, broken, STEP_S, 0) + remarks(evidence, peer, STEP_S, 0)
    deaf = [line for line in said if "PingAck" in line.text]
    if not deaf or abs(peer.at_s - broken.at_s) > (TOKEN_S if deaf[1:] else 1):
        return None
    wording = "no packet of {link} was answered between {ends}, though both were running"
    fix = "Check the replication link of {link}, and the firewall for its port."
    return Cut([[broken.node], [peer.node]], broken.resource, peer.line, wording, fix)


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
