"""I8: no leftovers of tools, handlers or faults remain."""

import re
from collections.abc import Iterator, Mapping

from quorate.judge.measures.states import beginning_and_end, first_view, lasting
from quorate.record.events import ClusterView, Configuration, Recovered, Traces
from quorate.record.finding import Finding
from quorate.record.rules import ending
from quorate.record.status import FAIL_COUNT, Pacemaker
from quorate.record.timeline import Record
from quorate.storage.catalogue import CONSTRAINTS

MADE = ("cli-", *CONSTRAINTS)
"""Prefixes of the ids of constraints created by crm_resource and by the storage's handler."""
PART = re.compile(r"-(rule|expr)-")
"""Found in the ids of a constraint's parts, as `cli-ban-web-on-alpha-rule-0`."""


def nothing_left_behind(record: Record) -> Iterator[Finding]:
    """I8: no constraint of a tool or handler, no failed action and no trace of a fault is left.

    What was there at the beginning is no leftover.
    """
    if not record.of(Recovered):
        return
    views, first = record.of(ClusterView), first_view(record)
    begin, end = beginning_and_end(record)
    before = first.view if first and record.faults else Pacemaker()
    now = views[-1].view if views else Pacemaker()
    yield from _constraints(_cib_ids(end, now) - _cib_ids(begin, before))
    yield from lasting((event.at_s, [*_failures(before, event.view)]) for event in views)
    yield from _traces(record)


def _cib_ids(configurations: Mapping[str, Configuration], view: Pacemaker) -> set[str]:
    """Return the ids of all elements in `configurations`, and of the bans in `view`."""
    return {*view.bans, *(name for event in configurations.values() for name in event.elements)}


def _failures(before: Pacemaker, view: Pacemaker) -> Iterator[Finding]:
    """Yield each new failure. One that bars its resource at once is a mistake of the setup."""
    for_good = {bar.reason for bar in view.barred}
    for failure in view.failures:
        if failure not in before.failures:
            yield (ending.failed_setup if failure in for_good else ending.failure)(failure)


def _constraints(ids: set[str]) -> Iterator[Finding]:
    """Yield each constraint once, without the rules and expressions inside it."""
    created = sorted(name for name in ids if name.startswith(MADE))
    outer = [name for name in created if not PART.search(name)]
    yield from (ending.constraint(name) for name in outer or created)


def _traces(record: Record) -> Iterator[Finding]:
    """Yield the traces on a node at the end that were not there at the beginning."""
    at_the_end: dict[str, tuple[str, ...]] = {}
    before: dict[str, set[str]] = {}
    for event in record.of(Traces):
        if event.moment == "beginning":
            before.setdefault(event.node, set(event.found))
        else:
            at_the_end[event.node] = event.found
    for node, traces in at_the_end.items():
        for trace in traces:
            if trace not in before.get(node, set()):
                rule = ending.fail_count if trace.startswith(FAIL_COUNT) else ending.trace
                yield rule(trace, node=node)
