"""I11 and I12: a fault relocates only guests of the node that it hits, and none fails back."""

import re
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import pairwise

from quorate.judge.measures.effects import active, can_disturb, can_stop, fenced_instead
from quorate.judge.measures.migration import old_host
from quorate.judge.measures.outage import read_subjects, reads, reboots, writes
from quorate.judge.measures.spans import GuestProcess, processes
from quorate.judge.measures.write_loss import stores_of
from quorate.record.boots import samples_by_boot
from quorate.record.events import DomainChange, FaultInjecting, OutageObjective, Read
from quorate.record.finding import Finding
from quorate.record.journal_lines import quorum_changes
from quorate.record.power import power_loss_s
from quorate.record.rules import conduct
from quorate.record.rules.rule import Rule
from quorate.record.timeline import Record

LONGEST_S = {"reads": 10.0, "writes": 30.0}
"""Longest outage of a bystander for which the test states no limit. In emulation its writes are
held for 10 to 17 s when its peer loses power, until the fencing is confirmed."""
HALTED = re.compile(r"(lifecycle: (Suspended (?!Migrated)|PMSuspended|Crashed)|watchdog|reboot)")
"""Events of libvirt after which a guest's process is still there, but the guest was disturbed."""


def bystanders_undisturbed(record: Record) -> Iterator[Finding]:
    """I11: a guest that no fault may disturb does not stop, move or reboot, and serves its clients.

    A fault may disturb the guests on its victims if its `disturbs_guests` is set. A node that loses
    quorum by two faults together must stop its guests, so that is no breach either.
    """
    for guest in record.opened.guests:
        can_harm = partial(can_stop, record, guest=guest)
        boots = reboots(record, guest)
        for process in processes(record, guest):
            for moment_s, rule in _disturbances(record, guest, process, boots):
                if moment_s >= record.settled_s and not _is_excused(
                    record, process, moment_s, can_harm
                ):
                    yield rule(
                        guest, moment_s, node=process.node, gentle=_gentle_fault(record, process)
                    )
                    break
            else:
                yield from _halts_reported_by_libvirt(record, guest, process, can_harm)
        yield from _outages_without_limit(record, guest)


def no_failback(record: Record) -> Iterator[Finding]:
    """I12: a guest that failed over does not return to the node that was hit.

    It may return if a fault hits the node that it moved to, or gets that node fenced: then it fails
    over once more.
    """
    for guest in record.opened.guests:
        runs = processes(record, guest)
        reported: set[str] = set()
        for fault in record.faults:
            hit = _nodes_hit(record, fault)
            for origin in (
                process for process in runs if process.alive_at(fault.at_s) and process.node in hit
            ):
                later = [process for process in runs if process.started_s > fault.at_s]
                back = _failback(record, guest, origin, later)
                if back and origin.node not in reported:
                    reported.add(origin.node)
                    yield back


def _halts_reported_by_libvirt(
    record: Record, guest: str, process: GuestProcess, can_harm: Callable[[FaultInjecting], bool]
) -> Iterator[Finding]:
    """Yield what libvirt reports of a process that runs on: a pause, a crash, a reset."""
    for change in record.of(DomainChange):
        at_s, event = change.at_s, f"{change.event}: {change.detail}".strip(": ")
        is_of_process = (change.guest, change.node) == (guest, process.node) and process.alive_at(
            at_s
        )
        watched = at_s >= record.settled_s and not old_host(record, guest, at_s)
        if (
            is_of_process
            and watched
            and HALTED.match(event)
            and not _is_excused(record, process, at_s, can_harm)
        ):
            gentle = _gentle_fault(record, process)
            yield conduct.reported(guest, at_s, node=process.node, event=event, gentle=gentle)


def _outages_without_limit(record: Record, guest: str) -> Iterator[Finding]:
    """Yield long outages of a guest that runs on, if the test states no limit for the service."""
    limited = {(objective.guest, objective.service) for objective in record.of(OutageObjective)}
    services = [
        (subject, "reads", reads(record, subject)) for subject in read_subjects(record, guest)
    ]
    services += [(store, "writes", writes(record, store)) for store in stores_of(record, guest)]
    can_harm = partial(can_disturb, record, guest=guest)
    for subject, service, outages in services:
        if (guest, service) in limited:
            continue
        for outage in outages:
            host = next(
                (
                    process
                    for process in processes(record, guest)
                    if process.alive_at(outage.began_s)
                ),
                None,
            )
            too_long = outage.length.total_seconds() > LONGEST_S[service]
            # It begins with the last answer, which comes before the fault. And a node that loses
            # its peer holds its writes before it knows that it has no quorum.
            missed_s = outage.began_s + max(1.0, outage.resolution.total_seconds())
            moments = missed_s, outage.began_s + LONGEST_S[service]
            if (
                too_long
                and host
                and not any(_is_excused(record, host, at_s, can_harm) for at_s in moments)
            ):
                ends = outage.began_s, outage.ended_s
                rule = conduct.no_reads if service == "reads" else conduct.no_writes
                gentle = _gentle_fault(record, host)
                yield rule(subject, ends, limit=LONGEST_S[service], node=host.node, gentle=gentle)
                break


def _gentle_fault(record: Record, process: GuestProcess) -> str | None:
    """Return a fault of the process's node under which its guests must keep running."""
    gentle = (
        fault.fault
        for fault in record.faults
        if process.node in fault.victims and not fault.disturbs_guests
    )
    return next(gentle, None)


def _disturbances(
    record: Record, guest: str, process: GuestProcess, boots: Sequence[tuple[float, str]]
) -> Iterator[tuple[float, Rule[Finding, ...]]]:
    """Yield the time and the rule of each known stop, or reboot in place, of `process`.

    The previous boot id must be of the same process: a guest that was moved or restarted answers
    with another boot id too.
    """
    for moment_s, boot in boots:
        samples = (
            read for read in record.of(Read) if read.guest == guest and read.boot not in ("", boot)
        )
        before = any(process.started_s <= sample.at_s < moment_s for sample in samples)
        if before and process.alive_at(moment_s):
            yield moment_s, conduct.rebooted
    if process.ended_s is not None and not old_host(record, guest, process.ended_s):
        yield process.ended_s, conduct.stopped
    for last, now in pairwise(samples_by_boot(record).get(process.life, ())):
        if guest in dict({*last.signs} - {*now.signs}) and process.alive_at(now.at_s):
            yield now.at_s, conduct.stopped  # a part of it, as its server


def _is_excused(
    record: Record,
    process: GuestProcess,
    moment_s: float,
    can_harm: Callable[[FaultInjecting], bool],
) -> bool:
    """Return whether a harmful fault or a lost quorum hit the node of `process` by `moment_s`.

    `can_harm` says which faults count.
    """
    hit = any(
        can_harm(fault)
        and process.node in _nodes_hit(record, fault)
        and (
            not _lifted_by(record, fault, process.started_s)
            or _ended_by_fencing(record, fault, process, moment_s)
        )
        for fault in active(record, moment_s)
    )
    earlier = [fault for fault in record.faults if fault.at_s <= moment_s]
    lost_quorum = any(
        not has_quorum and line.node == process.node and earlier[0].at_s <= line.at_s <= moment_s
        for line, has_quorum in (quorum_changes(record) if len(earlier) > 1 else ())
    )
    return hit or lost_quorum


def _nodes_hit(record: Record, fault: FaultInjecting) -> tuple[str, ...]:
    """Return the victims of `fault`, and the nodes that were fenced in their place."""
    return *fault.victims, *fenced_instead(record, fault)


def _lifted_by(record: Record, fault: FaultInjecting, moment_s: float) -> bool:
    """Return whether `fault` had been lifted by `moment_s`."""
    lifted_s = record.lifted_s(fault)
    return lifted_s is not None and lifted_s <= moment_s


def _ended_by_fencing(
    record: Record, fault: FaultInjecting, process: GuestProcess, moment_s: float
) -> bool:
    """Return whether the fencing for `fault` had ended `process` by `moment_s`.

    A slow fence device acts after the fault has ended, and a guest may have started there by then.
    """
    lost_s = power_loss_s(record, process.node, fault.at_s)
    if lost_s is None or process.ended_s is None or process.node not in fault.may_be_fenced:
        return False
    return process.started_s <= lost_s <= min(process.ended_s, moment_s)


def _failback(
    record: Record, guest: str, origin: GuestProcess, later: Sequence[GuestProcess]
) -> Finding | None:
    """Return a finding if a process started on `origin` after the guest had moved away."""
    moved = next((process for process in later if process.node != origin.node), None)
    if moved is None:
        return None
    returned = next(
        (
            process
            for process in later
            if process.node == origin.node and process.started_s > moved.started_s
        ),
        None,
    )
    if returned is None:
        return None
    for fault in record.faults:
        if moved.node in fault.victims and can_stop(record, fault, guest):
            hit_meanwhile = moved.started_s <= fault.at_s <= returned.started_s
            if hit_meanwhile or _ended_by_fencing(record, fault, moved, returned.started_s):
                return None
    return conduct.failback(guest, returned.started_s, node=origin.node, from_=moved.node)
