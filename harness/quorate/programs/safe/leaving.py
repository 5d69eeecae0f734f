"""What happens if a node leaves (into standby, in order, or without warning), or returns."""

from __future__ import annotations

from collections.abc import Iterator
from copy import deepcopy
from shlex import quote

from quorate.programs.safe.aftermath import Aftermath, Harm, settled, stopped, with_restarts
from quorate.programs.safe.arrivals import unstartable
from quorate.programs.safe.disturbances import by_new_scores, disturbed
from quorate.programs.safe.fences import fence_setup
from quorate.programs.safe.handlers import of_handlers
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import PROMOTED, placement, spoken
from quorate.programs.safe.replicas import without_replicas
from quorate.programs.safe.scheduler import Simulation, with_pair
from quorate.programs.safe.votes import lack_of_quorum
from quorate.survival.cib_edits import join, lose, put_in_standby, take_down
from quorate.survival.fence_setup import trusts_watchdog
from quorate.survival.fencing import fencing_of


def in_standby(nodes: Members, node: str) -> Simulation:
    """Return the state after a node's standby."""
    put_in_standby(cib := deepcopy(nodes.cib), [node])
    return Simulation(nodes, cib)


def if_standby(nodes: Members, node: str) -> Aftermath:
    """The node runs nothing more, and still votes."""
    result, left = in_standby(nodes, node), [each for each in nodes.online if each != node]
    harms = [*stopped(nodes, result, left), *unstartable(nodes, result)]
    for name in nodes.replicas(node):
        if name not in nodes.own_replicas(node):
            harms += without_replicas(nodes, name, [node])
    answer = settled(nodes, result.runs, harms)
    found = *disturbed(nodes, [result], [node]), *by_new_scores(nodes, result, [node])
    return with_restarts(answer, found, is_planned=True)


def if_back(nodes: Members, node: str) -> Aftermath:
    """The node is a member again, and its standby ends."""
    path = f"configuration/nodes/node[@uname='{node}']"
    cib = with_pair(nodes.cib, path, "instance_attributes", "standby", "off")
    join(cib, joins := {node} - {*nodes.online})
    cib.set("have-quorum", "1")
    result, members = Simulation(nodes, cib), {*nodes.online, node}
    harms = [*stopped(nodes, result, sorted(members))]
    harms += () if joins else unstartable(nodes, result)
    answer = Aftermath(sorted(members), [], placement(nodes.status), result.runs, harms)
    return with_restarts(answer, disturbed(nodes, [result], [node], node), is_planned=True)


def if_stop(nodes: Members, node: str) -> Aftermath:
    """The node's services move. Then it leaves the cluster in order, and reboots."""
    answer = without(nodes, [node], "stop", in_standby(nodes, node))
    return answer._replace(harms=[*answer.harms, *left_behind(nodes, node)])


def if_lose(nodes: Members, node: str) -> Aftermath:
    """The node is gone without warning."""
    answer = without(nodes, [node], "lose")
    return answer._replace(harms=[*answer.harms, *left_behind(nodes, node)])


def without(nodes: Members, gone: list[str], step: str, *earlier: Simulation) -> Aftermath:
    """Return what the other nodes do, when those are gone by that step, after `earlier` ones."""
    cib = deepcopy(earlier[-1].cib if earlier else nodes.cib)
    left = [node for node in nodes.online if node not in gone]
    lack, before = lack_of_quorum(nodes, gone, step), placement(nodes.status)
    cib.set("have-quorum", "0" if lack else "1")
    (take_down if step == "stop" else lose)(cib, gone)
    result = Simulation(nodes, cib, gone)
    acts = not lack or nodes.option("no-quorum-policy") == "ignore"
    fences = acts and step != "stop" and nodes.option("stonith-enabled") != "false"
    failing = [*unstartable(nodes, result)]
    harms = [*stopped(nodes, result, left), *failing]
    runs = result.layout.held_back(result.runs, [h.subject for h in failing if h.kind == "stops"])
    if fences and (unfenced := [*unfenced_of(nodes, gone, left)]):
        fences, harms = False, harms + [harm for stuck in unfenced for harm in stuck]
        places = {name: [n for n in own if n not in gone] for name, own in before.items()}
        runs = {name: own for name, own in places.items() if own}
    if lack:
        harms = [*without_quorum(nodes, left, lack, harms)]
    for name in dict.fromkeys(name for node in gone for name in nodes.replicas(node)):
        own = [*without_replicas(nodes, name, gone)]
        if not own and step != "stop":  # a replica that leaves in order outdates itself
            own += of_handlers(nodes, name, gone, result.layout)
        harms += own
        if any(harm.kind == "data" for harm in own):
            roles = [each + PROMOTED for each in result.layout.promoters(name)]
            runs = result.layout.held_back(runs, roles)
    answer = Aftermath([] if lack else left, gone if fences else [], before, runs, harms)
    found = [*disturbed(nodes, [*earlier, result], gone)]
    found += by_new_scores(nodes, result, gone) if step == "stop" and not lack else ()
    return with_restarts(answer, found, is_planned=step == "stop")


def unfenced_of(nodes: Members, gone: list[str], left: list[str]) -> Iterator[list[Harm]]:
    """Yield for each node that nobody can fence the services that only it runs."""
    setup = fence_setup(nodes)
    for node in gone:
        if not (fencing := fencing_of(setup, node, left)).works:
            why = f"nobody can fence {node}: {fencing.why_not}"
            yield [
                Harm("stops", name.removesuffix(PROMOTED), f"{spoken(name)} would stop: {why}")
                for name, places in placement(nodes.status).items()
                if places == [node]
            ]


def without_quorum(nodes: Members, left: list[str], lack: str, stops: list[Harm]) -> Iterator[Harm]:
    """Pacemaker may be told to go on without quorum. DLM and a watchdog do not listen to that."""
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
