"""A VM that has died or is paused, though Pacemaker did not stop it."""

import re
from collections.abc import Iterator

from quorate.incident import words
from quorate.incident.advice import Advice, Topic
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.drbd.losses import why_frozen
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.complaints import OF_MACHINE, complaint, why_denied, why_killed
from quorate.incident.spans import (
    LAST_S,
    NOTICE_S,
    OPERATION_S,
    RECOVERY_S,
    REPLY_S,
    SLACK_S,
    STANDING_S,
)
from quorate.incident.troubles import is_noise

QEMU = ("qemu", "kvm")
PASSED_ON = re.compile(r"monitor.*: .*\b(?:qemu|kvm)[\w-]*: ")
"""How libvirt repeats the last words of QEMU."""
ENDING = ("stop", "migrate_to", "migrate_from", "start")


def lost_vms(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of the first such VM of each node, unless a failed operation tells of it."""
    kills = [f for f in evidence.all(Kind.KILLED, from_s, until_s) if f.resource.startswith(QEMU)]
    kinds = (Kind.VM_DIED, Kind.VM_PAUSED)
    found = [*(fact for kind in kinds for fact in evidence.all(kind, from_s, until_s)), *kills]
    for fact in {fact.node: fact for fact in found[::-1]}.values():
        failed = evidence.first(Kind.FAILED, fact.at_s - SLACK_S, until_s, node=fact.node)
        if not failed and (fact in kills or not _is_ordered(evidence, fact)):
            yield why_lost_vm(evidence, fact)


def _is_ordered(evidence: Evidence, fact: Fact) -> bool:
    """libvirt logs the end of the monitor also for a VM that is stopped, or has migrated."""
    period = fact.at_s - SLACK_S, fact.at_s + NOTICE_S
    results = evidence.all(Kind.SUCCEEDED, *period, node=fact.node)
    is_halted = evidence.before(Kind.HALTED, fact.at_s, RECOVERY_S, node=fact.node)
    is_moving = evidence.before(Kind.BEGUN, fact.at_s, OPERATION_S, action="migrate_to")
    if is_moving and fact.line.agent_of:
        return True  # the target of a live migration is paused
    return bool(is_halted) or any(result.action in ENDING for result in results)


def why_silently_failed(evidence: Evidence, failure: Fact) -> Chain:
    """Return what the node shows about a failed operation of a VM, if its agent gave no reason."""
    node, at_s = failure.node, failure.at_s
    near = evidence.lines(node, at_s - NOTICE_S, at_s + NOTICE_S)
    if not any(line.program == f"VirtualDomain({failure.resource})" for line in near):
        return Chain()
    stops = evidence.all(Kind.LIBVIRT_STOPPED, at_s - STANDING_S, at_s, node=node)
    if stops and not evidence.first(Kind.LIBVIRT_STARTED, stops[-1].at_s, at_s, node=node):
        fix = f"Put {node} into standby before you stop libvirt there."
        return logged(f"libvirtd on {node} had been stopped", stops[-1].line, fix)
    gone = evidence.all(Kind.CARD_GONE, at_s - RECOVERY_S, at_s, node=node)
    ended = evidence.all(Kind.SUCCEEDED, at_s - RECOVERY_S, at_s, node=node)
    if failure.action != "monitor" or not gone or any(one.action in ENDING for one in ended):
        return Chain()
    effect = logged(f"a VM on {node} had ended, though Pacemaker stopped none", gone[-1].line)
    if evidence.has("qemu(", node):
        fetch = f"the audit log and the core dumps of {node}"
    else:
        fetch = f"the log of that VM in /var/log/libvirt/qemu on {node}"
    return effect.because(not_found(fetch, from_resource=True))


def why_lost_vm(evidence: Evidence, fact: Fact) -> Chain:
    """Return the chain of a VM that has died or is paused."""
    node, at_s, program = fact.node, fact.at_s, fact.line.program
    lines = evidence.lines(node, at_s - REPLY_S, at_s + 1)
    said = [e for e in lines if e.is_of_vm and e.is_complaint and not is_noise(e)]
    own_words = (e for e in said if e.program.startswith("qemu") or PASSED_ON.search(e.text))
    line = next(own_words, fact.line)
    stated = re.search(r"\(vm='([\w.-]+)'\)", line.text)
    name = stated[1] if stated else program.partition("(")[2].rstrip(")")
    what = "was paused" if fact.kind is Kind.VM_PAUSED else "died"
    search = f"Read the log of that VM in /var/log/libvirt/qemu on {node}."
    fix = Advice(search, topic=Topic.FIND_WHAT_ENDED_VM, node=node)
    effect = logged(f"{f'the VM {name}' if name else 'a VM'} on {node} {what}", fact.line, fix)
    effect = effect.of(name or node)
    kills = evidence.all(Kind.KILLED, at_s - NOTICE_S, at_s + SLACK_S, node=node)
    if own := [kill for kill in kills if kill.resource.startswith(QEMU)]:
        return effect.because(why_killed(evidence, own[0].line))
    below = why_denied(evidence, line)
    below = below or complaint(evidence, node, at_s - LAST_S, at_s + 1, OF_MACHINE)
    effect = effect.because(words.quoted(evidence, line))
    return effect.because(below or why_frozen(evidence, node, at_s))
