"""Whether anything still moves in a cluster, and how long Pacemaker may take to notice it."""

from collections.abc import Iterator
from contextlib import suppress

from quorate.cluster.snapshot import VIEW, parse_pacemaker
from quorate.cluster.status import ClusterStatus
from quorate.plan.topology import Topology
from quorate.record.status import Pacemaker
from quorate.storage.catalogue import storage_of
from quorate.target.shell import Unreachable
from quorate.target.target import Target

NO_NODE = "no node answers"
NO_POWER = "no node has power"
ACTS_S = 20.0
"""Time from the result of a monitor until a snapshot shows that Pacemaker acts on it."""
IS_IDLE = "crmadmin --status {dc} 2>&1 | grep -q S_IDLE"
"""The DC has run its scheduler on the present state, and has no action left that it can take."""
STAYS_DOWN = """\
systemctl is-active pacemaker | grep -Eqx 'inactive|failed' || exit
test "$(systemctl show -P ExecMainStatus pacemaker)" != 100 || exec echo fatal
! systemctl is-active corosync | grep -q activating && test -z "$(systemctl list-jobs --no-legend)"
"""
"""Pacemaker does not run, and systemd will not start it: it has ended with its status for a fatal
error, or the node has nothing left to start."""


def is_acting(view: Pacemaker) -> bool:
    """Return whether an action or a fencing is under way."""
    fences = any(fencing.status == "pending" for fencing in view.fencings)
    return fences or any(resource.busy for resource in view.resources)


def is_copying(status: ClusterStatus, topology: Topology) -> bool:
    """Return whether a resynchronization is under way."""
    sides = (side for node in status.reachable.values() for side in node.replicas.values())
    return not all(map(storage_of(topology).is_at_rest, sides))


def dc_is_idle(target: Target, view: Pacemaker) -> bool:
    """Return whether the DC in `view` says that it has nothing left to do.

    A view shows no action that is planned, or that is not recorded as pending.
    """
    with suppress(Unreachable):
        if dc := target.topology.nodes.get(view.dc or ""):
            return target.shell.run(dc, IS_IDLE.format(dc=dc)).ok
    return False


def why_stays_down(target: Target, name: str) -> str | None:
    """Ask a node whether its Pacemaker stays down until a person starts it, and return why."""
    with suppress(Unreachable):
        if (answer := target.shell.run(target.topology.nodes[name], STAYS_DOWN)).ok:
            is_fatal = "fatal" in answer.stdout
            how = "has stopped after a fatal error" if is_fatal else "is stopped, and stays so"
            return f"Pacemaker on {name} {how}"
    return None


def view_without_quorum(target: Target, status: ClusterStatus) -> Pacemaker:
    """Return the view of a node that has a DC. A snapshot has only that of a node with quorum."""
    for name in status.reachable:
        with suppress(Unreachable):
            answer = target.shell.run(target.topology.nodes[name], f"timeout 15 {VIEW}")
            if (view := parse_pacemaker(answer.stdout)).dc:
                return view
    return Pacemaker()


def notice_s(topology: Topology) -> float:
    """Return the most seconds that Pacemaker needs to notice a failure and begin to act.

    A monitor begins, and hangs until its timeout. That of the ping target makes its attempts, and
    its result is dampened. Corosync and the storage drop a peer. They all run side by side.
    """
    timers = topology.timers
    watched = (
        resource
        for resource in topology.resources.values()
        if resource.kind not in ("ping", "fence")
    )
    longest_s = max(
        *(
            monitor.interval_s + monitor.timeout_s
            for resource in watched
            for monitor in resource.monitors
        ),
        timers.lan_loss_s,
        timers.self_reset_s + timers.membership_s,
        timers.stalled_peer_s,
        timers.disconnect_s,
    )
    return longest_s + timers.transition_delay_s + ACTS_S


def scoring_s(topology: Topology) -> float:
    """Return the time until the monitors have given each instance its score for a promotion."""
    monitors = (
        monitor
        for resource in topology.resources.values()
        if resource.promotable
        for monitor in resource.monitors
    )
    return topology.timers.transition_delay_s + max(
        (monitor.interval_s for monitor in monitors), default=0
    )


def lost_control(status: ClusterStatus, view: Pacemaker, topology: Topology) -> str | None:
    """Return why Pacemaker cannot act at all."""
    if not status.reachable:
        return NO_NODE
    if not view.dc:
        return f"Pacemaker has no DC on {', '.join(status.reachable)}"
    for fencing in status.view.fencings:  # Pacemaker may try again for ever
        member, devices = view.members.get(fencing.target), topology.fencing.devices.items()
        if fencing.status == "failed" and member and member.unclean:
            named = " and ".join(
                name for name, device in devices if fencing.target in device.targets
            )
            return f"the fencing of {fencing.target} fails with {named or 'its watchdog'}"
    return None


def signs_of_trouble(view: Pacemaker, before: Pacemaker) -> Iterator[str]:
    """Yield what may explain why an idle Pacemaker does nothing."""
    if not view.quorate:
        yield f"{view.dc} has no quorum"
    yield from (f"failed: {failure}" for failure in view.failures)
    yield from (f"{name} is unclean" for name, node in view.members.items() if node.unclean)
    yield from (f"{resource.name} is blocked" for resource in view.resources if resource.blocked)
    running = {resource.name for resource in view.resources if resource.nodes}
    ran = (resource.name for resource in before.resources if resource.nodes)
    yield from (f"{name} is stopped" for name in ran if name not in running)
