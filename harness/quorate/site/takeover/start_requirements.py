"""What each resource must find on a node to start there, by its agent and its definition."""

import re
from collections.abc import Iterator
from contextlib import suppress
from typing import Literal, NamedTuple

from quorate.site.once import once
from quorate.site.pacemaker import storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.read.network.facts import Facts
from quorate.site.read.network.programs import host_bridge
from quorate.site.read.source import Place, Unreadable
from quorate.site.read.xml import Guest
from quorate.site.site import Site
from quorate.survival.guest_needs import needs_of_guest

CONFIGURATIONS = {
    **dict.fromkeys(("apache", "nginx"), "configfile"),
    **dict.fromkeys(("mysql", "mariadb", "galera", "pgsql", "redis", "proftpd"), "config"),
    "postfix": "config_dir",
    "named": "named_config",
    "slapd": "config",
    "dhcpd": "config",
}
"""By agent: the parameter with the server's own configuration."""
FILES = """binary binfile httpd pgctl psql bindir identity_file key_file password_script
    passwd_script"""
"""Parameters of any agent that name a program or a file which must be there."""
UNIT_TYPES = (".service", ".socket", ".mount", ".timer", ".path", ".target")


class Want(NamedTuple):
    """Something on a node."""

    kind: Literal["path", "agent", "unit", "interface", "network", "address"]
    noun: str
    name: str
    place: Place


def of(site: Site, resource: Resource, node: str) -> list[Want]:
    """Return what a resource needs on a node that was read, but for what other resources make."""
    return _wants_by_resource_and_node(site)[resource, node]


@once
def _wants_by_resource_and_node(site: Site) -> dict[tuple[Resource, str], list[Want]]:
    """Return what each resource needs on each node that was read, by resource and node."""
    return {
        (resource, node): _collect_wants(site, resource, node)
        for resource in site.resources
        for node in site.running
    }


def _collect_wants(site: Site, resource: Resource, node: str) -> list[Want]:
    """Return what `resource` needs on `node`, by its agent, its parameters and its definition."""
    if any(parent.tag == "bundle" for parent in resource.parents):
        return []
    wants = [*_agent_wants(resource), *_parameter_wants(resource)]
    if definition := definition_on(site, resource, node):
        wants += of_guest(definition)
        wants += _bridges_behind_networks(site, wants, node)
    return [want for want in wants if not is_provided(site, want) and want.name.isprintable()]


def _bridges_behind_networks(site: Site, wanted: list[Want], node: str) -> list[Want]:
    """Return the node's own bridges that some networks of libvirt stand for."""
    networks = (want for want in wanted if want.kind == "network")
    bridges = (
        (host_bridge(networks_of(site)[node], network.name), network.place) for network in networks
    )
    return [Want("interface", "bridge", name, place) for name, place in bridges if name]


@once
def networks_of(site: Site) -> dict[str, Facts]:
    """Return the collected network configuration of each node that was read, by its name."""
    return {node: Facts(running) for node, running in site.running.items()}


def definition_on(site: Site, resource: Resource, node: str) -> Guest | None:
    """Return the definition that a VM starts with on a node: its own copy, or else any."""
    if resource.type != "VirtualDomain":
        return None
    folder = site.running[node].folder if node in site.running else f"{node}/"
    copy_of_node = _definitions_by_file(site).get(
        folder + resource.params["config"].text.lstrip("/")
    )
    return copy_of_node or site.definition_of(resource)


@once
def _definitions_by_file(site: Site) -> dict[str, Guest]:
    """Return the VMs' definitions by the names of their files."""
    return {definition.file: definition for definition in site.definitions}


@once
def running_guests(site: Site) -> dict[Resource, tuple[str, Guest]]:
    """Return the node of each VM that runs, and the devices that it has there."""
    live = {}
    guests = site.cib.of_type("VirtualDomain")
    for node, running in site.running.items():
        for guest in guests:
            definition = definition_on(site, guest, node)
            with suppress(Unreadable):
                if definition and (source := running.outputs.get(f"guest-{definition.name}")):
                    live[guest] = node, Guest(source)
    return live


def unit_of(resource: Resource) -> str:
    """Return the unit that a resource of the class systemd starts, or ""."""
    if resource.standard not in ("systemd", "service"):
        return ""
    return resource.type if resource.type.endswith(UNIT_TYPES) else f"{resource.type}.service"


def configuration_of(resource: Resource) -> str:
    """Return the path of a server's own configuration, or ""."""
    named = resource.params[CONFIGURATIONS.get(resource.type, "")].text
    in_options = re.search(r"config_file=(/[^\s'\"]+)", resource.params["start_opts"].text)
    path = named or (in_options[1] if in_options else "")
    return path if path.startswith("/") and path.isprintable() else ""


def agent_of(resource: Resource) -> str:
    """Return the path of the script that starts a resource, or ""."""
    agents = (want.name for want in _agent_wants(resource) if want.kind == "agent")
    return "" if resource.is_fence_device else next(agents, "")


def _agent_wants(resource: Resource) -> Iterator[Want]:
    """Yield the script or the unit that starts `resource`."""
    provider, place = resource.agent.split(":")[1:-1], resource.place
    if resource.standard == "ocf" and provider:
        yield Want(
            "agent", "agent", f"/usr/lib/ocf/resource.d/{provider[0]}/{resource.type}", place
        )
    elif resource.standard == "lsb":
        path = resource.type if resource.type.startswith("/") else f"/etc/init.d/{resource.type}"
        yield Want("agent", "init script", path, place)
    elif resource.type.startswith("fence_") and resource.type != "fence_watchdog":
        yield Want("agent", "fence agent", f"/usr/sbin/{resource.type}", place)
    elif resource.standard == "systemd":  # the class `service` may be an init script
        yield Want("unit", "unit", unit_of(resource), place)


def _parameter_wants(resource: Resource) -> Iterator[Want]:
    """Yield the files, devices and interfaces that the parameters of `resource` name."""
    params = resource.params
    names = (
        *storage_dependencies.PATHS.get(resource.type, ()),
        CONFIGURATIONS.get(resource.type, ""),
    )
    created_by_agent = ("nfs_shared_infodir", "directory")  # their agents make these
    for value in (
        params[name] for name in (*names, *FILES.split()) if name not in created_by_agent
    ):
        if re.fullmatch(r"/(?!/)\S+", value.text):
            noun = "device" if value.text.startswith("/dev/") else "file"
            yield Want("path", noun, value.text, value.place)
    if resource.type in ("IPaddr", "IPaddr2", "IPv6addr") and (nic := params["nic"]):
        yield Want("interface", "interface", nic.text.partition(":")[0], nic.place)
    elif resource.type == "IPaddr2" and re.fullmatch(r"[\d.]+", (ip := params["ip"]).text):
        yield Want("address", "interface in the network of", ip.text, ip.place)


def of_guest(guest: Guest) -> Iterator[Want]:
    """Yield each file, device or network that the definition `guest` needs on its node."""
    for need in needs_of_guest(guest.root):
        if need.probe:
            yield Want(need.probe, need.noun, need.name, guest.at(need.element))


def is_provided(site: Site, want: Want) -> bool:
    """Return whether another resource, or DRBD, makes what `want` names."""
    if want.kind == "path":
        return is_on_storage(site, want.name)
    return want.kind == "interface" and want.name in made_interfaces(site)


def is_on_storage(site: Site, path: str) -> bool:
    """Return whether `path` is on DRBD, or is provided by a resource such as a file system."""
    links = (symlink.params["link"].text.rstrip("/") for symlink in site.cib.of_type("symlink"))
    is_linked = any(link and f"{path}/".startswith(f"{link}/") for link in links)
    return (
        is_linked
        or path.startswith("/dev/drbd")
        or bool(storage_dependencies.providers(site, path))
    )


@once
def made_interfaces(site: Site) -> set[str]:
    """Return the interfaces that resources of the cluster make."""
    names = set()
    for params in (
        resource.params for resource in site.resources if resource.type.startswith("iface-")
    ):
        names |= {params[name].text for name in ("bridge_name", "vlan_name", "macvlan_name")}
        names.add(f"{params['vlan_interface'].text}.{params['vlan_id'].text}")
    return names
