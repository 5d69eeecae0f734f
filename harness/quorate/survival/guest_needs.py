"""What the definition of a VM names on its node. See libvirt's "Domain XML format"."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any, Literal, NamedTuple

NeedKind = Literal[
    "data", "state", "file", "package", "device", "network", "setup", "exclusive", "other"
]
"""`data`: the VM writes to it. `state`: its firmware or TPM does. `file`: it is only read.
`package`: a package installs it. `device`: hardware or an address of the node. `setup`: a property
that nodes usually share. `exclusive`: only one VM of a node can have it. `other`: anything else,
also an element that is not known here."""
SHARED_FILE_SYSTEMS = ("nfs", "nfs4", "cifs", "smb3", "ceph", "fuse.glusterfs", "gfs2", "ocfs2")
PORT = "TCP port"
CONSOLE_PORTS = ("port", "tlsPort", "websocket")
FILES_OF_GUEST = "os/loader os/kernel os/initrd os/dtb os/shim os/acpi/table"
SETUP_OF_GUEST = {
    "memoryBacking/hugepages": "the huge pages",
    "cputune/*[@cpuset]": "the pinned CPUs",
    "vcpu[@cpuset]": "the pinned CPUs",
    "numatune/*[@nodeset]": "the NUMA nodes",
    "launchSecurity": "the memory encryption",
    "{*}commandline": "the QEMU that takes its further arguments",
    "devices/interface/filterref": "the network filter",
}
EMULATED_DEVICES = """audio channel console controller crypto disk emulator filesystem graphics
    hostdev hub input interface iommu memballoon memory nvram panic parallel redirdev redirfilter
    rng serial shmem smartcard sound tpm video vsock watchdog"""
"""The devices that need nothing of a node, unless they name it."""
SOURCES = {"bridge": "bridge", "direct": "dev", "network": "network"}
"""By the type of a guest's interface: the attribute that names its source."""
ON_EACH_NODE = re.compile(
    r"/dev/(u?random|null|zero|pts/\d+)$|/(var/)?(log|run|tmp)/|/var/lib/libv"
)
"""Sources of random numbers, and folders for the sockets and logs that QEMU makes."""


class GuestNeed(NamedTuple):
    """A disk, device or file of a VM. `element` is of lxml or of ElementTree."""

    kind: NeedKind
    noun: str
    name: str
    element: Any
    probe: Literal["path", "interface", "network", ""] = ""
    """How a node is asked for it, if the VM does not start without it."""


def needs_of_guest(root: Any) -> Iterator[GuestNeed]:
    """Yield all that a <domain> needs of its node. A purely emulated device yields nothing."""
    yield from _guest_firmware(root)
    for device in root.iterfind("devices/*"):
        yield from needs_of_device(device)
    for path, noun in SETUP_OF_GUEST.items():
        yield from (GuestNeed("setup", noun, "", element) for element in root.findall(path)[:1])
    for element in root.iterfind("{*}commandline/{*}arg"):
        for path in re.findall(
            r"(?:^|(?:file|path|script)[=:])(/[^,\s]+)", element.get("value", "")
        ):
            yield GuestNeed("other", "file of QEMU's command line", path, element)
        for address in re.findall(r"^(?:vfio-pci|usb-host)\b", element.get("value", "")):
            yield GuestNeed("device", "device of QEMU's command line", address, element)


def needs_of_device(device: Any) -> Iterator[GuestNeed]:
    """Yield what one element below <devices> needs of its node."""
    if device.tag == "emulator":
        yield from _guest_file("emulator", device.text, device)
    elif device.tag == "disk":
        yield from _guest_disk(device, device)
    elif device.tag == "filesystem":
        yield from _guest_folder(device)
    elif device.tag == "hostdev" or device.get("type") in ("hostdev", "vdpa"):
        yield _guest_hardware(device)
    elif device.tag == "interface":
        yield from _guest_network(device)
    elif device.tag == "tpm" and device.find("backend[@type='emulator']") is not None:
        paths = [source.get("path", "") for source in device.iterfind("backend/source")]
        yield GuestNeed("state", "TPM state in", [*paths, "/var/lib/libvirt/swtpm"][0], device)
    elif device.tag in EMULATED_DEVICES.split():
        yield from _guest_backend(device)
    else:
        yield GuestNeed("other", "device", f"<{device.tag}>", device)
    yield from _guest_claims(device)
    for rom in device.iterfind("rom[@file]"):
        yield from _guest_file("ROM", rom.get("file"), rom)
    for secret in device.iterfind(".//secret"):
        yield GuestNeed("other", "libvirt secret", secret.get("uuid", ""), secret)


def _guest_claims(device: Any) -> Iterator[GuestNeed]:
    """Yield the fixed ports and names of `device`, which must be free on the node."""
    for noun, number, element in _numbers_of_device(device):
        if re.fullmatch(r"[1-9]\d{0,9}", number or ""):
            yield GuestNeed("exclusive", noun, number, element)
    if device.tag == "interface":
        for target in device.iterfind("target[@dev]"):
            if not re.match(r"vnet|macvtap|macvlan", target.get("dev")):  # libvirt renames these
                yield GuestNeed("exclusive", "tap device", target.get("dev"), target)


def _numbers_of_device(device: Any) -> Iterator[tuple[str, Any, Any]]:
    """Yield each port or vsock address that `device` may state: its noun, value and element."""
    if device.tag == "graphics":
        keys = ("websocket",) if device.get("autoport") == "yes" else CONSOLE_PORTS
        for key in keys:
            yield PORT, device.get(key), device
    elif device.get("type") == "server":
        for source in device.iterfind("source"):
            yield PORT, source.get("port"), source
    elif device.get("type") == "tcp":
        for source in device.iterfind("source[@mode='bind']"):
            yield PORT, source.get("service"), source
    if device.tag == "vsock":
        for cid in device.iterfind("cid"):
            if cid.get("auto") != "yes":
                yield "vsock address", cid.get("address"), cid


def _guest_file(noun: str, text: str | None, element: Any) -> Iterator[GuestNeed]:
    """Yield the file that `text` names, if that is an absolute path."""
    path = (text or "").strip()
    if path.startswith("/"):
        is_packaged = re.match(r"/(usr/)?(s?bin|lib\w*|share)/", path)
        yield GuestNeed("package" if is_packaged else "file", noun, path, element, "path")


def _guest_firmware(root: Any) -> Iterator[GuestNeed]:
    """Yield the files from which a <domain> boots, and those with its UEFI variables."""
    for path in FILES_OF_GUEST.split():
        for element in root.iterfind(path):
            yield from _guest_file("file", element.text, element)
    for entry in root.iterfind("sysinfo/entry[@file]"):
        yield from _guest_file("file", entry.get("file"), entry)
    signs = ("os/nvram", "os/loader[@type='pflash']", "os[@firmware='efi']")
    uefi = [element for path in signs for element in root.iterfind(path)]
    is_stateless = root.find("os/loader[@stateless='yes']") is not None
    is_remote = root.find("os/nvram[@type='network']") is not None
    if uefi and not (is_stateless or is_remote):
        sources = root.iterfind("os/nvram/source")
        paths = [source.get("file") or source.get("dev") for source in sources]
        paths += [root.findtext("os/nvram", "").strip(), "/var/lib/libvirt/qemu/nvram"]
        yield GuestNeed("state", "UEFI variables in", next(filter(None, paths)), uefi[0])


def _guest_disk(disk: Any, layer: Any) -> Iterator[GuestNeed]:
    """Yield the source of one `layer` of `disk`, and then each backing file below it."""
    is_medium = disk.get("device") in ("cdrom", "floppy")
    is_only_read = is_medium or layer is not disk or disk.find("readonly") is not None
    is_only_read = is_only_read or disk.find("transient") is not None
    kind: NeedKind = "file" if is_only_read else "data"
    for source in layer.iterfind("source"):
        path = source.get("dev") or source.get("file") or source.get("dir") or ""
        is_optional = source.get("startupPolicy") == "optional"  # a boot needs a `requisite` one
        if is_optional and is_only_read:
            continue
        if source.get("protocol"):
            hosts = (host.get("name", "localhost") for host in source.iterfind("host"))
            yield GuestNeed(kind, "network disk on", " ".join(hosts), source)
        elif source.get("pool"):
            yield GuestNeed(kind, "volume", f"{source.get('pool')}/{source.get('volume')}", source)
        elif path.startswith("/"):
            noun = "medium" if is_medium else "disk" if layer is disk else "backing file"
            yield GuestNeed(kind, noun, path, source, "" if is_optional else "path")
        elif layer.get("type") == "nvme":
            yield GuestNeed("device", "NVMe disk", "", source)
        elif path or layer.get("type", "file") not in ("file", "block"):
            yield GuestNeed("other", "disk", path or source.get("path", ""), source)
    for lower in layer.iterfind("backingStore"):
        yield from _guest_disk(disk, lower)


def _guest_folder(share: Any) -> Iterator[GuestNeed]:
    """Yield the folder of the node that a <filesystem> shares with the VM."""
    kind: NeedKind = "data" if share.find("readonly") is None else "file"
    for source in share.iterfind("source") if share.get("type") != "ram" else ():
        path = source.get("dir") or source.get("file") or source.get("dev") or ""
        if path.startswith("/"):
            yield GuestNeed(kind, "folder", path, source, "path")
        else:
            yield GuestNeed("other", "shared folder", path or source.get("socket", ""), source)


def _guest_hardware(device: Any) -> GuestNeed:
    """Return the need for the node's hardware that `device` passes through to a VM.

    A node can be asked for a PCI device.
    """
    bus = device.get("type", "").replace("hostdev", "pci")
    addresses = device.findall("source/address") if bus == "pci" else []
    for address in addresses:
        try:
            parts = [int(address.get(key, "0"), 0) for key in ("domain", "bus", "slot", "function")]
        except ValueError:
            continue
        path = "/sys/bus/pci/devices/{:04x}:{:02x}:{:02x}.{:x}".format(*parts)
        return GuestNeed("device", "PCI device", path, address, "path")
    ids = (part.get("id", "").replace("0x", "") for part in device.iterfind("source/*[@id]"))
    return GuestNeed("device", f"{bus.upper()} device".strip(), ":".join(ids), device)


def _guest_network(card: Any) -> Iterator[GuestNeed]:
    """Yield the bridge, interface or libvirt network to which `card` is attached."""
    kind = card.get("type", "")
    for source in card.iterfind("source") if kind in SOURCES else ():
        name = source.get(SOURCES[kind], "")
        if name and kind == "network":
            yield GuestNeed("network", "libvirt network", name, source, "network")
        elif name:
            noun = "bridge" if kind == "bridge" else "interface"
            yield GuestNeed("network", noun, name, source, "interface")
    if kind not in (*SOURCES, "user", "null"):
        yield GuestNeed("other", "network card of the type", kind, card)


def _guest_backend(device: Any) -> Iterator[GuestNeed]:
    """Yield the paths, addresses and servers of the node behind an emulated device."""
    for element in device.iter():
        stated_paths = (
            element.get(key) for key in ("path", "evdev", "dev", "rendernode", "socket")
        )
        path = next(filter(None, stated_paths), (element.text or "").strip())
        address = element.get("listen") or (
            element.get("address") if element.tag == "listen" else ""
        )
        address = element.get("host") if element.get("mode") == "bind" else address
        if address and not re.fullmatch(r"0(\.0\.0\.0)?|::1?|127\..*|localhost", address):
            yield GuestNeed("device", "listen address", address, element)
        elif path.startswith("/dev/virtio-ports/"):  # the node is a VM itself
            yield GuestNeed("setup", "port", path, element)
        elif path.startswith("/") and element.get("mode") == "connect":
            yield GuestNeed("other", "socket", path, element)
        elif path.startswith("/") and device.get("model") in ("nvdimm", "virtio-pmem"):
            yield GuestNeed("data", "persistent memory", path, element, "path")
        elif path.startswith("/") and device.get("type") != "pty" and not ON_EACH_NODE.match(path):
            is_device = path.startswith("/dev/")
            yield GuestNeed("device" if is_device else "other", f"<{device.tag}> at", path, element)
    backend = device.get("type", "none") if device.tag == "audio" else "none"
    if backend not in ("none", "spice") or device.get("mode", "").startswith("host"):
        yield GuestNeed("other", "device", f"<{device.tag}>", device)
    elif device.find("backend[@type='passthrough']") is not None and not device.findall("*/device"):
        yield GuestNeed("device", "<tpm> at", "/dev/tpm0", device)
