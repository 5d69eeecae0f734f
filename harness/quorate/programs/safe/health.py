"""Whether the cluster is well now."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import islice
from shlex import quote
from xml.etree.ElementTree import Element

from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import OF_NODE, PROMOTED_ROLES, plain_id
from quorate.programs.safe.sbd import of_sbd
from quorate.programs.safe.shell import is_here
from quorate.survival.corosync_outputs import links_in, tally_in
from quorate.survival.drbd_events import WORKING, DrbdState

UNFIT = ("standby", "standby_onfail", "maintenance", "pending", "shutdown")
ONLY_VOTES = "node_attributes/node/attribute[@name='only-votes'][@value='true']/.."
RUNNING = ("Started", "Unpromoted", "Slave", *PROMOTED_ROLES)
BUSY = "Pacemaker is busy"
"""If nothing else is wrong, each check waits up to `DEADLINE_S` for its end."""
GIVEN_UP = "is stopped after a failed start"
"""If Pacemaker is idle then, no wait helps."""
CONNECTED = {"connection": "Connected", "replication": "Established"}


def of_cluster(nodes: Members, absent: str) -> Iterator[str]:
    """Pacemaker is in charge, and would fence a lost node."""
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


def of_members(status: Element, absent: str) -> Iterator[str]:
    """All nodes are in service, but the one that is out."""
    voters = {node.get("name") for node in status.iterfind(ONLY_VOTES)}
    for node in status.iterfind("nodes/node"):
        name, states = node.get("name"), {key for key, on in node.items() if on == "true"}
        if "unclean" in states:
            yield f"{name} is lost, and not fenced"
        elif name != absent:
            states -= {"standby"} if name in voters else set()
            wrong = [state for state in UNFIT if state in states]
            yield from (
                f"{name}: {state}" for state in (wrong if "online" in states else ["offline"])
            )
        elif node.get("resources_running") != "0" or {"online", "standby"} & states == {"online"}:
            yield f"{name} is still in service"


def of_resources(status: Element, absent: str, discard: str) -> Iterator[str]:
    """All that is not disabled runs. A fence device may have no place while a node is out."""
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
    failed = {each.get("op_key") for each in status.iterfind("failures/failure")}
    for name in (name for name in runs if not runs[name] and not discard):
        yield f"{name} {GIVEN_UP if f'{name}_start_0' in failed else 'is stopped'}"
    for ban in () if absent or discard else status.iterfind("bans/ban"):
        if ban.get("id", "").startswith(("cli-ban-", "drbd-fence-by-handler")):
            yield f"a constraint keeps {ban.get('resource')} from a node: {ban.get('id')}"


def of_links(answer: str, absent_id: str) -> Iterator[str]:
    """All links are up, but those to the node that is out."""
    for link, (_, down) in links_in(answer).items():
        yield from (f"link {link} to node {peer} is down" for peer in down if peer != absent_id)


def of_votes(nodes: Members, answer: str, absent_id: str) -> Iterator[str]:
    """All votes are there, but those of the node that is out."""
    if not (tally := tally_in(answer)):
        yield "Corosync reports no votes"
        return
    missing = tally.expected - tally.total
    if missing and absent_id and absent_id not in tally.members:
        missing -= int(nodes.corosync_node(absent_id).get("quorum_votes", 1))
    if missing > 0:
        yield f"{tally.total} of {tally.expected} votes"


def of_replica(replica: DrbdState, excused: int = 0) -> Iterator[str]:
    """The replica can write, and is in step with all peers but as many as are `excused`."""
    wrong: dict[str, list[str]] = {}
    for line in replica.lines:
        wanted = {**WORKING, **CONNECTED}
        if line.get("client") != "yes":
            wanted["disk"] = "UpToDate"
        if line.get("peer-client") != "yes" and line.get("replication") != "Off":
            wanted["peer-disk"] = "UpToDate"
        for key in (key for key in wanted if line.get(key, wanted[key]) != wanted[key]):
            peer = line.get("peer-node-id", "0") if key in (*CONNECTED, "peer-disk") else ""
            wrong.setdefault(peer, []).append(f"{key}:{line[key]}")
    yield from wrong.pop("", ())
    if len(wrong) > excused:
        yield from (state for states in wrong.values() for state in states)


def of_drbd(nodes: Members, node: str, absent: str, discard: str) -> Iterator[str]:
    """Each replica works. Only a peer that is none of the remaining members may be missing."""
    for name, replica in nodes.replicas(node).items():
        excused = len(replica.peers()) if discard else 0
        if absent and [*of_replica(replica)]:
            holders = [n for n in nodes.online if n != absent and name in nodes.replicas(n)]
            excused = int(len(replica.peers()) >= len(holders))
        if not discard or (name == discard and not is_here(node)):
            yield from (f"DRBD {name} has {state}" for state in of_replica(replica, excused))


def of_nodes(nodes: Members, absent: str, discard: str, leaving: str) -> Iterator[str]:
    """Ask each member. Pacemaker knows neither its links nor the state of its disks."""
    absent_id = nodes.ids.get(absent, "")
    for name in sorted((n for n in nodes.online if n != absent), key=is_here, reverse=True):
        answer = nodes.run(OF_NODE, name)
        found = *of_links(answer, absent_id), *of_votes(nodes, answer, absent_id)
        # SBD takes a corrected file only after its node was taken out.
        sbd = () if name == leaving else of_sbd(nodes, name, absent or leaving)
        found += *of_drbd(nodes, name, absent, discard), *sbd
        yield from (f"{name}: {reason}" for reason in found)


def health(
    nodes: Members, absent: str = "", discard: str = "", leaving: str = "", *, is_last: bool
) -> Iterator[str]:
    """Yield what is wrong now. A wait logs in to no other node while this one has a reason."""
    absent = absent and nodes.named(absent)
    found = [*of_cluster(nodes, absent), *of_members(nodes.status, absent)]
    found += of_resources(nodes.status, absent, discard)
    yield from found
    if is_last or not found:
        yield from islice(of_nodes(nodes, absent, discard, leaving), None if is_last else 1)
