"""What the definition of a VM has, and a copy of its image would lack in the lab."""

import re
from collections.abc import Iterator

from quorate.plan.lab_elements import CARD
from quorate.site.names import quotable
from quorate.site.pacemaker import storage_layers
from quorate.site.read.xml import Guest
from quorate.site.site import Site
from quorate.site.takeover import vm_parts
from quorate.site.twin.own_vm import DISK, card_of, devices_of
from quorate.site.twin.workloads import Workload

BUSES = {"sd": "scsi", "hd": "ide", "xv": "xen"}
"""libvirt takes a disk's bus from its name, if the definition has none."""
SECURE_BOOT = "os[loader/@secure='yes' or firmware/feature[@name='secure-boot']/@enabled='yes']"
NEEDS_V2 = re.compile(r"/(rhel|rocky|almalinux|centos-stream|ol)/(9|1\d)\b")
NEEDS_CX16 = re.compile(r"microsoft\.com/win/(8\.1|1\d|2k12r2|2k1[3-9]|2k[2-9]\d)\b")
SUSE = re.compile(r"(open)?suse\.(com|org)/")
"""These three are in the id that virt-install writes for a system."""


def differences_of_image(site: Site, vm: Workload) -> list[str]:
    """Return a sentence for each thing that a copy of the image of `vm` would miss in the lab."""
    if not (vm.owner.is_guest and (definition := site.definition_of(vm.owner))):
        return []
    sentences = [
        *_disk_differences(vm, definition),
        *_card_differences(definition),
        *_boot_differences(definition),
    ]
    return [*dict.fromkeys([*sentences, *_missing_parts(site, vm)])]


def _disk_differences(vm: Workload, definition: Guest) -> Iterator[str]:
    """Yield how the first disk of `vm` would differ in the lab."""
    if not vm.replica or vm.disk.folder or vm.disk.group:
        yield "Its disk is no DRBD volume of its own, so add its image to the reference plan"
    name, bus = (_value_at(definition, f"{DISK}/target/@{key}") for key in ("dev", "bus"))
    if (bus := bus or BUSES.get(name[:2], "virtio")) != "virtio":
        disk = f"Its {quotable(bus)} disk {quotable(name)} becomes the virtio disk vda"
        yield f"{disk}; it must boot with that driver, and mount by UUID"
    if size := devices_of(definition).get("sector_size"):
        yield f"Its sectors of {size} bytes need UEFI, and a lab with KVM"


def _card_differences(definition: Guest) -> Iterator[str]:
    """Yield how the network cards of a VM would differ in the lab."""
    model = _value_at(definition, "devices/interface[1]/model/@type")
    if model and not model.startswith("virtio"):
        card = f"Its {quotable(model)} card becomes a virtio card"
        yield f"{card}; it needs that driver, and DHCP or its address on that card"
    if not re.match(CARD, card := card_of(definition)):
        yield f"Its card {card} gets another name; let it find its card by the MAC address"
    if definition.root.xpath("devices/interface[2]"):
        yield "It gets only its first card; write `card` and `mac` if clients use another"


def _boot_differences(definition: Guest) -> Iterator[str]:
    """Yield what may keep the system of a VM from booting in the lab."""
    system = _value_at(definition, "metadata//*[local-name()='os']/@id")
    if (arch := _value_at(definition, "os/type/@arch")) not in ("", "x86_64", "i686"):
        yield f"It is made for {quotable(arch)}, and the lab runs only x86-64"
    if definition.root.xpath("os/kernel"):
        yield "Its kernel is a file of its node; install a kernel and GRUB in the VM"
    if definition.root.xpath(SECURE_BOOT):
        yield "It boots without Secure Boot"
    if definition.root.xpath("devices/tpm"):
        yield "It gets no TPM, so a disk that the TPM unlocks stays locked"
    is_uefi = devices_of(definition)["firmware"] == "uefi"
    if "microsoft.com" in system and is_uefi:
        yield "Windows with UEFI needs a lab with KVM"
    elif NEEDS_CX16.search(system) and arch != "i686":
        yield "Its Windows needs CMPXCHG16B, and so a lab with KVM, or with QEMU 8 or later"
    if SUSE.search(system) and is_uefi:
        yield "SUSE with UEFI needs a lab with KVM, if it boots from a snapshot of btrfs"
    if NEEDS_V2.search(system):
        yield "Its system needs x86-64-v2, and so a lab with KVM, or with QEMU 8 or later"


def _missing_parts(site: Site, vm: Workload) -> Iterator[str]:
    """Yield the further disks and the devices that `vm` would lack in the lab."""
    first_disk = storage_layers.device_of(site, vm.owner)
    for part in vm_parts.of(site, vm.owner):
        need = part.need
        if need.name == first_disk:
            continue
        if need.kind == "data" or (need.kind == "file" and need.noun in ("disk", "folder")):
            yield f"It lacks {part.label}; it must start without, as with `nofail` in /etc/fstab"
        elif need.kind == "device" and need.noun not in ("listen address", "<tpm> at"):
            yield f"It lacks {part.label}"


def _value_at(definition: Guest, path: str) -> str:
    """Return the text at the XPath `path` of `definition`, or ""."""
    return str(definition.root.xpath(f"string({path})"))
