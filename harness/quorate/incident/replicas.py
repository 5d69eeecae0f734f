"""The states of DRBD's replicas, followed through the kernel's lines of 8.4 and 9."""

import re
from math import inf

from quorate.incident.evidence import Evidence
from quorate.incident.line import Line
from quorate.incident.messages import Fact, Kind, fact_of
from quorate.incident.spans import NOTICE_S
from quorate.record.messages import DRBD
from quorate.site.site import short

BROKEN = ("NetworkFailure", "Timeout", "BrokenPipe", "ProtocolError")
"""A connection that is ended in order goes through Disconnecting or TearDown."""
CONNECTED = ("Connected", "Established")
UNCONNECTED = ("WFConnection", "Connecting", "Unconnected", "WFReportParams", "StandAlone")
PEER_IS_OUT = ("3", "4", "7")
"""The exit codes with which a fence-peer handler lets DRBD go on."""
MOST_CHANGES = 100
"""So many changes of a state are followed. A link that flaps has thousands."""
PREFIX = re.compile(DRBD)
REMARK = re.compile(
    r"(?i)shut down by peer|reset by peer|expired|ko.?count|finish a request|short read|differ"
    r"|!$|broken|discard|aborting|not enough|no usable|both"
)
"""DRBD's words for trouble, beside the usual ones."""
ROUTINE = re.compile(r"= \{ cs:|helper command|^\S+ .*: (?:Aborting|Declined|Preparing) .*state ch")


def is_bad(change: Fact) -> bool:
    """Return whether a change may take a copy, the connection or the quorum from a resource."""
    state, value = change.action, change.detail
    if state == "conn":
        return value in (*BROKEN, "StandAlone") or is_refusal(change)
    if change.former == "Attaching":
        return value != "UpToDate"
    return may_be_disk_error(change) or (state, value) in (("pdsk", "Failed"), ("quorum", "no"))


def is_refusal(change: Fact) -> bool:
    """Return whether a change ends a connection before it was complete."""
    is_early = change.former in ("WFReportParams", "Connecting")
    return is_early and change.detail in ("Disconnecting", "StandAlone")


def may_be_disk_error(change: Fact) -> bool:
    """Return whether an I/O error makes such a change, with `on-io-error` detach or pass_on."""
    is_spoilt = (change.former, change.detail) == ("UpToDate", "Inconsistent")
    return change.action == "disk" and (change.detail == "Failed" or is_spoilt)


def is_frozen(change: Fact) -> bool:
    """Return whether a change suspends I/O for another reason than the quorum."""
    return change.action in ("susp", "susp-io") and change.detail not in ("0", "no", "quorum")


def is_same_resource(first: str, second: str) -> bool:
    """Return whether two names may be of one resource. 8.4 logs some lines by their device."""
    if first == second:
        return True
    is_device = [bool(re.fullmatch(r"drbd\d+", name)) for name in (first, second)]
    return is_device[0] != is_device[1]


def state_changes(
    evidence: Evidence, fact: Fact, state: str, from_s: float = -inf, until_s: float = inf
) -> list[Fact]:
    """Return the changes of one `state` of the replica that `fact` is about, on its node."""
    facts = evidence.all(Kind.REPLICA, from_s, until_s, node=fact.node, action=state)
    facts = facts[-MOST_CHANGES:] if from_s == -inf else facts[:MOST_CHANGES]
    return [change for change in facts if is_same_resource(change.resource, fact.resource)]


def other_end(evidence: Evidence, broken: Fact) -> Fact | None:
    """Return the line in which the peer has lost the same connection. Only DRBD 9 names it."""
    period = broken.at_s - NOTICE_S, broken.at_s + NOTICE_S
    for change in evidence.all(Kind.REPLICA, *period, action="conn"):
        is_peer = short(broken.target) in ("", short(change.node)) and change.node != broken.node
        if is_peer and change.detail in BROKEN and short(change.target) in ("", short(broken.node)):
            return change
    return None


def current_states(evidence: Evidence, node: str, at_s: float, *states: str) -> list[Fact]:
    """Return the last change of `states` for each replica on `node`, from its boot to `at_s`."""
    boots = evidence.all(Kind.BOOTED, until_s=at_s, node=node)
    from_s = boots[-1].at_s if boots else -inf
    last_by_resource = {}
    for state in states:
        for change in evidence.all(Kind.REPLICA, from_s, at_s, node=node, action=state)[
            -MOST_CHANGES:
        ]:
            last_by_resource[change.resource] = change
    return list(last_by_resource.values())


def drbd_complaints(evidence: Evidence, fact: Fact, before_s: float, after_s: float) -> list[Line]:
    """Return DRBD's complaints about the resource of `fact`, around its time."""
    lines = evidence.lines(fact.node, fact.at_s - before_s, fact.at_s + after_s)
    return [line for line in lines if _is_about_replica(line, fact) and _is_remark(line)]


def _is_about_replica(line: Line, fact: Fact) -> bool:
    """Return whether `line` is DRBD's, about the resource and the peer of `fact`."""
    prefix = PREFIX.match(line.text)
    if not prefix or not is_same_resource(prefix["resource"], fact.resource):
        return False
    return not fact.target or prefix["target"] in (None, fact.target)


def _is_remark(line: Line) -> bool:
    """Return whether a `line` of DRBD complains, and is no change of a state and no routine."""
    if not (line.is_complaint or REMARK.search(line.text)):
        return False
    return not (fact_of(line) or ROUTINE.search(line.text) or " -> " in line.text)
