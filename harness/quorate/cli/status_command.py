"""The command `quorate status`: the living cluster at one moment."""

import sys

import typer
from rich.console import Console
lazy import libvirt

from quorate.cli.lab_commands import load_plan
from quorate.cli.options import LAB_DIR, Json, LabDir, LabName, app
from quorate.cli.output import print_json
from quorate.cluster.conditions import settled
from quorate.cluster.status import ClusterStatus
from quorate.cluster.table import guests_table, nodes_table, remarks, summary
from quorate.errors import Exit, LabError
from quorate.lab.capsule import Capsule, require_root
from quorate.lab.state import State
from quorate.plan.plan import Plan
from quorate.progress import reporter
lazy from quorate.build.serving import serves
lazy from quorate.cluster.cluster import Cluster
lazy from quorate.faults.expiry import in_place
lazy from quorate.lab.lab import Lab
lazy from quorate.record.timeline import Timeline


@app.command()
def status(lab: LabName = "default", lab_dir: LabDir = LAB_DIR, as_json: Json = False) -> None:
    """Show the running cluster, and whether it is settled.

    Shows nodes, guests and their replicas, fencing and failures at one moment. It changes nothing,
    so it may run beside tests. Exits with 3 if the lab is down, with 4 if the cluster is not
    settled.
    """
    require_root()
    state = State(lab_dir, lab)
    plan = load_plan(state)
    if not Capsule(state).running:
        if as_json:
            print_json({"up": False, "settled": False})
        print(f"quorate: lab {lab!r} is down; type `quorate up`", file=sys.stderr)
        raise typer.Exit(Exit.DOWN)
    cluster, power, serving = _snapshot(plan, state)
    faults = [fault.name for fault in in_place(state.folder, plan).values()]
    exit_status = Exit.OK if settled(plan).holds(cluster) else Exit.NOT_SETTLED
    if as_json:
        print_json({"up": True} | summary(plan, cluster, power, serving) | {"faults": faults})
        raise typer.Exit(exit_status)
    console = Console(highlight=False, markup=False)
    tables = nodes_table(cluster, power), "", guests_table(plan, cluster, serving), ""
    console.print(*tables, sep="\n")
    for line in (*(f"fault in place: {fault}" for fault in faults), *remarks(plan, cluster)):
        console.print(line, soft_wrap=True)
    raise typer.Exit(exit_status)


def _snapshot(plan: Plan, state: State) -> tuple[ClusterStatus, dict[str, bool], dict[str, bool]]:
    """Return the cluster's status, the power of each node, and whether each guest serves.

    It does not lock the lab.

    Raises:
        LabError: the lab is down, or lacks a machine of the plan.
    """
    lab = Lab(plan, state, wanted_accel="auto")
    try:
        lab.attach()
        with reporter.console.status("asking the nodes"):
            cluster = Cluster(lab, Timeline()).status()
            power = {name: lab.hypervisor.is_running(name) for name in plan.nodes}
            return cluster, power, {guest.name: serves(guest) for guest in plan.guests.values()}
    except libvirt.libvirtError as error:
        remedy = "wait if it is being built, else type `quorate up`"
        raise LabError(f"lab {state.name!r} lacks a machine ({error}); {remedy}") from None
    finally:
        lab.close()
