"""Fencings that switched off more than their target: a wrong plug, or a fence race."""

import re

from quorate.incident.chain import Chain, logged
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.mistakes import mistake
from quorate.incident.spans import LAST_S, SLACK_S
from quorate.site.fencing import levels as fencing
from quorate.site.site import Site
from quorate.survival.fence_device import host_list

SWAPPED = "fence-devices-swapped"
RACE = "quorum-ignored two-node-with-third-vote fence-race"


def misfire(evidence: Evidence, node: str, from_s: float, until_s: float) -> Chain:
    """Return a chain if `node` went down in the period while another node was being fenced."""
    for request in evidence.all(Kind.FENCE_ASKED, from_s, until_s):
        if request.node == node or not (down_s := _went_down_s(evidence, node, request)):
            continue
        answer = evidence.first(Kind.FENCE_ASKED, request.at_s - LAST_S, down_s, node=node)
        if not answer:
            return _wrong_plug_chain(evidence, node, request)
        if answer.line.node == request.node and _went_down_s(evidence, request.node, answer):
            return _fence_race_chain(evidence, min(request, answer, key=lambda fact: fact.at_s))
    return Chain()


def _went_down_s(evidence: Evidence, node: str, request: Fact) -> float | None:
    """Return when `node` fell silent during the fencing `request`, or None if it did not.

    It counts only if the node was a member, and never learnt the result.
    """
    ends = (evidence.first(kind, request.at_s, node=node) for kind in (Kind.OFF, Kind.BOOTED))
    if not (end := next(filter(None, ends), None)):
        return None
    for kind in (Kind.FENCED, Kind.NOT_FENCED, Kind.SHUTDOWN, Kind.DIED, Kind.CRASHED):
        if any(fact.line.node == node for fact in evidence.all(kind, request.at_s, end.at_s)):
            return None
    lines = evidence.lines(node, request.at_s - 2 * SLACK_S, end.at_s)
    times_s = [line.at_s for line in lines if line.program.startswith("pacemaker")]
    if not times_s or times_s[-1] > request.at_s + LAST_S:
        return None
    return max(times_s[-1], request.at_s) + SLACK_S


def _wrong_plug_chain(evidence: Evidence, node: str, request: Fact) -> Chain:
    """Return the chain of `node`, which the fencing `request` for another node has hit."""
    target, site = request.node, evidence.site_at(request.at_s)
    effect = logged(f"{node} went down, and nobody had asked for its fencing", request.line)
    effect = effect.of(node)
    devices = [device.id for device in fencing.of(site, target, site.nodes).devices] if site else []
    through = f" through {', '.join(devices)}" if devices else ""
    fix = (
        f"Check that the address and plug in the fence device of {target} are not those of {node}."
    )
    cause = logged(f"the fencing of {target}{through} hit {node}", request.line, fix)
    return effect.because(cause).because(_swapped_device_mistake(evidence, site, target, node))


def _swapped_device_mistake(evidence: Evidence, site: Site | None, target: str, node: str) -> Chain:
    """Return the mistake in the target's device, or else one that names the node that was hit.

    In a twin, each of two swapped devices maps both nodes. Its host list says whose device it is.
    """
    devices = fencing.devices(site) if site else []
    listing = [device.id for device in devices if target.lower() in host_list(device)]
    hits = f"^{re.escape(target)} {re.escape(node)}$"
    in_own_device = mistake(evidence, site, SWAPPED, *listing, of=hits)
    return in_own_device or mistake(evidence, site, SWAPPED, node)


def _fence_race_chain(evidence: Evidence, first: Fact) -> Chain:
    """Return the chain of two nodes that fenced each other. `first` is the earlier request."""
    nodes = " and ".join(sorted((first.node, first.line.node)))
    effect = logged(f"{nodes} fenced each other", first.line).of(first.node, first.line.node)
    fix = "Give one fence device a pcmk_delay_base that is longer than a fencing takes."
    cause = logged("each had lost the other, and fenced it at the same time", first.line, fix)
    return effect.because(cause).because(mistake(evidence, evidence.inputs.present, RACE))
