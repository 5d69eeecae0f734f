"""Mistakes in the definitions of guests."""

from collections.abc import Iterator
from functools import partial

from quorate.site.edits.fix import FixLabel
from quorate.site.edits.node_files import vm_attribute
from quorate.site.read.source import Place
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.rules.shared_values import Use, clashes
from quorate.site.site import Site

NO_CACHE = FixLabel(
    "Confirm a VM's write only when it is on the disk",
    "Its writes are slower. That counts from its next start.",
)


@rule("error", fix=NO_CACHE)
def cache_unsafe(site: Site) -> Hits:
    """QEMU confirms a guest's writes before they are on a disk.

    A power cut loses acknowledged writes, and can damage the guest's file system.

    Write `cache='none'` in the disk's driver. It takes effect at the next start of the guest.
    """
    for guest in site.definitions:
        for driver in guest.root.iterfind("devices/disk/driver[@cache='unsafe']"):
            yield Hit(
                guest.at(driver),
                guest.name,
                Subject(guest.name, part=str(driver.xpath("string(../target/@dev)"))),
                edits=partial(vm_attribute, site, guest.file, "driver[cache]/cache", "none"),
            )


@rule("error")
def disk_below_replica(site: Site) -> Hits:
    """A guest or a file system uses the disk below a replica.

    Its writes are not replicated, while DRBD reports both copies as up to date.

    Note the node on which it runs: only that one has its writes. Stop it with `crm_resource -r ID
    --meta -p target-role -v Stopped`, and back the disk up. On the other node, type `drbdadm
    invalidate NAME`, which resynchronises that replica in full. Use DRBD's device, as
    /dev/drbd/by-res/NAME/0. When both are UpToDate, type `crm_resource -r ID --meta -d
    target-role`.
    """
    replica_above = {disk.value: drbd.name for drbd in site.drbds for disk in drbd.all("disk")}
    for path, place, user in _used_disks(site):
        if name := replica_above.get(path):
            text = f"{path} is below {name}"
            yield Hit(
                place, text, Subject(name, part=path), state=user, names={"ID": user, "NAME": name}
            )


def _used_disks(site: Site) -> Iterator[tuple[str, Place, str]]:
    """Yield the path of each disk of a guest or a file system, its line, and its user's id."""
    ids = {
        definition.name: guest.id
        for guest in site.guests
        if (definition := site.definition_of(guest))
    }
    for definition in site.definitions:
        for path, place in definition.disks.items():
            yield path, place, ids.get(definition.name, "")
    for file_system in site.cib.of_type("Filesystem"):
        device = file_system.params["device"]
        yield device.text, device.place, file_system.id


@rule("error")
def guests_collide(site: Site) -> Hits:
    """Two guests have one UUID or one MAC address.

    libvirt refuses the second UUID on a node, which shows at a failover. With one MAC address, both
    guests lose packets.

    Give each guest its own; `uuidgen` makes a UUID.
    """
    for path in ("uuid", "devices/interface/mac"):
        uses = []
        for guest in site.definitions:
            for element in guest.root.iterfind(path):
                value = (element.get("address") or element.text or "").lower()
                uses.append(Use(value, guest.name, guest.at(element), guest.name))
        yield from clashes(uses)


@rule("error")
def guest_autostarts(site: Site) -> Hits:
    """libvirt starts a guest of the cluster when its node boots.

    After a failover the guest runs twice, unless its storage refuses that.

    Type `virsh autostart --disable GUEST` on each node.
    """
    managed = {definition.name for definition in map(site.definition_of, site.guests) if definition}
    for guest in site.definitions:
        if "/autostart/" in guest.file and guest.name in managed:
            yield Hit(guest.place, guest.name, Subject(guest.name), names={"GUEST": guest.name})
