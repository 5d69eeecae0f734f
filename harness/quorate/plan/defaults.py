"""What a plan may leave out: names, numbers, and the places of components and replicas."""

from collections.abc import Iterable, Mapping, Sequence
from itertools import count

from quorate.plan.elements import Role, StorageKind
from quorate.plan.lab_elements import GuestPlan, NodePlan
from quorate.plan.twin import FORMER_PREFIX


def place_components(stack: list[str], components: Mapping[str, str]) -> None:
    """Put each further component at its place in the stack."""
    stack[:] = [FORMER_PREFIX.sub("", name) for name in stack]
    for name, place in components.items():
        how, _, other = FORMER_PREFIX.sub("", place).rpartition(" ")
        if name not in stack and other in stack:
            at = stack.index(other)
            both = {"before": [name, other], "after": [other, name]}
            stack[at : at + 1] = both.get(how, [name])
            if how.endswith(" and") and (also := how.split()[-2]) in stack:
                stack.remove(also)


def name_nodes(nodes: dict[str, NodePlan], interfaces: dict[str, str], *, two_node: bool) -> None:
    """Give each node its name, its id and its votes."""
    for name, node in nodes.items():
        free = next(n for n in count(1) if all(one.id != n for one in nodes.values()))
        votes = 0 if two_node and node.role is Role.ARBITRATOR else 1
        nodes[name] = node.named(name, id=free, votes=votes, interfaces=interfaces)


def name_guests(guests: dict[str, GuestPlan], storage: StorageKind, *, live: bool) -> None:
    """Give each guest its names in the stack, and its MAC address."""
    for number, (name, guest) in enumerate(guests.items(), start=1):
        volume = "" if storage == "none" else name
        names = {"resource": name, "domain": name, "mac": f"52:54:00:77:ff:{number:02x}"}
        guests[name] = guest.named(name, volume=volume, live=live, **names)


def pair_for(
    volume: str, guests: Iterable[GuestPlan], data_nodes: Sequence[NodePlan]
) -> tuple[str, ...]:
    """Return the data node that the volume's guest prefers, and the next one."""
    names = [node.name for node in data_nodes]
    preferred = (guest.prefers for guest in guests if guest.volume == volume)
    first = next((names.index(name) for name in preferred if name in names), 0)
    return tuple(name for name in names if name in (2 * names)[first : first + 2])
