"""The disks, devices and files that a VM does not take along. See `takeover/vm_parts.py`."""

from dataclasses import replace
from functools import partial

from quorate.site.edits.fix import FixLabel
from quorate.site.edits.node_files import vm_attribute
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import Severity, rule
from quorate.site.site import Site
from quorate.site.takeover import vm_parts
from quorate.site.takeover.vm_parts import Part

KEEP_TPM = FixLabel(
    "Keep the state of a VM's TPM",
    "A VM that runs now still loses its keys at its next stop: first save its recovery key.",
)


def _part_hit(part: Part) -> Hit:
    """Return the hit that names the disk or device `part` of a VM."""
    return Hit(
        part.place,
        f"{part.guest.id}: {part.label}",
        Subject(part.guest.id, part=part.shown_name or part.need.noun),
        names={"FILE": part.guest.params["config"].text},
    )


@rule("error")
def disk_stays_behind(site: Site) -> Hits:
    """No resource moves a disk of a VM to another node.

    After a failover the VM does not start. If that node has an old copy, the VM starts with old
    data, and nothing reports it.

    Put the disk on a DRBD volume or on a file system of the cluster, and write its new path in
    FILE. If all nodes share this storage without Pacemaker, accept this risk for the VM.
    """
    below_replicas = {disk.value for drbd in site.drbds for disk in drbd.all("disk")}
    for part in vm_parts.at_risk(site, "stays", "data", "file"):
        if part.need.name not in below_replicas:  # that is `disk-below-replica`
            yield _part_hit(part)


@rule("error")
def device_stays_behind(site: Site) -> Hits:
    """A VM uses hardware or an address of its node.

    After a failover the VM does not start, or it gets whichever device has that address there.

    Take the device out of FILE, or reach it over the network. Let a console listen on 127.0.0.1.
    If each node has such a device at the same address, accept this risk for the VM.
    """
    return map(_part_hit, vm_parts.at_risk(site, "stays", "device"))


@rule("error")
def port_taken(site: Site) -> Hits:
    """A VM has a fixed port or device name that another VM can hold on the same node.

    After a failover the VM that comes second does not start ("Failed to reserve port"). A console
    with `autoport='yes'` takes the lowest free port from 5900.

    In FILE, write `autoport='yes'` in <graphics>, or give each VM its own port above 6000. Each
    serial port, vsock address and tap device needs its own number or name, too.
    """
    return (_part_hit(part) for part in vm_parts.every(site) if part.answer == "taken")


@rule("error", fix=KEEP_TPM)
def tpm_state_deleted(site: Site) -> Hits:
    """Each stop or move of a VM deletes the keys of its TPM.

    Pacemaker starts the VM as a transient one, and libvirt deletes the TPM state of such a VM when
    it ends. BitLocker then asks for its recovery key.

    Write `persistent_state='yes'` in the <backend> of the TPM in FILE, on each node. A VM that runs
    now still loses its keys at its next stop, so first suspend BitLocker or save its recovery key.
    """
    attribute = "backend[emulator]/persistent_state"
    for part in vm_parts.deleted_tpms(site):
        yield replace(
            _part_hit(part), edits=partial(vm_attribute, site, part.place.file, attribute, "yes")
        )


def _severity_of_firmware_state(site: Site) -> Severity:
    """Return "error" if a VM's TPM state stays behind in a failover, or else "warning"."""
    parts = vm_parts.at_risk(site, "stays", "state")
    return "error" if any(part.need.element.tag == "tpm" for part in parts) else "warning"


@rule("error", in_use=_severity_of_firmware_state)
def firmware_state_stays_behind(site: Site) -> Hits:
    """The TPM state or the UEFI variables of a VM are on one node.

    After a failover the VM starts with new or old ones. BitLocker then asks for its recovery key,
    and a boot entry can be missing.

    Put that path on a file system of the cluster. A TPM also needs `persistent_state='yes'` in its
    <backend>. UEFI variables that no longer change can be copied to each node while the VM is off.
    """
    return map(_part_hit, vm_parts.at_risk(site, "stays", "state"))


@rule("warning")
def vm_part_unknown(site: Site) -> Hits:
    """A VM needs something on its node, and nothing shows that each node has it.

    On a node without it the start fails, and the VM stays down. A disk in a local storage pool
    does not move with the VM.

    Take what the VM does not need out of FILE, such as an installation CD. Write a disk as a path
    on DRBD or on a file system of the cluster. `quorate collect` looks for files on each node.
    """
    return map(_part_hit, vm_parts.at_risk(site, "unknown"))
