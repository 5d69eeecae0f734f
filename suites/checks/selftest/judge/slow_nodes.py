"""Records of nodes that are slower than those with which the limits were measured."""

from quorate.record.timeline import Record

from suites.checks.selftest.node_events import node_load
from suites.checks.selftest.records import opened, record

CALCULATION_MS = 2.0
REFERENCE = {"calculation_ms": CALCULATION_MS}


def load(at_s, factor, node="bravo"):
    """Return the load of a node that takes so many times longer for its calculation."""
    return node_load(at_s, node, calculation_ms=CALCULATION_MS * factor)


def of(*events, reference=REFERENCE):
    """Return a record whose limits were measured with nodes of that speed."""
    rest = record(*events).events[1:]
    return Record([opened().model_copy(update=reference), *rest])
