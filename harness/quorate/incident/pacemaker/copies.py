"""Why a resource ran twice, or its replicas diverged."""

from collections.abc import Iterator

from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.drbd.promotion import why_diverged
from quorate.incident.evidence import Evidence
from quorate.incident.fencing.causes import fencing_is_off
from quorate.incident.messages import Fact, Kind
from quorate.incident.resources.operations import failures
from quorate.incident.spans import LAST_S, SLACK_S


def two_copies(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chains of a split brain, and of each resource that was active twice."""
    for fact in evidence.all(Kind.SPLIT_BRAIN, from_s, until_s)[:1]:
        fix = "Decide which replica to discard, and connect it with --discard-my-data."
        cause = fencing_is_off(evidence, fact.at_s) or why_diverged(evidence, fact)
        effect = logged(f"{fact.resource} had a split brain", fact.line).of(fact.resource)
        yield effect.because(cause).then(fix)
    for fact in evidence.all(Kind.ACTIVE_TWICE, from_s, until_s):
        if not failures(evidence, from_s, fact.at_s + SLACK_S, resource=fact.resource):
            effect = logged(f"{fact.resource} was active on several nodes", fact.line)
            effect = effect.of(fact.resource)
            cause = started_outside(evidence, fact) or fencing_is_off(evidence, fact.at_s)
            yield effect.because(cause or not_found("what else starts it: systemd, libvirt, cron"))


def unequal_replicas(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of each resource whose verification has found a difference."""
    lasts = {fact.resource: fact for fact in evidence.all(Kind.UNEQUAL, from_s, until_s)}
    for name, fact in lasts.items():
        effect = logged(f"a verification found blocks of {name} out of sync", fact.line).of(name)
        cause = not_found("the kernel logs since the last verification, and the disks' SMART data")
        fix = "Verify again. If the same blocks differ, find the bad replica and resync it."
        yield effect.because(cause).then(fix)


def started_outside(evidence: Evidence, twice: Fact) -> Chain:
    """Return a chain if the resource that ran `twice` was started outside Pacemaker at a boot."""
    name = twice.resource
    probe = evidence.before(Kind.SUCCEEDED, twice.at_s, LAST_S, resource=name, action="probe")
    if not (probe and (boot := evidence.before(Kind.BOOTED, probe.at_s, node=probe.node))):
        return Chain()
    node = probe.node
    if evidence.first(Kind.BEGUN, boot.at_s, probe.at_s, node=node, resource=name, action="start"):
        return Chain()
    fix = f"Let only Pacemaker start {name}: disable its unit or its autostart on each node."
    text = f"{name} was started outside of Pacemaker after the boot of {node}"
    return logged(text, probe.line, fix)
