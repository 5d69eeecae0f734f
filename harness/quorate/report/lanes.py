"""The timeline of a test as lanes on one clock: faults, nodes, guests and their clients."""

from collections import defaultdict
from collections.abc import Iterable, Iterator

from quorate.judge.measures.outage import Outage, read_subjects, reads, writes
from quorate.judge.measures.phases import phases
from quorate.judge.measures.spans import Span, primary, running
from quorate.judge.measures.write_loss import stores_of
from quorate.judge.recovery import STEPS
from quorate.record.journal_lines import members_of, memberships, quorum_changes
from quorate.record.power import off, suspended
from quorate.record.timeline import Record
from quorate.report.bars import Bar, Lanes
from quorate.report.limits import WHAT
from quorate.storage.catalogue import promoted


def lanes(record: Record) -> Lanes | None:
    """Return the lanes of the time that was observed; None if the test injected no fault in it."""
    from_s, until_s = record.settled_s, record.observed_until_s
    if not record.faults or until_s <= from_s:
        return None
    zero_s = record.faults[0].at_s

    def clip_to_observation(bars: Iterable[Bar]) -> Iterator[Bar]:
        """Yield the observed part of each of `bars`, with its times counted from the fault."""
        for bar in bars:
            begin_s, end_s = max(bar.from_s, from_s), min(bar.until_s, until_s)
            if begin_s < end_s:
                yield bar._replace(from_s=begin_s - zero_s, until_s=end_s - zero_s)

    bars_by_lane = {name: [*clip_to_observation(bars)] for name, bars in _all_lanes(record)}
    return Lanes(from_s - zero_s, until_s - zero_s, bars_by_lane)


def _all_lanes(record: Record) -> Iterator[tuple[str, Iterable[Bar]]]:
    """Yield the name and the bars of each lane: faults, then nodes, then guests."""
    for number, fault in enumerate(record.faults, start=1):
        bar = Bar(fault.at_s, record.lifted_s(fault) or record.end_s, fault.fault, "fault")
        yield f"fault {number}", [bar]
    for node in record.topology.machines:
        yield from _node_lanes(record, node)
    for guest in record.opened.guests:
        yield from _guest_lanes(record, guest)


def _node_lanes(record: Record, node: str) -> Iterator[tuple[str, Iterable[Bar]]]:
    """Yield the lane of the power of `node`, and those of a lost membership or quorum."""
    frozen = [Bar(*period, "frozen", "away") for period in suspended(record, node)]
    yield f"{node} power", [*(Bar(*period, "off", "away") for period in off(record, node)), *frozen]
    reports = ((line.at_s, members_of(record, line)) for line in memberships(record))
    quorate = record.topology.may_be_quorate
    member = [(at_s, node in members) for at_s, members in reports if quorate(members)]
    quorum = [(line.at_s, has) for line, has in quorum_changes(record) if line.node == node]
    for name, changes in (("member", member), ("quorum", quorum)):
        if node in record.topology.nodes and (bars := [*_absence_bars(changes, f"no {name}")]):
            yield f"{node} {name}", bars


def _absence_bars(changes: Iterable[tuple[float, bool]], text: str) -> Iterator[Bar]:
    """Yield a bar for each period in which `changes` say that something was missing."""
    since_s = None
    for at_s, is_present in (*changes, (float("inf"), True)):
        if not is_present and since_s is None:
            since_s = at_s
        elif is_present and since_s is not None:
            yield Bar(since_s, at_s, text, "away")
            since_s = None


def _guest_lanes(record: Record, guest: str) -> Iterator[tuple[str, Iterable[Bar]]]:
    """Yield the lanes of `guest`: where it was primary and ran, its phases, and its outages."""
    if guest in promoted(record.topology):
        yield f"{guest} primary", _placement_bars(record, primary(record, guest))
    yield f"{guest} runs", _placement_bars(record, running(record, guest))
    bars_by_step: dict[str, list[Bar]] = defaultdict(list)
    for phase in phases(record, guest, reads(record, guest)):
        end = phase.end.what
        bar = Bar(phase.begin.seen_s, phase.end.seen_s, WHAT.get(end, end), "phase")
        bars_by_step[f"{guest} {STEPS.get(end, end)}"].append(bar)
    yield from bars_by_step.items()
    for subject in read_subjects(record, guest):
        yield f"{subject} reads", _outage_bars(reads(record, subject))
    for store in stores_of(record, guest):
        yield f"{store} writes", _outage_bars(writes(record, store))


def _placement_bars(record: Record, spans: Iterable[Span]) -> Iterator[Bar]:
    """Yield a bar for each span. The two data nodes get different heights in their lane."""
    sides = dict(zip(record.opened.data_nodes, ("upper", "lower"), strict=False))
    for span in spans:
        yield Bar(span.first_s, span.last_s, span.node, sides.get(span.node, "middle"))


def _outage_bars(outages: Iterable[Outage]) -> list[Bar]:
    """Return a bar for each of `outages`, labelled "out" or "still out"."""
    return [
        Bar(outage.began_s, outage.ended_s, "out" if outage.over else "still out", "out")
        for outage in outages
    ]
