"""The causes of a failed test that lie inside a VM, above all the user's own."""

from math import inf

from quorate.incident.chain import Chain, configured
from quorate.incident.trial.recorded_evidence import RECORD
from quorate.judge.allowances import allowed_restart_s
from quorate.judge.judgement import Judgement
from quorate.judge.measures.restart import restarts
from quorate.judge.measures.write_loss import Losses, guest_of, writes_to
from quorate.record.events import Diagnosed, DomainChange, JournalLine
from quorate.record.finding import Finding
from quorate.record.power import Stretch
from quorate.record.timeline import Record

ASKED = "Issuing graceful shutdown request for domain {}."
BUTTON = (
    "In {0}, set `HandlePowerKey=poweroff` in /etc/systemd/logind.conf, or install acpid. "
    "If it only needs more time, raise the timeout of its stop operation."
)
CONFIRMS = "probably confirms writes before they are on its disk"
SYNC = (
    "Let its server sync before it answers: `synchronous_commit = on` and `fsync = on` for "
    "PostgreSQL, `innodb_flush_log_at_trx_commit = 1` for MariaDB, `appendfsync always` for Redis."
)
RAISE = "If {} is that slow on your cluster too, raise its `restart_s` in the plan."
SLOW_STOP_S = 60
"""A VM that still runs so long after its power button has not obeyed it."""


def cause_inside_vm(record: Record, judged: Judgement, lead: Finding, outside: Chain) -> Chain:
    """Return the cause of `lead`: one inside a VM, or else `outside`, that of the cluster."""
    if lead.is_of("I5"):
        return outside or _missing_sync(record, judged, guest_of(lead.subject)) or outside
    vm = next((guest for guest in record.topology.guests.values() if guest.image), None)
    if vm is None or not (lead.is_of("expected") or guest_of(lead.subject) == vm.name):
        return outside
    if not lead.is_of("expected", "unended", "limit"):
        return outside
    if waited_s := _ignored_shutdown_s(record, vm.name, vm.domain):
        text = f"{vm} did not shut down within {waited_s:.0f} s after its ACPI power button"
        return configured(text, RECORD, BUTTON.format(vm))
    if lead.is_of("limit.reads", "limit.writes") and allowed_restart_s(lead) == vm.restart_s > 0:
        outage = Stretch(lead.from_s or 0.0, lead.until_s or 0.0)
        took_s = outage.covered_s(restarts(record, vm.name, outage))
        if took_s - vm.restart_s >= lead.excess_s > 0:
            text = f"{vm} took {took_s:.0f} s to stop and boot, and `restart_s` is {vm.restart_s}"
            return outside or configured(text, RECORD, RAISE.format(vm))
    for seen in (diagnosis for diagnosis in record.of(Diagnosed) if diagnosis.subject == vm.name):
        text = seen.cause or f"{vm} runs on {seen.node}, but its service does not answer"
        return configured(text, RECORD, seen.fix) if seen.cause or not outside else outside
    return outside


def _missing_sync(record: Record, judged: Judgement, guest: str) -> Chain:
    """Return a chain if the lost writes of `guest` point to a server that does not sync.

    That is the user's own server, or one whose neighbours lost nothing.
    """
    stores = {name: losses for name, losses in judged.losses.items() if isinstance(losses, Losses)}
    losers = [name for name, losses in stores.items() if losses.lost]
    whole = [name for name, losses in stores.items() if guest_of(name) == guest and not losses.lost]
    if {*map(guest_of, losers)} != {guest}:
        return Chain()
    if (vm := record.topology.guests[guest]).image:
        return configured(f"{vm} {CONFIRMS}; the nodes show no cause", RECORD, SYNC)
    if len(losers) == 1 and whole and _lost_its_last(record, losers[0], stores[losers[0]]):
        return configured(f"{losers[0]} {CONFIRMS}; {whole[0]} lost none", RECORD, SYNC)
    return Chain()


def _lost_its_last(record: Record, store: str, losses: Losses) -> bool:
    """Return whether `losses` has the last write that `store` acknowledged before a fault."""
    writes = writes_to(record, store)
    for fault in record.faults:
        confirmed = [write.number for write in writes if (write.acknowledged_s or inf) < fault.at_s]
        if confirmed and confirmed[-1] in losses.lost:
            return True
    return False


def _ignored_shutdown_s(record: Record, guest: str, domain: str) -> float:
    """Return how many seconds Pacemaker waited in vain for `guest` to shut down, or 0."""
    for asked in (line for line in record.of(JournalLine) if ASKED.format(domain) in line.text):
        changes = (
            change
            for change in record.of(DomainChange)
            if (change.guest, change.node) == (guest, asked.node)
        )
        end = next(
            (
                change
                for change in changes
                if change.at_s > asked.at_s and change.detail.startswith("Stopped")
            ),
            None,
        )
        waited_s = (end.at_s if end else record.observed_until_s) - asked.at_s
        is_hit = any(asked.node in fault.may_be_fenced for fault in record.faults)
        was_destroyed = end and end.detail == "Stopped Destroyed"
        still_runs = not end and waited_s > SLOW_STOP_S and not is_hit
        if was_destroyed or still_runs:
            return waited_s
    return 0
