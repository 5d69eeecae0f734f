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
    """Return the calls of the functions in collect_running.sh. Each name is a quoted argument."""
    lines = [SURVIVOR.read_text(), *_calls(site, node), *of_boot(site, node)]
    lines += _of_services(site, node, within_s / 4)
    if fencing.devices(site):
        lines.append(_answer("fencings", "fencings"))
    return "".join(f"{line}\n" for line in lines)


def _calls(site: Site, node: str) -> Iterator[str]:
    # libvirt may make bridges when it starts, so it is asked first.
    yield from _of_libvirt(site, node)
    wanted = [
        want for resource in site.resources for want in start_requirements.of(site, resource, node)
    ]
    wanted += [
        w
        for _, live in start_requirements.running_guests(site).values()
        for w in start_requirements.of_guest(live)
    ]
    yield _answer("links", "links")
    yield _answer("paths", "paths", (w.name for w in wanted if w.kind in ("path", "agent")))
    units = filter(_is_unit, map(start_requirements.unit_of, site.resources))
    yield _answer("units", "units", (*UNITS, *filter(_is_unit, tiebreakers.units_of(site)), *units))
    files = filter(None, map(start_requirements.configuration_of, site.resources))
    agents = filter(None, map(start_requirements.agent_of, site.resources))
    yield _answer("digests", "digests", (KEY, *files, *agents))
    if any(want.kind == "address" for want in wanted):
        yield _answer("routes", "routes")
    if names := _ring_names(site):
        yield _answer("names", "resolve", names)
    if server := site.corosync.device["net"]["host"].value:
        yield _answer("qnetd", "qnetd", [server])
    if disks := sbd.disks(site, node):
        yield _answer("sbd-dump", "sbd_disks", disks)
        yield _answer("sbd-slots", "soon", ("sh", "-c", RUNNING_NAMES))


def of_boot(site: Site, node: str) -> Iterator[str]:
    """Yield the questions about a node's next boot, with their functions."""
    yield _answer("kernels", "kernels" if site.drbds or site.replicas else "running_kernel")
    yield from (FSTAB.read_text(), _answer("fstab", "fstab"))
    kinds = {want.kind for one in site.resources for want in start_requirements.of(site, one, node)}
    if kinds & {"interface", "network", "address"}:
        yield from (NETWORK.read_text(), _answer("network", "network"))


def _of_services(site: Site, node: str, within_s: float) -> Iterator[str]:
    own = [one for one in site.resources if servers.may_serve(one)]
    if has_address := site.cib.of_type(*servers.ADDRESSES):
        yield _answer("firewall", "firewall")
        yield _answer("all-routes", "all_routes")
    if own or has_address:
        yield _answer("sockets", "soon", ("sh", "-c", listeners.QUERY))
    allowed = (one for one in own if not locations.ban(site, one.id, node))
    calls = [["start", one.id, *call] for one in allowed for call in servers.tests(site, one)]
    if calls:
        made = (one.param(name) for one in site.resources for name in ("directory", "link"))
        tops = "/".join(path.strip("/").partition("/")[0] for path in made if path)
        mounts = (one.param("directory") for one in site.cib.of_type("Filesystem"))
        moved = "\n".join(str(PurePosixPath(path)) for path in mounts)
        starts = "".join(map(Path.read_text, STARTS))
        yield shlex.join(("export", f"tops={tops}", f"moved={moved}", f"starts={starts}"))
        lanes = ([*map(shlex.join, calls[number::LANES])] for number in range(LANES))
        yield _in_lanes("starts", within_s, lanes)


def of_device(site: Site, device: str, target: str, within_s: float) -> str:
    """Return the question for a node's power."""
    call = shlex.join(("fence_status", agent_call.status(site, site.cib.resources[device], target)))
    return SURVIVOR.read_text() + _in_lanes("fence-status", min(STATUS_S, within_s), [[call]])


def _in_lanes(name: str, within_s: float, lanes: Iterable[list[str]]) -> str:
    scripts = ("\n".join(lane) for lane in lanes if lane)
    return _answer(name, "lanes", (str(max(2, int(within_s))), *scripts))


def _ring_names(site: Site) -> list[str]:
    rings = (entry.value for node in site.corosync.nodes for entry in addresses(node))
    return [name for name in rings if re.fullmatch(r"(?![\d.]+$)\w[\w.-]*", name)]


def _is_unit(name: str) -> bool:
    """systemctl refuses all names for one that is wrong, or for a template."""
    return bool(name) and all(c.isalnum() or c in ":_.@\\-" for c in name) and "@." not in name


def _of_libvirt(site: Site, node: str) -> Iterator[str]:
    resources = site.cib.of_type("VirtualDomain")
    defined = filter(
        None, (start_requirements.definition_on(site, resource, node) for resource in resources)
    )
    live = (guest for _, guest in start_requirements.running_guests(site).values())
    guests = [one for one in (*defined, *live) if one.root.get("type") in ("kvm", "qemu")]
    if not guests:
        return
    managed = "managed" if any(storage_dependencies.hypervisors(site)) else ""
    yield f"if has_libvirt {managed}; then :"
    if any(
        want.kind == "network" for guest in guests for want in start_requirements.of_guest(guest)
    ):
        yield _answer("virsh-net-list", "networks")
    cpus = {cpu_question(guest): guest.root.get("type", "") for guest in guests}
    for question in filter(None, cpus):
        yield _answer(cpu_answer(question), "cpu", (cpus[question], question))
    yield "fi"


def _answer(name: str, function: str, arguments: Iterable[str] = ()) -> str:
    return shlex.join(("answer", f"running/{name}.out", function, *dict.fromkeys(arguments)))
