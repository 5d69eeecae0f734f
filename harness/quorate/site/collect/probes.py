"""The second visit of `quorate collect`: it asks each node for what the cluster's files name."""

import re
import shlex
from collections.abc import Iterable, Iterator
from pathlib import Path, PurePosixPath

from quorate.site.drbd import tiebreakers
from quorate.site.fencing import agent_call, levels as fencing
from quorate.site.pacemaker import locations, sbd, storage_dependencies
from quorate.site.read import listeners
from quorate.site.read.corosync import addresses
from quorate.site.read.hypervisor import cpu_answer, cpu_question
from quorate.site.site import Site
from quorate.site.takeover import servers, start_requirements
from quorate.survival.sbd_name import RUNNING_NAMES

STACK = ("corosync", "pacemaker", "sbd", "corosync-qdevice")
UNITS = (*(f"{name}.service" for name in STACK), "libvirtd.service", "libvirtd.socket")
KEY = "/etc/corosync/authkey"
SURVIVOR = Path(__file__).with_name("collect_survivor.sh")
STARTS = [Path(__file__).with_name(f"collect_{name}.sh") for name in ("sealed", "starts")]
FSTAB = Path(__file__).with_name("collect_fstab.sh")
NETWORK = Path(__file__).with_name("collect_network.sh")
STATUS_S = 25
"""For one login at a fence device. ipmitool gives up after 20 s."""
LANES = 4


def script(site: Site, node: str, within_s: float = 180) -> str:
    """Return the shell script that asks the running `node` about its needs, boot and services.

    It calls the functions in collect_running.sh. Each name is a quoted argument.
    """
    lines = [SURVIVOR.read_text(), *_ask_about_needs(site, node), *ask_about_boot(site, node)]
    lines += _ask_about_services(site, node, within_s / 4)
    if fencing.devices(site):
        lines.append(_answer("fencings", "fencings"))
    return "".join(f"{line}\n" for line in lines)


def _ask_about_needs(site: Site, node: str) -> Iterator[str]:
    """Yield the shell calls that look on `node` for what the resources and the stack need."""
    # libvirt may make bridges when it starts, so it is asked first.
    yield from _ask_libvirt(site, node)
    wants = [
        want for resource in site.resources for want in start_requirements.of(site, resource, node)
    ]
    for _, live in start_requirements.running_guests(site).values():
        wants += start_requirements.of_guest(live)
    yield _answer("links", "links")
    yield _answer("paths", "paths", (want.name for want in wants if want.kind in ("path", "agent")))
    units = filter(_is_unit, map(start_requirements.unit_of, site.resources))
    yield _answer("units", "units", (*UNITS, *filter(_is_unit, tiebreakers.units_of(site)), *units))
    files = filter(None, map(start_requirements.configuration_of, site.resources))
    agents = filter(None, map(start_requirements.agent_of, site.resources))
    yield _answer("digests", "digests", (KEY, *files, *agents))
    if any(want.kind == "address" for want in wants):
        yield _answer("routes", "routes")
    if names := _ring_names(site):
        yield _answer("names", "resolve", names)
    if server := site.corosync.device["net"]["host"].value:
        yield _answer("qnetd", "qnetd", [server])
    if disks := sbd.disks(site, node):
        yield _answer("sbd-dump", "sbd_disks", disks)
        yield _answer("sbd-slots", "soon", ("sh", "-c", RUNNING_NAMES))


def ask_about_boot(site: Site, node: str) -> Iterator[str]:
    """Yield the shell code that prints the kernels, fstab and network setup of `node`."""
    yield _answer("kernels", "kernels" if site.drbds or site.replicas else "running_kernel")
    yield from (FSTAB.read_text(), _answer("fstab", "fstab"))
    kinds = {
        want.kind
        for resource in site.resources
        for want in start_requirements.of(site, resource, node)
    }
    if kinds & {"interface", "network", "address"}:
        yield from (NETWORK.read_text(), _answer("network", "network"))


def _ask_about_services(site: Site, node: str, within_s: float) -> Iterator[str]:
    """Yield the questions whether clients would reach the servers on `node`, and these start."""
    resources = [resource for resource in site.resources if servers.may_serve(resource)]
    addresses_of_cluster = site.cib.of_type(*servers.ADDRESSES)
    if addresses_of_cluster:
        yield _answer("firewall", "firewall")
        yield _answer("all-routes", "all_routes")
    if resources or addresses_of_cluster:
        yield _answer("sockets", "soon", ("sh", "-c", listeners.QUERY))
    calls = [
        shlex.join(("start", resource.id, *test))
        for resource in resources
        if not locations.ban(site, resource.id, node)
        for test in servers.tests(site, resource)
    ]
    if calls:
        yield _export_for_starts(site)
        yield _in_lanes("starts", within_s, (calls[lane::LANES] for lane in range(LANES)))


def _export_for_starts(site: Site) -> str:
    """Return the command that gives the tests of servers their script, and the cluster's paths."""
    made_paths = (
        resource.param(name) for resource in site.resources for name in ("directory", "link")
    )
    top_folders = "/".join(path.strip("/").partition("/")[0] for path in made_paths if path)
    mounts = (resource.param("directory") for resource in site.cib.of_type("Filesystem"))
    mount_points = "\n".join(str(PurePosixPath(path)) for path in mounts)
    starts = "".join(map(Path.read_text, STARTS))
    return shlex.join(
        ("export", f"tops={top_folders}", f"moved={mount_points}", f"starts={starts}")
    )


def fence_status_script(site: Site, device: str, target: str, within_s: float) -> str:
    """Return the script that asks the fence device `device` for the power of `target`."""
    call = shlex.join(("fence_status", agent_call.status(site, site.cib.resources[device], target)))
    return SURVIVOR.read_text() + _in_lanes("fence-status", min(STATUS_S, within_s), [[call]])


def _in_lanes(name: str, within_s: float, lanes: Iterable[list[str]]) -> str:
    """Return the call that runs `lanes` of commands side by side, for the output `name`."""
    scripts = ("\n".join(lane) for lane in lanes if lane)
    return _answer(name, "lanes", (str(max(2, int(within_s))), *scripts))


def _ring_names(site: Site) -> list[str]:
    """Return the addresses of Corosync's rings that are host names."""
    rings = (entry.value for node in site.corosync.nodes for entry in addresses(node))
    return [name for name in rings if re.fullmatch(r"(?![\d.]+$)\w[\w.-]*", name)]


def _is_unit(name: str) -> bool:
    """Return whether systemctl takes `name`. For a wrong one or a template, it refuses all."""
    return bool(re.fullmatch(r"[\w:.@\\-]+", name)) and "@." not in name


def _ask_libvirt(site: Site, node: str) -> Iterator[str]:
    """Yield the questions whether libvirt on `node` has the networks and the CPUs of the VMs."""
    resources = site.cib.of_type("VirtualDomain")
    defined = (start_requirements.definition_on(site, resource, node) for resource in resources)
    live = (guest for _, guest in start_requirements.running_guests(site).values())
    guests = [
        guest for guest in (*defined, *live) if guest and guest.root.get("type") in ("kvm", "qemu")
    ]
    if not guests:
        return
    managed = "managed" if any(storage_dependencies.hypervisors(site)) else ""
    yield f"if has_libvirt {managed}; then :"
    wants = (want for guest in guests for want in start_requirements.of_guest(guest))
    if any(want.kind == "network" for want in wants):
        yield _answer("virsh-net-list", "networks")
    cpus = {cpu_question(guest): guest.root.get("type", "") for guest in guests}
    for question in filter(None, cpus):
        yield _answer(cpu_answer(question), "cpu", (cpus[question], question))
    yield "fi"


def _answer(name: str, function: str, arguments: Iterable[str] = ()) -> str:
    """Return the call that prints the output of a shell `function` as `running/NAME.out`."""
    return shlex.join(("answer", f"running/{name}.out", function, *dict.fromkeys(arguments)))
