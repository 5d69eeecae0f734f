"""Whether a node gave a guest up in order, so that the takeover needed no fencing."""

from quorate.judge.measures.migration import arrived_by_migration, old_host
from quorate.judge.measures.spans import Span, waiting
from quorate.record.boots import lives
from quorate.record.journal_lines import stops
from quorate.record.power import Stretch
from quorate.record.timeline import Record


def handed_over(record: Record, guest: str, takeover: Span, held: Span) -> bool:
    """Return whether the guest had left its old node, though the agent there still saw it."""
    checks = _was_migrated, _was_stopped, _left_the_cluster
    return any(check(record, guest, takeover, held) for check in checks)


def _was_migrated(record: Record, guest: str, takeover: Span, held: Span) -> bool:
    """Return whether a live migration paused the `held` process, and resumed the `takeover`."""
    paused = any(
        (span.life, span.first_s) == (held.life, held.last_s) for span in waiting(record, guest)
    )
    in_order = held.last_s <= takeover.first_s + held.uncertainty_s + takeover.uncertainty_s
    return paused and in_order and arrived_by_migration(record, guest, takeover.first_s)


def _was_stopped(record: Record, guest: str, takeover: Span, held: Span) -> bool:
    """Return whether the old node logged the guest's stop after its agent's last report."""
    unseen = Stretch(lives(record)[held.life][-1], takeover.first_s)
    known = record.topology.guests.get(guest)
    done = {
        name
        for line, name, is_done in stops(record, held.node)
        if is_done and unseen.has(line.at_s)
    }
    return known is not None and not done.isdisjoint(known.resources)


def _left_the_cluster(record: Record, guest: str, takeover: Span, held: Span) -> bool:
    """Return whether `guest` started on an old host after its node's agent had seen it gone.

    That node stays primary, but the guest has another disk now.
    """
    was_gone = any(held.last_s < at_s <= takeover.first_s for at_s in lives(record)[held.life])
    return was_gone and old_host(record, guest, takeover.first_s) == takeover.node
