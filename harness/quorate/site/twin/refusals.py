"""What the lab cannot build."""

import re
from collections.abc import Iterator

from quorate.plan.names import NAMES
from quorate.site.coverage import pasted_text
from quorate.site.fencing import levels as fencing
from quorate.site.pacemaker import sbd
from quorate.site.read.constraints import references
from quorate.site.site import Site
from quorate.site.topology.topology import data_nodes

WHOLE = "add the output of `cibadmin -Q`"
INSTEAD = "test the cluster itself with --inventory"
SHARED = ("glusterfs", "lustre", "gpfs", "ceph")


class Refused(Exception):
    """There is no twin of a site. The message has the reason and the way out."""


def reasons_to_refuse(site: Site) -> Iterator[str]:
    """Yield why a site has no twin, the most basic reason first."""
    yield from (
        f"the lab has no {what}; {INSTEAD}"
        for what in (*_unsupported_storage(site), *_unsupported_resources(site))
    )
    yield from site.files.damaged
    yield from (f"{at}: {text}; `quorate check` says more" for at, text in site.unread)
    yield from pasted_text.left_out(site)
    if not site.resources:
        yield f"the files have no resource of Pacemaker; {WHOLE}"
    if site.cib.find("/attributes"):
        yield "the CIB is older than Pacemaker 1.0; type `cibadmin --upgrade`, and save it again"
    yield from _problems_of_nodes(site)
    for name in (
        name for constraint in site.cib.find("constraints/*") for name in references(constraint)
    ):
        if name not in site.cib.by_id:
            yield f"a constraint names {name}, which the files lack; {WHOLE}"
    is_stated = site.options["stonith-enabled"].on or site.options["dc-version"]
    is_unfenced = fencing.is_on(site) and not (fencing.devices(site) or sbd.is_trusted(site))
    if is_unfenced and is_stated and site.cib.whole:
        yield "STONITH is on without a device, so Pacemaker starts nothing; add a fence device"


def _unsupported_storage(site: Site) -> Iterator[str]:
    """Yield each use of distributed storage, as `Ceph, which has the disk of mail`."""
    for guest in site.definitions:
        for disk in guest.root.iterfind("devices/disk/source"):
            if disk.get("protocol") == "rbd" or disk.get("dev", "").startswith("/dev/rbd"):
                yield f"Ceph, which has the disk of {guest.name}"
            elif disk.get("protocol") in ("gluster", "sheepdog"):
                yield f"distributed storage, which has the disk of {guest.name}"
    for mount in site.cib.of_type("Filesystem"):
        if mount.params["fstype"].is_(*SHARED):
            yield f"distributed storage ({mount.id} is {mount.params['fstype'].text})"


def _unsupported_resources(site: Site) -> Iterator[str]:
    """Yield each resource of a kind that the lab lacks, as `Pacemaker Remote (mail)`."""
    for resource in site.resources:
        if resource.type == "rbd" or ":ceph:" in resource.agent:
            yield f"Ceph ({resource.id})"
        if resource.type == "remote" or resource.meta["remote-node"]:
            yield f"Pacemaker Remote ({resource.id})"
    yield from (f"containers ({bundle.get('id')})" for bundle in site.cib.find("resources/bundle"))
    for _, drbd in site.managed:
        if drbd.section.all("stacked-on-top-of", "floating"):
            yield f"stacked or floating DRBD ({drbd.name})"


def _problems_of_nodes(site: Site) -> Iterator[str]:
    """Yield why the lab cannot have the nodes of `site`: their number, or their names."""
    if len(site.nodes) < 2:
        yield f"the files name fewer than two nodes; {WHOLE}"
    if len(site.nodes) > 3:
        yield f"it has {len(site.nodes)} nodes, and the lab at most three; {INSTEAD}"
    if site.corosync.device and len(data_nodes(site)) < len(site.nodes):
        yield f"the lab has no quorum device beside a node that only votes; {INSTEAD}"
    for name in site.nodes:
        if not re.fullmatch(NAMES["nodes"][0], name):
            yield f"node {name} needs a host name with a letter in it; rename it in a copy"
