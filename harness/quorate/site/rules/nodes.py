"""Mistakes in the services and settings of the nodes' systems."""

from functools import partial
from itertools import product
from math import ceil
from pathlib import PurePosixPath

from quorate.site import node_settings
from quorate.site.drbd import tiebreakers
from quorate.site.edits.cib import bounded, cluster_option
from quorate.site.edits.fix import Edit, Edits, FixLabel, Price
from quorate.site.edits.node_files import drop_in_path, node_file, nodes_with_file, nodes_with_vms
from quorate.site.read.cib import INFINITY, Resource, score
from quorate.site.remedy import Code
from quorate.site.rules.hit import Hit, Hits, Subject, file_subject
from quorate.site.rules.rule import Severity, rule
from quorate.site.rules.timeouts import ABSURD_TIMEOUT_S
from quorate.site.site import Site
from quorate.site.takeover import start_requirements
from quorate.survival.durations import seconds_in

DISABLE = FixLabel(
    "Leave it to Pacemaker to start and stop its resources",
    "What the service starts beside the cluster's resources no longer starts at a boot.",
)
WAIT_FOR_STOP = FixLabel("Let a node that shuts down wait until its VMs have stopped")
NO_SCAN = FixLabel(
    "Keep LVM out of the disks of the VMs",
    "A volume group of the node that lies on a logical volume is no longer found.",
)
USUAL_ESCALATION_S = 1200
USUAL_UNIT_TIMEOUT_S = 1800


def _severity_of_services(site: Site) -> Severity:
    """Return "error" if a node's boot starts the unit of a cluster resource, or else "warning"."""
    return "error" if any(_enabled_units_of_resources(site)) else "warning"


@rule("warning", in_use=_severity_of_services, fix=DISABLE)
def service_competes(site: Site) -> Hits:
    """A service of the node starts and stops what Pacemaker manages.

    At a shutdown, libvirt-guests stops or saves guests behind Pacemaker's back. At a boot, DRBD's
    service waits for the peer, and the unit of a resource runs a second time.

    On NODE, type `systemctl disable UNIT`.
    """
    managed = {"libvirt-guests": site.guests, "drbd": site.replicas}
    for name, unit in node_settings.units(site, *managed):
        state = unit["UnitFileState"]
        if not (managed[name] and state.is_("enabled")):
            continue
        node = site.owner_of(unit.place.file)
        # Nothing else brings a tiebreaker up.
        spared = tiebreakers.unmanaged_nodes(site) if name == "drbd" else set()
        if node in spared:
            continue
        nodes = tuple(host for host in nodes_with_file(site, unit.place.file) if host not in spared)
        where = node or Code("each node with a disk" if spared else "each node")
        yield Hit(
            state.place,
            name,
            file_subject(site, state.place, name)._replace(
                resource=name if name in site.cib.resources else ""
            ),
            names={"UNIT": name, "NODE": where},
            edits=partial(_disabled_unit, name, nodes),
        )
    yield from _enabled_units_of_resources(site)


def _enabled_units_of_resources(site: Site) -> Hits:
    """Yield a hit for each node on which the systemd unit of an uncloned resource is enabled."""
    for (node, running), resource in product(site.running.items(), site.resources):
        name = start_requirements.unit_of(resource)
        if resource.is_clone or name not in running.units:
            continue
        state = running.units[name]["UnitFileState"]
        if state.is_("enabled"):
            yield Hit(
                state.place,
                f"the unit of {resource.id}, on {node}",
                Subject(resource.id, node, name),
                names={"UNIT": name, "NODE": node},
                edits=partial(_disabled_unit, name, (node,)),
            )


def _disabled_unit(unit: str, nodes: tuple[str, ...]) -> Edits:
    """Yield the edit that disables the systemd `unit` on `nodes`."""
    yield Edit("service", "", unit, "enabled", "disabled", nodes)


@rule("warning", fix=WAIT_FOR_STOP)
def stop_outlasts_node(site: Site) -> Hits:
    """A guest may take longer to stop than its node waits for Pacemaker.

    At a shutdown, Pacemaker is ended while the guest runs, and the node is fenced.

    Shorten the guest's stop. Or type `crm_attribute -n shutdown-escalation -v 1h`, and write
    `TimeoutStopSec=70min` with `systemctl edit pacemaker`.
    """
    escalation_s = site.options["shutdown-escalation"].seconds() or USUAL_ESCALATION_S
    limit_s = min(escalation_s, _unit_timeout_s(site))
    for guest in _guests_with_sensible_stop(site):
        stop_s = guest.timeout_s("stop")
        if stop_s >= limit_s:
            yield Hit(
                guest.operation("stop").place,
                f"{guest.id}: {stop_s:g} s, of {limit_s:g} s",
                Subject(guest.id),
                value=stop_s,
                edits=partial(_longer_shutdown, site),
            )


def _guests_with_sensible_stop(site: Site) -> list[Resource]:
    """Return the guests whose stop timeout is below `ABSURD_TIMEOUT_S`.

    For the others the timeout is the mistake, and `timeout-too-long` says so.
    """
    return [guest for guest in site.guests if guest.timeout_s("stop") < ABSURD_TIMEOUT_S]


def _unit_timeout_s(site: Site) -> float:
    """Return how long systemd waits for Pacemaker's stop, on the nodes that may run a VM."""
    stated = [
        (unit.place, unit["TimeoutStopUSec"].seconds(INFINITY))
        for _, unit in node_settings.units(site, "pacemaker")
    ]
    if not stated:
        for source in site.files.of("setting"):
            if "pacemaker.service.d/" in source.name:
                lines = source.matches(r"TimeoutStopSec *=(.+)")
                stated += [(place, seconds_in(line[1].strip(), INFINITY)) for place, line in lines]
    if not stated:
        return USUAL_UNIT_TIMEOUT_S
    hosts = {"", *nodes_with_vms(site, site.guests)}
    on_hosts = (seconds for place, seconds in stated if site.owner_of(place.file) in hosts)
    return min(on_hosts, default=USUAL_UNIT_TIMEOUT_S)


def _longer_shutdown(site: Site) -> Edits:
    """Yield the edits that let Pacemaker's shutdown, and systemd, wait for the slowest guest."""
    longest_stop_s = max(guest.timeout_s("stop") for guest in _guests_with_sensible_stop(site))
    wait_s = bounded(max(USUAL_ESCALATION_S, ceil(2 * longest_stop_s)))
    if site.options["shutdown-escalation"].seconds(USUAL_ESCALATION_S) < wait_s:
        yield Price("A shutdown that hangs ends later. Pacemaker's manual keeps that for experts.")
        yield from cluster_option(site, "shutdown-escalation", f"{wait_s}s")
    text = f"[Service]\nTimeoutStopSec={wait_s + 600}s\n"
    yield from node_file(
        site, nodes_with_vms(site, site.guests), drop_in_path("pacemaker", "stop"), text
    )


@rule("warning")
def bridge_waits(site: Site) -> Hits:
    """A bridge runs the spanning tree protocol.

    A guest that has moved to it is silent for twice the forward delay, by default for 30 s.

    Write `bridge_stp off` for the bridge of the guests; with systemd-networkd or ifcfg, `STP=no`.
    """
    if not site.guests:
        return
    for source in site.files.of("network"):
        delays = source.matches(r"(?:bridge[-_]fd|ForwardDelaySec|DELAY)\W+(\d+)")
        if max((score(line[1]) for _, line in delays), default=15) <= 2:
            continue
        stanzas = list(source.matches(r"iface\s+(\S+)"))
        for place, line in source.matches(r"(bridge[-_])?stp\W+(on|yes|true|1)"):
            earlier = [stanza[1] for start, stanza in stanzas if start.line < place.line]
            bridge = earlier[-1] if earlier else PurePosixPath(source.name).name
            yield Hit(place, line[0], file_subject(site, place, bridge))


@rule("warning", fix=NO_SCAN)
def lvm_scans_guests(site: Site) -> Hits:
    """LVM looks into logical volumes.

    Unless a filter excludes them, a node that boots activates the volumes inside a guest's disk.
    DRBD then finds that disk busy.

    Set `scan_lvs = 0`.
    """
    if not (site.guests and site.replicas):
        return
    for source in site.files.of("lvm"):
        for place, _ in source.matches(r".*\bscan_lvs\s*=\s*1"):
            if hosts := _hosts_with_file(site, source.name):
                yield Hit(
                    place,
                    "scan_lvs = 1",
                    file_subject(site, place),
                    edits=partial(_no_scan, source.name, hosts),
                )


def _hosts_with_file(site: Site, file: str) -> tuple[str, ...]:
    """Return the nodes that have `file` and may run a VM."""
    hosts = nodes_with_vms(site, site.guests)
    return tuple(node for node in nodes_with_file(site, file) if node in hosts)


def _no_scan(file: str, nodes: tuple[str, ...]) -> Edits:
    """Yield the edit that sets `scan_lvs` to 0 in LVM's `file` on `nodes`."""
    yield Edit("variable", f"/etc/lvm/{PurePosixPath(file).name}", "scan_lvs", "1", "0", nodes)
