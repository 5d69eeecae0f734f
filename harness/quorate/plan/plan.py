"""The plan of a lab: nodes, networks, guests and settings, as frozen models. See `load.py`."""

import hashlib
from collections.abc import Mapping
from enum import StrEnum
from ipaddress import IPv4Address, IPv4Network
from itertools import count
from typing import Annotated, Any, Literal, Self

from pydantic import Field, PrivateAttr

from quorate.plan import defaults, running
from quorate.plan.corosync import CONSENSUS
from quorate.plan.elements import LAX, Guest, Node, Role as Role, StorageKind, attach
from quorate.plan.features import require_features
from quorate.plan.lab_elements import (
    OVERHEAD_MIB as OVERHEAD_MIB,
    SERVICE_NAME as SERVICE_NAME,
    FencingPlan,
    GuestPlan as GuestPlan,
    Network,
    NodePlan as NodePlan,
    VolumePlan,
)
from quorate.plan.partial import Partial
from quorate.plan.settings import (
    AllTimings,
    Corosync,
    Drbd,
    GuestDisk,
    Link,
    Memory,
    Operations,
    Pacemaker,
    Ping,
    Switch,
    Systemd,
    Timings,
)
from quorate.plan.sources import SOURCES, PackageSource, SourceName
from quorate.plan.timers import QDEVICE_TIMEOUT_S, Timers, most_on_a_node
from quorate.plan.topology import Quorum, Ring, Stonith, Topology
from quorate.plan.twin import IN_FILES, Disk, Twin

NETWORKS = ("mgmt", "backplane", "lan")
RINGS = ("backplane", "lan")
RING_PORTS = (5405, 5406)
"""Corosync's UDP port on each ring: 5405 plus the number of the link."""

INTERFACES = {network: f"eth{number}" for number, network in enumerate(NETWORKS)}
DIRECT = 30
"""The prefix length of a cable between two nodes. It has no address left for the hypervisor."""
OF_THE_RUN = ("version", "clock_rate")
"""Keys that say nothing about a cluster."""
Place = Annotated[str, Field(pattern=r"^(before|after|instead of( \w+ and)?) \w+$")]


class Acceleration(StrEnum):
    """The nodes' virtualization: by hardware (KVM) or in software (TCG)."""

    KVM = "kvm"
    TCG = "tcg"


class Plan(Partial):
    """The whole lab. What a file leaves out is as in the reference plan, fixtures/lab.yml.

    If it names a node or a guest that is not there, it names all of them. `null` removes one.
    """

    version: int = Field(default=1, ge=1, le=1, exclude=True, description="1, or update Quorate")
    """That of the file's format. Always write it: a file without it gets only the nodes and guests
    that it names."""
    release: Literal["bookworm", "trixie"]
    """The nodes' Debian. Choose it with `--profile debian-12` or `debian-13`."""
    networks: dict[str, Network] = Field(
        description="networks for mgmt, backplane, lan, as 10.77.9.0/24"
    )
    """For SSH and fencing, for replication, and for clients."""
    nodes: dict[str, NodePlan] = Field(description="nodes by name, two or three with `role: data`")
    guests: dict[str, GuestPlan] = Field(min_length=1, description="guests by name")
    live_migration: Switch = False
    """`live` of each guest that does not state it."""
    storage: StorageKind = "drbd"
    """What holds the guests' disks."""
    volumes: dict[str, VolumePlan] = Field(default={}, description="volumes by name")
    """A guest's volume need not be listed. By default it has the guest's name."""
    replication: Link = "backplane"
    """The network of DRBD."""
    fencing: FencingPlan = FencingPlan()
    guest_disk_mib: int = Field(ge=256, le=2**16, description="MiB from 256 to 65536")
    """Size of a guest's disk. DRBD's metadata (fixtures/stack/lvm.py) allow almost 128 GiB."""
    data_disk_mib: int = Field(ge=1024, le=2**24, description="MiB from 1024 to 16777216")
    """Size of a data node's disk for its volumes."""
    clock_rate: float = Field(default=1.0, ge=0.04, le=1, description="a factor from 0.04 to 1")
    """A fixed rate for the clock of an emulated lab. If nothing states it, the clock follows the
    lab's work: it is slow while a node works, and faster while all wait."""
    system_disks: int = Field(ge=1, le=2, description="1, or 2 for a RAID1")
    """Disks of each node with its operating system. Two are the legs of md arrays."""
    stack: list[str] = Field(min_length=1, description="names of components, in their order")
    """Modules of `fixtures/stack` that build the cluster."""
    components: dict[str, Place] = Field(
        default={}, description="a place for each, as `before lvm`, `after lvm` or `instead of lvm`"
    )
    """Further components of the stack. Unlike a list, those of several profiles add up."""
    corosync: Corosync
    drbd: Drbd
    pacemaker: Pacemaker
    ping: Ping
    systemd: Systemd
    memory: Memory
    guest_disk: GuestDisk
    operations: Operations
    timings: AllTimings
    packages: dict[Annotated[Role, LAX], dict[str, str]] = Field(
        description="packages for each of data, arbitrator, with versions as '3.1.*'"
    )
    """Debian packages that the nodes of each role must have. A version without `*` is the one that
    is installed. A `linux-image-` package is the nodes' kernel."""
    sources: dict[SourceName, PackageSource] = Field(default={}, description=SOURCES)
    """Where packages come from, beside Debian."""
    node_image: str = Field(
        default="",
        pattern=r"^(node-image-\w{12}(\.\d+)?)?$",
        exclude=True,
        description="a folder of the lab's images/, as node-image-0123456789ab",
    )
    """The nodes get this image instead of the newest one, as for the last good cluster."""
    twin: Twin = Twin()

    _about: Topology | None = PrivateAttr(None)

    def model_post_init(self, _: object) -> None:
        """Fill in the names and numbers that the plan leaves out. Nothing else derives one."""
        defaults.name_nodes(self.nodes, INTERFACES, two_node=self.corosync.two_node)
        defaults.name_guests(self.guests, self.storage, live=self.live_migration)
        self._name_volumes()
        attach(self.guests, self.volumes, self.storage, self.data_nodes)
        defaults.place_components(self.stack, self.components)

    def _name_volumes(self) -> None:
        """Add a volume for each guest that lacks one, and fill in each volume's defaults."""
        volumes = {
            guest.volume: VolumePlan() for guest in self.guests.values() if guest.volume
        } | self.volumes
        stated = {
            name: volume.minor
            for name, volume in volumes.items()
            if "minor" in volume.model_fields_set
        }
        free = (minor for minor in count(1) if minor not in stated.values())
        self.volumes.clear()
        for name, volume in volumes.items():
            minor = stated[name] if name in stated else next(free)
            pair = defaults.default_replica_nodes(name, self.guests.values(), self.data_nodes)
            self.volumes[name] = volume.named(
                name,
                minor=minor,
                port=7788 + minor % 50_000,
                resource=f"drbd-{name}" if self.storage == "drbd" else "",
                primaries=self.drbd.primaries,
                size_mib=self.guest_disk_mib,
                nodes=pair if self.storage == "drbd" else (),
                diskless=self.third_machines if self.drbd.tiebreaker else (),
                thin=self.drbd.thin,
            )

    @property
    def topology(self) -> Topology:
        """The nodes, quorum, rings, fencing, volumes and guests of this plan's cluster."""
        if self._about:
            return self._about
        corosync = self.corosync
        rings = zip(corosync.rings, RING_PORTS, strict=False)
        waits = corosync.two_node if corosync.wait_for_all == "default" else corosync.wait_for_all
        routed = (name for name, subnet in self.networks.items() if subnet.prefixlen < DIRECT)
        nodes_after_second = len(self.members[2:])
        token_ms = corosync.token_ms + nodes_after_second * corosync.token_coefficient_ms
        return Topology(
            name=corosync.cluster_name,
            nodes={node.name: node for node in self.members},
            qdevices={name: node for name, node in self.nodes.items() if node.role is Role.QDEVICE},
            quorum=Quorum(
                two_node=corosync.two_node,
                wait_for_all=waits,
                tie_breaker=self.twin.tie_breaker,
                policy=self.pacemaker.no_quorum_policy,
            ),
            token_ms=token_ms,
            timers=self._timers(token_ms, self.timings.kvm),
            rings=tuple(Ring(network=network, port=port) for network, port in rings),
            replication=self.replication if self.storage == "drbd" else "",
            gateways={name: self.gateway(name) for name in routed},
            ping_rule=self.ping.enabled,
            ping_attribute=self.twin.ping_attribute,
            fencing=Stonith(
                enabled=self.pacemaker.stonith_enabled,
                devices=self.fencing.devices_for(self.members),
                watchdog_s=self.fencing.watchdog_s,
            ),
            storage=self.storage,
            volumes={**self.volumes},
            guests={**self.guests},
            lacks=tuple(self.twin.lacks),
            from_templates={"membership", "resources"} <= {*self.stack} and not self.twin,
            releases={node.name: self.release for node in self.members},
            sizes_mib={name: volume.size_mib for name, volume in self.volumes.items()},
        )

    def _timers(self, token_ms: int, timings: Timings) -> Timers:
        """Return the cluster's timers from `token_ms` and `timings`; a twin's own come first."""
        drbd, scale = self.drbd, timings.monitor_scale
        of_drbd = {
            "drbd_ping_int_s": drbd.ping_int_s,
            "drbd_ping_timeout_s": timings.drbd_ping_timeout_ds / 10,
            "holds_writes": drbd.fencing == "resource-and-stonith",
            "stalled_peer_s": drbd.ko_count * timings.drbd_timeout_ds / 10,
        }
        of_ping = {
            "ping_monitor_s": self.operations.ping_monitor_s * scale,
            "ping_attempts_s": self.ping.attempts * self.ping.timeout_s,
            "ping_dampen_s": timings.ping_dampen_s,
        }
        timers = {
            "token_s": token_ms / 1000,
            "consensus_s": CONSENSUS * token_ms / 1000,
            "qdevice_timeout_s": QDEVICE_TIMEOUT_S if len(self.members) < len(self.nodes) else 0,
            "fence_delay_s": self.fencing.longest_delay_s(self.members),
            "stonith_timeout_s": timings.stonith_timeout_s,
            "watchdog_s": self.fencing.watchdog_s,
            "guest_monitor_s": self.operations.guest_monitor_s * scale,
            "starts": most_on_a_node(vm.prefers for vm in self.vms),
            "boot_s": max(timings.boot_delay_s, self.twin.start_delay_s),
            **(of_drbd if self.storage == "drbd" else {}),
            **(of_ping if self.ping.enabled else {}),
        }
        return Timers.model_validate(timers | self.twin.timers.model_dump(exclude_defaults=True))

    def about(self, topology: Topology) -> Self:
        """Return the plan that tests get for the existing cluster `topology`. No lab builds it.

        It has only what the cluster's files state. A test that reads anything else is skipped.
        """
        volumes = {name: VolumePlan(**dict(volume)) for name, volume in topology.volumes.items()}
        parts = {
            "nodes": {
                name: NodePlan.model_construct(**dict(node))
                for name, node in topology.nodes.items()
            },
            "guests": {
                name: GuestPlan.model_construct(**dict(guest))
                for name, guest in topology.guests.items()
            },
            "volumes": {name: volume.without(["size_mib"]) for name, volume in volumes.items()},
        }
        with_plan_parts, stated = Topology(**{**dict(topology), **parts}), topology.settings
        devices, watchdog_s = topology.fencing.devices, topology.fencing.watchdog_s
        fencing = FencingPlan(devices=devices, per_node=False, watchdog_s=watchdog_s)
        known = {
            **{name: getattr(with_plan_parts, name) for name in (*parts, "storage")},
            **self._sections_as_stated(stated, built=False),
            "timings": self._with_kvm_timings(
                running.timings_of_existing(self.timings.kvm, stated)
            ),
            "fencing": fencing.without(["delay_s"]),
            "twin": Twin(),
        }
        unknown = type(self).model_fields.keys() - {*known, *OF_THE_RUN}
        return self._copy_for_topology(with_plan_parts, known).without(unknown)

    def as_running(self, topology: Topology) -> Self:
        """Return this plan with the settings that were read from the cluster that it has built."""
        if self._about or not topology.settings:
            return self
        timings = running.timings_of_lab(self.timings.kvm, topology.settings)
        operations = running.operations_of_lab(self.operations, timings, topology.settings)
        known = self._sections_as_stated({**topology.settings, **operations}, built=not self.twin)
        return self._copy_for_topology(
            topology, {**known, "timings": self._with_kvm_timings(timings)}
        )

    def timings_with(self, accel: Acceleration) -> Timings:
        """Return the timings, with what the observers need under `accel`."""
        observing = dict(self.timings.tcg) if accel is Acceleration.TCG else {}
        return self.timings.kvm.model_copy(update=observing)

    def _with_kvm_timings(self, timings: Timings) -> AllTimings:
        """Return the plan's timings, with `timings` in the place of `kvm`."""
        return self.timings.model_copy(update={"kvm": timings})

    def _sections_as_stated(self, stated: running.Stated, *, built: bool) -> dict[str, Partial]:
        """Return the sections that a cluster's files have, with the values `stated` there."""
        return {key: running.section(self.at(key), key, stated, built=built) for key in IN_FILES}

    def _copy_for_topology(self, topology: Topology, known: Mapping[str, object]) -> Self:
        """Return a copy of this plan with the `known` fields, whose topology is `topology`."""
        plan = self.model_copy(update=known)
        plan._about = topology
        return plan

    @property
    def members(self) -> tuple[NodePlan, ...]:
        """The nodes that run Corosync and Pacemaker: all but a quorum device."""
        return tuple(node for node in self.nodes.values() if node.role is not Role.QDEVICE)

    @property
    def first_dc(self) -> NodePlan:
        """The member on which a lab starts Pacemaker first: the one with the least load."""
        return min(self.members, key=lambda node: node.role is Role.DATA)

    @property
    def data_nodes(self) -> tuple[NodePlan, ...]:
        """The nodes that hold replicas and run guests."""
        return tuple(node for node in self.nodes.values() if node.role is Role.DATA)

    @property
    def third_machines(self) -> tuple[str, ...]:
        """The names of the machines that only vote: the arbitrator, or the quorum device."""
        return tuple(name for name, node in self.nodes.items() if node.role is not Role.DATA)

    @property
    def vms(self) -> tuple[GuestPlan, ...]:
        """The guests that are VMs."""
        return tuple(guest for guest in self.guests.values() if guest.kind == "vm")

    @property
    def own_vm(self) -> GuestPlan | None:
        """The guest that is a copy of the user's disk image, if there is one."""
        return next((guest for guest in self.guests.values() if guest.image), None)

    @property
    def arbitrator(self) -> NodePlan:
        """The member that runs no guest. A test that asks for a missing one is skipped."""
        require_features(self.topology, ["arbitrator"])
        return self.first_dc

    @property
    def node_id(self) -> dict[str, int]:
        """Corosync's node id by the node's name, in the order of the plan."""
        return {node.name: node.id for node in self.members}

    def at(self, key: str) -> Any:
        """Return the plan's value for the dotted `key`, such as `timings.kvm.patience_s`."""
        value: Any = self
        for name in key.split("."):
            value = value[name] if isinstance(value, dict) else getattr(value, name)
        return value

    def disk_of(self, guest: Guest) -> Disk:
        """Return where a guest's disk lies on its volume, and how QEMU opens it."""
        of_twin = self.twin.disks.get(guest.name)
        return of_twin or Disk(
            cache=self.guest_disk.cache, error_policy=self.guest_disk.error_policy
        )

    def packages_of(self, node: Node) -> dict[str, str]:
        """Return a node's packages. A quorum device has the arbitrator's by default."""
        return self.packages.get(node.role, self.packages[Role.ARBITRATOR])

    def gateway(self, network: str) -> IPv4Address:
        """Return the hypervisor's address on a network. On `lan` it is the ping target."""
        subnet, segment = self.networks[network], self.segment(network)
        return segment[-2] if subnet != segment and segment[1] in subnet else segment[1]

    def segment(self, network: str) -> IPv4Network:
        """Return the subnet of `network` on the hypervisor; for a direct cable, its /24."""
        subnet = self.networks[network]
        return subnet.supernet(new_prefix=24) if subnet.prefixlen >= DIRECT else subnet

    def mac(self, node: NodePlan, network: str) -> str:
        """Return the MAC address of a node's card on a network, known before the node boots."""
        number = [*self.nodes].index(node.name) + 1
        return f"52:54:00:77:{NETWORKS.index(network):02x}:{number:02x}"

    @property
    def digest(self) -> str:
        """Hash of the whole plan."""
        return hashlib.sha256(self.model_dump_json().encode()).hexdigest()[:16]

    @property
    def build_digest(self) -> str:
        """Hash of what a checkpoint depends on. The image has what comes from `sources`."""
        of_twin = {"folder", "replaced", "left_out", "devices", "unmatched"}
        unused: Any = {
            "timings": {"kvm": {"calculation_ms"}, "tcg": True},
            "twin": of_twin,
            "sources": True,
            "guests": {"__all__": {"password_file"}},
            "clock_rate": True,
        }
        built = self.model_dump_json(exclude=unused)
        return hashlib.sha256(built.encode()).hexdigest()[:16]
