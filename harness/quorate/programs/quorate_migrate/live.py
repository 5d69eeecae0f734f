"""Live migration with the disks, into the cluster and out of it."""

import signal
import subprocess
import time
from contextlib import suppress
from pathlib import Path
from tempfile import NamedTemporaryFile
from xml.etree.ElementTree import SubElement, tostring

from . import pacemaker
from .definition import Disk, Vm
from .hosts import HERE, Failure, Host, Refusal, fields, quorate_disk
from .route import route

ABORT_S = 60


def live(
    host: Host, vm: str, targets: list[str], address: str, unencrypted: bool, dry_run: bool
) -> None:
    """Migrate a running VM to this node."""
    if _has_arrived(vm, host, HERE, targets):
        if not dry_run and vm in host.virsh("list", "--all", "--name").splitlines():
            Vm(host, vm).disable_autostart()
        return
    domain = _vm_without_job(host, vm)
    disks = _plan_disks(domain, targets, HERE)
    for disk in disks:
        quorate_disk("require-empty", disk.target, str(_size_in_bytes(domain, disk)))
    with route(host, HERE, address, unencrypted) as options:
        if not dry_run:
            _migrate(domain, disks, HERE, options)


def back(
    host: Host, vm: str, targets: list[str], address: str, unencrypted: bool, dry_run: bool
) -> None:
    """Migrate a running VM from this node to a host outside the cluster."""
    if _has_arrived(vm, HERE, host, targets):
        return
    domain = _vm_without_job(HERE, vm)
    disks = _plan_disks(domain, targets, host)
    resource = pacemaker.resource(vm)
    new = [disk for disk in disks if not host.succeeds("test", "-e", disk.target)]
    for disk in disks:
        folder = Path(disk.target).parent
        if disk not in new:
            quorate_disk(
                "require-empty", host.place(disk.target), str(_size_in_bytes(domain, disk))
            )
        elif folder.is_relative_to("/dev") or not host.succeeds("test", "-d", str(folder)):
            raise Refusal(f"{host} has no {disk.target}; make the volume or its folder first")
    with route(host, host, address, unencrypted) as options:
        if dry_run:
            return
        for disk in new:
            allocate = 'umask 077; fallocate -l "$1" "$2" || { rm -f "$2"; exit 1; }'
            host.run("sh", "-c", allocate, "-", str(_size_in_bytes(domain, disk)), disk.target)
        try:
            pacemaker.begin_maintenance(resource)
            _migrate(domain, disks, host, options)
        finally:
            if HERE.runs(vm):
                pacemaker.restore_maintenance(resource)


def _has_arrived(vm: str, origin: Host, destination: Host, targets: list[str]) -> bool:
    """Return whether `vm` runs on `destination` from `targets` already, and print that.

    Raises Refusal if it runs there from other disks, or on `origin` too.
    """
    if not destination.runs(vm):
        return False
    if origin.runs(vm):
        raise Refusal(f"both hosts run a VM {vm}; wait for its migration to end, or rename one")
    if any(disk.path != disk.target for disk in Vm(destination, vm).disks(targets, destination)):
        raise Refusal(f"{vm} runs on {destination}, from other disks; see `virsh domblklist`")
    print(f"{vm} runs on {destination} already")
    return True


def _vm_without_job(host: Host, vm: str) -> Vm:
    """Return `vm` on `host`. Refuse it if it has a job, so that a later job is surely ours."""
    domain = Vm(host, vm)
    if domain.running and _has_job(domain):
        raise Refusal(f"{vm} has a job on {host}; wait, or type `virsh domjobabort {vm}` there")
    return domain


def _has_job(domain: Vm) -> bool:
    """Return whether libvirt has a job, such as a migration, in progress for `domain`."""
    return fields(domain.virsh("domjobinfo"))["Job type"] != "None"


def _abort_migration(domain: Vm) -> None:
    """Abort the migration of `domain`, and wait until its job has ended.

    Its host goes on with the migration if virsh has lost its connection.
    """
    end_s = time.monotonic() + ABORT_S
    while domain.host.runs(domain.name) and _has_job(domain):
        if time.monotonic() > end_s:
            raise Failure(f"the migration goes on; type `virsh domjobabort` on {domain.host}")
        with suppress(Failure):  # the job may have ended meanwhile
            domain.virsh("domjobabort")
        time.sleep(0.2)


def _plan_disks(domain: Vm, targets: list[str], destination: Host) -> list[Disk]:
    """Print and return the disks of `domain` with their `targets`, if it can migrate live."""
    disks = domain.disks(targets, destination)
    domain.show(disks, destination)
    if not domain.running:
        raise Refusal(f"{domain.name} does not run on {domain.host}; start it, or copy its disks")
    if domain.read_only:
        name = domain.read_only[0]
        raise Refusal(f"{name} would be another file on {destination}; eject or detach it")
    return disks


def _size_in_bytes(domain: Vm, disk: Disk) -> int:
    """Return the size of `disk` as the VM `domain` sees it."""
    return int(fields(domain.virsh("domblkinfo", disk.name))["Capacity"])


def _point_to_target(disk: Disk, size: int, destination: Host) -> None:
    """Edit the XML of `disk`, so that it names the first `size` bytes of its raw target.

    libvirt writes to whatever path stands in the definition.
    """
    is_device = destination.succeeds("test", "-b", disk.target)
    measure = ("blockdev", "--getsize64") if is_device else ("stat", "-L", "-c", "%s")
    for old in (*disk.xml.findall("source"), *disk.xml.findall("backingStore")):
        disk.xml.remove(old)
    disk.xml.set("type", "block" if is_device else "file")
    for driver in disk.xml.findall("driver"):
        driver.attrib.update(type="raw", cache="none")
        driver.attrib.pop("discard_no_unref", None)
        driver[:] = [child for child in driver if child.tag != "metadata_cache"]
    source = SubElement(disk.xml, "source", {"dev" if is_device else "file": disk.target})
    if int(destination.run(*measure, disk.target)) > size:
        # QEMU mirrors only between disks of the same size.
        slices = SubElement(source, "slices")
        SubElement(slices, "slice", type="storage", offset="0", size=str(size))


def _migrate(domain: Vm, disks: list[Disk], destination: Host, options: list[str]) -> None:
    """Migrate `domain` with its `disks` to `destination`; wipe the targets if it stays behind."""
    for disk in disks:
        _point_to_target(disk, _size_in_bytes(domain, disk), destination)
    command = ["virsh", "--connect", domain.host.uri, "migrate", "--live", "--verbose"]
    command += ["--copy-storage-all", "--migrate-disks", ",".join(disk.name for disk in disks)]
    command += ["--domain", domain.name, "--desturi", destination.uri, *options]
    with NamedTemporaryFile(buffering=0) as file:
        file.write(tostring(domain.xml))
        if destination != HERE:
            command += ["--persistent", "--persistent-xml", file.name]
        migrated = _run_to_its_end([*command, "--xml", file.name])
    if migrated:
        domain.disable_autostart()
        print(f"{domain.name} runs on {destination}")
        return
    _abort_migration(domain)
    if destination.runs(domain.name) or not domain.host.runs(domain.name):
        raise Failure("the migration broke off; see `virsh list` on both hosts before you go on")
    # The targets were empty. Half a copy must neither boot nor block the next try.
    destination.run("wipefs", "--all", "--force", *(disk.target for disk in disks))
    raise Failure(f"{domain.name} still runs on {domain.host}; you can repeat the command")


def _run_to_its_end(command: list[str]) -> bool:
    """Run virsh's `command`, and return whether it has succeeded.

    On an interrupt, virsh aborts the migration. No later interrupt stops what must follow.
    """
    interrupt = signal.signal(signal.SIGINT, signal.SIG_IGN)
    with subprocess.Popen(command) as virsh:
        try:
            signal.signal(signal.SIGINT, interrupt)
            virsh.wait()
        except KeyboardInterrupt:
            virsh.send_signal(signal.SIGINT)
        finally:
            signal.signal(signal.SIGINT, signal.SIG_IGN)
    return virsh.wait() == 0
