"""What happens if a node leaves (into standby, in order, or without warning), or returns."""

from __future__ import annotations

from collections.abc import Iterator
from copy import deepcopy
from shlex import quote

from quorate.programs.safe.aftermath import (
    Aftermath,
    Harm,
    stopped_services,
    with_restarts,
    with_same_members,
)
from quorate.programs.safe.arrivals import unstartable
from quorate.programs.safe.disturbances import interrupted_by_new_scores, interrupted_services
from quorate.programs.safe.fences import fence_setup
from quorate.programs.safe.handlers import handler_harms_after_loss
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import PROMOTED, placement, service_in_words
from quorate.programs.safe.replicas import without_replicas
from quorate.programs.safe.scheduler import Simulation, with_pair
from quorate.programs.safe.votes import lack_of_quorum
from quorate.survival.cib_edits import join, lose, put_in_standby, take_down
from quorate.survival.fence_setup import trusts_watchdog
from quorate.survival.fencing import fencing_of


def in_standby(nodes: Members, node: str) -> Simulation:
    """Return the state that the scheduler reaches when `node` is put into standby."""
    cib = deepcopy(nodes.cib)
    put_in_standby(cib, [node])
    return Simulation(nodes, cib)


def if_standby(nodes: Members, node: str) -> Aftermath:
    """Return the forecast for a standby of `node`: it runs nothing more, and still votes."""
    result = in_standby(nodes, node)
    left = [member for member in nodes.online if member != node]
    harms = [*stopped_services(nodes, result, left), *unstartable(nodes, result)]
    for name in nodes.replicas(node):
        if name not in nodes.own_replicas(node):
            harms += without_replicas(nodes, name, [node])
    answer = with_same_members(nodes, result.runs, harms)
    restarts = (
        *interrupted_services(nodes, [result], [node]),
        *interrupted_by_new_scores(nodes, result, [node]),
    )
    return with_restarts(answer, restarts, is_planned=True)


def if_back(nodes: Members, node: str) -> Aftermath:
    """Return the forecast for the return of `node`: it is a member, and its standby ends.

    A node that only votes stays in standby.
    """
    path = f"configuration/nodes/node[@uname='{node}']"
    standby = "on" if nodes.only_votes(node) else "off"
    cib = with_pair(nodes.cib, path, "instance_attributes", "standby", standby)
    joining = {node} - {*nodes.online}
    join(cib, joining)
    cib.set("have-quorum", "1")
    result, members = Simulation(nodes, cib), {*nodes.online, node}
    harms = [*stopped_services(nodes, result, sorted(members))]
    if not joining:
        harms += unstartable(nodes, result)
    answer = Aftermath(sorted(members), [], placement(nodes.status), result.runs, harms)
    return with_restarts(
        answer, interrupted_services(nodes, [result], [node], node), is_planned=True
    )


def if_stop(nodes: Members, node: str) -> Aftermath:
    """Return the forecast for an orderly stop of `node`: its services move, and it reboots."""
    answer = forecast_without(nodes, [node], "stop", in_standby(nodes, node))
    return answer._replace(harms=[*answer.harms, *left_behind(nodes, node)])


def if_lose(nodes: Members, node: str) -> Aftermath:
    """Return the forecast for the loss of `node` without warning."""
    answer = forecast_without(nodes, [node], "lose")
    return answer._replace(harms=[*answer.harms, *left_behind(nodes, node)])


def forecast_without(nodes: Members, gone: list[str], step: str, *earlier: Simulation) -> Aftermath:
    """Return the forecast for the nodes `gone` leaving by `step`: "stop", "lose" or "cut".

    `earlier` are the states on the way there, such as a standby.
    """
    cib = deepcopy(earlier[-1].cib if earlier else nodes.cib)
    left = [node for node in nodes.online if node not in gone]
    lack, before = lack_of_quorum(nodes, gone, step), placement(nodes.status)
    cib.set("have-quorum", "0" if lack else "1")
    mark_as_gone = take_down if step == "stop" else lose
    mark_as_gone(cib, gone)
    result = Simulation(nodes, cib, gone)
    acts = not lack or nodes.option("no-quorum-policy") == "ignore"
    fences = acts and step != "stop" and nodes.option("stonith-enabled") != "false"
    failing = [*unstartable(nodes, result)]
    harms = [*stopped_services(nodes, result, left), *failing]
    not_starting = [harm.subject for harm in failing if harm.kind == "stops"]
    runs = result.layout.held_back(result.runs, not_starting)
    if fences and (unfenced := [*harms_of_unfenced(nodes, gone, left)]):
        fences = False
        harms += [harm for node_harms in unfenced for harm in node_harms]
        runs = _placement_without(before, gone)  # nothing moves before a fencing
    if lack:
        harms = [*without_quorum(nodes, left, lack, harms)]
    for name in dict.fromkeys(name for node in gone for name in nodes.replicas(node)):
        replica_harms = _harms_to_replicas(nodes, name, gone, step, result)
        harms += replica_harms
        if any(harm.kind == "data" for harm in replica_harms):
            roles = [primitive + PROMOTED for primitive in result.layout.promoters(name)]
            runs = result.layout.held_back(runs, roles)
    answer = Aftermath([] if lack else left, gone if fences else [], before, runs, harms)
    restarts = [*interrupted_services(nodes, [*earlier, result], gone)]
    if step == "stop" and not lack:
        restarts += interrupted_by_new_scores(nodes, result, gone)
    return with_restarts(answer, restarts, is_planned=step == "stop")


def _placement_without(runs: dict[str, list[str]], gone: list[str]) -> dict[str, list[str]]:
    """Return the placement `runs` without the nodes `gone`, and without what ran only there."""
    remaining = {}
    for service, places in runs.items():
        if left := [node for node in places if node not in gone]:
            remaining[service] = left
    return remaining


def _harms_to_replicas(
    nodes: Members, name: str, gone: list[str], step: str, result: Simulation
) -> list[Harm]:
    """Return the harms to DRBD `name` when the nodes `gone` leave by `step`."""
    harms = [*without_replicas(nodes, name, gone)]
    if not harms and step != "stop":  # a replica that leaves in order outdates itself
        harms += handler_harms_after_loss(nodes, name, gone, result.layout)
    return harms


def harms_of_unfenced(nodes: Members, gone: list[str], left: list[str]) -> Iterator[list[Harm]]:
    """Yield for each node that nobody can fence the services that only it runs."""
    setup = fence_setup(nodes)
    for node in gone:
        if not (fencing := fencing_of(setup, node, left)).works:
            why = f"nobody can fence {node}: {fencing.why_not}"
            yield [
                Harm(
                    "stops",
                    name.removesuffix(PROMOTED),
                    f"{service_in_words(name)} would stop: {why}",
                )
                for name, places in placement(nodes.status).items()
                if places == [node]
            ]


def without_quorum(nodes: Members, left: list[str], lack: str, stops: list[Harm]) -> Iterator[Harm]:
    """Yield the harms if the nodes `left` have no quorum, for the reason `lack`.

    Pacemaker may be told to go on without quorum. DLM and a watchdog do not listen to that.
    """
    text = f"{' and '.join(left) or 'the cluster'} would have no quorum ({lack})"
    policy = nodes.option("no-quorum-policy")
    if policy == "ignore":
        yield from stops
    elif stops:
        names = ", ".join(dict.fromkeys(harm.subject for harm in stops))
        yield Harm("quorum", "", f"{text}, so {names} would stop")
    if nodes.cib.find("configuration/resources//primitive[@type='controld']") is not None:
        yield Harm("quorum", "", f"{text}, so DLM would block its file systems")
    if trusts_watchdog(nodes.stated) or policy in ("suicide", "fence"):
        yield from (Harm("fences", node, f"{text}, so {node} would be fenced") for node in left)


def left_behind(nodes: Members, node: str) -> Iterator[Harm]:
    """Yield what Pacemaker does not manage on a node, and a reboot would end."""
    for vm in nodes.own_vms(node):
        why = "it is no resource of Pacemaker; shut it down first"
        yield Harm("stops", vm, f"the VM {vm} would lose its power with {node}: {why}")
    for name in nodes.own_replicas(node):
        units = f"drbd.service {quote(f'drbd@{name}.target')} {quote(f'drbd@{name}.service')}"
        states = nodes.run(f"for unit in {units}; do systemctl is-enabled $unit; done; true", node)
        if "enabled" not in states.split():
            why = "neither Pacemaker nor drbd.service starts it"
            yield Harm("data", name, f"DRBD {name} would stay down on {node} after a boot: {why}")
