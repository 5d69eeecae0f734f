"""Where the workloads of a twin start, and whether the lab would ever settle."""

from collections.abc import Iterator, Sequence
from typing import Any

from quorate.site.forecast.simulation import present
from quorate.site.site import Site
from quorate.site.topology.topology import topology_of
from quorate.site.twin.workloads import Workload


def reasons_not_to_settle(twin: Site, workloads: Sequence[Workload]) -> Iterator[str]:
    """Yield why a workload would not serve after a boot."""
    state = present(twin)
    for workload in workloads:
        hosts, service = state.running.get(workload.id), workload.service
        if not hosts:
            yield f"{workload.id} would run nowhere"
            continue
        servers = (service.first("address"), service.web, workload.database) if service else ()
        for part in filter(None, (*workload.storage, *servers)):
            if hosts[0] not in state.running.get(part.id, ()):
                yield f"{workload.id} would start on {hosts[0]} without {part.id}"
            elif part.type == "drbd" and len(state.active[part.id]) < 2:
                yield f"{part.id} would run on one node only"


def placement_of(twin: Site, workloads: Sequence[Workload]) -> dict[str, Any]:
    """Return, as keys of a plan, where each workload starts and where it may run."""
    running = present(twin).running
    guests = topology_of(twin, {vm.id: vm.name for vm in workloads}).guests.values()
    nodes = {guest.resource: [*guest.nodes] for guest in guests}
    placed = {vm.name: {"prefers": running[vm.id][0], "nodes": nodes[vm.id]} for vm in workloads}
    return {"guests": placed}
