"""What each fault of a record can cause. Up to version 0.2.0, no fault stated that."""

from collections.abc import Iterable
from typing import Any

from quorate.plan.plan import RING_PORTS, RINGS
from quorate.record.events import FaultInjecting
from quorate.record.events.effects import Effects
from quorate.record.timeline import Record

EFFECTS_BY_KIND: dict[object, dict[str, Any]] = {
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
    """Return what `fault` can cause: as it states, or else as its other fields suggest."""
    return fault.effects or _effects_from_fields(fault, record.opened.token_s)


def _spares_one_of(needed: Iterable[object], hit: object) -> bool:
    """Return whether `hit` is a fault's list of networks or ports that omits one of `needed`."""
    return isinstance(hit, list) and bool(hit) and any(value not in hit for value in needed)


def _effects_from_fields(fault: FaultInjecting, token_s: float) -> Effects:
    """Return the effects of a `fault` of an earlier release, which states none."""
    form, guest, peer = fault.form, fault.form.get("guest"), fault.form.get("peer")
    delay_ms = form.get("delay_ms")
    slight = isinstance(delay_ms, int) and 0 < delay_ms / 1000 < token_s / 2
    slight = slight and not form.get("rate_kbit")
    spares_a_network = _spares_one_of(RINGS, form.get("networks"))
    spares_a_ring = spares_a_network or _spares_one_of(RING_PORTS, form.get("ports"))
    kind = form.get("kind", "power_off" if fault.fault.startswith("power cut of ") else None)
    known: dict[str, Any] = {"power": "may be cut", **EFFECTS_BY_KIND.get(kind, {})}
    if slight or spares_a_ring:
        known["fencing"] = "none"
    elif fault.may_be_fenced or (fault.disturbs_guests and guest is None):
        known["leave"] = (*fault.victims, str(peer)) if peer else tuple(fault.victims)
    return Effects(guest=None if guest is None else str(guest), stops_guests=not slight, **known)
