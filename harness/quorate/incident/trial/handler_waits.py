"""A fence-peer handler that went on waiting, while DRBD held the writes or a promotion."""

import re
from collections.abc import Iterator
from math import inf

from quorate.incident.advice import advice_of_rule
from quorate.incident.chain import Chain, logged
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.mistakes import fix_of, mistake
from quorate.incident.spans import NOTICE_S, SLACK_S
from quorate.judge.measures.write_loss import guest_of
from quorate.plan.timers import HANDLER_POLL_S
from quorate.record.finding import Finding
from quorate.record.timeline import Record
from quorate.site.drbd import installed_wrappers, replication

SHORTER = advice_of_rule("handler-outlasts-promotion", "Give the handler a shorter `--timeout`.")
BACK = "{node} was back in Corosync without Pacemaker, which the handler does not take for fenced"


def waiting_handler(record: Record, evidence: Evidence, broken: Finding) -> Chain:
    """Return the handler for which the outage of `broken` waited, though no fencing was due."""
    guest = record.topology.guests.get(guest_of(broken.subject))
    if not (guest and broken.is_of("unended", "limit.reads", "limit.writes", "limit.phase")):
        return Chain()
    until_s = broken.until_s if broken.is_of("limit") else None
    period = (broken.from_s or record.settled_s) - SLACK_S, until_s or record.observed_until_s
    for call, end in _handler_calls(evidence, guest.volume, *period):
        end_s = end.at_s if end else record.observed_until_s
        asked = evidence.all(Kind.FENCE_ASKED, record.settled_s, end_s)
        done = evidence.all(Kind.FENCED, record.settled_s, end_s)
        fenced = next((fencing for fencing in done if fencing.node != call.node), None)
        waited_s = end_s - max(call.at_s, fenced.at_s if fenced else -inf)
        handler = f"DRBD's fence-peer handler of {call.resource} on {call.node}"
        how = (
            f"ended only after {waited_s:.0f} s" if end else f"had not ended after {waited_s:.0f} s"
        )
        is_cause = waited_s >= broken.excess_s / 2 if end and broken.is_of("limit") else True
        if fenced and is_cause and waited_s > HANDLER_POLL_S + SLACK_S:
            text = f"{fenced.node} was fenced, but {handler} {how}"
            return logged(text, call.line).because(_why_unnoticed(evidence, fenced, end_s))
        if not (asked or done) and is_cause and waited_s > NOTICE_S:
            cause = mistake(evidence, evidence.inputs.present, "handler-outlasts-promotion")
            return logged(f"{handler} {how}", call.line, SHORTER).because(cause)
    return Chain()


def _handler_calls(
    evidence: Evidence, volume: str, from_s: float, until_s: float
) -> Iterator[tuple[Fact, Fact | None]]:
    """Yield each call of a handler with its end. DRBD repeats that of a promotion: they are one."""
    calls = evidence.all(Kind.HANDLER, from_s, until_s, resource=volume)
    for node in dict.fromkeys(call.node for call in calls):
        calls_of_node = [call for call in calls if call.node == node]
        first = calls_of_node[0]
        for call, following in zip(calls_of_node, [*calls_of_node[1:], None], strict=True):
            end = evidence.first(Kind.HANDLED, call.at_s, node=node, resource=volume)
            if following and end and following.at_s - end.at_s < SLACK_S:
                continue
            gone = (Kind.OFF, Kind.FENCED, Kind.BOOTED)
            if end or not any(evidence.first(kind, call.at_s, node=node) for kind in gone):
                yield first, end
            first = following or first


def _why_unnoticed(evidence: Evidence, fenced: Fact, until_s: float) -> Chain:
    """Return why DRBD's fence-peer handler has not noticed the fencing `fenced`."""
    site = evidence.inputs.present
    links = [*replication.links(site)] if site else []
    if site and any(replication.misreads_cib(site, link) for link in links):
        return mistake(evidence, site, "handler-misreads-cib")
    back = evidence.first(Kind.JOINED, fenced.at_s, until_s, node=fenced.node)
    lines = evidence.lines(fenced.node, fenced.at_s - NOTICE_S, until_s)
    texts = [line.text for line in lines if line.program == "pacemakerd"]
    if not back or (texts and not re.search("Shutdown complete|staying down", texts[-1])):
        return Chain()
    outdated = mistake(evidence, site, "wrapper-outdated")
    if not outdated and site and any(installed_wrappers.copies(site, link) for link in links):
        return Chain()  # today's wrapper knows that state
    is_wrapper = site and any(installed_wrappers.is_called(site, link) for link in links)
    fix = fix_of(evidence, "wrapper-outdated" if is_wrapper else "fence-handler-missing")
    return logged(BACK.format(node=fenced.node), back.line, fix).because(outdated)
