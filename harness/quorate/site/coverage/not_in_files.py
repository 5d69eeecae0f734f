"""What the files of a site do not show, each with the way to add it."""

from collections.abc import Iterator

from quorate.site.drbd import installed_wrappers, replication
from quorate.site.drbd.replica_states import degraded
from quorate.site.pacemaker.node_attributes import has_state
from quorate.site.read.files import STATUS
from quorate.site.site import Site
from quorate.site.takeover import vm_parts
from quorate.text import named

ADD_CIB = "add the output of `cibadmin -Q`"
NO_STATE = (
    "The present state: the forecast starts from nodes that have just booted, with good replicas; "
    f"{ADD_CIB}"
)


def not_in_files(site: Site, *, forecast: bool) -> Iterator[str]:
    """Yield a line for each thing that could not be checked, although all files were read."""
    yield from (line for line in site.unchecked if line not in site.failed)
    if forecast and not has_state(site):
        yield NO_STATE.replace(", with good replicas", "") if degraded(site) else NO_STATE
    yield from _unknown_of_pacemaker(site)
    yield from _unknown_of_corosync_and_drbd(site)
    yield from _unknown_of_guests(site)
    yield from _unknown_of_nodes(site)
    yield "Whether fence devices, agents and handlers work: only a test shows that"
    for why, names in site.files.skipped.items():
        below = [name.removeprefix(f"{site.files.name}/") for name in names]
        if why != STATUS:
            yield f"Skipped {named(below)}: {why}"


def assumed(site: Site) -> str:
    """Return a sentence on whether the files are assumed to be the whole CIB; "" if known."""
    if not (site.cibs and site.read.is_extent_guessed):
        return ""
    if site.cib.whole:
        return "the files are the whole configuration, because they set up the fencing"
    return "the files are only a part of the configuration, so what they lack is no finding"


def _unknown_of_pacemaker(site: Site) -> Iterator[str]:
    """Yield a line for each part of Pacemaker's configuration that could not be checked."""
    if not site.cibs:
        yield f"Pacemaker: {ADD_CIB}"
    elif site.read.is_extent_guessed:
        yield f"Whether the cluster has more: it is assumed that {assumed(site)}; {ADD_CIB}"
    elif not site.cib.whole:
        yield (
            f"What {site.cib.file} lacks, such as fencing: only a part of the configuration is "
            f"known; {ADD_CIB}"
        )
    if site.cib.find("/rule/../nvpair"):
        yield "Settings that hold only under a rule: the forecast uses them, the findings do not"
    if site.cib.find("resources/bundle"):
        yield "Bundles: the forecast leaves out their containers"


def _unknown_of_corosync_and_drbd(site: Site) -> Iterator[str]:
    """Yield a line for each file of Corosync or DRBD that the check needed and did not get."""
    if not site.corosyncs:
        guess = ""
        if len(site.nodes) == 2 and "openais" not in site.options["cluster-infrastructure"].text:
            guess = " (the forecast supposes `two_node: 1`)"
        yield f"Votes and rings{guess}: add /etc/corosync/corosync.conf"
    if replicas := [replica.id for replica in site.replicas if not site.drbd_of(replica)]:
        yield f"DRBD's side of {named(replicas)}: add /etc/drbd.d"
    links = replication.links(site)
    if any(
        installed_wrappers.is_called(site, link) and not installed_wrappers.copies(site, link)
        for link in links
    ):
        path = installed_wrappers.PATH
        yield f"Whether {path} is a faulty wrapper, of Quorate 0.8.0 or older: add that file"


def _unknown_of_guests(site: Site) -> Iterator[str]:
    """Yield a line for each disk or other need of the VMs that could not be checked."""
    domains = site.cib.of_type("VirtualDomain")
    if guests := [domain.id for domain in domains if not site.definition_of(domain)]:
        yield f"The disks of {named(guests)}: add the output of `virsh dumpxml`"
    unknown = [part for part in vm_parts.every(site) if part.answer == "unknown" and part.is_usual]
    maybe_shared = vm_parts.maybe_shared(site)
    if labels := [f"{part.label} of {part.guest.id}" for part in maybe_shared]:
        yield f"Whether all nodes share {named(labels)}: compare them on the nodes"
    if labels := [*dict.fromkeys(part.label for part in unknown if part not in maybe_shared)]:
        yield f"Whether each node has {named(labels)}, which VMs need"


def _unknown_of_nodes(site: Site) -> Iterator[str]:
    """Yield a line for each fact about the nodes that only `quorate collect` would bring."""
    if not site.files.of("units"):
        yield "Services, LVM and bridges of the nodes: `quorate collect` fetches their settings"
    if not site.running:
        yield "What runs on the nodes, and what a reboot changes: `quorate collect` asks them"
    not_asked = [
        node
        for node, running in site.running.items()
        if "fstab" not in (*running.outputs, *running.failed)
    ]
    if not_asked:  # an older release has collected them
        what = f"Whether fstab and the network's files of {named(not_asked)} fit the next boot"
        yield f"{what}: run `quorate collect` again"
