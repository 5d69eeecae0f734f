"""What only some clusters have. A test or a fault that needs it is skipped on the others."""

from collections.abc import Callable, Iterable

from quorate.errors import InputError, Unsupported
from quorate.plan.topology import Topology

FEATURES: dict[str, tuple[str, Callable[[Topology], object]]] = {
    "arbitrator": ("an arbitrator", lambda t: t.arbitrator),
    "qdevice": ("a quorum device", lambda t: t.qdevices),
    "third vote": ("a third vote", lambda t: len(t.machines) > 2),
    "two nodes": ("two nodes without a third vote", lambda t: len(t.machines) == 2),
    "two members": ("exactly two nodes with Pacemaker", lambda t: len(t.nodes) == 2),
    "two hosts": ("exactly two data nodes", lambda t: len(t.data_nodes) == 2),
    "three hosts": ("three data nodes", lambda t: len(t.data_nodes) == 3),
    "one peer": (
        "only one other node for each guest",
        lambda t: all(len(guest.nodes) == 2 for guest in t.guests.values()),
    ),
    "second ring": ("a second Corosync ring", lambda t: t.rings[1:]),
    "backplane": (
        "a ring and the replication apart from the clients' network",
        lambda t: t.replication != "lan" and any(ring.network != "lan" for ring in t.rings),
    ),
    "ping rule": ("a ping rule", lambda t: t.ping_rule),
    "fence device": ("a fence device that switches power", lambda t: t.fencing.devices),
    "watchdog": ("a watchdog", lambda t: t.fencing.watchdog_s),
    "outside fencing": (
        "fencing that does not rely on a watchdog",
        lambda t: t.fencing.devices or not t.fencing.watchdog_s,
    ),
    "drbd": ("DRBD", lambda t: t.storage == "drbd"),
    "shared disk": ("a shared disk", lambda t: t.storage == "shared-disk"),
    "tiebreaker": (
        "DRBD's quorum with a diskless tiebreaker",
        lambda t: any(volume.diskless for volume in t.volumes.values()),
    ),
    "thin pool": (
        "thin volumes below DRBD",
        lambda t: t.volumes and all(volume.thin for volume in t.volumes.values()),
    ),
    "linear volumes": (
        "replicas that are no thin volumes",
        lambda t: not any(volume.thin for volume in t.volumes.values()),
    ),
    "one primary": (
        "volumes with one primary",
        lambda t: all(volume.primaries == 1 for volume in t.volumes.values()),
    ),
    "own volume": (
        "a block device for each guest",
        lambda t: all(guest.volume and not guest.disk.mount for guest in t.guests.values()),
    ),
    "vm": ("a VM", lambda t: t.by_domain),
    "small guests": (
        "only small guests of the lab, and no image of your own",
        lambda t: not any(guest.image for guest in t.guests.values()),
    ),
    "second guest": ("a second guest", lambda t: len(t.guests) > 1),
    "idle node": (
        "a data node without a guest",
        lambda t: (
            all(homes := {g.prefers for g in t.guests.values()}) and t.data_nodes[len(homes) :]
        ),
    ),
    "cold move": ("a move by stop and start", lambda t: not any(g.live for g in t.guests.values())),
    "live migration": ("live migration", lambda t: any(g.live for g in t.guests.values())),
    "free move": ("guests without a constraint of an earlier move", lambda t: t.guests),
    "orderly stop": ("VMs that are shut down, without force_stop", lambda t: t.by_domain),
    "plain libvirt": ("VMs, and a libvirtd that is no resource", lambda t: t.by_domain),
    "restart in place": ("a restart on the same node after a failure", lambda t: t.guests),
    "verify-alg": ("DRBD with verify-alg", lambda t: t.storage == "drbd"),
    "fast resync": (
        "a resynchronisation that goes on while the guest writes (c-min-rate)",
        lambda t: t.storage == "drbd",
    ),
    "templates": ("the configuration of Quorate's templates", lambda t: t.from_templates),
}
"""By name: the words for it, and whether a cluster has it."""


def has(topology: Topology, feature: str) -> bool:
    """Return whether the cluster has a feature.

    Raises:
        InputError: there is no such feature.
    """
    if feature not in FEATURES:
        raise InputError(f"needs {feature!r}: unknown, write some of {', '.join(FEATURES)}")
    return feature not in topology.lacks and bool(FEATURES[feature][1](topology))


def require_features(topology: Topology, features: Iterable[str], who: str = "the test") -> None:
    """Check that `topology` has all `features`.

    Raises:
        Unsupported: names `who`, and what the cluster lacks.
    """
    if lacking := [FEATURES[feature][0] for feature in features if not has(topology, feature)]:
        raise Unsupported(f"{who} needs {' and '.join(lacking)}, which this cluster does not have")
