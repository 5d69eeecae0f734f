"""What happens if a link of Corosync is cut."""

from __future__ import annotations

from quorate.programs.safe.aftermath import Aftermath, Harm, with_same_members
from quorate.programs.safe.leaving import forecast_without, harms_of_unfenced
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import OF_NODE, PROMOTED, placement, service_in_words
from quorate.programs.safe.replicas import cut_replica_harms, peers_behind
from quorate.programs.safe.shell import Unanswered
from quorate.programs.safe.votes import lack_of_quorum
from quorate.survival.corosync_outputs import links_in


def if_cut(nodes: Members, node: str, link: str) -> Aftermath:
    """Return the forecast for a cut of Corosync's `link` between `node` and the others.

    Nothing passes between the node and the addresses that the others have on that link.
    """
    others = [member for member in nodes.online if member != node]
    links = {member: links_in(nodes.run(OF_NODE, member)) for member in nodes.online}
    for member, member_links in links.items():
        if link not in member_links or not member_links[link][0]:
            raise Unanswered(f"Corosync on {member} shows no address for link {link}")
    # For each other link of the node: the ids of the peers that it does not reach now.
    spare = [down for number, (_, down) in links[node].items() if number != link]
    parted = [member for member in others if all(nodes.ids[member] in down for down in spare)]
    if parted and parted != others:
        raise Unanswered(
            f"{node} would lose only {parted[0]}, and nobody can tell who is fenced then"
        )
    if parted:
        answer = if_split(nodes, node, others)
    else:
        answer = with_same_members(nodes, placement(nodes.status), [])
    addresses = {links[member][link][0]: member for member in others}
    harms = [*answer.harms]
    for name in nodes.replicas(node):
        peers = peers_behind(nodes.drbd_settings(name, node), addresses)
        harms += cut_replica_harms(nodes, name, node, peers, answer.fenced)
    fenced = {*answer.fenced, *(harm.subject for harm in harms if harm.kind == "fences")}
    return answer._replace(fenced=sorted(fenced), harms=[*dict.fromkeys(harms)])


def can_be_fenced(nodes: Members, gone: list[str]) -> bool:
    """Return whether the remaining nodes can fence each node in `gone`.

    A side that cannot do that wins no race.
    """
    left = [node for node in nodes.online if node not in gone]
    return not [*harms_of_unfenced(nodes, gone, left)]


def if_split(nodes: Members, node: str, others: list[str]) -> Aftermath:
    """Return the forecast for a split in which `node` and the `others` lose each other.

    Each side that may act can win the race, so the harms of both count.
    """
    policy = nodes.option("no-quorum-policy")
    sides = [[node], others]
    outvoted = [side for side in sides if not lack_of_quorum(nodes, side, "cut")]
    losers = sides if policy == "ignore" else outvoted or [[node]]
    has_stonith = nodes.option("stonith-enabled") != "false"
    if has_stonith:
        losers = [gone for gone in losers if can_be_fenced(nodes, gone)] or losers
    answers = [forecast_without(nodes, gone, "cut") for gone in losers]
    harms = [harm for answer in answers for harm in answer.harms]
    if not has_stonith and (len(answers) > 1 or policy == "freeze"):
        for answer, gone in zip(answers, losers):
            for name, places in answer.before.items():
                if name in answer.after and set(places) <= set(gone):
                    twice = (
                        f"{service_in_words(name)} would run on both sides, because STONITH is off"
                    )
                    harms.append(Harm("diverges", name.removesuffix(PROMOTED), twice))
    quorate = sorted({member for answer in answers for member in answer.quorate})
    fenced = sorted({member for answer in answers for member in answer.fenced})
    return answers[0]._replace(quorate=quorate, fenced=fenced, harms=harms)
