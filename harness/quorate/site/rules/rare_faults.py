"""Settings without which a rarer fault does harm. Each is a known cause of a failed test."""

from collections.abc import Iterable
from functools import partial

from quorate.site import node_settings, paused_vms
from quorate.site.drbd.replica_states import USUAL_SCORES
from quorate.site.edits.cib import bounded, cib_value, operation
from quorate.site.edits.drbd import hosts_of
from quorate.site.edits.fix import Edit, Edits, FixLabel
from quorate.site.edits.node_files import node_file, nodes_with_file, nodes_with_vms
from quorate.site.pacemaker import sbd
from quorate.site.read.cib import Resource, score
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject, file_subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

RETRY_S = 60
WAIT_FOR_FENCING_FILE = "/etc/systemd/system/corosync.service.d/wait-for-fencing.conf"
"""Late by its name, so that its TimeoutStartSec wins over that of a shorter start delay."""

PROBE_THE_MTU = FixLabel("Let TCP send smaller packets when large ones are lost")
START_DEVICE_AGAIN = FixLabel(
    "Start a fence device again a minute after it has failed",
    "Pacemaker's manual advises hours: a busy cluster may forget a failure before it acts on it.",
)
FORGET_FAILED_PING = FixLabel(
    "Forget a failure of the ping resource after a minute", START_DEVICE_AGAIN.price
)
WAIT_FOR_FENCING = FixLabel(
    "Delay Corosync at a boot until the fence device has had time to confirm a fencing",
    "After each boot, a node joins no sooner than the STONITH timeout, by default a minute.",
)
RESUME_PAUSED_VM = FixLabel(
    "Let the monitor resume a VM that somebody has paused",
    "A VM that you or a backup pause then goes on at its next monitor, "
    "unless its resource is in maintenance.",
)
PROMOTE_ONLY_GOOD_DATA = FixLabel(
    "Keep Pacemaker from promoting a replica whose data is not current",
    "If only the target of a resync can run the VM, that stays down until the resync has ended. "
    "The VM restarts once.",
)


@rule("note", "A wrong MTU holds", fix=PROBE_THE_MTU, proved_by=proofs.LARGE_PACKETS_LOST)
def large_packets_lost(site: Site) -> Hits:
    """TCP does not notice a link that loses only large packets.

    After a wrong MTU on a switch, DRBD holds all writes until the link is fixed. Pacemaker shows no
    failure.

    Write `net.ipv4.tcp_mtu_probing = 1` in a file in /etc/sysctl.d, and load it with sysctl.
    """
    for probing in node_settings.by_node(site)["tcp_mtu_probing"].values():
        nodes = _replicating(site, nodes_with_file(site, probing.place.file))
        if nodes and not probing.number:
            edits = partial(probe_the_mtu, site, nodes)
            yield Hit(probing.place, str(probing), file_subject(site, probing.place), edits=edits)


def probe_the_mtu(site: Site, nodes: Iterable[str]) -> Edits:
    """Yield the edits that switch MTU probing on, on those of `nodes` that have a replica."""
    if hosts := _replicating(site, nodes):
        path, line = "/etc/sysctl.d/90-drbd-mtu-probing.conf", "net.ipv4.tcp_mtu_probing = 1\n"
        yield from node_file(site, hosts, path, line)
        yield Edit("kernel", "", "/proc/sys/net/ipv4/tcp_mtu_probing", "", "1", hosts)


def _replicating(site: Site, nodes: Iterable[str]) -> tuple[str, ...]:
    """Return those of `nodes` that are a host of a DRBD resource."""
    hosts = {host for drbd in site.drbds for host in hosts_of(site, drbd)}
    return tuple(node for node in nodes if node in hosts)


@rule("note", "A fence device stays stopped", fix=START_DEVICE_AGAIN, proved_by=proofs.LONG_STALL)
def fence_device_stays_stopped(site: Site) -> Hits:
    """A fence device that could not be reached for a while is not started again.

    It still fences, but nothing monitors it until you clear its failure with `crm_resource
    --cleanup`.

    Type `crm_resource -r ID --meta -p failure-timeout -v 60s`.
    """
    if not site.cib.whole:
        return
    for device in _outside_devices(site):
        expiry_s = device.meta["failure-timeout"].seconds()
        if device.monitors and not 0 < expiry_s <= RETRY_S:
            stated = f"failure-timeout {expiry_s:g} s" if expiry_s else "no failure-timeout"
            yield Hit(
                device.place,
                f"{device.id}: {stated}",
                Subject(device.id),
                names={"ID": device.id},
                edits=partial(cib_value, site, "meta", device.id, "failure-timeout", f"{RETRY_S}s"),
            )


@rule("note", "A failure of the ping", fix=FORGET_FAILED_PING, proved_by=proofs.HUNG_ATTRD)
def ping_failure_stays(site: Site) -> Hits:
    """A failure of the ping resource stays until somebody clears it.

    Its monitor fails if it runs while Pacemaker replaces the attribute daemon. Pacemaker starts
    the resource again, but `crm_mon` shows the failure until you type `crm_resource --cleanup`.

    Type `crm_resource -r ID --meta -p failure-timeout -v 60s`.
    """
    if not site.cib.whole:
        return
    for ping in site.cib.of_type("ping"):
        expiry_s = ping.meta["failure-timeout"].seconds()
        if ping.monitors and not 0 < expiry_s <= RETRY_S:
            stated = f"failure-timeout {expiry_s:g} s" if expiry_s else "no failure-timeout"
            yield Hit(
                ping.place,
                f"{ping.id}: {stated}",
                Subject(ping.id),
                names={"ID": ping.id},
                edits=partial(cib_value, site, "meta", ping.id, "failure-timeout", f"{RETRY_S}s"),
            )


def _outside_devices(site: Site) -> list[Resource]:
    """Return the fence devices that are in use and switch a node from outside, so not SBD."""
    devices = (resource for resource in site.resources if resource.is_fence_device)
    return [device for device in devices if "sbd" not in device.type and not device.is_stopped]


@rule(
    "note",
    "A fenced node that boots within seconds",
    fix=WAIT_FOR_FENCING,
    proved_by=proofs.LATE_CONFIRMATION,
)
def fencing_confirmed_late(site: Site) -> Hits:
    """Corosync may start before a slow fence device has confirmed the fencing of its node.

    The node then takes the confirmation for a fencing of this boot. Its Pacemaker stops, and stays
    stopped. A server whose firmware takes longer than the STONITH timeout is safe.

    Let Corosync wait at a boot for longer than `stonith-timeout`. `quorate check --fixes` writes
    that drop-in for systemd.
    """
    timeout_s = _latest_confirmation_s(site)
    for delay in node_settings.by_node(site)["start delay"].values():
        if delay.number < timeout_s:
            yield Hit(
                delay.place,
                f"it waits {delay.number} s, and a fencing may take {timeout_s:g} s",
                file_subject(site, delay.place),
                state=str(delay.number),
                edits=partial(wait_for_fencing, site, nodes_with_file(site, delay.place.file)),
            )


def wait_for_fencing(site: Site, nodes: Iterable[str]) -> Edits:
    """Yield the edits that let Corosync on `nodes` start only after the STONITH timeout."""
    if timeout_s := _latest_confirmation_s(site):
        drop_in = node_settings.drop_in(node_settings.start_delay_s(bounded(timeout_s)))
        yield from node_file(site, nodes, WAIT_FOR_FENCING_FILE, drop_in)


def _latest_confirmation_s(site: Site) -> float:
    """Return how long a fence device may take to confirm; 0 without one, or if SBD waits."""
    delays = (settings["SBD_DELAY_START"] for settings in sbd.settings(site))
    if any(delay and not delay.off for delay in delays):
        return 0
    usual_s = site.options["stonith-timeout"].seconds(60)
    timeouts = (device.params["pcmk_reboot_timeout"] for device in _outside_devices(site))
    return max((timeout.seconds(usual_s) for timeout in timeouts), default=0)


@rule("note", fix=RESUME_PAUSED_VM, proved_by=proofs.PAUSED_VM)
def paused_vm_unnoticed(site: Site) -> Hits:
    """The monitor of a VM reports a paused VM as running.

    A VM that somebody pauses and forgets stays down, and Pacemaker shows it as started.

    Set `monitor_scripts` in the monitor of ID to a script that resumes the VM. `quorate check
    --fixes` writes one. As a parameter of the resource, it would restart the VM.
    """
    if not site.cib.whole:
        return
    for vm in site.cib.of_type("VirtualDomain"):
        has_script = any(values["monitor_scripts"] for values in (vm.params, *vm.monitors))
        if vm.monitors and not has_script:
            edits = partial(_resume_paused_vm, site, vm)
            yield Hit(vm.place, vm.id, Subject(vm.id), names={"ID": vm.id}, edits=edits)


def _resume_paused_vm(site: Site, vm: Resource) -> Edits:
    """Yield the edits that install the script for paused VMs, and make `vm`'s monitor call it."""
    yield from node_file(site, nodes_with_vms(site, [vm]), paused_vms.PATH, paused_vms.SCRIPT)
    monitor = f"monitor/{vm.monitors[0]['interval'].text}"
    yield from operation(site, vm, monitor, monitor_scripts=paused_vms.PATH)


@rule(
    "note",
    "A guest starts on the target of a resync",
    fix=PROMOTE_ONLY_GOOD_DATA,
    proved_by=proofs.QUICK_RETURN,
    is_race=True,
)
def resync_target_promoted(site: Site) -> Hits:
    """Pacemaker may promote the target of a resync, and then move the VM to the source.

    This can happen when both nodes boot at about the same time. The VM then starts, stops, and
    starts again on the other node.

    Type `crm_resource -r ID -p adjust_master_score -v "0 0 THIRD FOURTH"`. DRBD's agent then
    reloads, and runs `drbdadm adjust` on each node. The VM restarts once.
    """
    if not site.cib.whole:
        return
    for replica in site.replicas:
        scores = (replica.params["adjust_master_score"].text or USUAL_SCORES).split()
        is_linbit = replica.agent == "ocf:linbit:drbd"
        if is_linbit and len(scores) == 4 and score(scores[1]) > 0:
            safe = " ".join(["0", "0", *scores[2:]])
            yield Hit(
                replica.place,
                f"{replica.id}: a replica without current data has the score {score(scores[1])}",
                Subject(replica.id),
                names={"ID": replica.id, "THIRD": scores[2], "FOURTH": scores[3]},
                edits=partial(cib_value, site, "param", replica.id, "adjust_master_score", safe),
            )
