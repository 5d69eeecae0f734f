"""The ways with a reboot: copy a stopped VM, or copy ahead and catch up."""

from .definition import Disk, Vm, attribute
from .hosts import Failure, Host, Refusal, is_copy, quorate_disk

OVERLAYS = "/var/lib/libvirt/images"
OVERLAY_END = "-overlay.qcow2"
SHUTDOWN_S = 600
UNTIL_OFF = """while names=$(virsh -c qemu:///system list --name) || exit
    echo "$names" | grep -qxF -- "$1"; do sleep 0.5; done"""


def copy(host: Host, vm: str, targets: list[str], shut_down: bool, dry_run: bool) -> None:
    """Copy the disks of a stopped VM, and verify them."""
    domain, disks = _plan_disks(host, vm, targets)
    if domain.running:
        if not shut_down:
            raise Refusal(f"{vm} runs on {host}; shut it down first, or add --shut-down")
        for disk in disks:
            quorate_disk("check", host.place(disk.path), disk.format, disk.target)
            quorate_disk("plan-fetch", host.place(disk.path), disk.format)
        if dry_run:
            return
        stop(host, vm, dry_run)
    _run_disk_commands(
        [("copy", host.place(disk.path), disk.format, disk.target) for disk in disks], dry_run
    )
    if not dry_run:
        domain.disable_autostart()


def copy_ahead(host: Host, vm: str, targets: list[str], shut_down: bool, dry_run: bool) -> None:
    """Copy the raw disks of a running VM, which writes to overlays from now on."""
    domain, disks = _plan_disks(host, vm, targets)
    if not domain.running:
        _catch_up(domain, disks, dry_run)
        return
    if not all(_has_overlay(disk) for disk in disks):
        _start_overlays(domain, disks, dry_run)
        if dry_run:
            return
    _run_disk_commands(
        [("copy", host.place(_raw_base_path(domain, disk)), "raw", disk.target) for disk in disks],
        dry_run,
    )
    if shut_down and not dry_run:
        stop(host, vm, dry_run)
        catch_up(host, vm, targets, dry_run)
    elif not dry_run:
        print(f"The copy lacks what {vm} writes from now on. Next: shut-down, then catch-up.")


def stop(host: Host, vm: str, dry_run: bool) -> None:
    """Shut a VM down, wait for that, and turn its autostart off."""
    domain = Vm(host, vm)
    _require_persistent(domain)
    if dry_run:
        return
    domain.disable_autostart()
    if domain.running:
        domain.virsh("shutdown")
        print(f"Waiting for {vm} to shut down", flush=True)
        if not host.succeeds("timeout", str(SHUTDOWN_S), "sh", "-c", UNTIL_OFF, "-", vm):
            raise Failure(f"{vm} did not shut down in {SHUTDOWN_S} s; do it inside, and repeat")


def catch_up(host: Host, vm: str, targets: list[str], dry_run: bool) -> None:
    """Add what a stopped VM has written since copy-ahead."""
    _catch_up(*_plan_disks(host, vm, targets), dry_run)


def _catch_up(domain: Vm, disks: list[Disk], dry_run: bool) -> None:
    """Add the overlays of the stopped `domain` to the copies of its `disks`."""
    if domain.running:
        raise Refusal(f"{domain.name} runs on {domain.host}; shut it down first")
    if not all(_has_overlay(disk) for disk in disks):
        raise Refusal(f"{domain.name} is off, and was not copied ahead; use `quorate-migrate copy`")
    pairs = [(domain.host.place(disk.path), disk.target) for disk in disks]
    _run_disk_commands([("catch-up", *pair) for pair in pairs if not is_copy(*pair)], dry_run)
    if not dry_run:
        domain.disable_autostart()


def _plan_disks(host: Host, vm: str, targets: list[str]) -> tuple[Vm, list[Disk]]:
    """Return `vm` on `host` and its disks with their `targets`, and print where each goes."""
    domain = Vm(host, vm)
    _require_persistent(domain)
    disks = domain.disks(targets)
    domain.show(disks)
    return domain, disks


def _require_persistent(domain: Vm) -> None:
    """Raise Refusal if libvirt would forget `domain` when it stops."""
    if not domain.persistent:
        raise Refusal(f"{domain.name} would lose its definition when it stops; `virsh define` it")


def _run_disk_commands(calls: list[tuple[str, ...]], dry_run: bool) -> None:
    """Run quorate-disk with each of `calls`, after a dry run of all.

    So all disks are checked before the first is written. A single call checks itself.
    """
    if dry_run or len(calls) > 1:
        for call in calls:
            quorate_disk("--dry-run", *call)
    if not dry_run:
        for call in calls:
            quorate_disk(*call)


def _has_overlay(disk: Disk) -> bool:
    """Return whether `disk` is an overlay that copy-ahead has made."""
    return disk.format == "qcow2" and disk.path.endswith(OVERLAY_END)


def _raw_base_path(domain: Vm, disk: Disk) -> str:
    """Return the path of the raw disk below the overlay `disk`, or else of `disk` itself."""
    if not _has_overlay(disk):
        return disk.path
    base = disk.xml.find("backingStore")
    if base is None or attribute(base, "format", "type") != "raw":
        raise Refusal(f"{disk.path} is no overlay of a raw disk; use `live` or `copy`")
    return domain.path_of(base)


def _start_overlays(domain: Vm, disks: list[Disk], dry_run: bool) -> None:
    """Make the running `domain` write to a new overlay for each of its raw `disks`."""
    options = ["--disk-only", "--no-metadata", "--atomic"]
    for disk in disks:
        if disk.format != "raw":
            raise Refusal(f"{disk.name} is {disk.format}, not raw; use `live` or `copy`")
        quorate_disk("check", domain.host.place(disk.path), "raw", disk.target)
        overlay = f"{OVERLAYS}/{domain.name}-{disk.name}{OVERLAY_END}"
        if domain.host.succeeds("test", "-e", overlay):
            raise Refusal(f"{domain.host.place(overlay)} is left from an earlier try; move it away")
        print(f"{disk.name}: new writes go to {domain.host.place(overlay)}", flush=True)
        file = overlay.replace(",", ",,")
        options += ["--diskspec", f"{disk.name},snapshot=external,file={file}"]
    if not dry_run:
        domain.virsh("snapshot-create-as", *options)
