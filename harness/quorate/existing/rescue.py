"""After a failed test, a service that no longer answers is moved to where it did."""

from collections.abc import Collection, Iterator
from contextlib import suppress
from datetime import timedelta

from quorate.errors import ClusterError, Invalid
from quorate.existing import question
from quorate.existing.faults import Move
from quorate.existing.presence import best_view
from quorate.existing.target import ExistingCluster, top_of
from quorate.existing.ties import serving_node
from quorate.faults.fault import succeeds
from quorate.plan.elements import Guest
from quorate.record.events import Diagnosed
from quorate.services import probes
from quorate.site.topology.topology import key_of
from quorate.waiting import wait_until


def failbacks(target: ExistingCluster, diagnosed: Collection[Diagnosed]) -> Iterator[Move]:
    """Yield a harmless move for each silent service that has left its node. Ask anew after each."""
    nodes, dead = (
        target.topology.nodes,
        {(diagnosis.subject, diagnosis.node) for diagnosis in diagnosed},
    )
    for guest in target.topology.guests.values():
        if _answers(target, guest):
            continue
        view = best_view(target.look())
        node = serving_node(target.site, view, guest.resource)
        if node and (guest.name, node) not in dead and answers_soon(target, guest):
            continue
        home = serving_node(target.site, best_view(target.before), guest.resource)
        if home not in ("", node) and home in view.members and view.members[home].well:
            group = top_of(target.site.cib.resources[guest.resource])
            move = Move(guest, nodes[home], source=nodes[node or home], group=group)
            if _is_harmless(target, move):
                yield move


def answers_soon(target: ExistingCluster, guest: Guest) -> bool:
    """Return whether `guest` answers within the time that the inventory gives a restart."""
    within = timedelta(seconds=target.inventory.restart_s)
    with suppress(ClusterError):
        wait_until(f"{guest} answers", lambda: _answers(target, guest), within=within)
        return True
    return False


def _answers(target: ExistingCluster, guest: Guest) -> bool:
    """Return whether the probe of `guest` succeeds now."""
    services = target.inventory.services.items()
    return not probes.problems(
        {name: service for name, service in services if key_of(name) == guest.name}
    )


def _is_harmless(target: ExistingCluster, move: Move) -> bool:
    """Return whether `move` can be made, and the forecast finds no harm in it."""
    with suppress(Invalid):  # the end of the run then prints the commands
        harms = question.forecast(target, move).harms
        return not harms and succeeds(target, move.destination, move.commands(target).ready)
    return False
