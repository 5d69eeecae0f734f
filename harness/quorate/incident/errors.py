"""Errors of the stack whose effect is not in the logs, as in an excerpt; and those set aside."""

import re
from collections.abc import Iterator

from quorate.incident import words
from quorate.incident.advice import advice_for_complaint
from quorate.incident.chain import Chain, Fix, logged
from quorate.incident.evidence import Evidence
from quorate.incident.line import Line
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.complaints import OF_MACHINE, deepest_complaint, is_of_boot, why_denied
from quorate.incident.replicas import PREFIX
from quorate.incident.resources.operations import NOUNS, why_barred
from quorate.incident.spans import LAST_S, NOTICE_S, OPERATION_S, REPLY_S, SLACK_S
from quorate.incident.troubles import Trouble, is_denial, is_noise, trouble_of

CHANGE_S = 60.0
"""So near to an orderly start or stop, daemons miss each other and say so."""
ORDERLY = (Kind.SHUTDOWN, Kind.HALTED, Kind.STOPPED)
LEAST_RETRANSMITS, MOST_SOURCES = 10, 3
OF_DISK = re.compile(r"(?i)local (?:disk|i/?o)|meta.data|(?:read|write): error")
DETECTOR = re.compile(
    r"(?i)command line|lockup detector|stall warnings|machine check (?:injector|architecture)"
)
"""A booting kernel names its options and detectors. Any other grave line is an incident."""


def unexplained_errors(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield a chain for the most telling unresolved error, and for those of other agents."""
    period = from_s, until_s
    if stated := evidence.first(Kind.NO_DEVICE, *period):
        cause = words.quote_as_cause(evidence, stated.line, "Add a fence device for each node.")
        yield logged("Pacemaker starts no resource", stated.line).because(cause)
        return
    if bar := evidence.first(Kind.BARRED, *period):
        yield why_barred(evidence, bar, bar.resource, bar.at_s)
        return
    errors = evidence.all(Kind.ERROR, *period)
    lines = [
        words.as_agent_output(error.line)
        for error in errors
        if not _is_harmless(evidence, error, errors)
    ]
    lines = [line for line in lines if not is_denial(line)] or lines
    for _ in range(MOST_SOURCES):
        if line := words.most_telling(lines):
            yield _chain_of_error(evidence, _first_of_burst(line, lines))
            source = line.node, line.agent_of
            lines = [
                other
                for other in lines
                if other.agent_of and (other.node, other.agent_of) != source
            ]


def errors_without_result(
    evidence: Evidence, from_s: float, until_s: float, chains: list[Chain]
) -> Iterator[Chain]:
    """Yield the errors of the agents of an incident's resources, if no failure follows them."""
    links = [link for chain in chains for link in chain.links]
    names, places = {name for link in links for name in link.about}, {link.place for link in links}
    errors = evidence.all(Kind.ERROR, from_s, until_s)
    lines_by_agent: dict[tuple[str, str], list[Line]] = {}
    for error in (error for error in errors if error.line.agent_of in names):
        same = {"node": error.node, "resource": error.line.agent_of}
        has_result = evidence.first(Kind.FAILED, error.at_s - SLACK_S, until_s, **same)
        if not (has_result or _is_harmless(evidence, error, errors)):
            lines_by_agent.setdefault((error.node, error.line.agent_of), []).append(
                words.as_agent_output(error.line)
            )
    for lines in lines_by_agent.values():
        if places.isdisjoint(other.place for other in lines) and (
            line := words.most_telling(lines)
        ):
            chain, below = _chain_of_error(evidence, line), _libvirt_complaint(evidence, line)
            yield chain.because(below) if below else chain


def _libvirt_complaint(evidence: Evidence, error: Line) -> Chain:
    """Return what libvirt or QEMU complained of right before an error of a VM's agent."""
    near = evidence.lines(error.node, error.at_s - SLACK_S, error.at_s + 1)
    complaints = [
        candidate
        for candidate in near
        if candidate.is_of_vm and candidate.is_complaint and not is_noise(candidate)
    ]
    if not (error.program.startswith("VirtualDomain") and (line := words.most_telling(complaints))):
        return Chain()
    return words.quote_as_cause(
        evidence, line, words.what_is_missing(evidence, line, error.agent_of)
    )


def _first_of_burst(line: Line, lines: list[Line]) -> Line:
    """Return the first error of the burst of DRBD in which `line` stands, or else `line`.

    DRBD's later errors follow from its first one, whatever their words.
    """
    if not (prefix := PREFIX.match(line.text)):
        return line
    near = (
        other
        for other in lines
        if other.node == line.node and 0 <= line.at_s - other.at_s <= SLACK_S
    )
    return next((other for other in near if other.text.startswith(prefix[0])), line)


def _chain_of_error(evidence: Evidence, line: Line) -> Chain:
    """Return the chain of an error `line`: its effect, its words, and the trouble below it."""
    if is_denial(line):
        effect = logged(f"a program on {line.node} was denied an access", line).of(line.node)
        return effect.because(why_denied(evidence, line))
    node, trouble = line.node, trouble_of(line)
    fix: Fix
    if _is_of_disk(line):
        fix = f"Check the disk below that device on {node}, and the free space of a thin pool."
    elif trouble:
        fix = advice_for_complaint(trouble, line)
    else:
        fix = words.what_is_missing(evidence, line, line.agent_of)
    cause = words.quote_as_cause(evidence, line, fix)
    deeper = {*OF_MACHINE} - ({Trouble.FILES} if PREFIX.match(line.text) else set())
    below = why_denied(evidence, line)
    below = below or deepest_complaint(evidence, node, line.at_s - LAST_S, line, deeper)
    if below and below.place != line.place and trouble not in OF_MACHINE[:3]:
        cause = cause.because(below)
    return _effect_of_error(evidence, line).because(cause)


def _is_of_disk(line: Line) -> bool:
    """Return whether `line` is a message of DRBD about a disk."""
    return bool(PREFIX.match(line.text) and OF_DISK.search(line.text))


def _effect_of_error(evidence: Evidence, line: Line) -> Chain:
    """Return what the error `line` has hit, as the first link of its chain."""
    node, name = line.node, line.agent_of
    if name and (begun := _unfinished_operation(evidence, line)):
        text = f"the {NOUNS.get(begun.action, begun.action)} of {name} on {node} met an error"
        return logged(text, begun.line).of(name)
    others = {"kernel": "the kernel", "systemd": "a service", words.AGENT: "an agent"}
    who = "DRBD" if PREFIX.match(line.text) else others.get(line.program, line.program)
    return logged(f"{name or who} on {node} had an error", line).of(name or node)


def _unfinished_operation(evidence: Evidence, line: Line) -> Fact | None:
    """Return the operation in which an agent logged `line`, if that had not succeeded yet."""
    same = {"node": line.node, "resource": line.agent_of}
    begun = evidence.before(Kind.BEGUN, line.at_s, OPERATION_S, **same)
    is_over = begun and evidence.first(Kind.SUCCEEDED, begun.at_s, line.at_s, **same)
    return None if is_over else begun


def _is_harmless(evidence: Evidence, error: Fact, errors: list[Fact]) -> bool:
    """Return whether healthy clusters log `error` too, or something has made it good."""
    line, node, at_s = error.line, error.node, error.at_s
    trouble = trouble_of(line)
    if trouble in (Trouble.HARDWARE, Trouble.KERNEL):
        return is_of_boot(evidence, line) and bool(DETECTOR.search(line.text))
    if is_denial(line):  # healthy nodes have many, so it counts only at the very end of a log
        return bool(evidence.lines(node, at_s + SLACK_S))
    if "Retransmit List" in line.text:
        return len(errors) < LEAST_RETRANSMITS
    if _is_of_disk(line):  # no later success makes it good
        return False
    if any(evidence.first(kind, at_s - 3 * CHANGE_S, at_s + SLACK_S) for kind in ORDERLY):
        return True
    if line.agent_of or line.is_of_vm or line.text.endswith("]") or line.program == "kernel":
        return _went_well(evidence, error) or _is_routine(evidence, line)
    if line.program == "corosync" and not trouble:  # it has formed a membership all the same
        return bool(evidence.first(Kind.MEMBERS, at_s, at_s + REPLY_S, node=node))
    return bool(evidence.first(Kind.ACCEPTED, at_s, at_s + CHANGE_S, node=node))


def _went_well(evidence: Evidence, error: Fact) -> bool:
    """Return whether `error` came in an operation that succeeded, or in a probe."""
    same = {"node": error.node} | ({"resource": error.resource} if error.resource else {})
    from_s, until_s = error.at_s - 1, error.at_s + (OPERATION_S if error.resource else NOTICE_S)
    kinds = (Kind.SUCCEEDED, Kind.ABSENT)
    return any(evidence.first(kind, from_s, until_s, **same) for kind in kinds)


def _is_routine(evidence: Evidence, line: Line) -> bool:
    """Return whether Pacemaker has gone on without a failure, or DRBD has got its way."""
    if line.program == "kernel":
        after = evidence.all(Kind.REPLICA, line.at_s, line.at_s + REPLY_S, node=line.node)
        is_retried = any(change.detail in ("Primary", "Secondary", "TearDown") for change in after)
        return not trouble_of(line) and ("by peer" in line.text or is_retried)
    later = evidence.lines(line.node, line.at_s + CHANGE_S)
    has_pacemaker = evidence.has(("pacemaker", "crmd"), line.node)
    return bool(later and has_pacemaker and not _unfinished_operation(evidence, line))
