"""A VM as libvirt defines it, and where each of its disks goes."""

from pathlib import Path
from typing import NamedTuple
from xml.etree.ElementTree import Element, fromstring

from .hosts import HERE, Failure, Host, Refusal, fields

BY_HAND = "copy the disks with quorate-disk, and move that yourself"
NOT_HANDLED = {
    "os/nvram": f"UEFI variables (NVRAM); {BY_HAND}",
    "os[@firmware='efi']": f"UEFI variables (NVRAM); {BY_HAND}",
    "devices/tpm": f"the state of a TPM; {BY_HAND}",
    "devices/memory[@model='nvdimm']": f"the contents of an NVDIMM; {BY_HAND}",
    "devices/hostdev": "a device of its host; detach it",
    "devices/filesystem": "a folder of its host; detach it",
    "devices/disk[@device='lun']": "a SCSI LUN; attach it as a disk",
    "devices/disk/shareable": "a disk that it shares; detach it",
    "devices/disk/transient": "a transient disk; detach it",
    "devices/disk//encryption": "a disk that libvirt encrypts; convert it with qemu-img",
    "devices/disk/mirror": "a block job in progress; wait for its end (virsh blockjob)",
}


class Disk(NamedTuple):
    """A disk to which the VM can write."""

    name: str
    path: str
    format: str
    target: str
    xml: Element


class Vm:
    """A VM on the host that it leaves."""

    def __init__(self, host: Host, name: str) -> None:
        """Read the VM `name` from libvirt on `host`. Raises Refusal if it is missing or saved."""
        self.host, self.name = host, name
        try:
            info = fields(self.virsh("dominfo"))
        except Failure as failure:
            raise Refusal(f"cannot find {name} (see `virsh list --all`): {failure}") from failure
        if info["Name"] != name:
            raise Refusal(f"give the VM's name, {info['Name']}, instead of {name}")
        if info.get("Managed save") == "yes":
            raise Refusal(f"{name} is saved, with unwritten data in its memory; start it first")
        self.running = info["State"] != "shut off"
        self.persistent = info["Persistent"] == "yes"
        self._autostart = info["Autostart"] == "enable"
        self.xml = fromstring(self.virsh("dumpxml", "--migratable", "--security-info"))

    def virsh(self, command: str, *words: str) -> str:
        """Run a command of virsh for this VM."""
        return self.host.virsh(command, "--domain", self.name, *words)

    def disable_autostart(self) -> None:
        """Keep a reboot of the old host from starting the VM a second time."""
        if self._autostart:
            self.virsh("autostart", "--disable")
            self._autostart = False

    @property
    def read_only(self) -> list[str]:
        """The names of the read-only disks and drives that hold a medium."""
        return [
            _device_name(disk)
            for disk in self._disks_with_media()
            if disk.find("readonly") is not None
        ]

    def disks(self, targets: list[str], destination: Host = HERE) -> list[Disk]:
        """Return the VM's writable disks, each with its path on `destination` from `targets`.

        Raises Refusal if the VM has a part that cannot be migrated, or the targets do not fit.
        """
        for path, what in NOT_HANDLED.items():
            if self.xml.find(path) is not None:
                raise Refusal(f"cannot migrate {self.name}, which has {what}")
        writable = {
            _device_name(disk): disk
            for disk in self._disks_with_media()
            if disk.find("readonly") is None
        }
        paths = self._match_targets(list(writable), targets)
        if len(paths) > 1:
            real_paths = destination.run("realpath", "-m", *paths.values()).splitlines()
            if len(set(real_paths)) < len(paths):
                raise Refusal("two disks have the same target; give each its own")
        return [
            Disk(name, self.path_of(disk), attribute(disk, "driver", "type"), paths[name], disk)
            for name, disk in writable.items()
        ]

    def show(self, disks: list[Disk], destination: Host = HERE) -> None:
        """Print each of `disks` with its target on `destination`, and each read-only one."""
        for disk in disks:
            source, target = self.host.place(disk.path), destination.place(disk.target)
            print(f"{disk.name}: {source} ({disk.format}) -> {target}", flush=True)
        for name in self.read_only:
            print(f"{name}: read-only, not copied", flush=True)

    def path_of(self, disk: Element) -> str:
        """Return the file or device of a disk, or of a backing store."""
        if pool := attribute(disk, "source", "pool"):
            volume = attribute(disk, "source", "volume")
            return self.host.virsh("vol-path", "--pool", pool, "--vol", volume).strip()
        path = attribute(disk, "source", "file") or attribute(disk, "source", "dev")
        if not path or attribute(disk, "source/slices/slice", "offset") not in ("", "0"):
            raise Refusal(f"{_device_name(disk)} is no whole file or device; see `virsh blockcopy`")
        return path

    def _disks_with_media(self) -> list[Element]:
        """Return the XML element of each disk, and of each drive that holds a medium.

        An empty drive of a running VM has a source too, with only an index.
        """
        return [
            disk
            for disk in self.xml.findall("devices/disk")
            if any(set(source.attrib) - {"index"} for source in disk.findall("source"))
        ]

    def _match_targets(self, names: list[str], targets: list[str]) -> dict[str, str]:
        """Return the target path for each of the disks `names`, from words such as `vda=PATH`.

        A single disk needs only the path. Raises Refusal unless each disk gets one absolute path.
        """
        if not names:
            raise Refusal(f"{self.name} has no writable disk; use `virsh migrate`")
        if len(names) == len(targets) == 1 and "=" not in targets[0].partition("/")[0]:
            targets = [f"{names[0]}={targets[0]}"]
        pairs = []
        for target in targets:
            name, _, path = target.partition("=")
            pairs.append((name, path))
        if sorted(name for name, _ in pairs) != sorted(names):
            form = " ".join(f"{name}=TARGET" for name in names)
            raise Refusal(f"each disk of {self.name} needs one target; write {form}")
        for _, path in pairs:
            if not Path(path).is_absolute():
                raise Refusal(f"the target '{path}' is no absolute path; begin it with /")
        return dict(pairs)


def attribute(parent: Element, path: str, name: str) -> str:
    """Return the attribute `name` of the element at `path` below `parent`, or ""."""
    element = parent.find(path)
    return "" if element is None else element.get(name, "")


def _device_name(disk: Element) -> str:
    """Return the name by which the VM knows `disk`, such as vda."""
    return attribute(disk, "target", "dev")
