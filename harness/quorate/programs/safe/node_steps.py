"""The checks of the runbook's steps that take a node away."""

from __future__ import annotations

from collections.abc import Iterator
from shlex import quote

from quorate.programs.safe.leaving import forecast_without, left_behind
from quorate.programs.safe.members import Members
from quorate.programs.safe.question import foresee
from quorate.programs.safe.shell import here, short
from quorate.programs.safe.votes import lack_of_quorum, running_votes


def may_leave(nodes: Members, name: str) -> Iterator[str]:
    """Yield why the node `name`, which is out but still votes, must not stop its Corosync."""
    node = nodes.named(name)
    if node in nodes.online and lack_of_quorum(nodes, [node], "stop"):
        yield from (harm.text for harm in forecast_without(nodes, [node], "stop").harms)


def may_take_out(nodes: Members, node: str) -> Iterator[str]:
    """Yield why `node` must not be taken out: it is not this node, or its stop does harm."""
    if (name := nodes.run("crm_node --name").strip()) != node:
        yield f"Pacemaker's name of this node is {name}, not {node}"
    else:
        yield from (harm.text for harm in foresee(nodes, "stop", node).harms)


def may_return(nodes: Members, node: str, host: str) -> Iterator[str]:
    """Yield why `node` must not return: it has another name, is not `host`, or does harm."""
    if (name := nodes.named(host or node)) != node:
        yield f"Pacemaker's name of {host or 'that node'} is {name}, not {node}"
    else:
        yield from (harm.text for harm in foresee(nodes, "back", node).harms)


def may_mask(nodes: Members) -> Iterator[str]:
    """Yield each VM and DRBD resource here that still needs libvirt-guests or drbd.service."""
    for vm in nodes.own_vms(here()):
        yield f"the VM {vm} is no resource of Pacemaker, so it needs libvirt-guests"
    for name in nodes.own_replicas(here()):
        why = "auto-promote?" if nodes.replicas(here())[name].has_disk else "a tiebreaker"
        yield f"DRBD {name} is no resource of Pacemaker ({why}), so it needs drbd.service"


def may_reboot(nodes: Members) -> Iterator[str]:
    """Yield what would end with a reboot of this machine, on which Pacemaker is stopped."""
    yield from (harm.text for harm in left_behind(nodes, here()))
    if nodes.runs_qnetd(here()):
        votes = running_votes(nodes)
        if lack := votes.lack(set(votes.of), device=False):
            yield f"qnetd runs on this node, and the others have no quorum without it ({lack})"


def may_confirm(nodes: Members, name: str) -> Iterator[str]:
    """Yield why the fencing of node `name` must not be confirmed: none is due, or it is alive."""
    node = nodes.named(name)
    if nodes.status.find(f"nodes/node[@name='{node}'][@unclean='true']") is None:
        yield f"Pacemaker does not wait for the fencing of {node}"
        return
    entry = nodes.corosync_node(nodes.ids[node])
    rings = (value for key, value in entry.items() if key.startswith("ring"))
    for address in dict.fromkeys((node, *rings)):
        if nodes.run(f"ping -c 2 -w 3 {quote(address)} >/dev/null && echo yes || [ $? -le 2 ]"):
            yield f"{node} answers a ping at {address}, so it is not off"
    for resource, replica in nodes.replicas(here()).items():
        peers = replica.peers("conn-name", node) | replica.peers("conn-name", short(node))
        if not replica.is_drbd_9 and len(nodes.holders(resource)) == 1:
            peers = replica.peers()
        if peers & replica.peers("connection", "Connected"):
            yield f"DRBD {resource} is still connected, so {node} is not off"
