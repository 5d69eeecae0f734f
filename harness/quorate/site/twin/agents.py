"""The agent and the parameters that each resource has in the lab."""

import re
from collections.abc import Iterator

from quorate.plan.plan import Plan
from quorate.site import paused_vms
from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.site.topology.topology import volume_of
from quorate.site.twin import cluster_fs
from quorate.site.twin.notes import Notes
from quorate.site.twin.workloads import Workload
from quorate.storage.catalogue import storage_of

Agent = tuple[str, dict[str, str]]
KEPT = {
    "VirtualDomain": "force_stop migration_downtime migration_speed",
    "drbd": """adjust_master_score stop_outdates_secondary ignore_missing_notifications wfc_timeout
        remove_master_score_if_peer_primary fail_promote_early_if_peer_primary
        unfence_if_all_uptodate connect_only_after_promote""",
    "Filesystem": "run_fsck fast_stop force_unmount",
    "IPaddr2": "arp_count arp_count_refresh arp_interval arp_bg flush_routes",
    "pgsql": "stop_escalate",
    "ping": "name dampen multiplier attempts timeout failure_score",
}
"""The parameters that name no path, address or program."""
MOUNT_OPTION = re.compile(r"(no|rel|nodir)atime|(dir)?sync|nobarrier|(barrier|commit|data)=\w+")
UTILIZATIONS = ("cpu", "host_memory", "hv_memory")


def agents_of_vm(vm: Workload, plan: Plan, notes: Notes) -> Iterator[tuple[str, Agent]]:
    """Yield the id and the twin's agent for `vm`, and for each layer of its storage."""
    params = {"config": f"/etc/guests/{vm.name}.xml", "hypervisor": "qemu:///system"}
    # The agent would overwrite the user's sizes with those of the lab's guest.
    params |= {f"autoset_utilization_{name}": "false" for name in UTILIZATIONS}
    if plan.guests[vm.name].live:
        params |= {"migration_transport": "ssh", "migrateuri": "tcp://%n"}
        notes.replaced.add(
            "Live migration goes over SSH and the lab's network between the nodes", vm.name
        )
        if "--unsafe" in vm.owner.params["migrate_options"].text:
            params["migrate_options"] = "--unsafe"
    if vm.owner.params["monitor_scripts"].text == paused_vms.PATH:  # the lab installs that script
        params["monitor_scripts"] = paused_vms.PATH
    agent = "ocf:heartbeat:VirtualDomain"
    if vm.owner.is_guest:
        yield vm.id, with_own_params(vm.owner, agent, params, notes)
    else:
        yield vm.id, (agent, params)
    yield from agents_of_storage(vm, plan, notes)


def agents_of_storage(workload: Workload, plan: Plan, notes: Notes) -> Iterator[tuple[str, Agent]]:
    """Yield the id and the agent of each resource below a workload."""
    for layer in workload.storage:
        yield (
            layer.id,
            with_own_params(layer, *_agent_of_layer(layer, workload, plan, notes), notes),
        )


def agent_of_lock_manager(site: Site, notes: Notes) -> dict[str, Agent]:
    """Return the twin's agent for DLM, with its parameters, under the id of the DLM resource."""
    agent = cluster_fs.AGENT, cluster_fs.dlm_parameters(site, notes)
    dlm = cluster_fs.lock_manager(site)
    return {dlm.id: with_own_params(dlm, *agent, notes)} if dlm else {cluster_fs.ADDED: agent}


def stand_in_agent(resource: Resource, plan: Plan, notes: Notes) -> Agent:
    """Return the agent of a resource that no booted VM needs."""
    if resource.type in ("ping", "pingd"):
        hosts = [
            str(plan.gateway("lan")) for _ in resource.params["host_list"].text.split() or [""]
        ]
        notes.replaced.add(
            "These ping resources ping the lab's gateway instead of your targets", resource.id
        )
        quick = {"attempts": "1"} if resource.type == "pingd" else {}  # its monitor did not wait
        return with_own_params(
            resource, "ocf:pacemaker:ping", {"host_list": " ".join(hosts), **quick}, notes
        )
    name = "Stateful" if resource.is_promotable else "Dummy"
    notes.replaced.add(
        f"Pacemaker's {name}, which does nothing, stands in for", f"{resource.id} ({resource.type})"
    )
    return f"ocf:pacemaker:{name}", {}


def _agent_of_layer(layer: Resource, workload: Workload, plan: Plan, notes: Notes) -> Agent:
    """Return the lab's agent for one `layer` of storage: DRBD, a file system or LVM."""
    disk = workload.disk
    if layer.type == "drbd":
        if workload.volume != (real_name := volume_of(layer)):
            text = (
                "These DRBD resources have another name, because LVM refuses yours for their disk"
            )
            notes.replaced.add(text, f"{workload.volume} ({real_name})")
        return "ocf:linbit:drbd", {"drbd_resource": workload.volume}
    if layer.type == "Filesystem":
        device = disk.device(storage_of(plan.topology).device_of(plan.volumes[workload.volume]))
        params = {"device": device, "directory": disk.folder, "fstype": disk.fstype}
        if options := [*filter(MOUNT_OPTION.fullmatch, layer.params["options"].text.split(","))]:
            params["options"] = ",".join(options)
        notes.replaced.add(
            f"A new {disk.fstype} below /mnt stands in for",
            f"{layer.id} ({layer.params['fstype']})",
        )
        return "ocf:heartbeat:Filesystem", params
    notes.replaced.add("A new volume group, without tags, stands in for that of", layer.id)
    if not disk.system_id:
        return "ocf:heartbeat:LVM", {"volgrpname": disk.group}
    params = {"vgname": disk.group, "vg_access_mode": "system_id"}
    if layer.params["lvname"]:
        params["lvname"] = disk.logical_volume
    return "ocf:heartbeat:LVM-activate", params


def with_own_params(resource: Resource, agent: str, given: dict[str, str], notes: Notes) -> Agent:
    """Return `agent` with the lab's parameters `given`, and the harmless ones of `resource`."""
    harmless, params = KEPT.get(agent.rpartition(":")[2], "").split(), dict(given)
    if resource.type != agent.rpartition(":")[2] or resource.agent == "ocf:heartbeat:drbd":
        notes.replaced.add(f"{agent} stands in for the agent of", resource.id)
    for name, value in resource.params.items():
        if name in harmless and re.fullmatch(r"[\w.-]+|[\d -]+", value.text, re.ASCII):
            params[name] = value.text
        elif name not in given:
            notes.left_out.add("These parameters are not copied", f"{name} of {resource.id}")
    return agent, params
