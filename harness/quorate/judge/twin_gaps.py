"""The known gaps of each twin: a promotion that is repeated in time, and a slow resync.

No test states them, and none fails without them. Each needs its setting and its evidence in the
record. Neither takes a second off an outage, or off a phase of a failover.
"""

from quorate.judge.measures.defaults import slow_floor_kib, throttled_s
from quorate.record.events import KnownGap, Recovered, RedundancyObjective
from quorate.record.finding import Finding
from quorate.record.timeline import Record
from quorate.storage.catalogue import storage_of


def twin_gap_of(record: Record, finding: Finding) -> KnownGap | None:
    """Return the known gap of a twin to which a finding belongs, if any."""
    storage, excess_s = storage_of(record.topology), (finding.value or 0) - (finding.limit or 0)
    if finding.is_of("I9.retried"):
        why, remedy = storage.early_promotion
    elif 0 < excess_s <= resync_gap_s(record, finding):
        why, remedy = storage.slow_resync
    else:
        return None
    return KnownGap(at_s=record.settled_s, rule=finding.rule, why=why, remedy=remedy, strict=False)


def resync_gap_s(record: Record, finding: Finding) -> float:
    """Return the seconds that a slow resync takes off a finding."""
    return throttled_s(record, finding.subject) if may_be_slow_resync(record, finding) else 0.0


def may_be_slow_resync(record: Record, finding: Finding) -> bool:
    """Return whether a twin with a slow setting was redundant late, which nobody had promised."""
    if not (finding.is_of("limit.redundant") and record.opened.twin and record.of(Recovered)):
        return False
    own = (one for one in record.of(RedundancyObjective) if one.guest == finding.subject)
    is_stated = any(one.stated and one.name == finding.facts.get("objective") for one in own)
    disk = record.topology.disks.get(finding.subject)
    return not is_stated and bool(disk and slow_floor_kib(record.topology, disk.name))
