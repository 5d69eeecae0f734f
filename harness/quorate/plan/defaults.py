"""What a plan may leave out: names, numbers, and the places of components and replicas."""

from collections.abc import Iterable, Mapping, Sequence
from itertools import count

from quorate.plan.elements import Role, StorageKind
from quorate.plan.lab_elements import GuestPlan, NodePlan
from quorate.plan.twin import FORMER_PREFIX


def place_components(stack: list[str], components: Mapping[str, str]) -> None:
    """Insert each of `components` into `stack`, at a place such as "before lvm"."""
    stack[:] = [FORMER_PREFIX.sub("", name) for name in stack]
    for name, place in components.items():
        relation, _, other = FORMER_PREFIX.sub("", place).rpartition(" ")
        if name not in stack and other in stack:
            index = stack.index(other)
            if relation == "before":
                stack.insert(index, name)
            elif relation == "after":
                stack.insert(index + 1, name)
            else:
                stack[index] = name
            if relation.endswith(" and"):  # as "instead of lvm and drbd"
                also_replaced = relation.split()[-2]
                if also_replaced in stack:
                    stack.remove(also_replaced)


def name_nodes(nodes: dict[str, NodePlan], interfaces: dict[str, str], *, two_node: bool) -> None:
    """Give each node its name, its id and its votes."""
    for name, node in nodes.items():
        taken_ids = {other.id for other in nodes.values()}
        free = next(number for number in count(1) if number not in taken_ids)
        votes = 0 if two_node and node.role is Role.ARBITRATOR else 1
        nodes[name] = node.named(name, id=free, votes=votes, interfaces=interfaces)


def name_guests(guests: dict[str, GuestPlan], storage: StorageKind, *, live: bool) -> None:
    """Fill in the resource id, domain, volume and MAC address of each of `guests`, in place."""
    for number, (name, guest) in enumerate(guests.items(), start=1):
        volume = "" if storage == "none" else name
        names = {"resource": name, "domain": name, "mac": f"52:54:00:77:ff:{number:02x}"}
        guests[name] = guest.named(name, volume=volume, live=live, **names)


def default_replica_nodes(
    volume: str, guests: Iterable[GuestPlan], data_nodes: Sequence[NodePlan]
) -> tuple[str, ...]:
    """Return two data nodes for `volume`: the one that its guest prefers, and the next one."""
    names = [node.name for node in data_nodes]
    preferred = (guest.prefers for guest in guests if guest.volume == volume)
    first = next((names.index(name) for name in preferred if name in names), 0)
    pair = (names + names)[first : first + 2]  # the first node follows the last
    return tuple(name for name in names if name in pair)
