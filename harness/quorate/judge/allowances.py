"""The limit in force for an outage of a user's service. An allowance covers only what was seen.

An objective states the most that it can allow, and which parts of that need evidence.
"""

from typing import NamedTuple, cast

from quorate.judge.derived_limits import LONGEST_S, limit_at, limits_of
from quorate.judge.measures.outage import SLOW_WRITE, writes
from quorate.judge.measures.restart import restarts, slower_s
from quorate.judge.measures.write_loss import guest_of, stores_of
from quorate.judge.waits import MOVED, RESTARTED
from quorate.plan.elements import RESTART_S
from quorate.record.events import OutageObjective
from quorate.record.finding import Finding
from quorate.record.observers import POWER_LOG
from quorate.record.power import Stretch
from quorate.record.timeline import Record


class Limit(NamedTuple):
    """The limit for one outage."""

    longest_s: float
    restart_s: float = 0.0
    """The part of it in which the VM was seen to stop and to boot."""


def limit_for(record: Record, objective: OutageObjective, outage: Stretch) -> Limit:
    """Return the objective's limit, without the allowances that this outage gives no ground for."""
    most_s = objective.restart_s or 0.0
    if not (most_s or objective.held_s):
        return Limit(objective.longest_s)
    restart_s = round(min(most_s, outage.covered_s(restarts(record, objective.guest, outage))), 1)
    unseen_s = max(0.0, objective.held_s - held_s(record, objective.guest, outage))
    return Limit(round(objective.longest_s - most_s + restart_s - unseen_s, 1), restart_s)


def allowed_restart_s(finding: Finding) -> float:
    """Return the seconds of a finding's limit that a VM has used to stop and to boot."""
    return cast(float, finding.facts.get("restart_s", 0.0))


def is_within_restart(record: Record, finding: Finding) -> bool:
    """Return whether an outage exceeds its limit by no more than the unused `restart_s`."""
    if not finding.is_of("limit.reads", "limit.writes"):
        return False
    guest = guest_of(finding.subject)
    objectives = (
        with_restart(record, objective)
        for objective in record.of(OutageObjective)
        if objective.guest == guest
    )
    most_s = max(
        [slower_s(record, guest), *(objective.restart_s or 0.0 for objective in objectives)]
    )
    return 0 < finding.excess_s <= most_s - allowed_restart_s(finding)


def held_s(record: Record, guest: str, outage: Stretch) -> float:
    """Return for how long a VM's writes may have been held in an outage of its reads.

    Without a store that is not known, and the whole outage counts.
    """
    if not (stores := stores_of(record, guest)):
        return outage.length_s
    edge_s = SLOW_WRITE.total_seconds()  # the two clients do not notice it at the same moment
    stalls = (stall for store in stores for stall in writes(record, store))
    return outage.covered_s(
        Stretch(stall.began_s - edge_s, stall.ended_s + edge_s) for stall in stalls
    )


EMULATED_IN_FORMAT_8_S = {
    "isolation": 90,
    "planned_move": 75,
    "guest_crash": 105,
    "fence_retry": 95,
    "lan_loss": 265,
    "full_thin_pool": 135,
    "converted_power_cut": 145,
}
"""The limits of writes that emulation had then, where they were not 85 s."""


def with_restart(record: Record, objective: OutageObjective) -> OutageObjective:
    """Return `objective` with `restart_s` filled in, if an old record hid that in the limit."""
    most_s, fault = slower_s(record, objective.guest), objective.name.removesuffix(".hit")
    if objective.restart_s is None and fault in MOVED and not record.has_observers(POWER_LOG.name):
        key = f"{objective.name}.{objective.service}.longest_s"  # of an inventory
        if objective.longest_s == limit_at(limits_of(record.topology.timers, RESTART_S), key):
            return objective.model_copy(update={"restart_s": RESTART_S})
    if objective.restart_s is not None or not most_s or fault not in RESTARTED:
        return objective
    key = f"{fault}.hit.writes.longest_s"
    shipped = (limit_at(limits_of(timers), key) for timers in (record.topology.timers, None))
    for shipped_s in (*shipped, EMULATED_IN_FORMAT_8_S.get(fault, 85)):
        if objective.longest_s == min(LONGEST_S, shipped_s + most_s):
            return objective.model_copy(update={"restart_s": objective.longest_s - shipped_s})
    return objective
