"""What an existing cluster is, from the files of its nodes. Nothing is written."""

import shlex
from collections.abc import Collection, Iterable
from io import BytesIO

from quorate.errors import InputError, LabError
from quorate.existing.health import Health
from quorate.plan.elements import Node, Volume
from quorate.plan.mistakes import first_of
from quorate.plan.topology import Topology
from quorate.site.collect import collect
from quorate.site.read.files import Files
from quorate.site.secrets import Secrets
from quorate.site.site import Site, short
from quorate.site.topology.topology import key_of, topology_of
from quorate.target.inventory import Inventory, other_nodes
from quorate.target.target import Shell

NAME = "timeout 30 crm_node --name || uname -n"


def read_site(
    shell: Shell, nodes: Iterable[Node], secrets: dict[str, Secrets] | None = None
) -> Site:
    """Collect the files of `nodes` as `quorate collect` does, and return them as a site.

    Secrets are masked. If `secrets` is given, it gets what the masks hide on each node.

    Raises:
        LabError: a node does not answer, or has no CIB.
        InputError: an address leads to another node.
    """
    names, site = _collect_site(shell, nodes, secrets)
    for name, actual_name in names.items():
        if short(actual_name) != short(name):
            raise InputError(
                f"nodes.{name}: that address leads to {actual_name}; correct the inventory"
            )
    return site


def read_node(shell: Shell, node: Node) -> tuple[str, Site]:
    """Return a node's name in Pacemaker, and what its files say. Raises LabError."""
    names, site = _collect_site(shell, [node])
    return names[node.name], site


def _collect_site(
    shell: Shell, nodes: Iterable[Node], secrets: dict[str, Secrets] | None = None
) -> tuple[dict[str, str], Site]:
    """Run the collector on `nodes`. Return each node's name in Pacemaker, and the site."""
    command = f"{NAME}; sh -c {shlex.quote(collect.SCRIPT.read_text())}"
    files, shared, names = Files("the cluster"), list[str](), {}
    for name, output in shell.each(nodes, lambda node: shell.check(node, command)).items():
        try:
            _, texts = collect.unpack(name, output, shared)
        except LabError:
            raise LabError(f"{name}: has no CIB; name only nodes that run Pacemaker") from None
        if secrets is not None:
            secrets[name] = collect.secrets_of(output)
        names[name] = output.partition("\0")[0].strip()
        for path, text in texts.items():
            files.read(f"{name}/{path}", BytesIO(text.encode()))
    return names, Site(files)


def topology_for(site: Site, inventory: Inventory, nodes: Collection[Health]) -> Topology:
    """Return the topology with the inventory's services. It lists only stores that may be written.

    Raises:
        InputError: the cluster has other nodes, or a service is unknown or a clone.
    """
    if wrong := [*other_nodes(inventory.addresses, site.nodes)]:
        raise InputError(first_of(wrong))
    whole_topology = topology_of(
        site, {name: probe.host for name, probe in inventory.services.items()}
    )
    for name in inventory.services if inventory.allow else ():
        if site.cib.resources[whole_topology.guests[key_of(name)].resource].is_clone:
            raise InputError(f"services.{name}: a clone does not fail over; name its IP address")
    volumes = _volumes_in_use(site, whole_topology, nodes)
    guests = {}
    for name, service in inventory.services.items():
        guest, stores = whole_topology.guests[key_of(name)], tuple(dict.fromkeys(service.write))
        volume = guest.volume if guest.volume in volumes else ""
        guests[guest.name] = service.guest(stores, guest.model_copy(update={"volume": volume}))
    storage = {
        "storage": "drbd" if volumes else "none",
        "unseen_storage": "the VMs' storage" if whole_topology.by_domain and not volumes else "",
    }
    return Topology(**{**dict(whole_topology), "guests": guests, "volumes": volumes, **storage})


def _volumes_in_use(site: Site, topology: Topology, nodes: Iterable[Health]) -> dict[str, Volume]:
    """Return the DRBD volumes that are not disabled, with the minor numbers that `nodes` report.

    The kernel knows a minor number, whichever file states it.
    """
    minors = {name: minor for node in nodes for name, minor in node.minors.items()}
    return {
        name: volume.model_copy(update={"minor": minors.get(name, volume.minor)})
        for name, volume in topology.volumes.items()
        if not site.cib.resources[volume.resource].is_stopped
    }
