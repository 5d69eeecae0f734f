"""A snapshot as text for people, in tables, and as JSON for scripts."""

from pydantic import JsonValue, TypeAdapter
from rich.table import Table

from quorate.cluster.conditions import settled
from quorate.cluster.status import ClusterStatus
from quorate.plan.plan import Plan
from quorate.record.status import Member, Replica
from quorate.storage.catalogue import storage_of

_STATUS = TypeAdapter(ClusterStatus)


def nodes_table(status: ClusterStatus, power: dict[str, bool]) -> Table:
    """Return a table of the nodes: power, state in Pacemaker, DC, and boot id."""
    table = _empty_table("node", "power", "Pacemaker", "DC", "boot")
    for name, survey in status.nodes.items():
        switch = "on" if power[name] else "off"
        standing, dc = (
            _member_state(status.view.members.get(name)),
            _yes_or_no(status.view.dc == name),
        )
        table.add_row(name, switch, standing, dc, survey.boot[:8] if survey else "no answer")
    return table


def guests_table(plan: Plan, status: ClusterStatus, serving: dict[str, bool]) -> Table:
    """Return a table of the guests: their node, their replicas, and whether they answer clients."""
    data_nodes = [node.name for node in plan.data_nodes if storage_of(plan.topology).survey]
    table = _empty_table(
        "guest", "runs on", *(f"replica on {node}" for node in data_nodes), "answers HTTP"
    )
    for guest in plan.guests:
        hosts = ", ".join(status.running(guest)) or "nowhere"
        sides = (
            _replica_state(status, node, guest) if node in plan.guests[guest].nodes else ""
            for node in data_nodes
        )
        table.add_row(guest, hosts, *sides, _yes_or_no(serving[guest]))
    return table


def remarks(plan: Plan, status: ClusterStatus) -> list[str]:
    """Return lines about past fencing and failures. The last one says whether it is settled."""
    fencings = [
        f"fencing: {f.action} of {f.target}, {f.status} {f.completed}".rstrip()
        for f in status.view.fencings
    ]
    failures = [f"failed: {failure}" for failure in status.view.failures]
    lack = settled(plan).lacking(status)
    end = f"not settled; missing: {'; '.join(lack)}" if lack else "settled"
    return [*(fencings or ["fencing: none"]), *(failures or ["failed: nothing"]), end]


def summary(
    plan: Plan, status: ClusterStatus, power: dict[str, bool], serving: dict[str, bool]
) -> dict[str, JsonValue]:
    """Return `status`, `power` and `serving` as one mapping for JSON, always with every key."""
    missing: list[JsonValue] = [*settled(plan).lacking(status)]
    hosts: dict[str, JsonValue] = {guest: [*status.running(guest)] for guest in plan.guests}
    content: dict[str, JsonValue] = _STATUS.dump_python(status, mode="json")
    return {
        "settled": not missing,
        "missing": missing,
        "power": {**power},
        "hosts": hosts,
        "serving": {**serving},
        **content,
    }


def _empty_table(*titles: str) -> Table:
    """Return a table without borders, with a column for each of `titles`."""
    return Table(*titles, box=None, pad_edge=False)


def _member_state(member: Member | None) -> str:
    """Return a node's state in Pacemaker, with each flag that is set."""
    if member is None:
        return "unknown"
    flags = ("unclean", "pending", "standby", "maintenance")
    return ", ".join(
        ["online" if member.online else "offline", *(f for f in flags if getattr(member, f))]
    )


def _replica_state(status: ClusterStatus, node: str, guest: str) -> str:
    """Return the state of a replica. Its connection is shown only if it is not `Connected`."""
    if node not in status.reachable:
        return "no answer"
    side = status.reachable[node].replicas.get(guest, Replica())
    link = "" if side.connection == "Connected" else f", {side.connection}"
    return f"{side.role} {side.disk}{link}"


def _yes_or_no(answer: bool) -> str:
    """Return "yes" or "no" for `answer`."""
    return "yes" if answer else "no"
