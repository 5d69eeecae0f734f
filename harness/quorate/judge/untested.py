"""What a test did not test: it ended with its promise, or its target cannot show it."""

from collections.abc import Iterator, Sequence

from quorate.judge.invariants.catalogue import CATALOGUE, coverage, invariants_of, is_judged
from quorate.judge.invariants.copies import unexplained_copies
from quorate.judge.measures.defaults import spared_s
from quorate.judge.measures.snapshots import agents_see
from quorate.judge.measures.write_loss import redundant_again, stores_of, stores_read
from quorate.judge.results import Timed
from quorate.record.boots import AGENT
from quorate.record.events import (
    LossObjective,
    OutageObjective,
    PhaseObjective,
    Recovered,
    RedundancyObjective,
)
from quorate.record.finding import Finding
from quorate.record.observers import CONSOLES, ECHOES, HOST_LOAD, JOURNALS, POWER_LOG
from quorate.record.power import away
from quorate.record.rules import notes
from quorate.record.timeline import Record
from quorate.storage.catalogue import exclusive, replicated

AFTER_RETURN = ("I7", "I8", "I12")
"""Invariants that only show when the cluster is as before the fault."""
OF_STORAGE = ("I2", "I3", "I7", "I10")
"""Invariants with a part about the roles or states of the storage."""
SHOWS = {
    ECHOES.name: "outages of ping",
    HOST_LOAD.name: "whether the nodes got enough CPU time",
    CONSOLES.name: "alarms on the consoles (I9)",
    POWER_LOG.name: "whether a node that rebooted had lost its power (I6)",
    AGENT: "the phases of a failover, and the time until redundancy",
    JOURNALS.name: "the times of detection and fencing",
}
"""What an observer shows, beside the invariants that need it."""


def untested(record: Record) -> Iterator[Finding]:
    """Yield a note for each thing that the test did not wait for, observe or limit."""
    if not record.return_awaited:
        absent = [node for node in record.opened.nodes if away(record, node)]
        yield from [notes.untested_return(node) for node in absent] or [notes.untested_end()]
    yield from (notes.unobserved(what) for what in _unobserved_parts(record))
    yield from map(notes.differing, unexplained_copies(record))
    yield from _unlimited_resyncs(record)


def _unlimited_resyncs(record: Record) -> Iterator[Finding]:
    """Yield the time until an own VM was redundant again, unless the user has limited it."""
    limited = {objective.guest for objective in record.of(RedundancyObjective)}
    for name in {*replicated(record.topology)} - limited if record.of(Recovered) else ():
        if record.topology.guests[name].image and (took := redundant_again(record, name)):
            yield notes.unlimited_resync(name, value=took.total_seconds() + spared_s(record, name))


def _unobserved_parts(record: Record) -> Iterator[str]:
    """Yield in words what the observers of the record's target cannot show."""
    for invariant in invariants_of(record):
        if not (record.has_observers(*invariant.needs) and is_judged(record, invariant.number)):
            yield f"that {invariant.sentence} ({invariant.number})"
    yield from (what for observer, what in SHOWS.items() if not record.has_observers(observer))
    if storage := record.topology.unseen_storage:
        yield f"the roles and states of {storage} during the fault"
    for name, guest in record.topology.guests.items():
        if not _takes_writes(record, name):
            yield f"writes to {name}"
            if sign := record.opened.probed_by.get(name):
                yield f"whether {name} serves, since only its {sign} was probed"
        if guest.image:
            yield f"alarms on the console of {name}, and whether it rebooted in place"
            if guest.firmware == "uefi" and record.opened.acceleration == "tcg":
                yield f"the UEFI boot of {name}, which a GRUB of the lab replaces in emulation"
        if guest.kind != "vm" and not agents_see(record, name):
            yield f"where {name} ran, apart from what Pacemaker says"


def is_measurable(record: Record, objective: Timed | LossObjective) -> bool:
    """Return whether the cluster has what an objective limits, and the target can show it."""
    guest, topology = objective.guest, record.topology
    if guest not in topology.guests:
        return True  # a mistake of the test, which must not pass
    match objective:
        case OutageObjective(service="reads"):
            return True
        case PhaseObjective():
            exists = objective.ends_with != "promoted" or guest in exclusive(topology)
            return exists and agents_see(record, guest) and record.has_observers(JOURNALS.name)
        case RedundancyObjective():
            return guest in replicated(topology) and record.has_observers(AGENT)
    return _takes_writes(record, guest)


def _takes_writes(record: Record, guest: str) -> bool:
    """Return whether the test wrote to `guest`. Up to version 0.2.0, it always had to."""
    return bool(stores_of(record, guest)) or record.opened.topology is None


def states_of_invariants(record: Record, findings: Sequence[Finding]) -> dict[str, str]:
    """Return by number whether an invariant held. See `Judgement.invariants`."""
    offered: dict[str, list[bool]] = {invariant.number: [] for invariant in CATALOGUE}
    for invariant in invariants_of(record):
        offered[invariant.number].extend(coverage(record, invariant))
    offered["I9"].append(record.has_observers(JOURNALS.name, CONSOLES.name))
    for vm in (guest for guest in record.topology.guests.values() if guest.image):
        offered["I9"].append(False)
        offered["I7"].append(vm.name not in unexplained_copies(record))
        offered["I5"].append(_takes_writes(record, vm.name))
    for number in OF_STORAGE if record.topology.unseen_storage else ():
        offered[number].append(False)
    return {
        number: "broken"
        if any(finding.is_of(number) for finding in findings)
        else _state_if_unbroken(record, number, parts)
        for number, parts in offered.items()
    }


def _state_if_unbroken(record: Record, number: str, offered: Sequence[bool]) -> str:
    """Return the state of an unbroken invariant. `offered` says which parts could be seen."""
    if not offered:
        return "does not apply"
    if not is_judged(record, number):
        return "not tested"
    stores = {*record.opened.stores}
    unread = number == "I5" and (not stores or stores - {*stores_read(record)})
    if unread or not any(offered) or (number in AFTER_RETURN and not record.of(Recovered)):
        return "not tested"
    return "held" if all(offered) else "held in part"
