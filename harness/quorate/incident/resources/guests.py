"""A VM that has died or is paused, though Pacemaker did not stop it."""

import re
from collections.abc import Iterator

from quorate.incident import words
from quorate.incident.advice import Advice, Topic
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.drbd.losses import why_frozen
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.complaints import OF_MACHINE, deepest_complaint, why_denied, why_killed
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
    """Yield the chain of each node's first dead or paused VM, unless an operation failed."""
    kills = [
        kill
        for kill in evidence.all(Kind.KILLED, from_s, until_s)
        if kill.resource.startswith(QEMU)
    ]
    kinds = (Kind.VM_DIED, Kind.VM_PAUSED)
    signs = [*(fact for kind in kinds for fact in evidence.all(kind, from_s, until_s)), *kills]
    for fact in {fact.node: fact for fact in signs[::-1]}.values():
        failed = evidence.first(Kind.FAILED, fact.at_s - SLACK_S, until_s, node=fact.node)
        if not failed and (fact in kills or not _is_ordered(evidence, fact)):
            yield why_lost_vm(evidence, fact)


def _is_ordered(evidence: Evidence, fact: Fact) -> bool:
    """Return whether Pacemaker or a shutdown has ordered the end of the VM in `fact`.

    libvirt logs the end of the monitor also for a VM that is stopped, or has migrated.
    """
    period = fact.at_s - SLACK_S, fact.at_s + NOTICE_S
    results = evidence.all(Kind.SUCCEEDED, *period, node=fact.node)
    is_halted = evidence.before(Kind.HALTED, fact.at_s, RECOVERY_S, node=fact.node)
    is_moving = evidence.before(Kind.BEGUN, fact.at_s, OPERATION_S, action="migrate_to")
    if is_moving and fact.line.agent_of:
        return True  # the target of a live migration is paused
    return bool(is_halted) or any(result.action in ENDING for result in results)


def why_silently_failed(evidence: Evidence, failure: Fact) -> Chain:
    """Return why the VM's operation in `failure` failed, if its agent gave no reason."""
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
    if failure.action != "monitor" or not gone or any(result.action in ENDING for result in ended):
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
    complaints = [
        logged_line
        for logged_line in lines
        if logged_line.is_of_vm and logged_line.is_complaint and not is_noise(logged_line)
    ]
    own_words = (
        logged_line
        for logged_line in complaints
        if logged_line.program.startswith("qemu") or PASSED_ON.search(logged_line.text)
    )
    line = next(own_words, fact.line)
    stated = re.search(r"\(vm='([\w.-]+)'\)", line.text)
    name = stated[1] if stated else program.partition("(")[2].rstrip(")")
    what = "was paused" if fact.kind is Kind.VM_PAUSED else "died"
    search = f"Read the log of that VM in /var/log/libvirt/qemu on {node}."
    fix = Advice(search, topic=Topic.FIND_WHAT_ENDED_VM, node=node)
    vm = f"the VM {name}" if name else "a VM"
    effect = logged(f"{vm} on {node} {what}", fact.line, fix)
    effect = effect.of(name or node)
    kills = evidence.all(Kind.KILLED, at_s - NOTICE_S, at_s + SLACK_S, node=node)
    if kills_of_vms := [kill for kill in kills if kill.resource.startswith(QEMU)]:
        return effect.because(why_killed(evidence, kills_of_vms[0].line))
    below = why_denied(evidence, line)
    below = below or deepest_complaint(evidence, node, at_s - LAST_S, at_s + 1, OF_MACHINE)
    effect = effect.because(words.quote_as_cause(evidence, line))
    return effect.because(below or why_frozen(evidence, node, at_s))
