"""Whether each disk, device and file of a VM is there after a failover.

The check, the forecast, the monitor, the twin and the gate all ask here.
"""

import re
from collections.abc import Iterator
from typing import Literal, NamedTuple

from quorate.site import tools
from quorate.site.corosync.networks import member_at
from quorate.site.names import quotable
from quorate.site.once import once
from quorate.site.pacemaker import locations, storage_dependencies, storage_layers
from quorate.site.read.cib import Resource
from quorate.site.read.constraints import End
from quorate.site.read.source import Place
from quorate.site.read.xml import Element
from quorate.site.site import Site
from quorate.site.takeover import moved_paths, rivals, start_requirements, unmet_requirements
from quorate.survival.guest_needs import SHARED_FILE_SYSTEMS, GuestNeed, needs_of_guest

Answer = Literal["moves", "on each node", "stays", "missing", "taken", "unknown"]
"""`moves`: a resource or DRBD brings it along. `stays`: another node has at most an old copy, or
another device. `missing`: a node that was read lacks it, which is an obstacle there.
`taken`: another VM can hold it on a node where both may run."""
SAN = re.compile(r"/dev/disk/by-path/.*(iscsi|-fc-)|/dev/mapper/(mpath|3[\da-f]{16})|/dev/rbd")
BY_SERIAL = re.compile(
    r"/dev/disk/by-id/(wwn-|(scsi|dm-uuid-mpath)-[23]|nvme-eui)|/dev/mapper/3[\da-f]{16}"
)
"""Names that only one disk in the world has. Other names of SCSI hold a vendor's own text."""
BY_LABEL = re.compile(r"/dev/disk/by-(id/(scsi|dm-uuid-mpath)-|(part)?(uuid|label)/)")
"""Names that a shared disk can have, but also two local ones."""


class Part(NamedTuple):
    """A disk, device or file of a VM, and what a failover does to it."""

    guest: Resource
    need: GuestNeed
    place: Place
    answer: Answer
    is_usual: bool = False
    """Whether sound clusters have such an unknown part too, as a bridge. It is then no finding."""

    @property
    def shown_name(self) -> str:
        """The name of the part, without what may be a secret."""
        name = self.need.name
        return name if re.fullmatch(r"[\w<>/:. -]*", name) else quotable(name)

    @property
    def label(self) -> str:
        """The part in words for a message, such as `the disk /dev/vg0/data`."""
        return f"the {self.need.noun.removeprefix('the ')} {self.shown_name}".strip()


def of(site: Site, guest: Resource) -> list[Part]:
    """Return the disks and devices of the VM `guest` that need something of its node.

    A device that needs nothing of its node is none.
    """
    return [part for part in every(site) if part.guest is guest]


@once
def every(site: Site) -> list[Part]:
    """Return the parts of all VMs of the cluster, by the definition on each node."""
    parts: dict[tuple[Resource, str, str], Part] = {}
    for guest in site.cib.of_type("VirtualDomain"):
        copies = (start_requirements.definition_on(site, guest, node) for node in site.running)
        for copy in filter(None, dict.fromkeys((site.definition_of(guest), *copies))):
            for need in needs_of_guest(copy.root):
                part = Part(
                    guest, need, copy.at(need.element), *_answer_for_need(site, guest, need)
                )
                parts.setdefault((guest, need.noun, need.name), part)
    return [*parts.values()]


def maybe_shared(site: Site) -> list[Part]:
    """Return the disks that may be on shared storage, such as a SAN, though nothing shows it."""
    usual = (part for part in every(site) if part.answer == "unknown" and part.is_usual)
    return [part for part in usual if part.need.kind in ("data", "state")]


def deleted_tpms(site: Site) -> Iterator[Part]:
    """Yield the TPMs whose state libvirt deletes when Pacemaker stops or moves their VM.

    VirtualDomain starts a transient VM. Wherever its state lies, only `persistent_state` keeps it.
    """
    for part in every(site):
        backend = part.need.element.find("backend[@type='emulator']")
        if backend is not None and backend.get("persistent_state") != "yes":
            yield part


def at_risk(site: Site, answer: Answer, *kinds: str) -> Iterator[Part]:
    """Yield the unusual parts of movable VMs whose fate in a failover is `answer`, as "stays".

    With `kinds`, only parts of these kinds count.
    """
    for part in every(site):
        is_meant = part.answer == answer and not part.is_usual
        if is_meant and (not kinds or part.need.kind in kinds) and _may_move(site, part.guest):
            yield part


def possible_nodes(site: Site, guest: Resource) -> list[str]:
    """Return the nodes from which no constraint is known to keep a VM. A standby ends one day."""
    ends = (End(guest.id), *site.constraints.firm_colocations.leaders(guest.id))
    try:
        return [
            node
            for node in site.nodes
            if not any(locations.ban(site, end.id, node, promoted=end.promoted) for end in ends)
        ]
    except tools.Failed:  # the rules about locations report it
        return site.nodes


def _may_move(site: Site, guest: Resource) -> bool:
    """Return whether `guest` is a single VM that more than one node may run."""
    return not guest.is_clone and (len(possible_nodes(site, guest)) > 1 or not site.nodes)


def _answer_for_need(site: Site, guest: Resource, need: GuestNeed) -> tuple[Answer, bool]:
    """Return what a failover does to `need` of `guest`, as "stays", and whether that is usual."""
    if need.kind == "exclusive":
        return "taken" if _is_taken(site, guest, need) else "on each node", False
    if need.noun == "network disk on":
        hosts = need.name.split()
        is_local = len(hosts) == 1 and member_at(site, hosts[0])
        return ("stays", False) if is_local else ("unknown", True)
    if need.noun == "volume":  # only libvirt knows where its pool is
        return "unknown", any(layer.type != "drbd" for layer in storage_layers.below(site, guest))
    if need.name.startswith("/") and (
        answer := moved_paths.by_storage(site, moved_paths.resolve_link(site, need.name))
    ):
        return answer, False
    if _is_missing(site, guest, need):
        return "missing", False
    if need.kind in ("data", "state"):
        return _answer_for_written_path(site, guest, moved_paths.resolve_link(site, need.name))
    if need.kind == "device":
        is_by_name = need.noun == "listen address" and not re.fullmatch(r"[\d.]+|.*:.*", need.name)
        return "unknown" if is_by_name or _is_cluster_address(site, need.name) else "stays", False
    if need.probe and _is_seen_everywhere(site, guest, need):
        return "on each node", False
    return "unknown", need.kind in ("package", "network", "setup")


def _is_taken(site: Site, guest: Resource, need: GuestNeed) -> bool:
    """Return whether a VM that can meet `guest` on a node may hold `need` there."""
    apart, nodes = site.constraints.apart.get(guest.id, {}), {*possible_nodes(site, guest)}
    neighbours = [
        (root, claims)
        for other, (root, claims, places) in _exclusive_needs(site).items()
        if other is not guest and other.id not in apart and (nodes & places or not site.nodes)
    ]
    others = (claim for _, claims in neighbours for claim in claims)
    return rivals.is_taken(need, others, (root for root, _ in neighbours))


@once
def _exclusive_needs(site: Site) -> dict[Resource, tuple[Element, list[GuestNeed], set[str]]]:
    """Return for each VM its definition, its exclusive needs, and the nodes where it may run."""
    by_guest = {}
    for guest in site.cib.of_type("VirtualDomain"):
        if definition := site.definition_of(guest):
            claims = [need for need in needs_of_guest(definition.root) if need.kind == "exclusive"]
            by_guest[guest] = definition.root, claims, {*possible_nodes(site, guest)}
    return by_guest


def _is_cluster_address(site: Site, address: str) -> bool:
    """Return whether an IPaddr or IPaddr2 resource has the IP `address`."""
    return any(
        resource.params["ip"].text == address for resource in site.cib.of_type("IPaddr", "IPaddr2")
    )


def _answer_for_written_path(site: Site, guest: Resource, path: str) -> tuple[Answer, bool]:
    """Return what a failover does to the data in `path`, and whether such a path is usual.

    No resource moves `path`. That it exists on a node proves nothing.
    """
    if moved_paths.is_beside_replicas(site, path) or storage_dependencies.providers(site, path):
        return "stays", False
    if _is_shared(site, guest, path):
        return "on each node", False
    has_locks = moved_paths.group_of(path) and site.cib.of_type(*storage_dependencies.LVM_LOCKERS)
    if SAN.match(path) or has_locks or unmet_requirements.follows_untold_storage(site, guest):
        return "unknown", True
    if not site.cib.whole:  # files that show some of a VM's storage usually show all of it
        return "unknown", not storage_layers.below(site, guest)
    is_open = BY_SERIAL.match(path) or BY_LABEL.match(path)
    return "unknown" if is_open else "stays", False


def _is_shared(site: Site, guest: Resource, path: str) -> bool:
    """Return whether each node has `path` on a shared file system, or a disk with that serial."""
    nodes = possible_nodes(site, guest)
    for node in nodes:
        seen = site.running[node].paths.get(path) if node in site.running else None
        if not seen or seen.state != "there":
            return False
        if seen.fstype not in SHARED_FILE_SYSTEMS and not BY_SERIAL.match(path):
            return False
    return bool(nodes)


def _is_missing(site: Site, guest: Resource, need: GuestNeed) -> bool:
    """Return whether a node that may run `guest` was asked for `need`, and lacks it."""
    lacks = unmet_requirements.every(site)
    guest_lacks = (
        lack for node in possible_nodes(site, guest) for lack in lacks.get((guest, node), ())
    )
    return any(lack.name == need.name for lack in guest_lacks) if need.probe else False


def _is_seen_everywhere(site: Site, guest: Resource, need: GuestNeed) -> bool:
    """Return whether each node that may run the VM was asked, and has the part."""
    nodes = possible_nodes(site, guest)
    if not nodes or any(node not in site.running for node in nodes):
        return False
    seen = [site.running[node] for node in nodes]
    if need.probe == "path":
        return all(running.paths.get(need.name, ("",))[0] == "there" for running in seen)
    if need.probe == "interface":
        return all(need.name in running.interfaces for running in seen)
    return all(need.name in running.networks("active") for running in seen)
