"""Reads the settings of a running cluster from one of its nodes."""

from contextlib import suppress
from functools import partial
from io import BytesIO

from quorate.cluster.scheduler import scores
from quorate.errors import InputError, LabError
from quorate.plan.elements import Node
from quorate.plan.topology import Topology
from quorate.site.read.files import Files
from quorate.site.site import Site
from quorate.site.topology.topology import topology_of
from quorate.target.shell import Unreachable
from quorate.target.target import Target
from quorate.waiting import Timeout, wait_for

QUERY = r"""printf '\0cib.xml\0'
timeout 30 cibadmin --query || cat /var/lib/pacemaker/cib/cib.xml
for file in /etc/corosync/corosync.conf /etc/drbd.conf /etc/drbd.d/*.conf /etc/drbd.d/*.res \
    /etc/default/sbd; do
  [ ! -f "$file" ] || printf '\0%s\0%s\n' "${file#/}" "$(< "$file")"
done"""
"""The part of `quorate collect` that has settings. All of it takes an emulated node too long."""


def read_settings(target: Target) -> Topology:
    """Return what the files of the first data node that answers say.

    Raises:
        LabError: no data node gives a CIB that can be read.
    """

    def ask() -> Site | None:
        """Return the site from the first data node that gives its files, or None."""
        return next(filter(None, (_read_site(target, n) for n in target.plan.data_nodes)), None)

    try:
        site = wait_for("a node gives its CIB", ask, bool, within=target.timings.restored_patience)
        assert site
        return topology_of(site, {})
    except (Timeout, InputError) as error:
        raise LabError(f"the settings of the cluster cannot be read: {error}") from None


def _read_site(target: Target, node: Node) -> Site | None:
    """Return the cluster as the files on `node` describe it, or None if it gives no CIB."""
    files = Files("the cluster")
    with suppress(Unreachable):
        parts = target.shell.run(node, QUERY).stdout.split("\0")[1:]
        for path, text in zip(parts[::2], parts[1::2], strict=False):
            files.read(f"{node}/{path}", BytesIO(text.encode()))
    site = Site(files, partial(scores, target))
    return site if site.cibs else None
