"""A node that hangs under the load of a test. It stays a member, so nobody fences it."""

from quorate.record.events import FaultInjecting, NodeLoad
from quorate.record.power import losses_of_power
from quorate.record.timeline import Record

SILENT_S = 10.0
"""Its agent reports the load once a second."""


def is_load(fault: FaultInjecting) -> bool:
    """Return whether the fault is a program that takes a resource of a node."""
    return fault.form.get("kind") in ("stress", "pressure")


def hangs(record: Record, node: str) -> bool:
    """Return whether `node` was silent at the end of the observation, with a load still on it."""
    end_s = record.observed_until_s
    loads = (fault for fault in record.faults if is_load(fault) and node in fault.victims)
    is_loaded = any((record.lifted_s(fault) or end_s) >= end_s for fault in loads)
    heard_s = [
        load.at_s for load in record.of(NodeLoad) if load.node == node and load.at_s <= end_s
    ]
    has_power = all(loss.from_s > end_s for loss in losses_of_power(record, node))
    return is_loaded and has_power and max(heard_s, default=end_s) < end_s - SILENT_S
