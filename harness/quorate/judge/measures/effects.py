"""What a fault can cause, and until when."""

from quorate.plan.plan import RING_PORTS, RINGS
from quorate.record.events import FaultInjecting, FencingAllowed
from quorate.record.journal_lines import confirmations
from quorate.record.power import Stretch
from quorate.record.timeline import Record

LASTING_S = 60.0
"""Time after the lift of a fault in which its effects may still begin. An emulated cluster notices
a lost node and fences it within 20 s, and a monitor that began under the fault ends by then."""
BY_HAND = "stonith_admin"
"""The program with which a person fences a node, as Pacemaker's journal names it."""


def effects(record: Record, fault: FaultInjecting) -> Stretch:
    """Return the period in which effects of the fault may begin."""
    lifted_s = record.lifted_s(fault)
    return Stretch(fault.at_s, float("inf") if lifted_s is None else lifted_s + LASTING_S)


def active(record: Record, moment_s: float) -> list[FaultInjecting]:
    """Return the faults whose effects may begin at that moment."""
    periods = ((fault, effects(record, fault)) for fault in record.faults)
    return [fault for fault, period in periods if period.from_s <= moment_s <= period.until_s]


def intended(record: Record, node: str, *, by_hand: bool = False) -> list[Stretch]:
    """Return the periods in which the node may lose its power: once in each.

    Faults and the test itself allow it. `by_hand` is for a fencing that a person requested: no
    other fault causes that.
    """
    faults = [f for f in record.faults if node in f.may_be_fenced and _can_fence(record, f)]
    if by_hand:
        faults = [fault for fault in faults if fault.form.get("kind", "fencing") == "fencing"]
    allowed = (e.at_s for e in record.of(FencingAllowed) if e.node == node)
    periods = [effects(record, fault) for fault in faults]
    return sorted([*periods, *(Stretch(at_s, float("inf")) for at_s in allowed)])


def fenced_instead(record: Record, fault: FaultInjecting) -> tuple[str, ...]:
    """Return the nodes that were fenced instead of the fault's victims, as the fault allows.

    Of two nodes that do not hear each other, the cluster may keep either one.
    """
    from_s, until_s = effects(record, fault)
    fenced = {node for line, node in confirmations(record) if from_s <= line.at_s <= until_s}
    if fenced.intersection(fault.victims):
        return ()
    return tuple(node for node in fault.may_be_fenced if node in fenced)


def can_part(record: Record, fault: FaultInjecting) -> bool:
    """Return whether the fault can take its victim out of Corosync's membership.

    A fault of one guest cannot, nor one under which the victim's guests must keep running.
    """
    of_node = fault.disturbs_guests and fault.form.get("guest") is None
    return (of_node or bool(fault.may_be_fenced)) and _can_fence(record, fault)


def can_disturb(fault: FaultInjecting, guest: str) -> bool:
    """Return whether the fault can disturb that guest, if it runs on a victim."""
    return fault.disturbs_guests and fault.form.get("guest") in (None, guest)


def can_stop(record: Record, fault: FaultInjecting, guest: str) -> bool:
    """Return whether the fault can end that guest's process, if it runs on a victim."""
    return can_disturb(fault, guest) and not _only_delays(record, fault)


def _can_fence(record: Record, fault: FaultInjecting) -> bool:
    """Return whether the fault can cost its victim the token. One ring alone suffices for that."""
    for key, needed in (("networks", RINGS), ("ports", RING_PORTS)):
        hit = fault.form.get(key)
        if isinstance(hit, list) and hit and not {*needed} <= {*hit}:
            return False
    return not _only_delays(record, fault)


def _only_delays(record: Record, fault: FaultInjecting) -> bool:
    """Return whether the fault delays packets by too little for any time-out of the cluster."""
    delay_ms, rate_kbit = fault.form.get("delay_ms"), fault.form.get("rate_kbit")
    if not isinstance(delay_ms, int) or rate_kbit:
        return False
    return 0 < delay_ms / 1000 < record.opened.token_s / 2
