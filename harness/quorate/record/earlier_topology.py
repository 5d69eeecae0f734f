"""The topology of a record that states none. Up to version 0.2.0 all plans had the same shape."""

from quorate.plan.elements import FenceDevice, Guest, Node, Role, Volume
from quorate.plan.plan import RING_PORTS, RINGS
from quorate.plan.topology import Ring, Stonith, Topology
from quorate.record.events import Opened


def earlier_topology(opened: Opened) -> Topology:
    """Return the topology of an old record, from the nodes and guests that `opened` lists."""
    nodes, guests = enumerate(opened.nodes.items(), start=1), enumerate(opened.guests, start=1)
    devices = {
        f"fence-{node}": FenceDevice.model_construct(targets=(node,)) for node in opened.nodes
    }
    # Not validated: these names are only compared, and a stored record may have any.
    return Topology.model_construct(
        name="quorate",
        nodes={name: Node(role=Role(role), id=number) for number, (name, role) in nodes},
        token_ms=round(1000 * opened.token_s),
        rings=tuple(
            Ring(network=network, port=port)
            for network, port in zip(RINGS, RING_PORTS, strict=True)
        ),
        replication="backplane",
        ping_rule=True,
        fencing=Stonith.model_construct(devices=devices),
        storage="drbd",
        volumes={
            name: Volume.model_construct(minor=minor, port=7788 + minor, resource=f"drbd-{name}")
            for minor, name in guests
        },
        guests={name: Guest.model_construct(address="", volume=name) for name in opened.guests},
        from_templates=True,
    )
