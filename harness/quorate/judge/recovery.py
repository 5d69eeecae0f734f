"""How far the recovery of a guest came, if it never answered again."""

from dataclasses import dataclass
from typing import Literal

from quorate.judge.measures.phases import exclusions
from quorate.judge.measures.spans import primary, running
from quorate.record.effects import effects_of
from quorate.record.events import ClusterView
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations, requests
from quorate.record.power import off, suspended
from quorate.record.status import Pacemaker
from quorate.record.timeline import Record
from quorate.storage.catalogue import (
    CONSTRAINTS,
    promoted,
)

Step = Literal["detection", "fencing", "stop", "promotion", "start", "answer"]
STEPS: dict[str, Step] = {
    "off": "fencing",
    "membership": "detection",
    "fenced": "fencing",
    "promoted": "promotion",
    "started": "start",
    "answer": "answer",
}
"""The step of a failover, by the moment that ends it."""
NOWHERE = "Pacemaker's scheduler can place {guest} nowhere"
NO_DEVICE = "no fence device covers {node}"
"""Why a wait was given up."""
RECENT_S = 3.0
"""What a node's agent saw this shortly before the end of the observation was still there."""


@dataclass(frozen=True)
class Recovery:
    """The first step that did not succeed."""

    guest: str
    step: Step
    node: str
    """The node that had to be noticed or fenced, or else the one that had to take the step."""
    fenced: str = ""
    """The guest's former node, if it was fenced."""


def recovery(record: Record, guest: str, since_s: float) -> Recovery | None:
    """Return the step at which the recovery of `guest` from its outage at `since_s` stopped.

    It is None if nobody saw the guest before the outage.
    """
    runs, end_s = running(record, guest), record.observed_until_s - RECENT_S
    old = max(
        (span for span in runs if span.first_s <= since_s),
        key=lambda span: span.first_s,
        default=None,
    )
    if old is None:
        return None
    host = old.node
    fault_s = max((fault.at_s for fault in record.faults if fault.at_s <= since_s), default=since_s)
    confirmed = {node for line, node in confirmations(record) if line.at_s >= fault_s}
    fenced = host if host in confirmed else ""
    if new := [span.node for span in runs if span.first_s > since_s and span.last_s >= end_s]:
        return Recovery(guest, "answer", new[-1], fenced)
    if not fenced and (
        step := _missing_step_of_fencing(record, host, fault_s)
        or _missing_step_on_old_node(record, guest, host)
    ):
        return Recovery(guest, step, host)
    if ready := [
        span for span in primary(record, guest) if span.first_s > since_s or span.last_s >= end_s
    ]:
        return Recovery(guest, "start", min(ready, key=lambda span: span.first_s).node, fenced)
    peer = next((node for node in record.topology.guests[guest].nodes if node != host), host)
    return Recovery(
        guest, "promotion" if guest in promoted(record.topology) else "start", peer, fenced
    )


def is_dead_end(record: Record, finding: Finding) -> bool:
    """Return whether `finding` is a wait that the configuration made hopeless.

    Such a wait has ended early, and more time had not helped. Lack of CPU can bar a guest too: by a
    failed action, or by a ban of the fence-peer handler.
    """
    reason, view = str(finding.facts.get("reason")), last_view(record)
    if any(
        NO_DEVICE.format(node=node) in reason for fault in record.faults for node in fault.victims
    ):
        return True
    bans = " ".join(ban for ban in view.bans if ban.startswith(CONSTRAINTS))
    guests = (
        guest for guest in record.topology.guests.values() if NOWHERE.format(guest=guest) in reason
    )
    return not view.failures and any(f"-{guest.volume}-" not in bans for guest in guests)


def last_view(record: Record) -> Pacemaker:
    """Return the last state that a quorate Pacemaker reported."""
    views = record.of(ClusterView)
    return views[-1].view if views else Pacemaker()


def _missing_step_of_fencing(record: Record, host: str, fault_s: float) -> Step | None:
    """Return "fencing" or "detection" if the recovery from the loss of `host` stopped there."""
    if any(node == host and line.at_s >= fault_s for line, node in requests(record)):
        return "fencing"
    sudden = (fault for fault in record.faults if effects_of(record, fault).power != "shut down")
    if not any(host in fault.may_be_fenced for fault in sudden):
        return None
    if any(line.at_s >= fault_s for line in exclusions(record, host)):
        return "fencing"
    lost = (*off(record, host), *suspended(record, host))
    return "detection" if any(halt.until_s >= record.observed_until_s for halt in lost) else None


def _missing_step_on_old_node(record: Record, guest: str, host: str) -> Step | None:
    """Return "stop" or "detection" if Pacemaker still has `guest` on its former node `host`."""
    resource_id = record.topology.guests[guest].resource
    for resource in last_view(record).resources:
        if resource.name == resource_id and host in resource.nodes and resource.role != "Starting":
            return (
                "stop"
                if resource.failed or resource.blocked or resource.role == "Stopping"
                else "detection"
            )
    return None
