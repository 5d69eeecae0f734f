"""Whether the cluster is well now."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import islice
from shlex import quote
from xml.etree.ElementTree import Element

from quorate.programs.safe.attributes import unset_attributes
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import OF_NODE, PROMOTED_ROLES, plain_id
from quorate.programs.safe.sbd import sbd_problems
from quorate.programs.safe.shell import is_here
from quorate.survival.corosync_outputs import links_in, tally_in
from quorate.survival.drbd_events import WORKING, DrbdState

UNFIT = ("standby_onfail", "maintenance", "pending", "shutdown")
END_STANDBY = "bring it back, or set only-votes=true if it is the arbitrator"
RUNNING = ("Started", "Unpromoted", "Slave", *PROMOTED_ROLES)
BUSY = "Pacemaker is busy"
"""If nothing else is wrong, each check waits up to `DEADLINE_S` for its end."""
GIVEN_UP = "is stopped after a failed start"
"""If Pacemaker is idle then, no wait helps."""
CONNECTED = {"connection": "Connected", "replication": "Established"}


def cluster_problems(nodes: Members, absent: str) -> Iterator[str]:
    """Yield why Pacemaker is busy, is not in charge, or would not fence a lost node.

    `absent` is a node that is meant to be out, or "".
    """
    may_lack = absent and nodes.option("no-quorum-policy") in ("ignore", "freeze")
    dc = nodes.status.find("summary/current_dc[@name]")
    if dc is None or not (may_lack or dc.get("with_quorum") == "true"):
        yield "there is no quorum, or no DC"
    elif "S_IDLE" not in nodes.run(f"crmadmin --status {quote(dc.get('name', ''))} 2>&1"):
        yield BUSY  # crm_mon shows nothing between two actions
    if nodes.option("stonith-enabled") == "false":
        yield "STONITH is off"
    if nodes.option("maintenance-mode") == "true":
        yield "the cluster is in maintenance mode"
    for fencing in nodes.status.iterfind("fence_history/*[@status='pending']"):
        yield f"the fencing of {fencing.get('target')} is pending"


def member_problems(nodes: Members, absent: str) -> Iterator[str]:
    """Yield each node that is out of service, and `absent` if it is still in it."""
    for node in nodes.status.iterfind("nodes/node"):
        name = node.get("name", "")
        states = {key for key, value in node.items() if value == "true"}
        is_active = "online" in states and "standby" not in states
        if "unclean" in states:
            yield f"{name} is lost, and not fenced"
        elif name != absent:
            if "online" in states:
                if "standby" in states and not nodes.only_votes(name):
                    yield f"{name}: standby ({END_STANDBY})"
                yield from (f"{name}: {state}" for state in UNFIT if state in states)
            else:
                yield f"{name}: offline"
        elif node.get("resources_running") != "0" or is_active:
            yield f"{name} is still in service"


def resource_problems(status: Element, absent: str, discard: str) -> Iterator[str]:
    """Yield each resource in `status` that has failed, is busy, is stopped or is banned.

    A fence device may have no place while the node `absent` is out. While a replica is to be
    discarded, stops and bans are expected.
    """
    for failure in status.iterfind("failures/failure"):
        yield f"{failure.get('op_key')} has failed on {failure.get('node')}; fix and clean it up"
    runs: dict[str, bool] = {}
    for resource in status.iterfind("resources//resource"):
        name, role = plain_id(resource), resource.get("role")
        if resource.get("pending") or role not in (*RUNNING, "Stopped"):
            yield f"{BUSY} with {name}"
        if resource.get("managed") == "false" or resource.get("failed") == "true":
            yield f"{name} has failed, or is unmanaged"
        is_spare = absent and resource.get("resource_agent", "").startswith("stonith:")
        if not is_spare and resource.get("target_role", "").lower() != "stopped":
            runs[name] = runs.get(name, False) or role != "Stopped"
    if discard:
        return
    failed = {failure.get("op_key") for failure in status.iterfind("failures/failure")}
    for name, is_running in runs.items():
        if not is_running:
            state = GIVEN_UP if f"{name}_start_0" in failed else "is stopped"
            yield f"{name} {state}"
    if not absent:
        yield from _leftover_bans(status)


def _leftover_bans(status: Element) -> Iterator[str]:
    """Yield each ban in `status` that a move or DRBD's fence-peer handler has left."""
    for ban in status.iterfind("bans/ban"):
        if ban.get("id", "").startswith(("cli-ban-", "drbd-fence-by-handler")):
            yield f"a constraint keeps {ban.get('resource')} from a node: {ban.get('id')}"


def link_problems(answer: str, absent_id: str) -> Iterator[str]:
    """Yield each link that is down in a node's `answer`, but those to the node `absent_id`."""
    for link, (_, down) in links_in(answer).items():
        yield from (f"link {link} to node {peer} is down" for peer in down if peer != absent_id)


def vote_problems(nodes: Members, answer: str, absent_id: str) -> Iterator[str]:
    """Yield that votes are missing in a node's `answer`, beyond those of the node `absent_id`."""
    if not (tally := tally_in(answer)):
        yield "Corosync reports no votes"
        return
    missing = tally.expected - tally.total
    if missing and absent_id and absent_id not in tally.members:
        missing -= int(nodes.corosync_node(absent_id).get("quorum_votes", 1))
    if missing > 0:
        yield f"{tally.total} of {tally.expected} votes"


def replica_problems(replica: DrbdState, excused: int = 0) -> Iterator[str]:
    """Yield each wrong state of `replica`, such as "disk:Outdated".

    As many peers as are `excused` may be out of step.
    """
    wrong: dict[str, list[str]] = {}
    for line in replica.lines:
        wanted = {**WORKING, **CONNECTED}
        if line.get("client") != "yes":
            wanted["disk"] = "UpToDate"
        if line.get("peer-client") != "yes" and line.get("replication") != "Off":
            wanted["peer-disk"] = "UpToDate"
        for key, good_state in wanted.items():
            if line.get(key, good_state) != good_state:
                peer = line.get("peer-node-id", "0") if key in (*CONNECTED, "peer-disk") else ""
                wrong.setdefault(peer, []).append(f"{key}:{line[key]}")
    yield from wrong.pop("", ())
    if len(wrong) > excused:
        yield from (state for states in wrong.values() for state in states)


def drbd_problems(nodes: Members, node: str, absent: str, discard: str) -> Iterator[str]:
    """Yield each wrong state of the DRBD replicas on `node`.

    Only a peer that is none of the remaining members may be missing.
    """
    for name, replica in nodes.replicas(node).items():
        excused = len(replica.peers()) if discard else 0
        if absent and [*replica_problems(replica)]:
            holders = [
                member
                for member in nodes.online
                if member != absent and name in nodes.replicas(member)
            ]
            excused = 1 if len(replica.peers()) >= len(holders) else 0
        if not discard or (name == discard and not is_here(node)):
            yield from (f"DRBD {name} has {state}" for state in replica_problems(replica, excused))


def node_problems(nodes: Members, absent: str, discard: str, leaving: str) -> Iterator[str]:
    """Ask each online member, and yield its problems with links, votes, DRBD and SBD.

    Pacemaker knows neither a node's links nor the state of its disks.
    """
    absent_id = nodes.ids.get(absent, "")
    members = [name for name in nodes.online if name != absent]
    for name in sorted(members, key=is_here, reverse=True):
        answer = nodes.run(OF_NODE, name)
        problems = [*link_problems(answer, absent_id), *vote_problems(nodes, answer, absent_id)]
        problems += drbd_problems(nodes, name, absent, discard)
        if name != leaving:  # SBD takes a corrected file only after its node was taken out
            problems += sbd_problems(nodes, name, absent or leaving)
        yield from (f"{name}: {problem}" for problem in problems)


def health(
    nodes: Members, absent: str = "", discard: str = "", leaving: str = "", *, is_last: bool
) -> Iterator[str]:
    """Yield what is wrong with the cluster now, given that the node `absent` is meant to be out.

    `discard` is a DRBD resource with a split brain, and `leaving` a node that is to be taken out.
    Until the last check of a wait, it logs in to no other node while this one has a reason.
    """
    absent = absent and nodes.named(absent)
    problems = [*cluster_problems(nodes, absent), *member_problems(nodes, absent)]
    problems += resource_problems(nodes.status, absent, discard)
    yield from problems
    if is_last or not problems:
        of_nodes = node_problems(nodes, absent, discard, leaving)
        for problem in islice(of_nodes, None if is_last else 1):
            problems.append(problem)
            yield problem
    if not (problems or absent or discard):
        yield from (f"{BUSY}: {reason}" for reason in unset_attributes(nodes))
