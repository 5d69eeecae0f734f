"""The list of all invariants, I1 to I13. They must hold in every test, whatever it tests.

This is the one source of their numbers and sentences, also for docs/reference/rules.md.
"""

from collections.abc import Iterable, Iterator

from quorate.judge.invariants import by_snapshots
from quorate.judge.invariants.convergence import (
    configuration_restored,
    guards_run,
    links_restored,
    replicas_healthy,
    view_restored,
)
from quorate.judge.invariants.copies import copies_equal
from quorate.judge.invariants.fencing import (
    fencing_is_true,
    nothing_before_fencing,
    only_intended_nodes_lose_power,
)
from quorate.judge.invariants.leftovers import nothing_left_behind
from quorate.judge.invariants.log_errors import nothing_unexpected
from quorate.judge.invariants.membership import only_with_cause
from quorate.judge.invariants.placement import (
    never_on_arbitrator,
    only_after_promotion,
    only_on_its_primary,
    only_with_quorum,
)
from quorate.judge.invariants.relocation import bystanders_undisturbed, no_failback
from quorate.judge.invariants.single_copy import (
    dual_primary,
    guest_never_twice,
    never_two_primaries,
    never_two_writers,
)
from quorate.judge.measures.snapshots import agents_see
from quorate.judge.measures.write_loss import Losses, guest_of, losses, stores_read
from quorate.record.boots import AGENT
from quorate.record.events import JudgedInvariants, LossObjective
from quorate.record.finding import Finding
from quorate.record.invariant import Invariant as Invariant
from quorate.record.observers import COPIES, FINAL_STATE, JOURNALS, POWER_LOG, WRITES
from quorate.record.rules import safety
from quorate.record.timeline import Record, once
from quorate.storage.catalogue import exclusive, promoted, replicated, storage_of

JOURNAL, STATE = (JOURNALS.name,), (FINAL_STATE.name,)
INSIDE, BOTH = (AGENT,), (AGENT, JOURNALS.name)
"""Observers that invariants need."""


def every_write_is_there(record: Record) -> Iterator[Finding]:
    """I5: every acknowledged write is in its store at the end: once, in order and unchanged.

    No old copy of a store may acknowledge a write either. If an objective allows a guest to lose
    some writes, a loss of up to that number is no breach.
    """
    by_store = {store: losses(record, store) for store in stores_read(record)}
    for store, of_store in by_store.items():
        guest = guest_of(store)
        lost = sum(len(other.lost) for name, other in by_store.items() if guest_of(name) == guest)
        allowed = min(
            (objective.most for objective in record.of(LossObjective) if objective.guest == guest),
            default=0,
        )
        breach = of_store.model_copy(update={"lost": ()}) if lost <= allowed else of_store
        if breach != Losses():
            yield safety.lost(store, losses=breach.model_dump(mode="json"))


CATALOGUE: tuple[Invariant, ...] = (
    Invariant(
        "I1",
        "no guest runs twice",
        guest_never_twice,
        INSIDE,
        follows_guests=True,
        otherwise=by_snapshots.guest_twice,
    ),
    Invariant(
        "I2",
        "no volume has two primaries",
        never_two_primaries,
        INSIDE,
        exclusive,
        otherwise=by_snapshots.two_primaries,
    ),
    Invariant(
        "I2",
        "two intended primaries never both accept writes while disconnected",
        never_two_writers,
        INSIDE,
        dual_primary,
    ),
    Invariant(
        "I3",
        "no guest is taken over before the fencing is confirmed",
        nothing_before_fencing,
        BOTH,
        follows_guests=True,
        otherwise=by_snapshots.unfenced_takeover,
    ),
    Invariant(
        "I3", "each confirmation of a fencing is true", fencing_is_true, (*JOURNAL, POWER_LOG.name)
    ),
    Invariant(
        "I4",
        "only a quorate node runs guests",
        only_with_quorum,
        BOTH,
        lambda t: not t.ignores_quorum,
        follows_guests=True,
        otherwise=only_with_quorum,
    ),
    Invariant(
        "I5",
        "each acknowledged write is kept once, in order and unchanged",
        every_write_is_there,
        (WRITES.name,),
    ),
    Invariant(
        "I6",
        "only the intended nodes lose power, each once",
        only_intended_nodes_lose_power,
        JOURNAL,
        otherwise=only_intended_nodes_lose_power,
    ),
    Invariant("I7", "the configuration is as at the beginning", configuration_restored, STATE),
    Invariant("I7", "members and resources are as at the beginning", view_restored),
    Invariant("I7", "fence devices and ping run", guards_run),
    Invariant("I7", "all links of Corosync are up", links_restored, JOURNAL),
    Invariant(
        "I7",
        "all replicas are connected and up to date",
        replicas_healthy,
        applies=lambda t: storage_of(t).survey,
    ),
    Invariant(
        "I7", "both copies of each disk are equal", copies_equal, (*STATE, COPIES), replicated
    ),
    Invariant("I8", "nothing is left behind", nothing_left_behind, STATE),
    Invariant(
        "I9",
        "no journal or console holds an alarm",
        nothing_unexpected,
        JOURNAL,
        otherwise=nothing_unexpected,
    ),
    Invariant(
        "I10",
        "a guest runs only where its replica is primary",
        only_on_its_primary,
        INSIDE,
        lambda t: t.by_domain and promoted(t),
        otherwise=by_snapshots.guest_on_secondary,
    ),
    Invariant(
        "I10", "no guest is started before the promotion", only_after_promotion, BOTH, promoted
    ),
    Invariant(
        "I10",
        "no guest runs on the arbitrator",
        never_on_arbitrator,
        applies=lambda t: t.arbitrator and t.by_domain,
    ),
    Invariant(
        "I11",
        "no fault disturbs a guest that it does not hit",
        bystanders_undisturbed,
        INSIDE,
        follows_guests=True,
        otherwise=bystanders_undisturbed,
    ),
    Invariant(
        "I12",
        "no guest fails back by itself",
        no_failback,
        INSIDE,
        follows_guests=True,
        otherwise=no_failback,
    ),
    Invariant(
        "I13",
        "no member, quorum or token is lost without a cause",
        only_with_cause,
        JOURNAL,
        otherwise=by_snapshots.member_lost,
    ),
)
"""All invariants, in the order of their numbers."""


def unknown_numbers(numbers: Iterable[str]) -> str | None:
    """Return a message that names the numbers that are no invariant's, or None."""
    known = tuple(dict.fromkeys(invariant.number for invariant in CATALOGUE))
    unknown = [number for number in numbers if number not in known]
    if not unknown:
        return None
    return f"no invariant {', '.join(unknown)}, write some of {', '.join(known)}"


def invariants_of(record: Record) -> list[Invariant]:
    """Return the invariants that apply to the record's cluster."""
    return [invariant for invariant in CATALOGUE if invariant.applies(record.topology)]


def is_judged(record: Record, number: str) -> bool:
    """Return whether the test promises an invariant. Only a schedule leaves some out."""
    return all(number in judged.numbers for judged in record.of(JudgedInvariants))


def checked_invariants(record: Record) -> list[Invariant]:
    """Return the invariants that apply, and whose observers the record's target could offer."""
    return [
        invariant for invariant in invariants_of(record) if record.has_observers(*invariant.needs)
    ]


def coverage(record: Record, invariant: Invariant) -> list[bool]:
    """Return whether `invariant` is tested: for each guest if it follows them, else as a whole."""
    offered = record.has_observers(*invariant.needs)
    guests = record.opened.guests if invariant.follows_guests else ()
    return [offered and agents_see(record, guest) for guest in guests] or [offered]


@once
def violations(record: Record) -> list[Finding]:
    """Return all breaches in a record, in the order of the catalogue."""
    checks = []
    for invariant in invariants_of(record):
        if not is_judged(record, invariant.number):
            continue
        if record.has_observers(*invariant.needs):
            checks.append(invariant.check)
        if invariant.otherwise and not all(coverage(record, invariant)):
            checks.append(invariant.otherwise)
    return [finding for check in dict.fromkeys(checks) for finding in check(record)]
