"""Migrations: when a guest is outside the cluster, and which of two QEMU processes runs it."""

from math import inf

from quorate.record.boots import Life, life_of
from quorate.record.events import DomainChange, MigrationStep, OutageObjective
from quorate.record.power import Stretch
from quorate.record.timeline import Record

INCOMING, PAUSED, ARRIVED = "Started Migrated", "Suspended Migrated", "Resumed Migrated"
"""libvirt's events of a live migration: on the destination, the source, the destination."""


def old_host(record: Record, guest: str, moment_s: float) -> str | None:
    """Return the node that plays the old host, if `guest` was being migrated at `moment_s`."""
    steps = [e for e in record.of(MigrationStep) if e.guest == guest and e.at_s <= moment_s]
    return steps[-1].old_host if steps else None


def executing(record: Record, guest: str, life: Life, process: Stretch) -> Stretch:
    """Return the part of the QEMU `process`'s lifetime in which it may have executed `guest`.

    A live migration has two processes. The new one waits until libvirt resumes it. The old one is
    paused before that, and stays so unless the migration fails. The part of a process that is
    never resumed begins at infinity.
    """
    from_s, until_s = process
    of_boot = (
        change
        for change in record.of(DomainChange)
        if change.guest == guest and life_of(change) == life
    )
    changes = [change for change in of_boot if from_s <= change.at_s <= until_s]
    resumed_s = [change.at_s for change in changes if change.detail.startswith("Resumed ")]
    if any(change.detail == INCOMING for change in changes):
        from_s = min(resumed_s, default=inf)
    paused_s = (change.at_s for change in changes if change.detail == PAUSED)
    last_s = max(resumed_s, default=from_s)
    return Stretch(from_s, next((at_s for at_s in paused_s if at_s >= last_s), until_s))


def arrived_by_migration(record: Record, guest: str, moment_s: float | None) -> bool:
    """Return whether a live migration resumed `guest` at exactly `moment_s`."""
    wanted = guest, ARRIVED, moment_s
    return any(
        (change.guest, change.detail, change.at_s) == wanted for change in record.of(DomainChange)
    )


def in_force(record: Record, objective: OutageObjective) -> Stretch:
    """Return the period in which an outage must end to count against `objective`."""
    if not objective.from_now:
        return Stretch(-inf, inf)
    subject = objective.guest, objective.service
    same = (e for e in record.of(OutageObjective) if (e.guest, e.service) == subject)
    later_s = (e.at_s for e in same if e.from_now and e.at_s > objective.at_s)
    return Stretch(objective.at_s, next(later_s, inf))
