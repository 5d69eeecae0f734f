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


def kernels(own: Running) -> list[Value]:
    """Return the kernels that may boot next, each with its version of DRBD or `none`.

    That is one, unless GRUB's default is the number of an entry other than the first.
    """
    found = [Value(m[1], m[2].strip(), at) for at, m in own.lines("kernels", r"kernel (\S+)(.*)")]
    default, saved = (
        [*(line[1].strip("\"' ") for _, line in own.lines("kernels", f"{key} (.*)"))][-1:]
        for key in ("default", "saved")
    )
    chosen = "".join(saved if default == ["saved"] else default)
    if named := [kernel for kernel in found if kernel.name in chosen]:
        return [max(named, key=lambda kernel: len(kernel.name))]
    if chosen not in ("", "0") and not re.search("gnulinux-simple|GNU/Linux$|^Ubuntu$", chosen):
        return found
    return sorted(found, key=lambda kernel: [*map(int, re.findall(r"\d+", kernel.name))])[-1:]


def drbd_module(site: Site) -> Iterator[Drift]:
    """Yield the nodes whose next kernel lacks DRBD's module, or has another major version."""
    for node, own in site.running.items():
        hosted = [one for one in site.drbds if node in replication.hosts_by_node(site, one)]
        major = versions.parse(own.drbd_version.text)[:1]
        wanted = major or ((9,) if any(one.is_version_9 for one in hosted) else ())
        for kernel in kernels(own) if hosted or replication.loaded(site).get(node) else ():
            next_major = versions.parse(kernel.text)[:1]
            if kernel.text == "none":
                has, effect = "no module drbd", "DRBD does not start"
            elif wanted and next_major and next_major != wanted:
                has = f"DRBD {kernel.text} instead of {wanted[0]}"
                effect = f"DRBD {next_major[0]} cannot use the metadata of {wanted[0]}"
            else:
                continue
            boots = "may boot" if kernels(own)[1:] else "boots"
            text = f"{node} {boots} {kernel.name} next, which has {has}"
            at_boot = f"{effect}: its kernel {kernel.name} has {has}"
            yield Drift(
                kernel.place,
                node,
                text,
                {"KERNEL": kernel.name},
                at_boot,
                part=kernel.name,
                state=kernel.text,
            )


def _state(own: Running, unit: str) -> Value:
    name = unit if "." in unit else f"{unit}.service"
    return (
        own.units[name]["UnitFileState"] if name in own.units else Value("", "", own.place("units"))
    )


def _is_off(own: Running, *units: str) -> bool:
    states = [_state(own, unit) for unit in units]
    return any(states) and not any(state.is_(*ENABLED) for state in states)


def _starts_somewhere(site: Site, *units: str) -> bool:
    return any(_state(own, unit).is_(*ENABLED) for own in site.running.values() for unit in units)


def started_by_hand(site: Site) -> Iterator[Drift]:
    """Yield the nodes of a cluster in which Pacemaker starts at no boot. That may be meant."""
    for node, own in site.running.items() if not _starts_somewhere(site, "pacemaker") else ():
        if (state := _state(own, "pacemaker")).is_("disabled"):
            yield Drift(state.place, node, f"pacemaker is disabled on {node}", at_boot=STAYS_OUT)


def not_enabled(site: Site) -> Iterator[Drift]:
    """Yield what a node needs, and does not start at its boot."""
    for node, own in site.running.items():
        for unit, effect in _missed_units(site, node):
            state = _state(own, unit)
            command = "unmask" if state.text.startswith("masked") else "enable"
            text = f"{unit} is {state.text} on {node}"
            names = {"COMMAND": Code(f"systemctl {command} {unit}")}
            yield Drift(
                state.place,
                node,
                text,
                names,
                f"{effect}: {unit} is {state.text}",
                part=unit,
                state=state.text,
            )
        for network in sorted(
            _networks(site, node) & own.networks("active") - own.networks("autostart")
        ):
            text = f"the libvirt network {network} has no autostart on {node}"
            names = {"COMMAND": Code(shlex.join(("virsh", "net-autostart", network)))}
            effect = f"VMs on the libvirt network {network} do not start: it has no autostart"
            yield Drift(own.place("virsh-net-list"), node, text, names, effect, part=network)


def _missed_units(site: Site, node: str) -> Iterator[tuple[str, str]]:
    own = site.running[node]
    if _state(own, "corosync").is_("masked"):
        yield "corosync", "It cannot join"
    if _state(own, "pacemaker").is_("masked"):
        yield "pacemaker", "It cannot join"
    elif _is_off(own, "pacemaker") and _starts_somewhere(site, "pacemaker"):
        yield "pacemaker", "It does not join, unlike the others"
    starts = not _is_off(own, "pacemaker", "corosync")  # `pcs cluster start` starts the device, too
    if site.corosync.device and starts and _is_off(own, "corosync-qdevice"):
        yield "corosync-qdevice", "It gets no vote of the quorum device"
    if sbd.is_used(site) and _is_off(own, "sbd"):
        yield "sbd", "SBD does not watch it"
    libvirt = "libvirtd", "libvirtd.socket"
    is_needed = _hosts_guests(site, node) and not any(storage_dependencies.hypervisors(site))
    is_in_use = not own.is_stopped("libvirtd") or _starts_somewhere(site, *libvirt)
    if is_needed and is_in_use and _is_off(own, *libvirt) and own.is_stopped("virtqemud"):
        yield "libvirtd", "No VM starts on it"


def _hosts_guests(site: Site, node: str) -> bool:
    guests = site.cib.of_type("VirtualDomain")
    is_there = not unmet_requirements.hypervisors(site)[node].is_absent
    return is_there and any(locations.may_be_chosen(site, guest, node) for guest in guests)


def _networks(site: Site, node: str) -> set[str]:
    guests = (
        g for g in site.cib.of_type("VirtualDomain") if locations.may_be_chosen(site, g, node)
    )
    return {
        w.name
        for guest in guests
        for w in start_requirements.of(site, guest, node)
        if w.kind == "network"
    }
