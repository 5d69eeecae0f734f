"""I3 and I6: a takeover follows a true fencing, and only the intended nodes lose power."""

from collections.abc import Iterator, Mapping, Sequence
from itertools import product

from quorate.judge.measures.effects import intended_power_losses
from quorate.judge.measures.handover import handed_over
from quorate.judge.measures.spans import Span, parts_running, primary, surely_overlap
from quorate.judge.measures.states import views
from quorate.record.boots import (
    Life,
    clock_uncertainty_s,
    life_of,
    lives,
    lives_of,
    samples_by_boot,
)
from quorate.record.effects import effects_of
from quorate.record.events import (
    ClusterView,
    JournalLine,
    JournalRead,
    NodeSample,
    PowerState,
    ReplicaChange,
)
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations, requester, requests
from quorate.record.observers import POWER_LOG
from quorate.record.power import Stretch, losses_of_power
from quorate.record.rules import safety
from quorate.record.timeline import Record
from quorate.storage.catalogue import exclusive, storage_of
from quorate.storage.kind import OWN

BY_HAND = "stonith_admin"
"""The program with which an administrator fences a node, as the journal names it."""
LATE_S = 5.0
"""The hypervisor reports a loss of power within this time."""
SAME_FENCING_S = 10.0
"""Confirmations in one journal within this time belong to one fencing. No node boots and is lost
again so quickly."""
Signs = Mapping[Life, Sequence[float]]
"""By boot: the times of the agent's reports."""


def nothing_before_fencing(record: Record) -> Iterator[Finding]:
    """I3: a guest of a lost node is taken over only after the node's fencing was confirmed."""
    signs = lives(record)
    one_primary = exclusive(record.topology)
    for guest in dict.fromkeys((*record.opened.guests, *one_primary)):
        holders = _last_holders(record, guest)
        parts = [("promoted", primary(record, guest))] if guest in one_primary else []
        parts += [("started", spans) for spans in parts_running(record, guest).values()]
        reported: set[tuple[str, str, Life]] = set()
        for how, spans in parts:
            for takeover, held in _takeovers(signs, holders, spans):
                if takeover.first_s < record.settled_s or handed_over(
                    record, guest, takeover, held
                ):
                    continue
                early = _too_early(record, guest, how, takeover, held)
                if early and (how, takeover.node, held.life) not in reported:
                    reported.add((how, takeover.node, held.life))
                    yield early


def fencing_is_true(record: Record) -> Iterator[Finding]:
    """I3: a node whose fencing is confirmed has lost power since the previous confirmation.

    A node that had no power throughout counts as well. Each journal is checked separately, because
    every node reports every fencing.
    """
    unfounded: dict[str, Finding] = {}
    before_s: dict[tuple[str, str], float] = {}
    for line, target, off_s in fencings(record):
        since_s = before_s.get((line.node, target), float("-inf"))
        before_s[line.node, target] = line.at_s + off_s
        if not _was_off(record, target, since_s, line.at_s + off_s):
            on = _powered_on(record, target, line.at_s)
            untrue = safety.untrue(target, on, on.length_s, LATE_S, journal=line.node)
            witness = f"power_log {target}", f"clock {line.node}"
            unfounded.setdefault(target, untrue.seen_by(witness))
    yield from unfounded.values()


def only_intended_nodes_lose_power(record: Record) -> Iterator[Finding]:
    """I6: each node loses power, reboots or is fenced at most once for each fault that intends it.

    Yields one finding for each node, with the strongest evidence: the hypervisor's report, then
    boot ids, then the journals, then Pacemaker's fencing history. An attempt that failed counts for
    a node that no fault may cost its power.
    """
    for node in (*record.opened.nodes, *record.topology.qdevices):
        for check in (
            _unintended_power_loss,
            _unintended_boots,
            _unintended_fencings,
            _unintended_attempt,
            _power_loss_without_reason,
        ):
            if finding := next(check(record, node), None):
                yield finding
                break


def _was_off(record: Record, node: str, since_s: float, until_s: float) -> bool:
    """Return whether `node` lost power from `since_s` to `until_s`, or had none throughout."""
    return any(
        loss.from_s <= until_s and (loss.from_s > since_s or loss.until_s >= until_s)
        for loss in losses_of_power(record, node)
    )


def _powered_on(record: Record, node: str, since_s: float) -> Stretch:
    """Return the period from `since_s` for which `node` was seen to keep its power.

    Load can only delay its loss.
    """
    ends_s = [loss.from_s for loss in losses_of_power(record, node)]
    ends_s += [state.at_s for state in record.of(PowerState) if state.node == node]
    return Stretch(since_s, min((end_s for end_s in ends_s if end_s >= since_s), default=since_s))


def fencings(record: Record) -> Iterator[tuple[JournalLine, str, float]]:
    """Yield each fencing that each journal confirms in this test.

    The values are the first line, the target, and the clock's uncertainty in seconds.
    """
    last_s: dict[tuple[str, str], float] = {}
    for line, target in confirmations(record):
        if line.at_s < record.opened.at_s:
            continue
        if line.at_s - last_s.get((line.node, target), float("-inf")) >= SAME_FENCING_S:
            last_s[line.node, target] = line.at_s
            yield line, target, clock_uncertainty_s(record, life_of(line), "journals")


def _last_holders(record: Record, guest: str) -> set[Life]:
    """Return the boots whose last report shows that they run the guest or are primary for it."""
    if guest not in exclusive(record.topology):  # then a primary holds nothing
        return {
            life for life, samples in samples_by_boot(record).items() if guest in samples[-1].guests
        }
    holds: dict[Life, tuple[float, bool]] = {}
    for sample in record.of(NodeSample):
        holds[life_of(sample)] = sample.at_s, guest in sample.guests | {*sample.primary}
    for change in record.of(ReplicaChange):
        if change.guest != guest:
            continue
        writes = storage_of(record.topology).writers(change).get(OWN)
        at_s, _ = holds.get(life_of(change), (0.0, False))
        if writes is not None and change.at_s >= at_s:
            holds[life_of(change)] = change.at_s, writes
    return {life for life, (_, held) in holds.items() if held}


def _takeovers(
    signs: Signs, holders: set[Life], spans: Sequence[Span]
) -> Iterator[tuple[Span, Span]]:
    """Yield each of `spans` that is a takeover, with the span on another node it replaces.

    A takeover begins after the other node was lost, or while that node still holds the guest.
    """
    last_s = {span.life: span.last_s for span in sorted(spans, key=lambda span: span.last_s)}
    for takeover, held in product(spans, spans):
        if held.node == takeover.node or held.first_s >= takeover.first_s:
            continue
        off_s = held.uncertainty_s + takeover.uncertainty_s
        silent = held.life in holders and held.last_s == last_s[held.life]
        lost = (held.cut or silent) and _not_over(signs, held, takeover, off_s)
        if lost or surely_overlap(held, takeover, off_s) is not None:
            yield takeover, held


def _not_over(signs: Signs, held: Span, takeover: Span, off_s: float) -> bool:
    """Return whether `takeover` began after `held` ended, and before that node rebooted.

    A node that has rebooted holds nothing any more.
    """
    others = [signs[life][0] for life in signs if life.node == held.node and life != held.life]
    booted = any(held.last_s < at_s <= takeover.first_s for at_s in others)
    return held.last_s <= takeover.first_s + off_s and not booted


def _too_early(record: Record, guest: str, how: str, takeover: Span, held: Span) -> Finding | None:
    """Return a finding if `takeover` began before the node of `held` was confirmed as fenced."""
    later: list[float] = []
    for line, target in confirmations(record):
        if target != held.node or line.at_s <= lives(record)[held.life][0]:
            continue
        off_s = takeover.uncertainty_s + clock_uncertainty_s(record, life_of(line), "journals")
        if line.at_s <= takeover.first_s + off_s:
            return None
        later.append(line.at_s)
    at_s, others = takeover.first_s, [node for node in record.opened.nodes if node != held.node]
    if later:
        needs = (f"node_agent {held.node}", *(f"clock {node}" for node in others))
        early = safety.early(
            guest, at_s, how=how, node=takeover.node, lost=held.node, confirmed_s=later[0]
        )
        return early.seen_by(needs)
    # Every node reports each fencing, so one complete journal is enough to miss it.
    journals = tuple((f"journals {node}", f"node_agent {held.node}") for node in others)
    never = safety.unconfirmed(guest, at_s, how=how, node=takeover.node, lost=held.node)
    return never.seen_by(*journals)


def _unintended_power_loss(record: Record, node: str) -> Iterator[Finding]:
    """Yield a loss of power of `node` that no fault intends."""
    losses_s = [loss.from_s for loss in losses_of_power(record, node)]
    periods = intended_power_losses(record, node)
    if (at_s := _first_unintended(losses_s, periods)) is not None:
        yield safety.lost_power(node, at_s, len(losses_s), len(periods))


def _unintended_boots(record: Record, node: str) -> Iterator[Finding]:
    """Yield a finding for each reboot of `node` that no recorded loss of power accounts for."""
    losses = losses_of_power(record, node)
    for number, (at_s, _) in enumerate(lives_of(record, node)[1:], start=1):
        if sum(loss.from_s <= at_s for loss in losses) < number:
            yield safety.reboot(node, at_s).seen_by((f"power_log {node}",))


def _unintended_fencings(record: Record, node: str) -> Iterator[Finding]:
    """Yield a fencing that no fault intends, by each node's journal and by Pacemaker's history."""
    asked_s = [line.at_s for line, target in requests(record) if target == node]

    def request_s(line: JournalLine) -> float:
        """Return when the fencing was requested: minutes earlier, if the fence device is slow."""
        return max((at_s for at_s in asked_s if at_s <= line.at_s), default=line.at_s)

    for journal in record.opened.nodes:
        lines = [
            line
            for line, target, _ in fencings(record)
            if (line.node, target) == (journal, node) and line.at_s >= record.settled_s
        ]
        by_hand = [request_s(line) for line in lines if requester(line) == BY_HAND]
        for moments, periods in (
            (by_hand, intended_power_losses(record, node, by_hand=True)),
            ([*map(request_s, lines)], intended_power_losses(record, node)),
        ):
            if (at_s := _first_unintended(moments, periods)) is not None:
                yield safety.fenced(node, at_s, len(moments), len(periods))
    new, most = in_history(record, node, "success"), len(intended_power_losses(record, node))
    if new > most:
        yield safety.fenced(node, None, new, most)


def _unintended_attempt(record: Record, node: str) -> Iterator[Finding]:
    """Yield a fencing that failed or is pending, of a node that no fault may cost its power."""
    asked_s = (line.at_s for line, target in requests(record) if target == node)
    at_s = next((at_s for at_s in asked_s if at_s >= record.settled_s), None)
    tried = at_s is not None or in_history(record, node, "failed", "pending") > 0
    if tried and not intended_power_losses(record, node):
        yield safety.attempt(node, at_s)


def _power_loss_without_reason(record: Record, node: str) -> Iterator[Finding]:
    """Yield a loss of power for which the journals give no reason. They are read at the end."""
    if not (record.of(JournalRead) and record.has_observers(POWER_LOG.name)):
        return
    journals = tuple(f"journals {member}" for member in record.opened.nodes)
    losses, since_s = losses_of_power(record, node), record.opened.at_s
    asked_s = [
        line.at_s for line, target in (*requests(record), *confirmations(record)) if target == node
    ]
    cuts = [
        Stretch(fault.at_s, (record.lifted_s(fault) or record.end_s) + LATE_S)
        for fault in record.faults
        if node in fault.victims and effects_of(record, fault).power != "kept"
    ]
    for at_s, back_s in losses:
        asked = any(since_s <= request_s <= at_s + LATE_S for request_s in asked_s)
        if not asked and not any(cut.has(at_s) for cut in cuts):
            yield safety.unasked(node, at_s).seen_by(journals)
        since_s = back_s
    periods = intended_power_losses(record, node, by_journals=True)
    if (lost_s := _first_unintended([loss.from_s for loss in losses], periods)) is not None:
        yield safety.lost_power(node, lost_s, len(losses), len(periods)).seen_by(journals)


def in_history(record: Record, node: str, *states: str) -> int:
    """Return how many fencings of `node` in `states` Pacemaker's history gained in the test."""
    begin_s = min((fault.at_s for fault in record.faults), default=record.settled_s)
    before = [event for event in views(record) if event.at_s <= begin_s]

    def count_in(events: Sequence[ClusterView]) -> int:
        """Count the node's fencings with one of the states in the views of `events`."""
        return sum(event.view.times_fenced(node, state) for event in events for state in states)

    return count_in(record.of(ClusterView)[-1:]) - count_in(before[:1])


def _first_unintended(moments: Sequence[float], periods: Sequence[Stretch]) -> float | None:
    """Return the first of `moments` left over when each of `periods` covers one; or None."""
    free = [*periods]
    for at_s in moments:
        fitting = next((period for period in free if period.from_s <= at_s <= period.until_s), None)
        if fitting is None:
            return at_s
        free.remove(fitting)
    return None
