"""What the plan of a twin has beside the usual keys. `quorate twin` writes it."""

import hashlib
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, Literal

from lxml import etree
from pydantic import Field

from quorate.errors import InputError
from quorate.plan.mistakes import Raw, cut
from quorate.plan.settings import Id, Observing
from quorate.plan.strict_yaml import StrictModel
from quorate.plan.timers import Timers

PLAN, OBJECTIVES = "plan.yml", "objectives.yml"
CIB, COROSYNC, DRBD = "cib.xml", "corosync.conf", "drbd.res"
DRBD_9 = "drbd9.res"
"""Of a cluster with DRBD 9. It takes the place of `DRBD` if the lab's nodes have loaded that."""
WRAPPER = "fence-peer"
"""The real nodes' copy of `quorate fence-peer`."""
SERVERS = "/etc/lab-servers"
"""On the nodes: the configuration of each service that is no VM."""
TIE = "lab-tie"
"""The id of a constraint that only places the resources at their first start."""
FEW_GUESTS = 3
"""The most VMs that a small twin boots."""
IN_FILES = ("corosync", "drbd", "pacemaker", "ping", "operations", "guest_disk")
"""Sections of a plan that the files of a twin take the place of."""
FORMER_PREFIX = re.compile(r"\btwin_(?=(membership|drbd|guests|resources)\b)")
"""Of the components in a twin that version 0.3.0 wrote."""


class Disk(StrictModel):
    """A guest's disk: its volume, a logical volume on that, or an image on one of the two."""

    group: Id = ""
    logical_volume: Id = ""
    system_id: bool = False
    """Whether the volume group belongs to one node at a time, as LVM-activate wants it."""
    folder: str = Field(default="", pattern=r"^(/[\w./-]*)?$", description="a path, as /mnt/vms")
    """Where the file system with its image is mounted."""
    fstype: Literal["ext4", "gfs2", "ocfs2"] = "ext4"
    """The type of that file system."""
    cache: Literal["default", "none", "writethrough", "writeback", "directsync", "unsafe"] = "none"
    error_policy: Literal["report", "stop", "ignore", "enospace"] = "report"

    @property
    def is_clustered(self) -> bool:
        """Whether all nodes may mount the disk's file system at once."""
        return self.fstype != "ext4"

    def device(self, volume: str) -> str:
        """Return the block device that holds the disk, given the path of the `volume` below it."""
        return f"/dev/{self.group}/{self.logical_volume}" if self.group else volume

    def path(self, volume: str, guest: str) -> str:
        """Return the file or device that QEMU opens for `guest`, whose device is `volume`."""
        return f"{self.folder}/{guest}.img" if self.folder else self.device(volume)

    def records(self, service: str) -> str:
        """Return the file that takes the writes of a service on the nodes."""
        return f"{self.folder}/{service}.records"

    def pgdata(self, service: str) -> str:
        """Return the data directory of the PostgreSQL of `service`."""
        return f"{self.folder}/{service}.pgdata"


class Page(StrictModel):
    """The web page of a service on the nodes, which clients read."""

    server: Literal["apache", "nginx", "lab"] = "lab"
    """Pacemaker starts the first two. That of the lab always runs, on each node."""
    needs: str = Field(default="", pattern=r"^(/[\w./-]*)?$", description="a path, as /run/x")
    """A file without which the lab's server answers with an error."""

    @staticmethod
    def local(address: object) -> str:
        """Return the loopback address at which an agent reads the page served at `address`."""
        return f"127.{str(address).partition('.')[2]}"


class Twin(StrictModel):
    """The copy of a user's cluster. In any other plan it is false."""

    of: str = Field(default="", description="the name of the cluster")
    replaced: list[str] = Field(default=[], description="a list of sentences")
    left_out: list[str] = Field(default=[], description="a list of sentences")
    disks: dict[str, Disk] = Field(default={}, description="disks by guest")
    pages: dict[str, Page] = Field(default={}, description="pages by service")
    as_read: dict[str, bool | int | str] = Field(default={}, description="values by key")
    """The settings of the plan that came from the files. One that differs overrides them."""
    mixed: list[str] = Field(default=[], description="keys of as_read")
    """The settings for which some resource has another value than `as_read`."""
    lacks: list[str] = Field(default=[], description="names of features, as in the mark needs")
    """What some tests need, and the configuration rules out."""
    sbd_pacemaker: bool = Field(default=False, description="true or false")
    """SBD_PACEMAKER: whether a node with quorum outlives the loss of SBD's disk."""
    sbd_delay_start: bool = Field(default=True, description="true or false")
    """SBD_DELAY_START: whether a node that boots waits until its fencing is confirmed."""
    scale: int = Field(default=0, ge=0, description="a divisor from 1")
    """The VMs and the data nodes have their real `memory_mib`, and the lab divides it by this.
    With 0, the sizes are those of the lab."""
    node_mib: dict[str, int] = Field(default={}, description="MiB by node")
    """The real memory of the data nodes, as the files state it. Any other one holds all VMs."""
    vm_mib: dict[str, int] = Field(default={}, description="MiB by VM")
    """The real memory of the VMs, as the files state it."""
    others_mib: dict[Id, int] = Field(default={}, description="MiB by resource")
    """The memory of the VMs that are not booted. Each node must have room for them too."""
    devices: dict[str, dict[str, str | int]] = Field(
        default={}, description="keys of a guest, by VM"
    )
    """`firmware`, `sector_size`, `card` and `mac` of each VM. They hold if it gets an `image`."""
    unmatched: dict[str, list[str]] = Field(default={}, description="sentences, by VM")
    """What each VM's definition has, and a copy of its image would lack in the lab."""
    is_small: bool = Field(default=False, description="true or false")
    """Whether its guests are so few that emulated nodes keep up with faster clocks."""
    versions: dict[str, str] = Field(default={}, description="versions by package")
    """What the real nodes have. The lab installs these versions, where the archive has them."""
    timers: Timers = Timers()
    """Those of the files that no key of a plan states, such as Corosync's `consensus`."""
    ping_attribute: str = Field(default="pingd", description="the name of a node attribute")
    """The node attribute that the ping rule reads."""
    tie_breaker: Id = ""
    """With `auto_tie_breaker`, the member whose half has quorum."""
    has_drbd_9: bool = Field(default=False, description="true or false")
    """Whether the real cluster has DRBD 9, and the twin a file for that."""
    start_delay_s: int = Field(default=0, ge=0, le=600, description="seconds from 0 to 600")
    """How long after a boot the real nodes start Corosync. It needs the component node_settings."""
    time_slice_ms: int = Field(default=0, ge=0, description="milliseconds")
    """kernel.sched_rr_timeslice_ms of the real nodes. With 0, it is that of the reference plan."""
    tcp_mtu_probing: int = Field(default=0, ge=0, le=2, description="0, 1 or 2")
    """net.ipv4.tcp_mtu_probing of the real nodes. A cluster that is no twin has 1."""
    stand_in_wrapper: bool = Field(default=True, description="true or false")
    """Whether each node gets this release's fence-peer wrapper, in place of the real handler."""
    wrapper_on: list[Id] = Field(default=[], description="a list of nodes")
    """Without the stand-in, the nodes that get the twin's file `fence-peer`."""
    folder: str = ""
    digest: str = ""
    """Of the files, so that an edit gives a new checkpoint. Loading sets it and the folder."""

    def __bool__(self) -> bool:
        return bool(self.of)

    @property
    def files(self) -> tuple[str, ...]:
        """The names of the twin's files with the cluster's configuration."""
        return _file_names(has_drbd_9=self.has_drbd_9, has_wrapper=self.wrapper_on) if self else ()

    @property
    def is_former(self) -> bool:
        """Whether the twin is from 0.5.0 or earlier. Each later twin states its versions."""
        return bool(self) and "versions" not in self.model_fields_set

    @property
    def without_sizes(self) -> str:
        """Why the twin has the lab's sizes instead of the real ones, and the way out; or ""."""
        if not self or self.scale:
            return ""
        sizes, again = "the lab's sizes, not your real ones", "make it again with `quorate twin`"
        if self.is_former:
            return f"this twin is from 0.5.0 or earlier, and has {sizes}; {again}"
        return f"this twin has {sizes}; {again}, of VMs alone and with the `virsh dumpxml` of each"

    def changeable(self, keys: list[str]) -> list[str]:
        """Return which of the plan's `keys` a change may set. A twin's files have only some."""
        if not self:
            return [key for key in keys if not key.startswith("twin.")]
        in_files = (*IN_FILES, "timings", "fencing")
        return [*self.as_read, *(key for key in keys if not key.startswith(in_files))]

    def text(self, name: str) -> str:
        """Return the text of the twin's file `name`."""
        return Path(self.folder, name).read_text("utf-8-sig", errors="replace")

    def configured(self, path: str) -> list[etree._Element]:
        """Return the elements at `path` in the twin's CIB configuration; none if it is no twin."""
        if not self.folder:
            return []
        return etree.fromstring(self.text(CIB).encode()).findall(f"configuration/{path}")


def _file_names(*, has_drbd_9: object, has_wrapper: object) -> tuple[str, ...]:
    """Return the names of a twin's configuration files, in the order of its digest."""
    files = [CIB, COROSYNC, DRBD]
    if has_drbd_9:
        files.append(DRBD_9)
    if has_wrapper:
        files.append(WRAPPER)
    return tuple(files)


def plan_file(path: Path) -> Path:
    """Return the plan's file for the value `path` of `--plan`, which may name its folder."""
    try:
        return path / PLAN if (path / PLAN).is_file() else path
    except OSError:  # the reader of the plan reports it
        return path


def with_folder_and_digest(plan: dict[str, Any], file: Path) -> dict[str, Any]:
    """Return the content `plan` of `file`; a twin also gets its folder and its files' digest.

    Raises:
        InputError: a file of the twin is missing.
    """
    twin, folder = plan.get("twin"), file.absolute().parent
    if not isinstance(twin, dict):
        return plan
    plan = _with_current_keys(plan)
    if "folder" in twin:
        return plan
    try:
        names = _file_names(has_drbd_9=twin.get("has_drbd_9"), has_wrapper=twin.get("wrapper_on"))
        files = b"\0".join((folder / name).read_bytes() for name in names)
    except OSError as error:
        raise InputError(f"{error.filename}: {error.strerror}; type `quorate twin` again") from None
    digest = hashlib.sha256(files).hexdigest()[:16]
    return plan | {"twin": twin | {"folder": str(folder), "digest": digest}}


def _with_current_keys(twin: dict[str, Any]) -> dict[str, Any]:
    """Return a twin of 0.8.0 or earlier in today's keys. Its `kvm` held for the observers too."""
    timings = twin.get("timings")
    if "hardware_timers" not in twin or not isinstance(timings, dict):
        return twin
    kvm = timings.get("kvm") if isinstance(timings.get("kvm"), dict) else {}
    observing = {key: kvm[key] for key in Observing.model_fields if kvm and key in kvm}
    others = {key: value for key, value in twin.items() if key != "hardware_timers"}
    return others | {"timings": timings | {"tcg": observing}}


def overridden_mixed_settings(twin: Twin, overlays: Sequence[Raw]) -> dict[str, str]:
    """Return "mixed" for each setting that differs between resources and that `overlays` set.

    As entries of `as_read`, these equal no value, so that any value overrides the files.
    """
    return {key: "mixed" for key in twin.mixed if any(_sets_key(part, key) for part in overlays)}


def nodes_sized_by_overlays(
    twin: Twin, nodes: Iterable[str], overlays: Sequence[Raw]
) -> dict[str, int]:
    """Return a `node_mib` of 0 for each of `nodes` whose real memory only `overlays` state."""
    if not twin.scale:
        return {}
    names = set()
    for overlay in overlays:
        for name, node in overlay.get("nodes", {}).items():
            if node and "memory_mib" in node:
                names.add(name)
    return dict.fromkeys(names.intersection(nodes) - twin.node_mib.keys(), 0)


def states_a_size(overlay: Raw) -> bool:
    """Return whether an overlay sets the memory of a node or a VM."""
    for kind in ("nodes", "guests"):
        for machine in (overlay.get(kind) or {}).values():
            if isinstance(machine, Mapping) and "memory_mib" in machine:
                return True
    return False


def foreign_names(raw: Raw, overlay: Raw) -> Iterator[str]:
    """Yield each node and VM of an overlay that a twin does not have. Its files would lack it."""
    if not raw.get("twin"):
        return
    for kind, word in (("nodes", "node"), ("guests", "VM")):
        names = overlay.get(kind)
        if not isinstance(names, Mapping):
            continue
        for name in names:
            if name not in raw[kind]:
                has = f"the twin has no {word} {cut(name)}; it has {', '.join(raw[kind])}"
                yield f"{kind}: {has}; to add one, edit a copy of your files, and use --against"


def _sets_key(overlay: Raw, key: str) -> bool:
    """Return whether `overlay` has a value for the dotted `key`."""
    name, _, rest = key.partition(".")
    return name in overlay and (not rest or _sets_key(overlay[name], rest))


def without_effect(twin: Twin, overlay: Raw) -> Iterator[str]:
    """Yield a mistake for each setting that would not reach the files of a twin."""
    for section in IN_FILES:
        for name in overlay.get(section, ()):
            key = f"{section}.{name}"
            if key not in twin.as_read:
                yield f"{key}: this twin has no such setting; edit its files in {twin.folder}"
