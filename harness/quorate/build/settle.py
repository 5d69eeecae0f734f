"""The settled cluster from which tests start: wait for it, and bring it back after a test."""

from datetime import timedelta
from functools import partial

from quorate.build.serving import guests_serve, silent_services
from quorate.cluster.asking import some_member
from quorate.cluster.cluster import Cluster
from quorate.cluster.conditions import nothing_failed, online, runs_on, settled
from quorate.errors import ClusterError, InputError, LabError
from quorate.faults.operations import Move
from quorate.lab import hypervisor, own_hardware
from quorate.lab.lab import Lab
from quorate.observe.own_vm import save_screen
from quorate.plan.plan import Acceleration, GuestPlan
from quorate.plan.twin import TIE
from quorate.record.timeline import Timeline
from quorate.services.probes import problem_of
from quorate.target.target import Target
from quorate.waiting import Timeout, wait_for, wait_until

AGAIN = timedelta(seconds=2)
LAB_ERRORS = (LabError, ClusterError, OSError, hypervisor.LIBVIRT_ERROR)
"""Errors of a lab that cannot be built or restored."""


def verify(target: Target, *, within: timedelta | None = None) -> None:
    """Wait until the cluster is settled and every guest answers its clients.

    `within` is the profile's patience for a restored cluster if it is not given.

    Raises:
        Timeout: names what is missing.
    """
    within = within or target.timings.restored_patience
    cluster = Cluster(target, Timeline())
    cluster.wait_until(settled(target.plan) & nothing_failed(), within=within, every=AGAIN)
    verify_serving(target, within)


def verify_serving(target: Target, within: timedelta) -> None:
    """Wait until every guest answers its clients. This needs no login to a node.

    Raises:
        Timeout: after `within`.
    """
    wait_until("all guests answer", lambda: guests_serve(target.plan), within=within)
    silent = partial(silent_services, target.plan)
    wait_for("all services answer", silent, lambda names: not names, within=within)


def await_first_boot(lab: Lab, vm: GuestPlan) -> None:
    """Wait until the user's own `vm` has booted for the first time, and serves.

    If it does not before any fault, no test can tell more.

    Raises:
        InputError: it does not. The message names the files with its screen and its console.
    """
    Cluster(lab, Timeline()).wait_until(settled(lab.plan), within=lab.timings.rejoin_patience)
    within = timedelta(seconds=2 * vm.restart_s + 30)
    problem = ""

    def answers() -> bool:
        """Return whether the VM and its services answer, and remember the problem if not."""
        nonlocal problem
        problem = problem_of(vm) or silent_services(lab.plan, [vm])
        return not problem

    try:
        wait_until(f"{vm} has booted and answers", answers, within=within, every=AGAIN)
    except Timeout:
        if not (seen := save_screen(lab, vm)):
            raise
        causes = ["check firmware, card, probe and restart_s"]
        if lab.plan.twin.unmatched.get(vm.name):
            causes.append("`quorate doctor` names the devices that it lacks")
        if lab.accel is Acceleration.TCG and not own_hardware.emulates_x86_64_v2():
            causes.append(own_hardware.NO_X86_64_V2)
        raise InputError(
            f"guests.{vm}: no answer at {vm.address} within {within.seconds} s ({problem}); see "
            f"{' and '.join(map(str, seen[1]))}, and {'; '.join(causes)}"
        ) from None


def come_to_rest(target: Target) -> None:
    """Wait until Pacemaker is idle in a new cluster, and has started all other resources too.

    A dampened attribute is written now. Else its rules would move or start something in each test.
    """
    cluster, within = Cluster(target, Timeline()), target.timings.rejoin_patience
    target.shell.each(cluster.nodes, lambda node: target.shell.check(node, "attrd_updater -R"))
    if target.plan.twin.configured(f"constraints/*[@id='{TIE}']"):
        untie = f"cibadmin --delete --xml-text '<rsc_location id=\"{TIE}\"/>'"
        target.shell.check(cluster.some_member(), untie)
    cluster.wait_for_pacemaker(within=within)
    verify(target, within=within)


def clean_history(lab: Lab) -> None:
    """Clear Pacemaker's history of fencing and failures, so that no test starts with it."""
    node = some_member(lab)
    lab.shell.check(node, "stonith_admin --cleanup --history='*'; crm_resource --cleanup")
    verify(lab)


def sync_files(lab: Lab) -> None:
    """Write each node's files to its disk.

    Linux keeps a new file in memory for 30 s. A power cut in that time would undo a setting, and
    the node would return as one that nobody has asked to test.
    """
    lab.shell.each(lab.plan.nodes.values(), lambda node: lab.shell.check(node, "sync"))


def put_in_order(lab: Lab) -> None:
    """Restore power, links, replicas and guests' places after a test, and clear the history.

    Raises:
        LabError, ClusterError: the cluster does not settle.
    """
    lab.forget_connections()
    for node in lab.plan.nodes:
        lab.power.unpause(node)
        lab.power.power_on(node)
        for network in lab.plan.networks:
            if not lab.links.carrier(node, network):
                lab.links.set_carrier(node, network, up=True)
    cluster, within = Cluster(lab, Timeline()), lab.timings.rejoin_patience
    cluster.wait_until(online(cluster.nodes), within=within)
    lab.shell.check(cluster.some_member(), "crm_resource --cleanup")  # what failed may start again
    cluster.wait_until(settled(lab.plan), within=within)
    for guest in lab.plan.guests.values():
        return_home(guest, cluster)
    clean_history(lab)


def return_home(guest: GuestPlan, cluster: Cluster) -> None:
    """Move a guest to the node that it prefers. Does nothing if it runs there, or prefers none."""
    host, home = cluster.host_of(guest), cluster.topology.nodes.get(guest.prefers)
    if home and host != home:
        move = Move(guest, home, source=host)
        move.inject(cluster.target)
        cluster.wait_until(runs_on(guest, home))
        move.lift(cluster.target)
