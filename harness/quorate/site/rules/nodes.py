"""Mistakes in the definitions of guests, and in the settings of the nodes' systems."""

from quorate.site.drbd import tiebreakers
from quorate.site.node_settings import units
from quorate.site.read.cib import (
    INFINITY,
    score,
)
from quorate.site.read.source import Place
from quorate.site.remedy import Code
from quorate.site.rules.rule import Hits, Severity, rule, shared
from quorate.site.site import Site
from quorate.site.takeover import start_requirements
from quorate.survival.durations import seconds_in


@rule("error")
def cache_unsafe(site: Site) -> Hits:
    """QEMU confirms a guest's writes before they are on a disk.

    A power cut loses acknowledged writes, and can damage the guest's file system.

    Write `cache='none'` in the disk's driver. It takes effect at the next start of the guest.
    """
    for guest in site.definitions:
        drivers = guest.root.iterfind("devices/disk/driver[@cache='unsafe']")
        yield from ((guest.at(driver), guest.name) for driver in drivers)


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
    below = {disk.value: one.name for one in site.drbds for disk in one.all("disk")}
    owners = {
        definition.name: one.id for one in site.guests if (definition := site.definition_of(one))
    }
    used = [(*pair, owners.get(g.name, "")) for g in site.definitions for pair in g.disks.items()]
    used += [(*one.params["device"][1:], one.id) for one in site.cib.of_type("Filesystem")]
    for path, place, user in (use for use in used if use[0] in below):
        yield place, f"{path} is below {below[path]}", {"ID": user, "NAME": below[path]}


@rule("error")
def guests_collide(site: Site) -> Hits:
    """Two guests have one UUID or one MAC address.

    libvirt refuses the second UUID on a node, which shows at a failover. With one MAC address, both
    guests lose packets.

    Give each guest its own; `uuidgen` makes a UUID.
    """
    for path in ("uuid", "devices/interface/mac"):
        yield from shared(
            ((one.get("address") or one.text or "").lower(), guest.name, guest.at(one))
            for guest in site.definitions
            for one in guest.root.iterfind(path)
        )


@rule("error")
def guest_autostarts(site: Site) -> Hits:
    """libvirt starts a guest of the cluster when its node boots.

    After a failover the guest runs twice, unless its storage refuses that.

    Type `virsh autostart --disable GUEST` on each node.
    """
    managed = {one.name for one in map(site.definition_of, site.guests) if one}
    own = (one for one in site.definitions if "/autostart/" in one.file and one.name in managed)
    yield from ((one.place, one.name, {"GUEST": one.name}) for one in own)


def _runs_twice(site: Site) -> Severity:
    return "error" if any(_enabled_units(site)) else "warning"


@rule("warning", in_use=_runs_twice)
def service_competes(site: Site) -> Hits:
    """A service of the node starts and stops what Pacemaker manages.

    At a shutdown, libvirt-guests stops or saves guests behind Pacemaker's back. At a boot, DRBD's
    service waits for the peer, and the unit of a resource runs a second time.

    On NODE, type `systemctl disable UNIT`.
    """
    managed = {"libvirt-guests": site.guests, "drbd": site.replicas}
    for name, unit in units(site, *managed):
        if managed[name] and unit["UnitFileState"].is_("enabled"):
            node, spared = (
                _node_of(site, unit.place),
                tiebreakers.every(site) if name == "drbd" else (),
            )
            if spared and isinstance(node, Code):
                node = Code("each node with a disk")
            if node not in spared:  # nothing else brings a tiebreaker up
                yield unit["UnitFileState"].place, name, {"UNIT": name, "NODE": node}
    yield from _enabled_units(site)


def _enabled_units(site: Site) -> Hits:
    for node, own in site.running.items():
        for resource in (one for one in site.resources if not one.is_clone):
            name = start_requirements.unit_of(resource)
            if name in own.units and (state := own.units[name]["UnitFileState"]).is_("enabled"):
                yield (
                    state.place,
                    f"the unit of {resource.id}, on {node}",
                    {"UNIT": name, "NODE": node},
                )


def _node_of(site: Site, place: Place) -> str:
    return site.owner_of(place.file) or Code("each node")


@rule("warning")
def stop_outlasts_node(site: Site) -> Hits:
    """A guest may take longer to stop than its node waits for Pacemaker.

    At a shutdown, Pacemaker is ended while the guest runs, and the node is fenced.

    Shorten the guest's stop. Or type `crm_attribute -n shutdown-escalation -v 1h`, and write
    `TimeoutStopSec=70min` with `systemctl edit pacemaker`.
    """
    stated = [unit["TimeoutStopUSec"].seconds(INFINITY) for _, unit in units(site, "pacemaker")]
    files = (one for one in site.files.of("setting") if "pacemaker.service.d/" in one.name)
    lines = (line for file in files for _, line in file.matches(r"TimeoutStopSec *=(.+)"))
    stated = stated or [seconds_in(line[1].strip(), INFINITY) for line in lines]
    limit_s = min(site.options["shutdown-escalation"].seconds() or 1200, *(stated or [1800]))
    for guest in site.guests:
        if (stop_s := guest.timeout_s("stop")) >= limit_s:
            yield guest.operation("stop").place, f"{guest.id}: {stop_s:g} s, of {limit_s:g} s"


@rule("warning")
def bridge_waits(site: Site) -> Hits:
    """A bridge runs the spanning tree protocol.

    A guest that has moved to it is silent for twice the forward delay, by default for 30 s.

    Write `bridge_stp off` for the bridge of the guests; with systemd-networkd or ifcfg, `STP=no`.
    """
    for source in site.files.of("network") if site.guests else ():
        delays = source.matches(r"(?:bridge[-_]fd|ForwardDelaySec|DELAY)\W+(\d+)")
        if max((score(found[1]) for _, found in delays), default=15) > 2:
            lines = source.matches(r"(bridge[-_])?stp\W+(on|yes|true|1)")
            yield from ((place, found[0]) for place, found in lines)


@rule("warning")
def lvm_scans_guests(site: Site) -> Hits:
    """LVM looks into logical volumes.

    Unless a filter excludes them, a node that boots activates the volumes inside a guest's disk.
    DRBD then finds that disk busy.

    Set `scan_lvs = 0`.
    """
    for source in site.files.of("lvm") if site.guests and site.replicas else ():
        yield from ((at, "scan_lvs = 1") for at, _ in source.matches(r".*\bscan_lvs\s*=\s*1"))
