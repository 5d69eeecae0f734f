"""The elements of a plan: those of a topology, with what a lab needs to build them."""

from collections.abc import Sequence
from ipaddress import IPv4Address, IPv4Network
from typing import Annotated, Literal

from pydantic import AfterValidator, BeforeValidator, Field
from pydantic_core import PydanticCustomError

from quorate.plan.elements import LAX, FenceDevice, Node, ProbedGuest, Role, Volume
from quorate.plan.partial import Partial
from quorate.plan.settings import Delay, Id, Switch

OVERHEAD_MIB = 640
"""Memory of a data node for Debian, Pacemaker and QEMU, beside its guests' memory."""


def _reject_number(value: object) -> object:
    """Return `value`, but reject a number: `ipaddress` accepts one as an address, even `true`."""
    if isinstance(value, int):
        raise PydanticCustomError("no_text", "no text")
    return value


def _check_ipv4_or_empty(text: str) -> str:
    """Return `text` if it is empty or an IPv4 address. Raises ValueError for a host name."""
    return text and str(IPv4Address(text))


Address = Annotated[
    IPv4Address, LAX, Field(description="an IPv4 address"), BeforeValidator(_reject_number)
]
Network = Annotated[
    IPv4Network,
    LAX,
    Field(description="an IPv4 network, as 10.77.9.0/24"),
    BeforeValidator(_reject_number),
]
SERVICE_NAME = r"^[a-z][a-z0-9-]{0,30}$"
ServiceName = Annotated[str, Field(pattern=SERVICE_NAME)]
ServiceNames = Annotated[tuple[ServiceName, ...], LAX]
PROBES = "http://HOST/PATH, tcp://HOST:PORT, ping://HOST, or a service as dns://HOST"
MAC = r"^[0-9a-fA-F][02468aceACE](:[0-9a-fA-F]{2}){5}$"
CARD = r"^en((p0)?s([2-9]|[12][0-9]|30)|p([1-9]|1[0-9])s0|o[1-9][0-9]{0,3})$"
LARGEST_MIB = 2**19
"""DRBD's bitmap of such a volume takes 16 MiB of a node's memory."""


class NodePlan(Node, Partial):
    """A node: its role, its size and its addresses."""

    cpus: int = Field(ge=1, le=8, description="a count from 1 to 8")
    """Its virtual CPUs."""
    memory_mib: int = Field(ge=384, le=2**24, description="MiB from 384 to 16777216")
    """Its memory, with that of its guests. It may be too little for all of them."""
    addresses: dict[str, Address] = Field(description="an IPv4 address on each network")

    @property
    def guests_mib(self) -> int:
        """Memory for all guests together."""
        return self.memory_mib - OVERHEAD_MIB


class GuestPlan(ProbedGuest, Partial):
    """A guest: its preferred data node, its address on `lan`, its memory and its services."""

    address: Address
    memory_mib: int = Field(ge=96, le=2**24, description="MiB from 96 to 16777216")
    """Its memory."""
    services: ServiceNames = Field(
        default=("redis", "file"), min_length=1, description="names of services, as [dns, mail]"
    )
    """What it serves beside its page over HTTP."""
    mac: str = Field(default="", pattern=MAC, description="a MAC address, as 52:54:00:12:34:56")
    """That of its network card. It is the same on every node."""
    format: Literal["raw", "qcow2", ""] = Field(default="", description="raw or qcow2")
    """That of `image`. It is never guessed."""
    sector_size: Literal[512, 4096] = 512
    """The bytes of a logical sector of `image`. 4096 needs UEFI, and a lab with KVM."""
    card: str = Field(
        default="enp1s0",
        pattern=CARD,
        description="a name as eno1, enp1s0 or ens3; for any other, leave it out, and let the VM "
        "find its card by `mac`",
    )
    """The name of the network card in `image`. The machine type and the PCI slot follow from it."""
    gateway: Annotated[str, AfterValidator(_check_ipv4_or_empty)] = Field(
        "", description="a whole IPv4 address, as 192.0.2.1"
    )
    """The router of `image`, by default the first address of its /24. The probes come from it."""
    probe: str = Field(default="", description=PROBES)
    """How clients read the service in `image`, with its own IPv4 address."""
    write: ServiceNames = Field(default=(), description="services to write to, as [postgresql]")
    """The services in `image` that get numbered writes. Without any, lost writes are not tested."""
    password_file: str = Field(default="", description="the path of a file with the password")
    """Has the password of the database user `quorate`. Without it, `QUORATE_DB_PASSWORD` has."""
    login: str = Field(default="", pattern=r"^(\w[\w.@-]{0,63})?$", description="a user's name")
    """For SSH to `image`: root, or a user with sudo. Exhaustion inside the VM needs it."""
    key: str = Field(default="", description="the path of a private SSH key")
    """The key of that login, without a passphrase."""
    image_mib: int = Field(default=0, ge=0, description="MiB")
    """The size of the disk in `image`. Quorate sets it."""
    image_stamp: str = ""
    """Tells the versions of `image` apart, since each needs a new cluster. Quorate sets it."""


class VolumePlan(Volume, Partial):
    """A volume, and its size in the lab."""

    size_mib: int = Field(default=256, ge=8, le=LARGEST_MIB, description="MiB from 8 to 524288")
    """Its size, by default `guest_disk_mib`."""


class FencingPlan(Partial):
    """The fence devices. `pacemaker.stonith_enabled` turns fencing on."""

    devices: dict[Id, FenceDevice] = Field(default={}, description="fence devices by their ids")
    per_node: Switch = True
    """Without `devices`, each member has a device `fence-NODE`."""
    delay_s: Delay = 0
    """The delay of that device for the first data node, which therefore survives a split."""
    watchdog_s: Delay = 0
    """The timeout of SBD's watchdog; 0 without one."""

    @property
    def msgwait_s(self) -> int:
        """How long SBD waits before it confirms a fencing, as sbd(8) advises."""
        return 2 * self.watchdog_s

    def longest_delay_s(self, nodes: Sequence[Node]) -> int:
        """Return the longest delay of a device, or that of SBD with its msgwait."""
        devices = self.devices_for(nodes).values()
        if devices:
            return max(max(device.delay_s, device.delay_max_s) for device in devices)
        return self.delay_s + self.msgwait_s if self.watchdog_s else 0

    def devices_for(self, nodes: Sequence[Node]) -> dict[str, FenceDevice]:
        """Return the fence devices by id: the stated ones, or else one for each of `nodes`."""
        if self.devices or not self.per_node:
            return self.devices
        first = next((node for node in nodes if node.role is Role.DATA), None)
        devices = {}
        for node in nodes:
            delay_s = self.delay_s if node == first else 0
            devices[f"fence-{node}"] = FenceDevice(targets=(node.name,), delay_s=delay_s)
        return devices
