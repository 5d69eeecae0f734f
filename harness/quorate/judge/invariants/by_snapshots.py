"""Breaches that the snapshots show. Each witness counts, also on a target that lacks the others."""

from collections.abc import Iterator, Sequence
from functools import partial
from itertools import combinations, pairwise

from quorate.judge.invariants.fencing import LATE_S, in_history
from quorate.judge.invariants.single_copy import is_primary
from quorate.judge.measures.effects import intended_power_losses
from quorate.judge.measures.snapshots import Streak, agents_see, placements, surveyed
from quorate.judge.measures.spans import processes
from quorate.judge.measures.states import views
from quorate.record.effects import effects_of
from quorate.record.events import JournalLine, NodeSurvey
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations
from quorate.record.observers import JOURNALS
from quorate.record.power import Stretch, losses_of_power
from quorate.record.rules import conduct, safety
from quorate.record.timeline import Record
from quorate.storage.catalogue import exclusive, promoted


def guest_twice(record: Record) -> Iterator[Finding]:
    """I1: snapshots in a row show a guest on two nodes, outside a live migration."""
    for guest in (name for name in record.opened.guests if not agents_see(record, name)):
        for nodes, period in _on_two_nodes(placements(record, guest)):
            if not _may_migrate(record, guest, period):
                yield safety.ran_on_two(guest, period, period.length_s, nodes=nodes)


def two_primaries(record: Record) -> Iterator[Finding]:
    """I2: snapshots in a row show two primaries."""
    for guest in exclusive(record.topology):
        for nodes, period in _on_two_nodes(surveyed(record, partial(is_primary, guest))):
            yield safety.primary_on_two(guest, period, period.length_s, nodes=nodes)


def unfenced_takeover(record: Record) -> Iterator[Finding]:
    """I3: a guest runs elsewhere after a power cut, and no journal or history has a fencing."""
    cuts = [fault for fault in record.faults if effects_of(record, fault).power == "cut"]
    for guest in record.opened.guests:
        if agents_see(record, guest) and record.has_observers(JOURNALS.name):
            continue
        for old, new in pairwise(processes(record, guest)):
            ran = Stretch(old.started_s, old.ended_s or new.started_s)
            is_lost = any(old.node in cut.victims and ran.has(cut.at_s) for cut in cuts)
            if is_lost and new.node != old.node and _is_unfenced(record, old.node, new.started_s):
                yield safety.unconfirmed(
                    guest, new.started_s, how="started", node=new.node, lost=old.node
                )


def guest_on_secondary(record: Record) -> Iterator[Finding]:
    """I10: snapshots in a row show a VM on a node whose replica is not primary."""
    for guest in promoted(record.topology):
        for streak in surveyed(record, partial(_is_on_secondary, guest)):
            if len(streak.seen_s) > 1:
                yield conduct.on_secondary(guest, streak.seen_s[0], node=streak.life.node)


def member_lost(record: Record) -> Iterator[Finding]:
    """I13: Pacemaker shows a node offline that had its power, and that no fault hit."""
    hit = {node for f in record.faults for node in (*f.victims, *effects_of(record, f).leave)}
    seen = views(record)
    if record.has_observers(JOURNALS.name):  # then only what they cannot explain counts
        dcs = {event.view.dc for event in seen}  # a new DC lists the others as offline at first
        seen = seen if len(dcs) == 1 and dcs.isdisjoint(hit) else []
        lines = (line for line in record.of(JournalLine) if line.at_s >= record.settled_s)
        hit |= {line.node for line in lines if line.who == "pacemakerd"}  # an orderly restart
    for node in record.opened.nodes:
        if node in hit or intended_power_losses(record, node) or losses_of_power(record, node):
            continue
        for event in seen:
            member = event.view.members.get(node)
            if event.at_s >= record.settled_s and member and not member.online:
                yield conduct.left(node, event.at_s)
                break


def _on_two_nodes(streaks: Sequence[Streak]) -> Iterator[tuple[list[str], Stretch]]:
    """Yield the nodes and the period of each two `streaks` that certainly overlap."""
    for first, second in combinations(streaks, 2):
        if second.seen_s[0] < min(first.certain_until_s, second.certain_until_s):
            period = Stretch(second.seen_s[0], min(first.seen_s[-1], second.seen_s[-1]))
            yield sorted((first.life.node, second.life.node)), period


def _may_migrate(record: Record, guest: str, period: Stretch) -> bool:
    """Return whether `guest` may have been in a live migration during `period`."""
    known = record.topology.guests[guest]
    busy = []
    for event in views(record):
        if period.has(event.at_s):
            busy += [part.busy for part in event.view.resources if part.name == known.resource]
    return known.live and (not busy or any(busy))


def _is_unfenced(record: Record, node: str, moment_s: float) -> bool:
    """Return whether no fencing of `node` is on record, though a view is later than `moment_s`."""
    asked_later = any(event.at_s > moment_s + LATE_S for event in views(record))
    confirmed = any(target == node for _, target in confirmations(record))
    return asked_later and not confirmed and in_history(record, node, "success") <= 0


def _is_on_secondary(guest: str, survey: NodeSurvey) -> bool:
    """Return whether `survey` shows `guest` running beside a replica that is not primary."""
    status = survey.status
    return guest in status.guests and guest in status.replicas and not is_primary(guest, survey)
