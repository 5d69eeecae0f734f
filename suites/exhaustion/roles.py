"""The nodes that a test of exhaustion runs on, by what they do for the guest under test."""

from collections.abc import Callable

from quorate import Cluster, Guest, Node

ROLES: dict[str, Callable[[Cluster, Guest], Node]] = {
    "host": lambda cluster, guest: cluster.host_of(guest),
    "peer": lambda cluster, guest: cluster.peer_of(cluster.host_of(guest)),
    "arbitrator": lambda cluster, _: cluster.arbitrator,
}
