"""What the next boot of a node brings: its kernel, and the units that start."""

import re
import shlex
from collections.abc import Iterator

from quorate.site import versions
from quorate.site.drbd import replication
from quorate.site.drift.drift import Drift
from quorate.site.pacemaker import locations, sbd, storage_dependencies
from quorate.site.read.cib import Value
from quorate.site.read.running import ENABLED, Running
from quorate.site.remedy import Code
from quorate.site.site import Site
from quorate.site.takeover import start_requirements, unmet_requirements

STAYS_OUT = "Pacemaker does not start until the administrator starts it"


def kernels(running: Running) -> list[Value]:
    """Return the kernels that the node may boot next, each with its DRBD version or `none`.

    That is one, unless GRUB's default is the number of an entry other than the first.
    """
    lines = running.lines("kernels", r"kernel (\S+)(.*)")
    installed = [Value(line[1], line[2].strip(), place) for place, line in lines]
    entry = _grub_value(running, "default")
    if entry == "saved":
        entry = _grub_value(running, "saved")
    if named := [kernel for kernel in installed if kernel.name in entry]:
        return [max(named, key=lambda kernel: len(kernel.name))]
    is_first_entry = entry in ("", "0") or re.search("gnulinux-simple|GNU/Linux$|^Ubuntu$", entry)
    if not is_first_entry:
        return installed
    return sorted(installed, key=lambda kernel: [*map(int, re.findall(r"\d+", kernel.name))])[-1:]


def _grub_value(running: Running, key: str) -> str:
    """Return the last value that a node has printed for GRUB's setting `key`, or ""."""
    values = [line[1].strip("\"' ") for _, line in running.lines("kernels", f"{key} (.*)")]
    return values[-1] if values else ""


def drbd_module(site: Site) -> Iterator[Drift]:
    """Yield the nodes whose next kernel lacks DRBD's module, or has another major version."""
    for node, running in site.running.items():
        hosted = [drbd for drbd in site.drbds if node in replication.hosts_by_node(site, drbd)]
        if not (hosted or replication.loaded(site).get(node)):
            continue
        needed_major = versions.parse(running.drbd_version.text)[:1]
        if not needed_major and any(drbd.is_version_9 for drbd in hosted):
            needed_major = (9,)
        candidates = kernels(running)
        boots = "may boot" if len(candidates) > 1 else "boots"
        for kernel in candidates:
            next_major = versions.parse(kernel.text)[:1]
            if kernel.text == "none":
                module, effect = "no module drbd", "DRBD does not start"
            elif needed_major and next_major and next_major != needed_major:
                module = f"DRBD {kernel.text} instead of {needed_major[0]}"
                effect = f"DRBD {next_major[0]} cannot use the metadata of {needed_major[0]}"
            else:
                continue
            text = f"{node} {boots} {kernel.name} next, which has {module}"
            at_boot = f"{effect}: its kernel {kernel.name} has {module}"
            names = {"KERNEL": kernel.name}
            yield Drift(
                kernel.place, node, text, names, at_boot, part=kernel.name, state=kernel.text
            )


def _unit_state(running: Running, unit: str) -> Value:
    """Return the `UnitFileState` of `unit`, as `enabled`; a false value if it is not known."""
    name = unit if "." in unit else f"{unit}.service"
    if name not in running.units:
        return Value("", "", running.place("units"))
    return running.units[name]["UnitFileState"]


def _none_is_enabled(running: Running, *units: str) -> bool:
    """Return whether a boot is known to start none of `units`."""
    states = [_unit_state(running, unit) for unit in units]
    return any(states) and not any(state.is_(*ENABLED) for state in states)


def _is_enabled_on_any_node(site: Site, *units: str) -> bool:
    """Return whether any node of `site` starts one of `units` at its boot."""
    states = (_unit_state(running, unit) for running in site.running.values() for unit in units)
    return any(state.is_(*ENABLED) for state in states)


def started_by_hand(site: Site) -> Iterator[Drift]:
    """Yield the nodes of a cluster in which Pacemaker starts at no boot. That may be meant."""
    if _is_enabled_on_any_node(site, "pacemaker"):
        return
    for node, running in site.running.items():
        state = _unit_state(running, "pacemaker")
        if state.is_("disabled"):
            yield Drift(state.place, node, f"pacemaker is disabled on {node}", at_boot=STAYS_OUT)


def not_enabled(site: Site) -> Iterator[Drift]:
    """Yield the units and libvirt networks that a node needs, and does not start at its boot."""
    for node, running in site.running.items():
        for unit, effect in _missed_units(site, node):
            state = _unit_state(running, unit)
            command = "unmask" if state.text.startswith("masked") else "enable"
            text = f"{unit} is {state.text} on {node}"
            names = {"COMMAND": Code(f"systemctl {command} {unit}")}
            at_boot = f"{effect}: {unit} is {state.text}"
            yield Drift(state.place, node, text, names, at_boot, part=unit, state=state.text)
        in_use = _networks_of_guests(site, node) & running.networks("active")
        for network in sorted(in_use - running.networks("autostart")):
            text = f"the libvirt network {network} has no autostart on {node}"
            names = {"COMMAND": Code(shlex.join(("virsh", "net-autostart", network)))}
            effect = f"VMs on the libvirt network {network} do not start: it has no autostart"
            yield Drift(running.place("virsh-net-list"), node, text, names, effect, part=network)


def _missed_units(site: Site, node: str) -> Iterator[tuple[str, str]]:
    """Yield each unit that `node` needs and does not start, with what follows from that."""
    running = site.running[node]
    if _unit_state(running, "corosync").is_("masked"):
        yield "corosync", "It cannot join"
    if _unit_state(running, "pacemaker").is_("masked"):
        yield "pacemaker", "It cannot join"
    elif _none_is_enabled(running, "pacemaker") and _is_enabled_on_any_node(site, "pacemaker"):
        yield "pacemaker", "It does not join, unlike the others"
    # `pcs cluster start` starts the quorum device, too.
    joins_at_boot = not _none_is_enabled(running, "pacemaker", "corosync")
    if site.corosync.device and joins_at_boot and _none_is_enabled(running, "corosync-qdevice"):
        yield "corosync-qdevice", "It gets no vote of the quorum device"
    if sbd.is_used(site) and _none_is_enabled(running, "sbd"):
        yield "sbd", "SBD does not watch it"
    if _misses_libvirtd(site, node):
        yield "libvirtd", "No VM starts on it"


def _misses_libvirtd(site: Site, node: str) -> bool:
    """Return whether `node` needs libvirtd for its VMs, and does not start it at a boot."""
    running, units = site.running[node], ("libvirtd", "libvirtd.socket")
    if not _hosts_guests(site, node) or any(storage_dependencies.hypervisors(site)):
        return False  # it needs none, or the cluster starts it
    is_in_use = not running.is_stopped("libvirtd") or _is_enabled_on_any_node(site, *units)
    return is_in_use and _none_is_enabled(running, *units) and running.is_stopped("virtqemud")


def _hosts_guests(site: Site, node: str) -> bool:
    """Return whether `node` has libvirt, and Pacemaker may place a VM there."""
    guests = site.cib.of_type("VirtualDomain")
    has_libvirt = not unmet_requirements.hypervisors(site)[node].is_absent
    return has_libvirt and any(locations.may_be_chosen(site, guest, node) for guest in guests)


def _networks_of_guests(site: Site, node: str) -> set[str]:
    """Return the libvirt networks of the VMs that may run on `node`."""
    networks: set[str] = set()
    for guest in site.cib.of_type("VirtualDomain"):
        if locations.may_be_chosen(site, guest, node):
            wants = start_requirements.of(site, guest, node)
            networks.update(want.name for want in wants if want.kind == "network")
    return networks
