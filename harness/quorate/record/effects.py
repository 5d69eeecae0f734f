"""What each fault of a record can cause. Up to version 0.2.0, no fault stated that."""

from typing import Any

from quorate.plan.plan import RING_PORTS, RINGS
from quorate.record.events import FaultInjecting
from quorate.record.events.effects import Effects
from quorate.record.timeline import Record

OF_KIND: dict[object, dict[str, Any]] = {
    "power_off": {"power": "cut", "lingers": False},
    "shutdown": {"power": "shut down"},
    "fencing": {"power": "kept", "fencing": "by hand"},
    None: {"fencing": "by hand"},  # the first records name no kind
    **{
        kind: {"power": "kept", "lingers": False}
        for kind in ("carrier_loss", "dropped_traffic", "slow_traffic", "frozen_node")
    },
}


def effects_of(record: Record, fault: FaultInjecting) -> Effects:
    """Return what the fault can cause."""
    return fault.effects or _from_fields(fault, record.opened.token_s)


def _from_fields(fault: FaultInjecting, token_s: float) -> Effects:
    """Read a fault of an earlier release: a stored one, or one that a user wrote for it."""
    form, guest, peer = fault.form, fault.form.get("guest"), fault.form.get("peer")
    delay_ms = form.get("delay_ms")
    slight = isinstance(delay_ms, int) and 0 < delay_ms / 1000 < token_s / 2
    slight = slight and not form.get("rate_kbit")
    spares_a_ring = any(
        isinstance(hit, list) and hit and not all(one in hit for one in needed)
        for hit, needed in ((form.get("networks"), RINGS), (form.get("ports"), RING_PORTS))
    )
    kind = form.get("kind", "power_off" if fault.fault.startswith("power cut of ") else None)
    known: dict[str, Any] = {"power": "may be cut", **OF_KIND.get(kind, {})}
    if slight or spares_a_ring:
        known["fencing"] = "none"
    elif fault.may_be_fenced or (fault.disturbs_guests and guest is None):
        known["leave"] = (*fault.victims, *([str(peer)] if peer else []))
    return Effects(guest=None if guest is None else str(guest), stops_guests=not slight, **known)
