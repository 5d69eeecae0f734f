"""When a node had no power and when it was suspended, from the hypervisor's reports."""

from collections.abc import Collection, Iterable
from typing import NamedTuple

from quorate import lab_time
from quorate.record.events import ClockReading, ObservationEnds, PowerChange, PowerState
from quorate.record.journal_lines import members_of, memberships
from quorate.record.timeline import Record, Timeline, once

RESET, WATCHDOG = "reset", "watchdog fired"
POWER_LOST = ("stopped", "crashed", RESET)
"""Changes that are a loss of power. A shutdown ends with `stopped` too. A reset is on record only
in a cluster that fences with a watchdog, and `started` follows it at once."""
STARTED, SUSPENDED = "started", "suspended"
ENDS_SUSPENSION = ("resumed", STARTED, *POWER_LOST)
"""Changes that end a suspension. libvirt also reports `defined` when a link is set up or down."""
SILENT_S = 5.0
"""Time after its start in which no node accepts a login. Each attempt takes 3 s to fail."""
BOOT_S = 60.0
"""Time after its start from which a snapshot asks a node, even if its agent has not started."""


class Stretch(NamedTuple):
    """A period, in monotonic seconds."""

    from_s: float
    until_s: float

    @property
    def length_s(self) -> float:
        """Length of the period."""
        return self.until_s - self.from_s

    def has(self, moment_s: float) -> bool:
        """Return whether `moment_s` is in the period."""
        return self.from_s <= moment_s <= self.until_s

    def covered_s(self, others: Iterable[Stretch]) -> float:
        """Return how much of the period `others` cover. Each second counts once."""
        covered_s, since_s = 0.0, self.from_s
        for from_s, until_s in sorted(others):
            covered_s += max(0.0, min(until_s, self.until_s) - max(from_s, since_s))
            since_s = max(since_s, until_s)
        return covered_s


@once
def off(record: Record, node: str) -> list[Stretch]:
    """Return the periods in which the node had no power, up to the end of the record."""
    first = next((state for state in record.of(PowerState) if state.node == node), None)
    dark_s = None if first is None or first.on else first.at_s
    changes = record.of(PowerChange)
    return _periods(changes, node, POWER_LOST, (STARTED,), end_s=record.end_s, since_s=dark_s)


@once
def losses_of_power(record: Record, node: str) -> list[Stretch]:
    """Return each loss of power in the test, until the node had power again, else to infinity.

    libvirt reports a destroyed machine both as shut down and as stopped, 0.5 ms apart. Reports
    before the next start therefore count as one loss.
    """
    changes = record.of(PowerChange)
    return _periods(changes, node, POWER_LOST, (STARTED,), end_s=float("inf"))


def power_loss_s(record: Record, node: str, since_s: float) -> float | None:
    """Return when the hypervisor first reported `node` without power from `since_s` on, or None."""
    changes = (
        change
        for change in record.of(PowerChange)
        if change.node == node and change.change in POWER_LOST
    )
    return next((change.at_s for change in changes if change.at_s >= since_s), None)


@once
def suspended(record: Record, node: str) -> list[Stretch]:
    """Return the periods in which the node was suspended. Its clock stands still meanwhile."""
    return suspensions(record.of(PowerChange), node, end_s=record.end_s)


def suspensions(changes: Iterable[PowerChange], node: str, *, end_s: float) -> list[Stretch]:
    """Return the suspensions of a node. One without an end lasts until `end_s`."""
    return _periods(changes, node, (SUSPENDED,), ENDS_SUSPENSION, end_s=end_s)


@once
def away(record: Record, node: str) -> list[Stretch]:
    """Return the period from the last power loss of `node` to the end, if it was not awaited.

    Nothing is known of such a node, and nothing has to be. Empty if it was a member again.
    """
    losses = losses_of_power(record, node)
    if record.return_awaited or not losses:
        return []
    returned = any(
        line.at_s > losses[-1].until_s and node in members_of(record, line) and line.node != node
        for line in memberships(record)
    )
    return [] if returned else [Stretch(losses[-1].from_s, record.end_s)]


def is_gone(record: Record, node: str) -> bool:
    """Return whether the node has no power at the end, or need not have returned by then."""
    return any(
        period.until_s >= record.end_s for period in (*off(record, node), *away(record, node))
    )


def is_silent(timeline: Timeline, node: str) -> bool:
    """Return whether the node has lost its power, and cannot answer yet.

    A machine has power some time before libvirt reports its start.
    """
    changes = timeline.of(PowerChange)
    losses = _periods(changes, node, POWER_LOST, (STARTED,), end_s=float("inf"))
    return bool(losses) and lab_time.now_s() < losses[-1].until_s + SILENT_S


def awaits_agent(timeline: Timeline, node: str) -> bool:
    """Return whether the node boots, and the observer that starts its agent has not logged in yet.

    That one tries all the time. Whoever else logs in would wait with it, for up to 15 s.
    """
    losses = _periods(timeline.of(PowerChange), node, POWER_LOST, (STARTED,), end_s=float("inf"))
    if not losses or timeline.knows(ObservationEnds):
        return False
    readings = timeline.of(ClockReading)
    logins_s = [
        reading.at_s
        for reading in readings
        if (reading.node, reading.reader) == (node, "node_agent")
    ]
    lost_s, back_s = losses[-1]
    return bool(logins_s) and logins_s[-1] < lost_s and lab_time.now_s() < back_s + BOOT_S


def _periods(
    changes: Iterable[PowerChange],
    node: str,
    begins: Collection[str],
    ends: Collection[str],
    *,
    end_s: float,
    since_s: float | None = None,
) -> list[Stretch]:
    """Return each period of a node from a change in `begins` to the next one in `ends`.

    The first one began at `since_s`, if that is given.
    """
    periods: list[Stretch] = []
    for change in changes:
        if change.node != node:
            continue
        if since_s is None and change.change in begins:
            since_s = change.at_s
        elif since_s is not None and change.change in ends:
            periods.append(Stretch(since_s, change.at_s))
            since_s = None
    return periods if since_s is None else [*periods, Stretch(since_s, end_s)]
